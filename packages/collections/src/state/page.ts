import { invariant } from '@mosaik/primitives';
import type { EncodedEntry } from './change.ts';
import {
  firstPositionIn,
  lengthAt,
  Memory,
  recordBytes,
  type SnapshotRecords,
  StoredEntry,
} from './records.ts';
import { keyBytes, type SortKey } from './sort-key.ts';

/**
 * Maximum size of the entries of a page with several entries. Beyond that it is divided. With smaller pages, more of them do not fit in the
 * caches of the processor.
 */
const PAGE_BYTES = 131_072;

/** Spare memory that a page gets after many changes. */
const SPARE_MIN = 4_096;

const STARTS_MIN = 4;

/** Multiplier of Fibonacci hashing (Knuth, TAOCP §6.4). */
const GOLDEN_RATIO = 0x9e3779b9;

/** Stands for an index that no entry follows. */
const NONE = -9;
/** Maximum distance between entries that were added one after the other, if their keys are in order. */
const NEXT_MAX = 2;

/** Number of shared records that take as long to skip as one entry takes to compare. */
const SHARED_PER_STEP = 64;

/** Entries whose keys follow each other, in order. */
export class Page {
  /** The table that may change the page. All others copy it first. */
  readonly owner: object;
  readonly memory: Memory;
  /** Size of the keys and values, as it counts towards `maxBytes`. */
  dataBytes = 0;
  /** Starts of the records, in order of their keys. The array has spare room at its end. */
  #starts: Uint32Array<ArrayBuffer>;
  #size: number;
  /** Size of these records. */
  #bytes = 0;
  /** Index of the entry that was added last. */
  #last = NONE;

  private constructor(owner: object, memory: Memory, starts: Uint32Array<ArrayBuffer>, size = 0) {
    this.owner = owner;
    this.memory = memory;
    this.#starts = starts;
    this.#size = size;
  }

  static create(owner: object): Page {
    return new Page(owner, Memory.create(0), new Uint32Array(STARTS_MIN));
  }

  /**
   * Returns a page with the records of a snapshot. Does not read their keys, so the caller has to check them and set `dataBytes`.
   *
   * @throws {DecodeError} when the records are incomplete.
   */
  static from(owner: object, records: SnapshotRecords): Page {
    const memory = Memory.from(records, spareOfFull(records.bytes.length, firstPositionIn(records)));
    const starts = Uint32Array.from(memory.starts());
    const page = new Page(owner, memory, starts, starts.length);
    page.#bytes = memory.end;
    return page;
  }

  /** Yields the records of several pages in blocks of similar size. Equal entries give equal blocks, however pages are divided. */
  static *blocksOf(pages: readonly Page[]): Generator<SnapshotRecords, void, void> {
    // A space can contain thousands of small tables.
    const totalBytes = pages.reduce((sum, page) => sum + page.#bytes, 0);
    let block = Memory.create(Math.min(PAGE_BYTES, totalBytes));
    for (const page of pages) {
      let [from, end] = [0, block.end];
      for (let index = 0; index < page.#size; index++) {
        const length = page.#lengthAt(index);
        if (end + length > block.bytes.length) {
          block.copy(page.memory, page.#starts.slice(from, index));
          if (block.end > 0) yield block.records;
          block = Memory.create(Math.max(PAGE_BYTES, length));
          [from, end] = [index, 0];
        }
        end += length;
      }
      block.copy(page.memory, page.#starts.slice(from, page.#size));
    }
    if (block.end > 0) yield block.records;
  }

  get size(): number {
    return this.#size;
  }

  /** Whether most of the memory is unused after deletions. */
  get isSparse(): boolean {
    return this.#bytes * 4 < this.memory.bytes.length;
  }

  /** Returns the index of a key, or if the page does not have it, the complement (`~`) of the index where it belongs. */
  find(key: SortKey): number {
    let low = 0;
    let high = this.#size;
    if (this.#isBelow(this.#last, key)) {
      low = this.#last + 1;
      // Most programs add keys in their order.
      const near = low + NEXT_MAX;
      if (near < high && !this.#isBelow(near, key)) high = near + 1;
    }
    while (low < high) {
      const middle = (low + high) >>> 1;
      const order = this.memory.compare(this.#starts[middle] as number, key);
      if (order === 0) return middle;
      if (order < 0) low = middle + 1;
      else high = middle;
    }
    return ~low;
  }

  #isBelow(index: number, key: SortKey): boolean {
    return index >= 0 && this.memory.compare(this.#starts[index] as number, key) < 0;
  }

  /** Returns the index of the first key that is not below `key`. */
  indexFrom(key: SortKey): number {
    const index = this.find(key);
    return index < 0 ? ~index : index;
  }

  keyAt(index: number): SortKey {
    return this.memory.keyAt(this.#starts[index] as number);
  }

  entryAt(index: number): StoredEntry {
    return new StoredEntry(this.memory, this.#starts[index] as number);
  }

  /**
   * Yields the indexes of the records that the page does not share with another one. Only a clone shares records. Yields undefined for runs of
   * shared ones, so that the caller can let other events run.
   */
  *indexesNotIn(other: Page | undefined): Generator<number | undefined, void, void> {
    if (other === this) return yield undefined;
    const shared = new Set(
      other?.memory === this.memory ? other.#starts.subarray(0, other.#size) : undefined,
    );
    for (let index = 0; index < this.#size; index++) {
      if (!shared.has(this.#starts[index] as number)) yield index;
      else if (index % SHARED_PER_STEP === 0) yield undefined;
    }
  }

  /** Adds an entry at an index, and returns it. Returns undefined if there is no room. */
  add(index: number, key: SortKey, entry: EncodedEntry): StoredEntry | undefined {
    // Keys that are added in their order leave the spare memory to later changes.
    return index === this.#size && this.#bytes >= PAGE_BYTES ? undefined : this.#insert(index, key, entry);
  }

  #insert(index: number, key: SortKey, entry: EncodedEntry): StoredEntry | undefined {
    const start = this.memory.add(key, entry);
    if (start === undefined) return undefined;
    if (this.#size === this.#starts.length) this.#starts = withLength(this.#starts, startsFor(this.#size));
    this.#starts.copyWithin(index + 1, index, this.#size++);
    this.#starts[index] = start;
    this.#bytes += this.memory.end - start;
    this.dataBytes += keyBytes(key) + entry.value.length;
    this.#last = index;
    return new StoredEntry(this.memory, start);
  }

  /** Replaces the entry at an index, and returns the new one. Returns undefined if there is no room. */
  replace(index: number, key: SortKey, entry: EncodedEntry): StoredEntry | undefined {
    const start = this.memory.add(key, entry);
    if (start === undefined) return undefined;
    this.#bytes += this.memory.end - start - this.#lengthAt(index);
    this.dataBytes += entry.value.length - this.entryAt(index).size;
    this.#starts[index] = start;
    return new StoredEntry(this.memory, start);
  }

  /** Removes the entries from an index up to, but not including, `to`. */
  remove(from: number, to: number = from + 1): void {
    this.dataBytes -= this.#dataBytesOf(from, to);
    for (let index = from; index < to; index++) this.#bytes -= this.#lengthAt(index);
    this.#starts.copyWithin(from, to, this.#size);
    this.#size -= to - from;
    this.#last = NONE;
  }

  /** Returns a page with the same entries that another table can change. */
  clone(owner: object): Page {
    const page = new Page(owner, this.memory, this.#starts.slice(), this.#size);
    page.#bytes = this.#bytes;
    page.dataBytes = this.dataBytes;
    return page;
  }

  /** Whether the page is too large to get more memory for an entry. */
  isFullFor(key: SortKey, entry: EncodedEntry): boolean {
    return this.#size > 0 && this.#bytes + recordBytes(key, entry) > PAGE_BYTES;
  }

  /** Like {@link Page.add}, but moves the entries to one or two other pages with more room. */
  addToOthers(
    index: number,
    key: SortKey,
    entry: EncodedEntry,
  ): [pages: readonly Page[], added: StoredEntry] {
    const { size } = this;
    const room = recordBytes(key, entry);
    if (!this.isFullFor(key, entry)) {
      // Small pages whose entries are overwritten again and again get more memory each time.
      const spare = Math.max(spareFor(this.#bytes + room), Math.min(this.memory.bytes.length, SPARE_MIN));
      const page = this.#withRoom(room + spare);
      return [[page], page.#addToRoom(index, key, entry)];
    }
    const fullRoom = Math.max(PAGE_BYTES + spareOfFull(PAGE_BYTES, entry.at), room);
    if (index === size) {
      // Only the first page after this one gets much room. A program may add and delete the following entry again and again.
      const next = this.#part(size, size, this.#last === NONE ? room : fullRoom, 0);
      this.#last = NONE;
      return [[this, next], next.#addToRoom(0, key, entry)];
    }
    if (index > this.#last && index <= this.#last + NEXT_MAX) {
      // The program adds keys in their order. The page before them stays full, and that of the next keys gets room.
      const before = this.#part(0, index, spareOfFull(this.#bytes, entry.at));
      const next = this.#part(index, size, fullRoom, this.dataBytes - before.dataBytes);
      return [[before, next], next.#addToRoom(0, key, entry)];
    }
    const middle = this.#middle();
    const spare = spareFor(this.#bytes / 2);
    // Only one half gets room for the entry. The other one would keep that of a large value after its deletion.
    const isInLower = index <= middle;
    const lower = this.#part(0, middle, isInLower ? spare + room : spare);
    const upper = this.#part(
      middle,
      size,
      isInLower ? spare : spare + room,
      this.dataBytes - lower.dataBytes,
    );
    const added = isInLower
      ? lower.#addToRoom(index, key, entry)
      : upper.#addToRoom(index - middle, key, entry);
    return [[lower, upper], added];
  }

  /** Like {@link Page.addToOthers}, but the entry gets a page of its own. No page has spare memory, and some may be empty. */
  addApart(index: number, key: SortKey, entry: EncodedEntry): [pages: readonly Page[], added: StoredEntry] {
    const own = this.#part(index, index, recordBytes(key, entry), 0);
    const others = this.size === 0 ? [] : [this.#part(0, index, 0), this.#part(index, this.size, 0)];
    return [[own, ...others], own.#addToRoom(0, key, entry)];
  }

  /** Returns a page with the same entries, and with room for more bytes. */
  #withRoom(room: number): Page {
    if (this.#bytes < this.memory.end) return this.#part(0, this.size, room);
    // All records are in use, so they are copied at once.
    const page = new Page(
      this.owner,
      Memory.from(this.memory.records, room),
      this.#starts.slice(),
      this.#size,
    );
    page.#bytes = this.#bytes;
    page.dataBytes = this.dataBytes;
    return page;
  }

  #addToRoom(index: number, key: SortKey, entry: EncodedEntry): StoredEntry {
    const added = this.#insert(index, key, entry);
    invariant(added !== undefined, 'a new page has no room for the entry that it was created for');
    return added;
  }

  /** Returns a page with the entries of `previous` and this one, unless there are too many. */
  joinedTo(previous: Page): Page | undefined {
    const bytes = this.#bytes + previous.#bytes;
    if (bytes > PAGE_BYTES / 2) return undefined;
    const starts = new Uint32Array(startsFor(previous.size + this.size));
    const page = new Page(this.owner, Memory.create(bytes + spareFor(bytes)), starts);
    page.#copy(previous, 0, previous.size);
    page.#copy(this, 0, this.size);
    page.dataBytes = previous.dataBytes + this.dataBytes;
    return page;
  }

  /** Returns a page with the same entries, without unused memory. */
  trimmed(): Page {
    return this.#part(0, this.size, 0);
  }

  /** Returns a page with some of the entries, and with room for more bytes. */
  #part(from: number, to: number, room: number, dataBytes = this.#dataBytesOf(from, to)): Page {
    let bytes = room;
    for (let index = from; index < to; index++) bytes += this.#lengthAt(index);
    const count = to - from;
    const starts = new Uint32Array(room === 0 ? count : startsFor(count));
    const page = new Page(this.owner, Memory.create(bytes), starts);
    page.#copy(this, from, to);
    page.dataBytes = dataBytes;
    return page;
  }

  #copy(source: Page, from: number, to: number): void {
    this.#starts.set(source.#starts.subarray(from, to), this.#size);
    this.memory.copy(source.memory, this.#starts.subarray(this.#size, this.#size + to - from));
    this.#size += to - from;
    this.#bytes = this.memory.end;
  }

  /** Reads the given entries or the others, whichever are fewer. */
  #dataBytesOf(from: number, to: number): number {
    if (2 * (to - from) > this.#size)
      return this.dataBytes - this.#readDataBytes(0, from) - this.#readDataBytes(to, this.#size);
    return this.#readDataBytes(from, to);
  }

  #readDataBytes(from: number, to: number): number {
    let bytes = 0;
    for (let index = from; index < to; index++)
      bytes += this.memory.dataBytesAt(this.#starts[index] as number);
    return bytes;
  }

  /** Returns the index that divides the page into two parts of similar size. */
  #middle(): number {
    let index = 0;
    for (let bytes = 0; bytes < this.#bytes / 2; index++) bytes += this.#lengthAt(index);
    return Math.min(index, this.size - 1);
  }

  #lengthAt(index: number): number {
    return lengthAt(this.memory.view, this.#starts[index] as number);
  }
}

/** Returns the length of an array of starts with room for more than `count`. */
function startsFor(count: number): number {
  return count + Math.max(STARTS_MIN, count >>> 2);
}

function withLength(starts: Uint32Array, length: number): Uint32Array<ArrayBuffer> {
  const longer = new Uint32Array(length);
  longer.set(starts);
  return longer;
}

/** Returns how much memory to add to that of some records, for further ones. Large values would waste more. */
function spareFor(bytes: number): number {
  return Math.ceil(Math.min(bytes, PAGE_BYTES) / 3);
}

/**
 * Returns the spare memory of a page that a snapshot or an import has filled. Without it, the first write to each page would divide the page,
 * and 500 writes to a large table took 150 ms. The amount varies with a log position, so that the pages do not all become full together.
 */
function spareOfFull(bytes: number, position: number): number {
  const share = (Math.imul(position, GOLDEN_RATIO) >>> 0) / 2 ** 32;
  return Math.floor((share * spareFor(bytes)) / 2);
}
