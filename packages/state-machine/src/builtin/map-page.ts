import {
  type ByteSpan,
  copySpan,
  freeMemory,
  readVarint,
  spanOf,
  varintBytes,
  writeVarint,
} from '@mosaik/primitives';

/** A page is divided when it exceeds one of these limits, because a write that changes the size of a record moves all later ones. */
const PAGE_BYTES_MAX = 40 * 1024;
const PAGE_RECORDS_MAX = 256;

/** Maximum length of a key in bytes. Its varint then has one or two bytes. */
export const KEY_BYTES_MAX: number = 2 ** 14 - 1;

/** An entry of the replicated map. The spans are valid until the map changes. */
export interface MapRecord {
  /** The key in UTF-8. */
  readonly key: ByteSpan;
  /** Sequence number of the command that wrote the value. */
  readonly version: number;
  /** The encoded value. */
  readonly value: ByteSpan;
}

/** The previous value of a key that did not exist. No encoded value is empty. */
const ABSENT = spanOf(new Uint8Array(0));

/**
 * Consecutive records of the replicated map in one buffer, in the order of their keys and in the format of snapshots:
 *
 *     length of the key | key | version | length of the value | value      (numbers as varints)
 *
 * While a snapshot has yet to read the page, an undo log keeps the previous record of each change. With a copy of the page instead, random
 * writes of 1 KiB allocated 30 times their size.
 */
export class MapPage {
  /** Number of snapshots that have not read this page yet. */
  #readers = 0;
  /** The previous records, in the order of the changes. */
  #undoLog: MapPage | undefined;
  /** The memory, and the position at which varints are read. */
  readonly #cursor: { bytes: Uint8Array; offset: number };
  /** Offset of each record, followed by the end of the last one. */
  readonly #starts: number[];
  /** A view of the memory. It is created when a value is read. */
  #view: DataView | undefined;
  /** The index after the key that was searched last, where a search begins. */
  #next = 0;

  constructor(bytes: Uint8Array = new Uint8Array(0), starts: number[] = [0]) {
    this.#cursor = { bytes, offset: 0 };
    this.#starts = starts;
  }

  /** Number of records. */
  get size(): number {
    return this.#starts.length - 1;
  }

  get isTooLarge(): boolean {
    return !this.#fits(0, this.size);
  }

  /** Whether a copy should replace the page before it changes, because that takes less memory than a longer undo log. */
  get needsCopy(): boolean {
    if (this.#readers === 0) return false;
    const log = this.#undoLog;
    return this.size <= 1 || (log !== undefined && 2 * log.startOf(log.size) > this.startOf(this.size));
  }

  /** Keeps the current records for a snapshot. Returns the position in the undo log that {@link MapPage.release} needs. */
  retain(): number {
    this.#readers++;
    return this.#undoLog?.size ?? 0;
  }

  /** Ends a {@link MapPage.retain}. `read` receives the records of that time, which are valid until it returns. */
  release(position: number, read?: (page: MapPage) => void): void {
    const log = this.#undoLog;
    if (log === undefined || log.size === position) read?.(this);
    else if (read !== undefined) {
      const page = this.slice();
      for (let index = log.size - 1; index >= position; index--) page.#undo(log.recordAt(index));
      read(page);
      page.#free();
    }
    if (--this.#readers > 0 || log === undefined) return;
    log.#free();
    this.#undoLog = undefined;
  }

  #undo(previous: MapRecord): void {
    const found = this.find(previous.key);
    if (previous.value.start === previous.value.end) this.remove(found);
    else this.write(found, previous);
  }

  #logChange(previous: MapRecord): void {
    this.#undoLog ??= new MapPage();
    this.#undoLog.write(~this.#undoLog.size, previous);
  }

  #free(): void {
    freeMemory(this.#cursor.bytes);
  }

  /** Returns the offset of a record. For `size`, it is the end of the last one. */
  startOf(index: number): number {
    return this.#starts[index] as number;
  }

  /** Returns a view of the records from `from` up to but excluding `to`. */
  bytesOf(from: number, to: number): Uint8Array {
    return this.#cursor.bytes.subarray(this.startOf(from), this.startOf(to));
  }

  /** Returns the index of a key. If the page does not have it, returns the complement (`~`) of the index where it belongs. */
  find(key: ByteSpan): number {
    const next = this.#next;
    const found = next < this.size && this.compare(next, key) === 0 ? next : this.#search(key);
    this.#next = (found < 0 ? ~found : found) + 1;
    return found;
  }

  #search(key: ByteSpan): number {
    let low = 0;
    let high = this.size;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const order = this.compare(middle, key);
      if (order === 0) return middle;
      if (order < 0) low = middle + 1;
      else high = middle;
    }
    return ~low;
  }

  /** Negative if the key of a record comes before `key`, in the order of UTF-16 code units. */
  compare(index: number, { bytes: key, start, end }: ByteSpan): number {
    const { bytes } = this.#cursor;
    let offset = this.startOf(index);
    let length = bytes[offset++] as number;
    // Faster than `readVarint`. See KEY_BYTES_MAX.
    if (length >= 0x80) length += ((bytes[offset++] as number) - 1) * 0x80;
    const shared = Math.min(length, end - start);
    for (let at = 0; at < shared; at++) {
      const stored = bytes[offset + at] as number;
      const wanted = key[start + at] as number;
      if (stored !== wanted) return rankOf(stored) - rankOf(wanted);
    }
    return length - (end - start);
  }

  recordAt(index: number): MapRecord {
    const cursor = this.#cursor;
    const keyEnd = this.#enter(index) + cursor.offset;
    const key = { bytes: cursor.bytes, start: cursor.offset, end: keyEnd };
    cursor.offset = keyEnd;
    return { key, version: readVarint(cursor), value: this.valueAt(index) };
  }

  /** Returns the value of a record. */
  valueAt(index: number): ByteSpan {
    const cursor = this.#cursor;
    cursor.offset = this.#enter(index) + cursor.offset;
    readVarint(cursor);
    const length = readVarint(cursor);
    const { bytes, offset } = cursor;
    this.#view ??= new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    return { bytes, start: offset, end: offset + length, view: this.#view };
  }

  /** Replaces or inserts a record. `found` is the result of {@link MapPage.find} for its key. */
  write(found: number, { key, version, value }: MapRecord): void {
    if (this.#readers > 0)
      this.#logChange(found < 0 ? { key, version, value: ABSENT } : this.recordAt(found));
    const index = found < 0 ? ~found : found;
    if (found < 0) this.#starts.splice(index, 0, this.startOf(index));
    const keyLength = key.end - key.start;
    const valueLength = value.end - value.start;
    const varints = varintBytes(keyLength) + varintBytes(version) + varintBytes(valueLength);
    this.#resize(index, varints + keyLength + valueLength);
    const { bytes } = this.#cursor;
    const keyAt = writeVarint(bytes, this.startOf(index), keyLength);
    if (found < 0) copySpan(key, bytes, keyAt);
    const valueAt = writeVarint(bytes, writeVarint(bytes, keyAt + keyLength, version), valueLength);
    copySpan(value, bytes, valueAt, this.#view);
  }

  remove(index: number): void {
    if (this.#readers > 0) this.#logChange(this.recordAt(index));
    this.#resize(index, 0);
    this.#starts.splice(index, 1);
  }

  /** Returns a page with copies of the records from `from` up to but excluding `to`. */
  slice(from = 0, to: number = this.size): MapPage {
    const offset = this.startOf(from);
    const starts = this.#starts.slice(from, to + 1).map((start) => start - offset);
    return new MapPage(new Uint8Array(this.bytesOf(from, to)), starts);
  }

  /** Returns copies of the records in pages that are not too large. */
  parts(from = 0, to: number = this.size): MapPage[] {
    if (from === to) return [];
    if (this.#fits(from, to)) return [this.slice(from, to)];
    const middle = (from + to) >>> 1;
    return [...this.parts(from, middle), ...this.parts(middle, to)];
  }

  /** Like {@link MapPage.parts}, and frees the memory of this page unless a snapshot needs it. */
  divide(): MapPage[] {
    const parts = this.parts();
    if (this.#readers === 0) this.#free();
    return parts;
  }

  #fits(from: number, to: number): boolean {
    const count = to - from;
    return (
      count <= 1 || (count <= PAGE_RECORDS_MAX && this.startOf(to) - this.startOf(from) <= PAGE_BYTES_MAX)
    );
  }

  /** Moves the cursor to the key of a record, and returns the length of the key. */
  #enter(index: number): number {
    this.#cursor.offset = this.startOf(index);
    return readVarint(this.#cursor);
  }

  /** Changes the length of a record, and moves the later ones. */
  #resize(index: number, length: number): void {
    const next = this.startOf(index + 1);
    const growth = length - (next - this.startOf(index));
    if (growth === 0) return;
    const end = this.startOf(this.size);
    const needed = end + growth;
    if (needed > this.#cursor.bytes.length) this.#reallocate(needed);
    this.#cursor.bytes.copyWithin(next + growth, next, end);
    if (2 * needed < this.#cursor.bytes.length) this.#reallocate(needed);
    for (let later = index + 1; later <= this.size; later++)
      this.#starts[later] = this.startOf(later) + growth;
  }

  /** Frees the old memory at once, which would otherwise cause garbage collections. */
  #reallocate(needed: number): void {
    const spare = Math.min(needed, PAGE_BYTES_MAX) >>> 2;
    this.#cursor.bytes = new Uint8Array((this.#cursor.bytes.buffer as ArrayBuffer).transfer(needed + spare));
    this.#view = undefined;
  }
}

/**
 * Returns the rank of the first byte in which two keys differ. UTF-8 has the order of UTF-16, except that the characters from U+E000 to U+FFFF,
 * which begin with 0xee or 0xef, come after those with surrogates.
 */
function rankOf(byte: number): number {
  return byte === 0xee || byte === 0xef ? byte + 0x10 : byte;
}
