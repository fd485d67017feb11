import { DecodeError } from './codec/errors.ts';
import { InvariantError, invariant } from './invariant.ts';
import { readVarint, VARINT_BYTES_MAX, writeVarint } from './varint.ts';

/** Appends numbers and byte strings to a growing buffer. Numbers are integers from 0 to 2^53 - 1, encoded as varints (LEB128). */
export class ByteWriter {
  #bytes: Uint8Array<ArrayBuffer>;
  #length = 0;

  constructor(bytesExpected = 256) {
    this.#bytes = new Uint8Array(bytesExpected);
  }

  get length(): number {
    return this.#length;
  }

  byte(value: number): void {
    this.#reserve(1);
    this.#bytes[this.#length++] = value;
  }

  varint(value: number): void {
    // `invariant` would format the message in each call, which takes longer than writing the number.
    if (!Number.isSafeInteger(value) || value < 0)
      throw new InvariantError(`a varint must be an integer from 0 to 2^53 - 1, got ${value}`);
    this.#reserve(VARINT_BYTES_MAX);
    this.#length = writeVarint(this.#bytes, this.#length, value);
  }

  uint32(value: number): void {
    this.#reserve(4);
    for (let shift = 24; shift >= 0; shift -= 8) this.#bytes[this.#length++] = value >>> shift;
  }

  raw(bytes: Uint8Array): void {
    this.#reserve(bytes.length);
    this.#bytes.set(bytes, this.#length);
    this.#length += bytes.length;
  }

  /** Writes the length as a varint, then the bytes. */
  sized(bytes: Uint8Array): void {
    this.varint(bytes.length);
    this.raw(bytes);
  }

  /** Returns everything written from offset `start`, as a view that is valid until the next write. */
  since(start: number): Uint8Array {
    return this.#bytes.subarray(start, this.#length);
  }

  /** Overwrites a number that {@link ByteWriter.uint32} wrote at `offset`. */
  setUint32(offset: number, value: number): void {
    invariant(offset + 4 <= this.#length, 'only written bytes can be overwritten');
    for (let at = 0; at < 4; at++) this.#bytes[offset + at] = value >>> (24 - 8 * at);
  }

  /** Returns everything written, as a view of the buffer. Do not write afterwards. */
  finish(): Uint8Array<ArrayBuffer> {
    return this.#bytes.subarray(0, this.#length);
  }

  #reserve(count: number): void {
    const needed = this.#length + count;
    if (needed <= this.#bytes.length) return;
    const larger = new Uint8Array(Math.max(needed, this.#bytes.length * 2));
    larger.set(this.#bytes.subarray(0, this.#length));
    this.#bytes = larger;
  }
}

/**
 * Reads what {@link ByteWriter} writes. Every method throws {@link DecodeError}, and nothing else, if the bytes are invalid or end early.
 */
export class ByteReader {
  readonly bytes: Uint8Array;
  /** Offset of the next byte. */
  offset = 0;
  #buffer: ArrayBufferLike | undefined;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  get remaining(): number {
    return this.bytes.length - this.offset;
  }

  byte(): number {
    const value = this.bytes[this.offset];
    if (value === undefined) throw this.#error('ends early');
    this.offset++;
    return value;
  }

  varint(): number {
    return readVarint(this);
  }

  uint32(): number {
    const [a = 0, b = 0, c = 0, d = 0] = this.raw(4);
    return a * 2 ** 24 + (b << 16) + (c << 8) + d;
  }

  skip(count: number): void {
    if (count > this.remaining)
      throw this.#error(`ends early: ${count} bytes expected, ${this.remaining} left`);
    this.offset += count;
  }

  /** Returns the next `count` bytes as a view. */
  raw(count: number): Uint8Array {
    const start = this.offset;
    this.skip(count);
    // Takes half the time of `subarray`.
    this.#buffer ??= this.bytes.buffer;
    return new Uint8Array(this.#buffer, this.bytes.byteOffset + start, count);
  }

  /** Reads a varint length and returns that many bytes as a view. */
  sized(): Uint8Array {
    return this.raw(this.varint());
  }

  /** Reads a count of items of at least `bytesEach` bytes. Throws if the remaining bytes cannot hold that many. */
  count(bytesEach = 1): number {
    const count = this.varint();
    if (count * bytesEach > this.remaining)
      throw this.#error(`${count} items do not fit in ${this.remaining} bytes`);
    return count;
  }

  /** @throws {DecodeError} when bytes are left. */
  end(): void {
    if (this.remaining > 0) throw this.#error(`${this.remaining} bytes too many`);
  }

  #error(message: string): DecodeError {
    return new DecodeError('malformed', message, { offset: this.offset });
  }
}
