const MIB = 1024 * 1024;
/** Minimum number of received bytes between two checks. */
const CHECK_BYTES_MIN = MIB / 2;
/** A check visits each page of the heap, and takes 0.07 ms with 400 MB. At least this part of the heap's size is received between two. */
const CHECK_HEAP_SHARE = 1 / 64;
/** Growth of all buffers at which they are collected. With a small heap, V8 starts a full collection at 8 MiB or more. */
const GROWTH_BYTES = 5 * MIB;
/** A single buffer of this size starts a full collection anyway. */
const HUGE_BYTES = 8 * MIB;
/** Maximum size of the garbage for each byte by which the buffers have grown. */
const GARBAGE_RATIO_MAX = 2;
/** Maximum size of the garbage for one scavenge, which limits the pause. */
const GARBAGE_BYTES_MAX = 16 * MIB;

/** The parts of a JavaScript heap that {@link ScavengeTrigger} needs. */
export interface Heap {
  /** Returns the sizes of all objects and of all buffers, including unused ones that were not collected yet. */
  sizes(): { readonly objectBytes: number; readonly bufferBytes: number };
  /** Returns the size of the new objects after which a scavenge follows. */
  bytesUntilScavenge(): number;
  createGarbage(bytes: number): void;
}

/**
 * Causes a scavenge, which is V8's cheap collection of young objects, before received messages cause a full collection.
 *
 * V8 scavenges when its young generation is full of objects. Large messages consist of few objects, so only full collections would free them.
 * Node has no function for a scavenge without a flag, so this class fills the young generation. See decision 46.
 */
export class ScavengeTrigger {
  readonly #heap: Heap;
  #bytesUntilCheck = GROWTH_BYTES;
  /** Size of all buffers at the last check. */
  #bufferBytes = 0;
  /** Size of all buffers from which their growth counts. */
  #baseBytes = Number.POSITIVE_INFINITY;

  constructor(heap: Heap) {
    this.#heap = heap;
  }

  /** Counts received bytes. Creates no garbage while the buffers are freed in time without it. */
  received(bytes: number): void {
    this.#bytesUntilCheck -= bytes;
    if (this.#bytesUntilCheck <= 0) this.#check();
  }

  #check(): void {
    const { objectBytes, bufferBytes } = this.#heap.sizes();
    this.#bytesUntilCheck = Math.max(CHECK_BYTES_MIN, CHECK_HEAP_SHARE * objectBytes);
    const hasHugeBuffer = bufferBytes - this.#bufferBytes >= HUGE_BYTES + this.#bytesUntilCheck;
    this.#bufferBytes = bufferBytes;
    if (hasHugeBuffer || bufferBytes < this.#baseBytes) this.#baseBytes = bufferBytes;
    const grownBytes = bufferBytes - this.#baseBytes;
    if (grownBytes < GROWTH_BYTES) return;
    const garbageBytes = this.#heap.bytesUntilScavenge();
    if (garbageBytes > Math.min(GARBAGE_RATIO_MAX * grownBytes, GARBAGE_BYTES_MAX)) return;
    this.#heap.createGarbage(garbageBytes);
    this.#baseBytes = bufferBytes;
  }
}

/** V8 schedules a scavenge when its young generation is 80 % full. Filling all of it during a full collection would double its size. */
const FILLED_SHARE = 0.85;
/** Length of an array of garbage. V8 would put arrays above 128 KiB into a separate space. */
const GARBAGE_LENGTH = 2_048;
const ELEMENT_BYTES = 8;
/** Refers to the latest garbage. Otherwise the compiler could omit its creation. */
const latest: unknown[] = [];

/** The heap of this thread. It loads `node:v8` on demand, because that would add 2 ms to each start. */
export const v8Heap: Heap = {
  sizes() {
    const statistics = process.getBuiltinModule('node:v8').getHeapStatistics();
    return { objectBytes: statistics.used_heap_size, bufferBytes: statistics.external_memory };
  },
  bytesUntilScavenge() {
    const spaces = process.getBuiltinModule('node:v8').getHeapSpaceStatistics();
    const young = spaces.find((space) => space.space_name === 'new_space');
    if (young === undefined) return Number.POSITIVE_INFINITY;
    return FILLED_SHARE * (young.space_used_size + young.space_available_size) - young.space_used_size;
  },
  createGarbage(bytes) {
    for (let left = bytes; left > 0; left -= GARBAGE_LENGTH * ELEMENT_BYTES)
      latest[0] = new Array(GARBAGE_LENGTH);
  },
};
