const MIB = 1024 * 1024;
/** Size of a heap from which half of it is more than V8's own limit for buffers. */
const LARGE_HEAP_BYTES = 128 * MIB;
/** Size below which a heap no longer counts as large. Garbage lets the size vary. */
const SMALL_HEAP_BYTES = 64 * MIB;
/** Growth of all buffers at which a full collection starts, relative to the heap. */
const COLLECTED_GROWTH = 1 / 2;
/** Growth at which V8's own limit applies again, and slows the program until the collection has ended. */
const THROTTLED_GROWTH = 1;
/** V8 examines its limit when buffers have grown by 128 KiB. */
const PROBE_BYTES = MIB / 4;

const FLAG = 'external-memory-accounted-in-global-limit';

/**
 * Lets buffers grow in proportion to a large heap between full collections.
 *
 * V8 starts one whenever buffers have grown by 64 MiB, and then marks objects for up to 5 ms in each allocation of a buffer. With a GB of objects,
 * this blocks the event loop for seconds. A flag removes that limit, so this class starts the collections. See decision 61.
 */
export class BufferLimit {
  /** Whether V8's fixed limit is removed. */
  isLifted: boolean = process.execArgv.some((flag) => /^--external.memory.accounted/.test(flag));
  #isLarge = false;

  /**
   * Returns whether it has started a full collection.
   *
   * @param growthBytes the growth of all buffers since the last one.
   */
  update(objectBytes: number, growthBytes: number, mayBeMarking: boolean): boolean {
    this.#isLarge = objectBytes >= (this.#isLarge ? SMALL_HEAP_BYTES : LARGE_HEAP_BYTES);
    if (!(this.#isLarge || this.isLifted) || !maySetFlag()) return false;
    const sizeBytes = Math.max(objectBytes, LARGE_HEAP_BYTES);
    const isDue = this.#isLarge && !mayBeMarking && growthBytes >= COLLECTED_GROWTH * sizeBytes;
    if (isDue) {
      // This is the only way to start a collection that marks in small steps.
      this.#setLifted(false);
      new ArrayBuffer(PROBE_BYTES).transfer(0);
    }
    this.#setLifted(this.#isLarge && growthBytes < THROTTLED_GROWTH * sizeBytes);
    return isDue;
  }

  #setLifted(isLifted: boolean): void {
    if (isLifted === this.isLifted) return;
    process.getBuiltinModule('node:v8').setFlagsFromString(isLifted ? `--${FLAG}` : `--no-${FLAG}`);
    this.isLifted = isLifted;
  }
}

/** Only the V8 of Node 26 is known to have the flag. It applies to all threads, so only one may set it. */
function maySetFlag(): boolean {
  return (
    process.versions.v8.startsWith('14.6.') &&
    process.getBuiltinModule('node:worker_threads').isMainThread &&
    !process.execArgv.some((flag) => /^--((no.?)?external.memory.accounted|optimize.for.size)/.test(flag))
  );
}
