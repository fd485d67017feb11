import { systemRuntime } from '@mosaik/primitives';
import { BufferLimit } from './buffer-limit.ts';
import { MarkingMonitor } from './marking-monitor.ts';

const MIB = 1024 * 1024;
/** Minimum traffic between two checks, in bytes. The leader of a group allocates five times as much as it sends. */
const CHECK_BYTES_MIN = MIB / 4;
/** A check visits each page of the heap, and takes 0.07 ms with 400 MB. The traffic between two is at least this part of the heap's size. */
const CHECK_HEAP_SHARE = 1 / 256;
const CHECK_BYTES_MAX = 2 * MIB;
/** Growth of all buffers at which they are collected. V8 starts a full collection at 8 MiB or more, and at a tenth of a large heap. */
const GROWTH_BYTES_MIN = 4 * MIB;
const GROWTH_HEAP_SHARE = 1 / 20;
/** From this size on, that share is too close to the 64 MiB that V8 allows in any heap, unless that limit is lifted. */
const HUGE_HEAP_BYTES = 640 * MIB;
/** The growth in such a heap. A full collection takes about a second there, so most of the limit is left for backlogs and bursts. */
const HUGE_HEAP_GROWTH_BYTES = 12 * MIB;
/** Size of a heap from which a forced full collection is worse than a late scavenge. */
const LARGE_HEAP_BYTES = 32 * MIB;

/** The parts of a JavaScript heap that {@link ScavengeTrigger} needs. */
export interface Heap {
  /** Whether buffers may grow by more than 64 MiB between full collections. */
  readonly isLimitLifted?: () => boolean;
  /** Called for each sent or received chunk. */
  readonly recordTraffic?: () => void;
  /** Returns the sizes of all objects and of all buffers, including unused ones that were not collected yet. */
  sizes(): { readonly objectBytes: number; readonly bufferBytes: number };
  /** Does nothing while a full collection may be running, which frees the buffers, too. */
  scavenge(): void;
}

/**
 * Runs a scavenge, which is V8's cheap collection of young objects, before the buffers of messages cause a full collection.
 *
 * V8 scavenges when its young generation is full of objects. Buffers do not count there, so only full collections would free them. See
 * decision 49.
 */
export class ScavengeTrigger {
  readonly #heap: Heap;
  #bytesUntilCheck = GROWTH_BYTES_MIN;
  /** Size of all buffers from which their growth counts. */
  #baseBytes = Number.POSITIVE_INFINITY;

  constructor(heap: Heap) {
    this.#heap = heap;
  }

  /** Counts sent or received bytes. Runs no scavenge while the buffers are freed in time without it. */
  count(bytes: number): void {
    this.#heap.recordTraffic?.();
    this.#bytesUntilCheck -= bytes;
    if (this.#bytesUntilCheck <= 0) this.#check();
  }

  #check(): void {
    const { objectBytes, bufferBytes } = this.#heap.sizes();
    this.#bytesUntilCheck = Math.max(
      CHECK_BYTES_MIN,
      Math.min(CHECK_HEAP_SHARE * objectBytes, CHECK_BYTES_MAX),
    );
    this.#baseBytes = Math.min(this.#baseBytes, bufferBytes);
    const isNearLimit = objectBytes >= HUGE_HEAP_BYTES && this.#heap.isLimitLifted?.() !== true;
    const growthBytes = isNearLimit ? HUGE_HEAP_GROWTH_BYTES : GROWTH_HEAP_SHARE * objectBytes;
    if (bufferBytes - this.#baseBytes < Math.max(GROWTH_BYTES_MIN, growthBytes)) return;
    this.#heap.scavenge();
    this.#baseBytes = bufferBytes;
  }
}

const marking = new MarkingMonitor();
const bufferLimit = new BufferLimit(marking);
let collect: NodeJS.GCFunction | undefined;
let isScheduled = false;

/** The heap of this thread. It loads `node:v8` on demand, because that would add 2 ms to each start. */
export const v8Heap: Heap = {
  isLimitLifted: () => bufferLimit.isLifted,
  recordTraffic: () => bufferLimit.recordTraffic(),
  sizes() {
    const statistics = process.getBuiltinModule('node:v8').getHeapStatistics();
    marking.recordBuffers(statistics.external_memory);
    return { objectBytes: statistics.used_heap_size, bufferBytes: statistics.external_memory };
  },
  scavenge() {
    if (isScheduled) return;
    // Marking that has begun in this turn of the event loop is only reported at its end.
    isScheduled = v8Heap.sizes().objectBytes >= LARGE_HEAP_BYTES;
    if (isScheduled) systemRuntime.yieldTo(scavengeUnlessMarking);
    else scavengeUnlessMarking();
  },
};

function scavengeUnlessMarking(): void {
  isScheduled = false;
  collect ??= collectorOfNewContext() ?? exposeCollector();
  if (!bufferLimit.check()) collect?.({ type: 'minor' });
}

function collectorOfNewContext(): NodeJS.GCFunction | undefined {
  return process.getBuiltinModule('node:vm').runInNewContext('globalThis.gc');
}

/** Returns V8's function `gc`, and leaves the flags and globals of the process as they were. */
function exposeCollector(): NodeJS.GCFunction | undefined {
  const { setFlagsFromString } = process.getBuiltinModule('node:v8');
  setFlagsFromString('--expose-gc');
  try {
    return collectorOfNewContext();
  } finally {
    setFlagsFromString('--no-expose-gc');
  }
}

/** Other runtimes only imitate `node:v8`. If the flags of V8 are frozen, a change would end the process. */
const isSupported =
  !['bun', 'deno', 'electron'].some((name) => name in process.versions) &&
  !process.execArgv.some((flag) => /^--(freeze.flags|expose.gc.as)/.test(flag));

/** The trigger for all connections of this thread. */
export const scavenges: ScavengeTrigger | undefined = isSupported ? new ScavengeTrigger(v8Heap) : undefined;
