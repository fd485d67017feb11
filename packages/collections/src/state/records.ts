import { cborCodec, cborDecoder, DecodeError, inPlaceOf } from '@mosaik/primitives';
import type { EncodedEntry } from './change.ts';
import { asciiLengthAt, compareEncoded } from './encoded-key.ts';
import { compareKeys, keyBytes, type SortKey } from './sort-key.ts';

/*
 * A record has the position and the writer of an entry, the lengths of its key and its value, and both in CBOR.
 */
const WRITER = 8;
const KEY_LENGTH = 10;
const VALUE_LENGTH = 14;
const HEADER = 18;
/** The encoder may need more room than it uses. */
const SPARE = 16;

/** Minimum size of a value that gets its own page when it is overwritten. Pages for smaller values would add too many objects to the heap. */
export const LARGE_VALUE_BYTES: number = 32 * 1024;

const UNLIMITED = { maxBytes: Number.MAX_SAFE_INTEGER, maxItems: Number.MAX_SAFE_INTEGER };
/** Decodes a key that is only compared. Copying a large member of a set would take far longer than the comparison. */
const decodeAsView = cborDecoder({ ...UNLIMITED, copyBytes: false }) as typeof decodeWithin;
const codec = cborCodec<SortKey>(UNLIMITED);
const { encodeInto, decodeWithin } = inPlaceOf(codec) as NonNullable<ReturnType<typeof inPlaceOf<SortKey>>>;

/** Encodes a key that an index stores as a value. {@link StoredEntry.valueAsKey} decodes it. */
export const encodeKey: (key: SortKey) => Uint8Array = codec.encode;

/** An entry of a page. It refers to the memory of the page, because a copy would take more memory than most values. */
export class StoredEntry implements EncodedEntry {
  readonly memory: Memory;
  /** Start of the record. */
  readonly start: number;
  /** The value, if it was decoded from CBOR before and is immutable. */
  decoded: unknown = undefined;

  constructor(memory: Memory, start: number) {
    this.memory = memory;
    this.start = start;
  }

  get key(): SortKey {
    return this.memory.keyAt(this.start);
  }

  get at(): number {
    return this.memory.view.getFloat64(this.start);
  }

  get by(): string {
    return this.memory.writers[this.memory.view.getUint16(this.start + WRITER)] as string;
  }

  get value(): Uint8Array {
    return this.within((bytes, start, end) => bytes.subarray(start, end));
  }

  /** The key from which {@link encodeKey} has created the value. */
  get valueAsKey(): SortKey {
    return this.within(decodeWithin);
  }

  /** Whether the value is a string, if it is CBOR (RFC 8949 §3.1). */
  get isText(): boolean {
    const { bytes } = this.memory;
    return (bytes[this.start + HEADER + wordAt(bytes, this.start + KEY_LENGTH)] as number) >> 5 === 3;
  }

  /** Size of the value. */
  get size(): number {
    return wordAt(this.memory.bytes, this.start + VALUE_LENGTH);
  }

  /** Returns the result of a function that reads the value from the memory of the page. */
  within<T>(read: (bytes: Uint8Array, start: number, end: number) => T): T {
    const { bytes } = this.memory;
    const start = this.start + HEADER + wordAt(bytes, this.start + KEY_LENGTH);
    return read(bytes, start, start + this.size);
  }
}

/** Records as they are stored in snapshots. */
export interface SnapshotRecords {
  /** The nodes that wrote the entries. A record has an index into this list. */
  readonly writers: readonly string[];
  readonly bytes: Uint8Array;
}

/** Records in the order in which they were written. They never change, so that copies of a page can share them. */
export class Memory {
  readonly bytes: Uint8Array;
  readonly view: DataView;
  readonly writers: string[];
  end: number;

  private constructor(bytes: Uint8Array<ArrayBuffer>, writers: string[], end: number) {
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer);
    this.writers = writers;
    this.end = end;
  }

  static create(size: number): Memory {
    return new Memory(new Uint8Array(size), [], 0);
  }

  /** Returns a memory with a copy of the records of another one, and with room for more bytes. */
  static from({ writers, bytes }: SnapshotRecords, room = 0): Memory {
    const copy = new Uint8Array(bytes.length + room);
    copy.set(bytes);
    return new Memory(copy, [...writers], bytes.length);
  }

  get records(): SnapshotRecords {
    return { writers: this.writers, bytes: this.bytes.subarray(0, this.end) };
  }

  /** Returns the starts of all records. @throws {DecodeError} when a record is incomplete. */
  starts(): readonly number[] {
    const { view, writers, end } = this;
    const starts: number[] = [];
    for (let start = 0; start < end;) {
      const next = start + HEADER > end ? Number.POSITIVE_INFINITY : start + lengthAt(view, start);
      if (next > end || writers[view.getUint16(start + WRITER)] === undefined)
        throw new DecodeError('malformed', 'an incomplete entry of a table');
      starts.push(start);
      start = next;
    }
    return starts;
  }

  /** Adds a record. Returns its start, or undefined if there is no room. */
  add(key: SortKey, { value, at, by }: EncodedEntry): number | undefined {
    const { bytes, view, end: start } = this;
    const keyStart = start + HEADER;
    const keyEnd = keyStart < bytes.length ? encodeInto(key, bytes, keyStart) : undefined;
    if (keyEnd === undefined || keyEnd + value.length > bytes.length) return undefined;
    view.setFloat64(start, at);
    view.setUint16(start + WRITER, this.#indexOf(by));
    view.setUint32(start + KEY_LENGTH, keyEnd - keyStart);
    view.setUint32(start + VALUE_LENGTH, value.length);
    bytes.set(value, keyEnd);
    this.end = keyEnd + value.length;
    return start;
  }

  /** Adds records of another memory, for which there must be room. Replaces their `starts` by those in this memory. */
  copy({ bytes, view, writers }: Memory, starts: Uint32Array): void {
    // Records that follow each other are copied together.
    let [from, to] = [0, 0];
    const flush = (): void => this.bytes.set(bytes.subarray(from, to), this.end - (to - from));
    for (let index = 0; index < starts.length; index++) {
      const start = starts[index] as number;
      if (start !== to) {
        flush();
        from = start;
      }
      to = start + lengthAt(view, start);
      starts[index] = this.end;
      this.end += to - start;
    }
    flush();
    const own: number[] = [];
    for (const start of starts) {
      const writer = this.view.getUint16(start + WRITER);
      own[writer] ??= this.#indexOf(writers[writer] as string);
      this.view.setUint16(start + WRITER, own[writer]);
    }
  }

  /** Returns the size of the key and the value of a record, as it counts towards `maxBytes`. */
  dataBytesAt(start: number): number {
    const { bytes } = this;
    const length = asciiLengthAt(bytes, start + HEADER) ?? keyBytes(this.keyAt(start));
    return length + wordAt(bytes, start + VALUE_LENGTH);
  }

  keyAt(start: number): SortKey {
    return this.#decodeKey(start, decodeWithin);
  }

  #decodeKey(start: number, decode: typeof decodeWithin): SortKey {
    const from = start + HEADER;
    return decode(this.bytes, from, from + this.view.getUint32(start + KEY_LENGTH));
  }

  /** Negative when the key of a record comes before `key`. */
  compare(start: number, key: SortKey): number {
    return (
      compareEncoded(this, start + HEADER, key) ?? compareKeys(this.#decodeKey(start, decodeAsView), key)
    );
  }

  #indexOf(writer: string): number {
    const index = this.writers.indexOf(writer);
    return index >= 0 ? index : this.writers.push(writer) - 1;
  }
}

/** Returns the log position of the first record, or 0 if there is none. */
export function firstPositionIn({ bytes }: SnapshotRecords): number {
  return bytes.length < HEADER ? 0 : new DataView(bytes.buffer, bytes.byteOffset).getFloat64(0);
}

/** Upper limit for the memory that a record needs. */
export function recordBytes(key: SortKey, { value }: EncodedEntry): number {
  const keyLength = typeof key === 'string' ? key.length * 3 : codec.encode(key).length;
  return HEADER + keyLength + SPARE + value.length;
}

/** Reads four bytes as a big-endian number. This touches less memory than a `DataView`, which is another object. */
function wordAt(bytes: Uint8Array, at: number): number {
  const high = ((bytes[at] as number) << 8) | (bytes[at + 1] as number);
  return ((high << 16) | ((bytes[at + 2] as number) << 8) | (bytes[at + 3] as number)) >>> 0;
}

export function lengthAt(view: DataView, start: number): number {
  return HEADER + view.getUint32(start + KEY_LENGTH) + view.getUint32(start + VALUE_LENGTH);
}
