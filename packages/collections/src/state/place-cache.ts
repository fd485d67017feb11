import { type Memory, StoredEntry } from './records.ts';

/** Keys that the cache can find. Programs rarely use others. */
export type SimpleKey = string | number;

/** Bits of a place for the start of the record. The others are for the number of the memory. */
const START_BITS = 18;
const STARTS = 2 ** START_BITS;
const MEMORIES_MAX = 2 ** (32 - START_BITS);

/** Size of a bucket in bytes: that of a cache line. It begins with a byte of the hash of each entry. Then follow their places. */
const BUCKET = 64;
const BUCKET_ENTRIES = 12;
const FIRST_PLACE = BUCKET_ENTRIES / 4;
/** Average number of entries in a bucket. With more, some buckets would often be full. */
const BUCKET_LOAD = 7;

/**
 * Finds entries of a large table by simple keys. Usually, this reads two places in memory, the bucket and the record. A search in the tree
 * reads dozens, which takes most of its time.
 *
 * The cache may lack any entry, as later ones replace earlier ones. It never has an entry that was overwritten or deleted.
 */
export class PlaceCache {
  readonly #buckets: number;
  readonly #tags: Uint8Array;
  readonly #places: Uint32Array;
  /** Memories of the table's pages, by number. Number 0 stands for none. */
  readonly #memories: (Memory | undefined)[] = [undefined];
  readonly #numbers = new Map<Memory, number>();
  #added = 0;

  /** @param entries Number of entries in the table. */
  constructor(entries: number) {
    this.#buckets = Math.ceil(entries / BUCKET_LOAD);
    this.#tags = new Uint8Array(this.#buckets * BUCKET);
    this.#places = new Uint32Array(this.#tags.buffer);
  }

  /** Whether the cache is still suitable for a table. */
  fits(entries: number, pages: number): boolean {
    return entries <= this.#buckets * BUCKET_ENTRIES && this.#memories.length < 2 * pages + 1_000;
  }

  get(key: SimpleKey, hash: number): StoredEntry | undefined {
    const bucket = this.#bucketOf(hash);
    const tag = hash & 0xff;
    const tags = this.#tags;
    for (let index = 0; index < BUCKET_ENTRIES; index++) {
      if (tags[bucket * BUCKET + index] !== tag) continue;
      const place = this.#places[placeAt(bucket, index)] as number;
      const memory = this.#memories[place >>> START_BITS];
      const start = place & (STARTS - 1);
      if (memory?.compare(start, key) === 0) return new StoredEntry(memory, start);
    }
    return undefined;
  }

  add({ memory, start }: StoredEntry, hash: number): void {
    if (start >= STARTS) return;
    let number = this.#numbers.get(memory);
    if (number === undefined) {
      if (this.#memories.length >= MEMORIES_MAX) return;
      number = this.#memories.push(memory) - 1;
      this.#numbers.set(memory, number);
    }
    const bucket = this.#bucketOf(hash);
    let index = 0;
    while (index < BUCKET_ENTRIES && this.#places[placeAt(bucket, index)] !== 0) index++;
    if (index === BUCKET_ENTRIES) index = this.#added++ % BUCKET_ENTRIES;
    this.#tags[bucket * BUCKET + index] = hash;
    this.#places[placeAt(bucket, index)] = number * STARTS + start;
  }

  /** Must be called before an entry is overwritten or deleted. Some others may be removed as well. */
  delete(hash: number): void {
    const bucket = this.#bucketOf(hash);
    const tag = hash & 0xff;
    for (let index = 0; index < BUCKET_ENTRIES; index++)
      if (this.#tags[bucket * BUCKET + index] === tag) this.#places[placeAt(bucket, index)] = 0;
  }

  /** Frees a memory that the table no longer uses. */
  forget(memory: Memory): void {
    const number = this.#numbers.get(memory);
    if (number === undefined) return;
    this.#numbers.delete(memory);
    this.#memories[number] = undefined;
  }

  #bucketOf(hash: number): number {
    return Math.floor(((hash >>> 0) / 2 ** 32) * this.#buckets);
  }
}

function placeAt(bucket: number, index: number): number {
  return bucket * (BUCKET / 4) + FIRST_PLACE + index;
}

export function isSimpleKey(key: unknown): key is SimpleKey {
  return typeof key === 'string' || typeof key === 'number';
}

/** Returns 32 bits that look random. Equal keys have the same. */
export function hashOf(key: SimpleKey): number {
  let hash = 0;
  // The product contains the fraction.
  if (typeof key === 'number') hash = Math.imul(key ^ (key / 2 ** 32) ^ (key * 2 ** 32), 0x5bd1e995);
  else
    for (let index = 0; index < key.length; index++)
      hash = Math.imul(hash ^ key.charCodeAt(index), 0x5bd1e995);
  // Otherwise the last characters would hardly affect the lower bits.
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d);
  return hash ^ (hash >>> 13);
}
