import type { Sliced } from '../slices.ts';

const SHARD_BITS = 8;
/** Multiplier of Fibonacci hashing (Knuth, TAOCP §6.4). */
const GOLDEN_RATIO = 0x9e3779b9;
/** Number of objects that a slice of the search examines. */
const SLICE_OBJECTS = 8_192;
/** A shard with more objects is spread over up to {@link SETS_MAX} sets. Objects with the same content have the same shard. */
const SET_OBJECTS = 65_536;
const SETS_MAX = 4;
/**
 * An object with 2^10 values is compared at once, and a smaller one with a proportional probability. Otherwise many references to one
 * object could fill the memory with its encodings.
 */
const SAMPLED_BITS = 10;

/** Objects in their order, and the shard of each. The last part has empty slots. */
interface Part {
  readonly objects: object[];
  readonly shards: number[];
}

/**
 * Finds repetitions among millions of objects.
 *
 * One `Set` would miss the cache for each object, and V8 enlarges it in one step of over 100 ms. So the objects are only listed,
 * and later searched in shards. JavaScript has no hash of an identity, so a hash of the content chooses the shard.
 */
export class SeenObjects {
  #size = 0;
  /** State of a linear congruential generator (Numerical Recipes §7.1). A fixed stride could miss an object in each record. */
  #random = 0;
  readonly #large = new Set<object>();
  readonly #samples = new Set<object>();
  readonly #parts: Part[] = [];

  /**
   * Returns false if the object is already known to be repeated.
   *
   * @param hash must be the same for each occurrence of the object.
   * @param values the size of the object.
   */
  add(object: object, hash: number, values: number): boolean {
    const at = this.#size++ % SLICE_OBJECTS;
    if (at === 0) this.#parts.push({ objects: new Array(SLICE_OBJECTS), shards: new Array(SLICE_OBJECTS) });
    const part = this.#parts[this.#parts.length - 1] as Part;
    part.objects[at] = object;
    part.shards[at] = Math.imul(hash, GOLDEN_RATIO) >>> (32 - SHARD_BITS);
    this.#random = (Math.imul(this.#random, 1_664_525) + 1_013_904_223) | 0;
    const isSample = this.#random >>> (32 - SAMPLED_BITS) < values;
    return !isSample || addNew(this.#samples, object);
  }

  /** Adds one of a few objects without a hash. Returns false if it was added in this way before. */
  addLarge(object: object): boolean {
    return addNew(this.#large, object);
  }

  /** Returns a repeated object that was not detected at once, if there is one. The objects may have changed in the meantime. */
  *findRepeated(): Sliced<object | undefined> {
    let examined = 0;
    for (const objects of yield* this.#takeShards()) {
      const setSize = Math.max(SET_OBJECTS, objects.length / SETS_MAX);
      const full = [this.#large];
      let current = new Set<object>();
      for (const object of objects) {
        if (isInAny(full, object) || !addNew(current, object)) return object;
        if (current.size >= setSize) {
          full.push(current);
          current = new Set();
        }
        if (++examined % SLICE_OBJECTS === 0) yield;
      }
    }
    return undefined;
  }

  *#takeShards(): Sliced<object[][]> {
    const byShard = Array.from({ length: 2 ** SHARD_BITS }, (): object[] => []);
    for (const { objects, shards } of this.#parts.splice(0)) {
      objects.forEach((object, at) => void byShard[shards[at] as number]?.push(object));
      yield;
    }
    return byShard;
  }
}

function isInAny(sets: readonly Set<object>[], object: object): boolean {
  for (const set of sets) if (set.has(object)) return true;
  return false;
}

function addNew(set: Set<object>, object: object): boolean {
  return set.size < set.add(object).size;
}
