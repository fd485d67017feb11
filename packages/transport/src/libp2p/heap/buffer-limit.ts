import type { MarkingMonitor } from './marking-monitor.ts';

const MIB = 1024 * 1024;
/** Size of a heap from which half of it is more than V8's own limit for buffers. */
const LARGE_HEAP_BYTES = 128 * MIB;
/** Size below which a heap no longer counts as large. Garbage lets the size vary. */
const SMALL_HEAP_BYTES = 64 * MIB;
/** Below this limit of the heap, the memory of the process is too scarce. */
const HEAP_LIMIT_BYTES_MIN = 1024 * MIB;
/** Maximum growth of all buffers, relative to the limit of the heap. At a half, V8 collects in one pause. */
const GROWTH_SHARE_MAX = 1 / 3;
/** Maximum size of all objects and buffers with their growth, relative to that limit. With the flag, V8 collects without end at twice the limit. */
const TOTAL_SHARE_MAX = 1.5;
/** V8 examines its limit when buffers have grown by 128 KiB. */
const PROBE_BYTES = MIB / 4;
/** Interval between checks of a large heap, in ms. Snapshots and the program allocate buffers without any traffic. */
const CHECK_MS = 200;
/** Number of checks without traffic after which the flag is reset, because all nodes may have closed. */
const QUIET_CHECKS_MAX = 150;

const FLAG = 'external-memory-accounted-in-global-limit';
/** Flags with which the process has decided itself. */
const OWN_FLAGS = /^--((no.?)?external.memory.accounted|optimize.for.size)/;

/**
 * Lets buffers grow in proportion to a large heap between full collections.
 *
 * V8 starts one whenever buffers have grown by 64 MiB, and then marks objects for up to 5 ms in each allocation of a buffer. With a GB of objects,
 * this blocks the event loop for seconds. A flag removes that limit, so this class starts the collections. See decision 61.
 */
export class BufferLimit {
  /** Whether V8's fixed limit is removed. */
  isLifted: boolean = process.execArgv.some((flag) => /^--external.memory.accounted/.test(flag));
  readonly #marking: MarkingMonitor;
  /** Runs while this class controls the flag. */
  #timer: NodeJS.Timeout | undefined;
  #quietChecks = 0;
  /** Whether the last check has tried to start a collection. V8 ignores that below an earlier peak of the buffers, so the next one allows a scavenge. */
  #hasTried = false;

  constructor(marking: MarkingMonitor) {
    this.#marking = marking;
  }

  recordTraffic(): void {
    this.#quietChecks = 0;
  }

  /** Sets the flag for the current heap. Returns whether a full collection may be running. */
  check(): boolean {
    const heap = process.getBuiltinModule('node:v8').getHeapStatistics();
    const { used_heap_size: objectBytes, external_memory: bufferBytes, heap_size_limit: limitBytes } = heap;
    this.#marking.recordBuffers(bufferBytes);
    const mayBeMarking = this.#marking.mayBeMarking(bufferBytes);
    const wasInControl = this.#timer !== undefined;
    const allowedBytes = Math.min(Math.max(objectBytes, LARGE_HEAP_BYTES), GROWTH_SHARE_MAX * limitBytes);
    const isInControl =
      objectBytes >= (wasInControl ? SMALL_HEAP_BYTES : LARGE_HEAP_BYTES) &&
      limitBytes >= HEAP_LIMIT_BYTES_MIN &&
      objectBytes + bufferBytes + allowedBytes <= TOTAL_SHARE_MAX * limitBytes &&
      this.#quietChecks < QUIET_CHECKS_MAX &&
      maySetFlag();
    this.#schedule(isInControl);
    const { growthBytes } = this.#marking;
    const isDue = isInControl && !mayBeMarking && !this.#hasTried && growthBytes >= allowedBytes / 2;
    this.#hasTried = isDue;
    if (isDue) this.#startCollection();
    // Beyond the allowed growth, V8's own limit slows the program until the collection has ended.
    if (isInControl || wasInControl) this.#setLifted(isInControl && growthBytes < allowedBytes);
    return mayBeMarking || isDue;
  }

  #schedule(isNeeded: boolean): void {
    if (!isNeeded) clearInterval(this.#timer);
    // A timer of the runtime would keep the process alive. The simulator refuses new timers while it runs.
    this.#timer = isNeeded
      ? (this.#timer ?? setInterval(() => this.#onTimer(), CHECK_MS).unref())
      : undefined;
  }

  #onTimer(): void {
    this.#quietChecks++;
    this.check();
  }

  /** V8 has no function that starts a collection which marks in small steps. */
  #startCollection(): void {
    this.#setLifted(false);
    new ArrayBuffer(PROBE_BYTES).transfer(0);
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
    !process.execArgv.some((flag) => OWN_FLAGS.test(flag))
  );
}
