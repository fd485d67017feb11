import { CacheAccount } from './cache-account.ts';
import type { StoredEntry } from './records.ts';

const CAPACITY = 16_384;
/** V8 hashes longer strings only by their length, so a search would compare all keys of that length. */
const KEY_LENGTH_MAX = 16_383;
/** Approximate memory of an entry without its strings. */
const ENTRY_BYTES = 120;
/** Factor with which replaced pages count. Entries only keep them in memory by chance, so they get less room. */
const REPLACED_FACTOR = 4;
/** Fraction of its entries that a cache accepts again after it was cleared to free memory. */
const REFILL_FRACTION = 0.9;
/** Number of failed searches that take as long as one successful search saves. */
const MISSES_PER_HIT = 8;
/** Number of failed searches after which only one of eight reads searches here. */
const MISSES_MAX = 64;
/** Number of entries that find no room before the cache starts again, because the program may read other keys than before. */
const REJECTED_MAX = 4 * CAPACITY;
/** Rejected entries for each entry of a lowered capacity before the cache starts again. A miss of a large string is expensive. */
const REJECTED_PER_ENTRY = 16;
/** Number of groups of four keys in the record of recent reads. A power of two. */
const SEEN_GROUPS = 16_384;

/**
 * Entries that were read recently, with their decoded values. Finding one here is much faster than in the pages of a table. A cache of more
 * entries would take longer to search than it saves, and more memory.
 *
 * If the program reads more keys than fit, the cache only has keys that were read repeatedly within a short time. So a scan of the table does
 * not replace them.
 */
export class RecentEntries {
  readonly #entries = new Map<unknown, StoredEntry>();
  /**
   * The record of recent reads. Each number contains a byte of the hashes of four keys. Undefined until the cache is full for the first time.
   */
  #seen: Uint32Array | undefined;
  /** Maximum number of entries. It is lower after the cache has exceeded the limit for memory. Otherwise the cache would be cleared repeatedly. */
  #capacity = CAPACITY;
  #rejected = 0;
  /** Number of searches that may fail before only some reads search here. */
  #missesLeft = MISSES_MAX;
  #random = 1;
  readonly #account = new CacheAccount(() => this.#freeMemory());
  /** The part of the account's bytes that is due to replaced pages. */
  #replacedBytes = 0;

  /** Whether the program has read more keys than fit. */
  get isTooSmall(): boolean {
    return this.#seen !== undefined;
  }

  /** The key may be any value. Does not always find an entry if the program reads more keys than fit. */
  get(key: unknown): StoredEntry | undefined {
    if (this.#missesLeft === 0 && this.isTooSmall && !this.#isOneOfEight()) return undefined;
    const entry = this.#entries.get(key);
    if (entry !== undefined) this.#missesLeft = Math.min(this.#missesLeft + MISSES_PER_HIT, MISSES_MAX);
    else if (this.#missesLeft > 0) this.#missesLeft--;
    return entry;
  }

  /** Adds an entry that was not found here, if there is room and it was read repeatedly. */
  add(entry: StoredEntry, hash: number): void {
    if (this.#seen !== undefined && !isSeen(this.#seen, hash)) return;
    if (this.#entries.size >= this.#capacity) {
      if (this.isTooSmall && ++this.#rejected < Math.min(REJECTED_MAX, REJECTED_PER_ENTRY * this.#capacity))
        return;
      this.#seen ??= new Uint32Array(SEEN_GROUPS);
      this.#clear(CAPACITY);
    }
    // Not under the key that the program gave, which may be a part of a large string.
    const { key } = entry;
    if (typeof key !== 'string' || key.length <= KEY_LENGTH_MAX) this.#set(key, entry);
  }

  /** Replaces an entry that was written, if it is here. */
  update(key: unknown, entry: StoredEntry): void {
    if (this.#entries.has(key)) this.#set(key, entry);
  }

  /** Counts the memory of a page that the table has replaced, because entries may still refer to it. */
  onPageReplaced(bytes: number): void {
    if (this.#entries.size === 0) return;
    this.#replacedBytes += REPLACED_FACTOR * bytes;
    this.#account.add(REPLACED_FACTOR * bytes);
  }

  delete(key: unknown): void {
    this.#account.add(-bytesOf(key, this.#entries.get(key)));
    this.#entries.delete(key);
  }

  #set(key: unknown, entry: StoredEntry): void {
    const before = this.#entries.get(key);
    this.#entries.set(key, entry);
    this.#account.add(bytesOf(key, entry) - bytesOf(key, before));
  }

  /** Clears the cache. If its entries took more memory than replaced pages, it then accepts fewer of them. */
  #freeMemory(): void {
    const hadTooMany = 2 * this.#replacedBytes < this.#account.bytes;
    if (hadTooMany) this.#seen ??= new Uint32Array(SEEN_GROUPS);
    this.#clear(hadTooMany ? Math.ceil(REFILL_FRACTION * this.#entries.size) : CAPACITY);
  }

  #clear(capacity: number): void {
    this.#capacity = capacity;
    this.#rejected = 0;
    this.#replacedBytes = 0;
    this.#entries.clear();
    this.#account.add(-this.#account.bytes);
  }

  /** Irregular, because a program that reads the same keys in turn could otherwise miss the same ones each time. */
  #isOneOfEight(): boolean {
    this.#random = (Math.imul(this.#random, 1_664_525) + 1_013_904_223) | 0;
    return this.#random >>> 29 === 0;
  }
}

/** Estimates the memory of a cached entry, with its key and its decoded value. A character takes up to two bytes. */
function bytesOf(key: unknown, entry: StoredEntry | undefined): number {
  if (entry === undefined) return 0;
  return ENTRY_BYTES + 2 * ((typeof key === 'string' ? key.length : 0) + (entry.isText ? entry.size : 0));
}

/** Returns whether a key was read recently, and remembers that it was read now. */
function isSeen(seen: Uint32Array, hash: number): boolean {
  const group = hash & (SEEN_GROUPS - 1);
  const tag = hash >>> 24;
  const tags = seen[group] as number;
  for (let shift = 0; shift < 32; shift += 8) if (((tags >>> shift) & 0xff) === tag) return true;
  seen[group] = (tags << 8) | tag;
  return false;
}
