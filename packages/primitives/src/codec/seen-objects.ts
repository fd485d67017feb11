/** V8 refuses more than 2^24 items in a `Set`. */
const SET_SIZE_MAX = 2 ** 24 - 1;
/** Number of objects that need no hash. Most states have fewer. */
const UNSHARDED_MAX = 2 ** 10;
const SHARDS = 128;
/** Multiplier of Fibonacci hashing (Knuth, TAOCP §6.4). */
const GOLDEN_RATIO = 0x9e3779b9;
/** Number of levels of an object, and of fields in each, that a hash reads. */
const HASHED_DEPTH = 2;
const HASHED_FIELDS = 3;

/**
 * A set of any number of objects, which must not change in the meantime.
 *
 * V8 enlarges a `Set` in one step, which blocks the event loop for over 100 ms with a million objects. JavaScript has no hash of an identity, so the
 * content of an object chooses one of many sets. Objects with the same content still share one.
 */
export class SeenObjects {
  size = 0;
  readonly #setSizeMax: number;
  readonly #unshardedMax: number;
  readonly #unsharded = new Set<object>();
  readonly #shards: { readonly full: Set<object>[]; current: Set<object> }[] = [];

  constructor(setSizeMax: number = SET_SIZE_MAX, unshardedMax: number = UNSHARDED_MAX) {
    this.#setSizeMax = setSizeMax;
    this.#unshardedMax = unshardedMax;
  }

  /** Returns false if the object was added before. */
  add(object: object): boolean {
    if (this.size < this.#unshardedMax) return this.#addTo(this.#unsharded, object);
    const index = shardOf(object);
    this.#shards[index] ??= { full: [this.#unsharded], current: new Set() };
    const shard = this.#shards[index];
    for (const set of shard.full) if (set.has(object)) return false;
    if (!this.#addTo(shard.current, object)) return false;
    if (shard.current.size === this.#setSizeMax) {
      shard.full.push(shard.current);
      shard.current = new Set();
    }
    return true;
  }

  /** Like {@link SeenObjects.add}, without reading the object. V8 would list all keys of a large one. */
  addLarge(object: object): boolean {
    const sets = this.#shards.flatMap(({ full, current }) => [...full, current]);
    return !sets.some((set) => set.has(object)) && this.#addTo(this.#unsharded, object);
  }

  #addTo(set: Set<object>, object: object): boolean {
    const { size } = set;
    if (set.add(object).size === size) return false;
    this.size++;
    return true;
  }
}

/** The last shard gets twice as many objects as the first one. Otherwise all would have to grow at the same time. */
function shardOf(object: object): number {
  const share = (Math.imul(hashOf(object, HASHED_DEPTH), GOLDEN_RATIO) >>> 0) / 2 ** 32;
  return Math.floor(SHARDS * Math.log2(1 + share));
}

/** Hashes the first few values in a value. */
function hashOf(value: unknown, depth: number): number {
  if (typeof value === 'number') return (value * 1_000) | 0;
  if (typeof value === 'string')
    return (
      value.length + (value.charCodeAt(value.length >>> 1) << 8) + (value.charCodeAt(value.length - 1) << 16)
    );
  if (typeof value !== 'object' || value === null || depth === 0) return 0;
  if (Array.isArray(value) || ArrayBuffer.isView(value)) {
    const items = value as ArrayLike<unknown>;
    return (items.length + hashOf(items[0], depth - 1)) | 0;
  }
  if (Object.getPrototypeOf(value) === Date.prototype) return hashOf((value as Date).getTime(), depth);
  let [hash, left] = [0, HASHED_FIELDS];
  for (const key in value) {
    hash = (Math.imul(hash, 31) + hashOf((value as Record<string, unknown>)[key], depth - 1)) | 0;
    if (--left === 0) break;
  }
  return hash;
}
