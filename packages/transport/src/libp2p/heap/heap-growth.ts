const MIB = 1024 * 1024;
/** Growth of all buffers from which a full collection is attributed to them. */
const BUFFER_GROWTH_BYTES_MIN = 4 * MIB;
/** Allowed growth of a small heap between full collections. It equals V8's own limit for buffers. */
const GROWTH_BYTES = 64 * MIB;
/** Maximum growth, relative to the size of the heap. */
const PERCENT_MAX = 400;
/** Below this relative growth, the flag is not set, because V8 may choose a higher value itself. */
const PERCENT_MIN = 50;
/** Minimum heap limit for setting the flag. Below it, the flag could double the memory of other threads. */
const HEAP_LIMIT_BYTES_MIN = 2048 * MIB;

const FLAG = '--heap-growing-percent';

/**
 * Gives a small heap more room after a full collection that buffers have caused.
 *
 * At the end of a full collection, V8 derives the next limit from the rate of new objects. Buffers count towards that limit but not towards
 * the rate, so they cause a collection for every 8 MB. The flag that overrides this applies to all threads, so it is only set while this
 * thread is marking. See decision 60.
 */
export class HeapGrowth {
  #isSet = false;

  /** Call it when marking has begun, with the lowest size of all buffers since the last full collection. */
  markingStarted(lowestBufferBytes: number): void {
    const heap = process.getBuiltinModule('node:v8').getHeapStatistics();
    const percent = Math.min(Math.round((100 * GROWTH_BYTES) / heap.used_heap_size), PERCENT_MAX);
    const isCausedByBuffers = heap.external_memory - lowestBufferBytes >= BUFFER_GROWTH_BYTES_MIN;
    if (
      isCausedByBuffers &&
      percent >= PERCENT_MIN &&
      heap.heap_size_limit >= HEAP_LIMIT_BYTES_MIN &&
      maySetFlag()
    )
      this.#set(percent);
  }

  markingEnded(): void {
    if (this.#isSet) this.#set(0);
  }

  #set(percent: number): void {
    process.getBuiltinModule('node:v8').setFlagsFromString(`${FLAG}=${percent}`);
    this.#isSet = percent > 0;
  }
}

/** A worker thread could end before it has reset the flag. */
function maySetFlag(): boolean {
  return (
    process.getBuiltinModule('node:worker_threads').isMainThread &&
    !process.execArgv.some((flag) =>
      /^--(heap.growing.percent|optimize.for.size|external.memory.accounted)/.test(flag),
    )
  );
}
