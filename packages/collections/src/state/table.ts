import { CommandRejectedError } from '@mosaik/groups';
import { DecodeError } from '@mosaik/primitives';
import type { EncodedEntry } from './change.ts';
import type { Limits } from './command.ts';
import { Page } from './page.ts';
import { hashOf, isSimpleKey, PlaceCache, type SimpleKey } from './place-cache.ts';
import { RecentEntries } from './recent-entries.ts';
import { LARGE_VALUE_BYTES, type SnapshotRecords, type StoredEntry } from './records.ts';
import { compareKeys, isSortKey, keyBytes, type SortKey } from './sort-key.ts';
import { entriesIn, type Range } from './table-range.ts';
import { createTree, type Tree } from './tree.ts';

/** If a value shrinks by more bytes, its page frees unused memory. After smaller changes, it does so when it is full. */
const FREED_BYTES_MIN = 4_096;

/** A page, and the key under which the tree has it. */
type LocatedPage = [first: SortKey, page: Page];

interface WrittenRow {
  readonly key: SortKey;
  readonly entry: EncodedEntry;
}

/** The page of the last search. */
interface LastSearch {
  readonly place: LocatedPage;
  /** The first key after the page, if two searches in a row led to it. */
  readonly end?: SortKey | undefined;
  readonly hasEnd: boolean;
}

/**
 * Entries by key, in pages.
 *
 * Invariants: `bytes` is the sum of the sizes of all keys and values. `#recent` and `#places` have only current entries. The keys of a page
 * are not below that of the page in the tree, and below that of the next page. No page is empty.
 */
export class Table {
  readonly #pages: Tree<Page>;
  #size: number;
  #bytes: number;
  /** Owner of the pages that no other table has. */
  #owner = {};
  #recent: RecentEntries | undefined;
  /** Finds entries of large tables that are not in `#recent`. */
  #places: PlaceCache | undefined;
  #last: LastSearch | undefined;

  private constructor(pages: Tree<Page>, size: number, bytes: number) {
    this.#pages = pages;
    this.#size = size;
    this.#bytes = bytes;
  }

  static create(): Table {
    return new Table(createTree(), 0, 0);
  }

  get size(): number {
    return this.#size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get(key: SortKey): EncodedEntry | undefined {
    return this.known(key) ?? this.#search(key);
  }

  /** Returns an entry if it was found before. The key may be any value. */
  known(key: unknown): EncodedEntry | undefined {
    const recent = this.#recent?.get(key);
    if (recent !== undefined || this.#places === undefined || !isSimpleKey(key)) return recent;
    const hash = hashOf(key);
    const entry = this.#places.get(key, hash);
    if (entry !== undefined) this.#recent?.add(entry, hash);
    return entry;
  }

  /** Like {@link Table.get}, without the caches and their memory. */
  find(key: SortKey): StoredEntry | undefined {
    // `#placeOf` would create a page.
    if (this.#size === 0) return undefined;
    const [, page] = this.#placeOf(key);
    const index = page.find(key);
    return index < 0 ? undefined : page.entryAt(index);
  }

  /** Returns the first entry from `key` on, or after it. Unlike {@link Table.entries}, it does not make the next write copy a page. */
  firstFrom(key: SortKey, bound: 'inclusive' | 'exclusive' = 'inclusive'): StoredEntry | undefined {
    const [first, page] = this.#placeOf(key);
    const found = page.find(key);
    const index = found < 0 ? ~found : found + (bound === 'exclusive' ? 1 : 0);
    return index < page.size ? page.entryAt(index) : this.#pages.nextHigherPair(first)?.[1].entryAt(0);
  }

  /** Yields the current entries. Later changes do not affect the iteration. */
  entries(range: Range = {}): Generator<[SortKey, StoredEntry], void, void> {
    // The clone shares the current pages, so this table copies them before it changes them.
    return entriesIn(this.clone().#pages, range);
  }

  /** Like {@link Table.entries}, but may skip the entries that a clone has unchanged. Yields undefined for runs of them. */
  *entriesNotIn(other: Table): Generator<[SortKey, EncodedEntry] | undefined, void, void> {
    for (const page of this.clone().#pages.values()) {
      const counterpart = other.#pages.getPairOrNextLower(page.keyAt(page.size >>> 1))?.[1];
      for (const index of page.indexesNotIn(counterpart))
        yield index === undefined ? undefined : [page.keyAt(index), page.entryAt(index)];
    }
  }

  /** Yields all entries for a snapshot. Equal tables give equal records. */
  records(): Iterable<SnapshotRecords> {
    return Page.blocksOf([...this.#pages.values()]);
  }

  /**
   * Adds entries of a snapshot after all others.
   *
   * @throws {DecodeError} when they are malformed or not in order.
   */
  restore(records: SnapshotRecords): void {
    const page = Page.from(this.#owner, records);
    const first = this.#pages.maxKey();
    const last = first === undefined ? undefined : this.#pages.get(first);
    let previous = last?.keyAt(last.size - 1);
    for (let index = 0; index < page.size; index++) {
      const key = page.keyAt(index);
      if (!isSortKey(key) || (previous !== undefined && compareKeys(previous, key) >= 0))
        throw new DecodeError('malformed', 'entries of a table are not in order');
      page.dataBytes += keyBytes(key) + page.entryAt(index).size;
      previous = key;
    }
    if (page.size > 0) this.#pages.set(page.keyAt(0), page);
    this.#size += page.size;
    this.#bytes += page.dataBytes;
  }

  /**
   * Stores a copy of an entry. Returns the copy and the previous entry.
   *
   * @throws {CommandRejectedError} with the reason `full`, before anything has changed.
   */
  put(
    key: SortKey,
    entry: EncodedEntry,
    limits?: Limits,
  ): { readonly before: EncodedEntry | undefined; readonly after: EncodedEntry } {
    const place = this.#placeOf(key);
    const found = place[1].find(key);
    const before = found < 0 ? undefined : place[1].entryAt(found);
    const oldBytes = before === undefined ? -keyBytes(key) : before.size;
    const entries = before === undefined ? 1 : 0;
    const bytes = entry.value.length - oldBytes;
    if (limits !== undefined && !this.#hasRoom(entries, bytes, limits)) throw fullError(limits);
    const own: LocatedPage = [place[0], this.#owned(place)];
    const after =
      before === undefined
        ? this.#add(own, ~found, { key, entry })
        : this.#overwrite(own, found, { key, entry });
    if (before !== undefined) this.#recent?.update(key, after);
    this.#size += entries;
    this.#bytes += bytes;
    return { before, after };
  }

  /** Deletes an entry, and returns it. */
  delete(key: SortKey): EncodedEntry | undefined {
    const place = this.#placeOf(key);
    const index = place[1].find(key);
    if (index < 0) return undefined;
    const before = place[1].entryAt(index);
    this.#remove(place, index, index + 1);
    if (this.#places !== undefined && isSimpleKey(key)) this.#places.delete(hashOf(key));
    this.#recent?.delete(key);
    return before;
  }

  /** Deletes the entries of a range. Reads only those of its first and last page. */
  deleteRange({ from, until }: Pick<Range, 'from' | 'until'>): void {
    this.#places = undefined;
    this.#recent = undefined;
    const first = from === undefined ? undefined : this.#pages.getPairOrNextLower(from)?.[0];
    const places: LocatedPage[] = [];
    for (const [start, page] of this.#pages.entries(first)) {
      if (until !== undefined && compareKeys(start, until) >= 0) break;
      places.push([start, page]);
    }
    for (const place of places) {
      const [, page] = place;
      const start = from !== undefined && place === places[0] ? page.indexFrom(from) : 0;
      const end = until !== undefined && place === places.at(-1) ? page.indexFrom(until) : page.size;
      if (start < end) this.#remove(place, start, end);
    }
  }

  /** Returns an independent copy, in O(1). */
  clone(): Table {
    // From now on, both copy the pages that they change.
    this.#owner = {};
    return new Table(this.#pages.clone(), this.#size, this.#bytes);
  }

  /** Returns the page in which a key belongs. Programs often read and write keys in their order. */
  #placeOf(key: SortKey): LocatedPage {
    const last = this.#last;
    if (last?.hasEnd === true && isBetween(last.place[0], key, last.end)) return last.place;
    const lower = this.#pages.getPairOrNextLower(key);
    const place = lower ?? this.#pages.nextHigherPair(key);
    if (place === undefined) return [key, Page.create(this.#owner)];
    const hasEnd = lower !== undefined && place[1] === last?.place[1];
    this.#last = { place, hasEnd, end: hasEnd ? this.#pages.nextHigherPair(key)?.[0] : undefined };
    return place;
  }

  #search(key: SortKey): StoredEntry | undefined {
    const entry = this.find(key);
    if (entry !== undefined && isSimpleKey(key)) this.#remember(entry, key);
    return entry;
  }

  /** Returns a page that this table can change. */
  #owned(place: LocatedPage): Page {
    const page = place[1];
    if (page.owner === this.#owner) return page;
    const own = page.clone(this.#owner);
    this.#pages.set(place[0], own);
    this.#last = undefined;
    return own;
  }

  #overwrite([first, page]: LocatedPage, index: number, written: WrittenRow): StoredEntry {
    if (this.#places !== undefined && isSimpleKey(written.key)) this.#places.delete(hashOf(written.key));
    const { dataBytes } = page;
    const replaced = page.replace(index, written.key, written.entry);
    // Small pages that are overwritten often have spare memory on purpose.
    if (dataBytes - page.dataBytes > FREED_BYTES_MIN && page.isSparse) this.#shrink([first, page]);
    if (replaced !== undefined) return replaced;
    const wasLarge = page.entryAt(index).size >= LARGE_VALUE_BYTES;
    page.remove(index);
    return wasLarge
      ? this.#addAfterLarge([first, page], index, written)
      : this.#add([first, page], index, written);
  }

  /** A value that stays large gets a page of its own, so that its next write copies no others. It loses that page when it becomes small. */
  #addAfterLarge(place: LocatedPage, index: number, row: WrittenRow): StoredEntry {
    if (row.entry.value.length >= LARGE_VALUE_BYTES) {
      const [pages, added] = place[1].addApart(index, row.key, row.entry);
      this.#replace(place, pages);
      return added;
    }
    if (place[1].size === 0) this.#replace(place, []);
    const shared = this.#placeOf(row.key);
    return this.#add([shared[0], this.#owned(shared)], shared[1].indexFrom(row.key), row);
  }

  #add(place: LocatedPage, index: number, { key, entry }: WrittenRow): StoredEntry {
    const page = place[1];
    const added = page.add(index, key, entry);
    if (added === undefined) {
      const isAfterFull = index === page.size && page.isFullFor(key, entry);
      const inNext = isAfterFull ? this.#addToNext(place, { key, entry }) : undefined;
      if (inNext !== undefined) return inNext;
      const [pages, moved] = page.addToOthers(index, key, entry);
      this.#replace(place, pages);
      return moved;
    }
    // Only the first page gets keys below its own.
    if (page.size === 1 || (index === 0 && compareKeys(key, place[0]) < 0)) this.#replace(place, [page]);
    return added;
  }

  /** Adds an entry at the start of the following page, if that has room. Otherwise each of many descending keys would get a page of its own. */
  #addToNext([first]: LocatedPage, { key, entry }: WrittenRow): StoredEntry | undefined {
    const next = this.#pages.nextHigherPair(first);
    if (next === undefined) return undefined;
    const page = this.#owned(next);
    const added = page.add(0, key, entry);
    if (added !== undefined) this.#replace([next[0], page], [page]);
    return added;
  }

  #remove(place: LocatedPage, from: number, to: number): void {
    this.#size -= to - from;
    this.#bytes -= place[1].dataBytes;
    if (to - from === place[1].size) {
      this.#replace(place, []);
      return;
    }
    const page = this.#owned(place);
    page.remove(from, to);
    this.#bytes += page.dataBytes;
    if (page.isSparse) this.#shrink([place[0], page]);
  }

  /** Joins a page that has few entries with the previous one, or reduces its memory. */
  #shrink(place: LocatedPage): void {
    const [first, page] = place;
    const previous = this.#pages.nextLowerPair(first);
    const joined = previous && page.joinedTo(previous[1]);
    this.#replace(place, joined === undefined ? [page.trimmed()] : []);
    if (previous !== undefined && joined !== undefined) this.#replace(previous, [joined]);
  }

  #replace([first, page]: LocatedPage, pages: readonly Page[]): void {
    this.#pages.delete(first);
    for (const next of pages) if (next.size > 0) this.#pages.set(next.keyAt(0), next);
    this.#last = undefined;
    if (pages.includes(page)) return;
    this.#places?.forget(page.memory);
    this.#recent?.onPageReplaced(page.memory.bytes.length);
  }

  #remember(entry: StoredEntry, key: SimpleKey): void {
    const hash = hashOf(key);
    this.#recent ??= new RecentEntries();
    this.#recent.add(entry, hash);
    if (!this.#recent.isTooSmall) return;
    if (this.#places?.fits(this.#size, this.#pages.size) !== true) this.#places = new PlaceCache(this.#size);
    this.#places.add(entry, hash);
  }

  #hasRoom(entries: number, bytes: number, { maxEntries, maxBytes }: Limits): boolean {
    return (
      (entries === 0 || this.#size + entries <= maxEntries) && (bytes <= 0 || this.#bytes + bytes <= maxBytes)
    );
  }
}

/** Whether a key is not below `from`, and below `until` if there is one. */
function isBetween(from: SortKey, key: SortKey, until: SortKey | undefined): boolean {
  return compareKeys(from, key) <= 0 && (until === undefined || compareKeys(key, until) < 0);
}

/** Creates the error for a write that exceeds a limit of the collection. */
export function fullError({
  maxEntries,
  maxBytes,
}: Pick<Limits, 'maxEntries' | 'maxBytes'>): CommandRejectedError {
  const entries = maxEntries === Number.MAX_SAFE_INTEGER ? '' : `${maxEntries} entries (maxEntries) and `;
  const message = `no room: the collection can hold ${entries}${maxBytes} bytes (maxBytes)`;
  return new CommandRejectedError('full', message);
}
