import { type ByteSpan, copySpan } from '../byte-span.ts';
import { freeMemory } from '../memory.ts';
import { SlabAllocator } from '../slab-allocator.ts';
import {
  ARGUMENT_FOLLOWS,
  ARRAY,
  FLOAT16,
  FLOAT32,
  FLOAT64,
  headBytes,
  NEGATIVE,
  TAG,
  TEXT,
  UNSIGNED,
} from './head.ts';
import { RECORD_TAG } from './tags.ts';
import { encodeUtf8Into, isSurrogate, writeMultibyte } from './utf8.ts';

const FIRST_BYTES = 1024;
/** Memory up to this size is reused for the next encoding. */
const REUSED_BYTES_MAX = 64 * 1024;
/** Shorter strings are encoded faster by a loop than by the platform. Their head has one byte. */
const SHORT_TEXT = ARGUMENT_FOLLOWS;
/** Maximum size of a character in UTF-8. A text is complete if as many bytes remain unused. */
const CHARACTER_BYTES_MAX = 4;
const HALF_NAN = 0x7e00;
const HALF_INFINITY = 0x7c00;

const copies = new SlabAllocator();
const floatView = new DataView(new ArrayBuffer(8));

/** Thrown when the encoding does not fit into the memory of the caller. */
export const NO_ROOM: unique symbol = Symbol('no room');

/** Writes CBOR items into memory that grows, or into memory of the caller. */
export class CborWriter {
  #bytes = new Uint8Array(FIRST_BYTES);
  #view = viewOf(this.#bytes);
  #end = 0;
  #isFixed = false;

  /** Offset after the last byte that was written. */
  get end(): number {
    return this.#end;
  }

  /** Continues at `offset` of the given memory, which cannot grow. */
  use(memory: Uint8Array, offset: number): void {
    if (memory !== this.#bytes) {
      this.#bytes = memory as Uint8Array<ArrayBuffer>;
      this.#view = viewOf(this.#bytes);
    }
    this.#end = offset;
    this.#isFixed = true;
  }

  /** The memory, for code that writes into it and then calls {@link seek}. */
  get bytes(): Uint8Array {
    return this.#bytes;
  }

  get view(): DataView {
    return this.#view;
  }

  /** Continues writing at this offset. */
  seek(end: number): void {
    this.#end = end;
  }

  /** Returns a copy of the bytes from `start` on. */
  slice(start: number): Uint8Array {
    return this.#bytes.slice(start, this.#end);
  }

  /** Returns the bytes and removes them from this writer. Copies them, unless they fill most of their memory. */
  take(): Uint8Array {
    const end = this.#end;
    this.#end = 0;
    if (this.#bytes.length <= REUSED_BYTES_MAX) return copies.copyOf(this.#bytes, 0, end);
    const written = this.#bytes.subarray(0, end);
    const isMost = 2 * written.length > this.#bytes.length;
    this.#bytes = new Uint8Array(FIRST_BYTES);
    this.#view = viewOf(this.#bytes);
    return isMost ? written : written.slice();
  }

  byte(value: number): void {
    this.#reserve(1);
    this.#bytes[this.#end++] = value;
  }

  /** Writes the shortest head with this argument, an integer from 0 to 2^53 - 1. */
  head(major: number, argument: number): void {
    this.#reserve(9);
    const at = this.#end;
    const type = major << 5;
    if (argument < ARGUMENT_FOLLOWS) {
      this.#bytes[at] = type | argument;
      this.#end = at + 1;
    } else if (argument < 0x100) {
      this.#bytes[at] = type | 24;
      this.#bytes[at + 1] = argument;
      this.#end = at + 2;
    } else if (argument < 0x1_0000) {
      this.#bytes[at] = type | 25;
      this.#view.setUint16(at + 1, argument);
      this.#end = at + 3;
    } else if (argument < 0x1_0000_0000) {
      this.#bytes[at] = type | 26;
      this.#view.setUint32(at + 1, argument);
      this.#end = at + 5;
    } else {
      this.longHead(major, BigInt(argument));
    }
  }

  /** Writes a head of 9 bytes, whatever the argument. */
  longHead(major: number, argument: bigint): void {
    this.#reserve(9);
    this.#bytes[this.#end] = (major << 5) | 27;
    this.#view.setBigUint64(this.#end + 1, argument);
    this.#end += 9;
  }

  /** Writes the beginning of an object whose keys are in the definition with this index. See {@link RECORD_TAG}. */
  record(definition: number, fields: number): void {
    this.#reserve(4);
    const bytes = this.#bytes;
    let at = this.#end;
    bytes[at++] = (TAG << 5) | RECORD_TAG;
    bytes[at++] = (ARRAY << 5) | Math.min(fields + 1, ARGUMENT_FOLLOWS);
    if (fields + 1 >= ARGUMENT_FOLLOWS) bytes[at++] = fields + 1;
    bytes[at++] = definition;
    this.#end = at;
  }

  /** Writes an integer of up to 32 bits, or else a 64-bit float. */
  number(value: number): void {
    if (value >>> 0 === value && !(value === 0 && Object.is(value, -0))) this.head(UNSIGNED, value);
    else if (value < 0 && value >= -0x1_0000_0000 && Number.isInteger(value)) this.head(NEGATIVE, -1 - value);
    else this.#float64(value);
  }

  /** Writes the shortest float with this value. All NaNs have the same encoding. */
  shortestFloat(value: number): void {
    this.#reserve(9);
    const half = toHalf(value);
    const at = this.#end;
    if (half !== undefined) {
      this.#bytes[at] = FLOAT16;
      this.#view.setUint16(at + 1, half);
      this.#end = at + 3;
    } else if (Math.fround(value) === value) {
      this.#bytes[at] = FLOAT32;
      this.#view.setFloat32(at + 1, value);
      this.#end = at + 5;
    } else {
      this.#float64(value);
    }
  }

  raw(bytes: Uint8Array): void {
    this.#reserve(bytes.length);
    this.#bytes.set(bytes, this.#end);
    this.#end += bytes.length;
  }

  /** Like {@link CborWriter.raw}, without a view of the bytes. */
  span(span: ByteSpan): void {
    this.#reserve(span.end - span.start);
    copySpan(span, this.#bytes, this.#end);
    this.#end += span.end - span.start;
  }

  /** Writes a string as UTF-8. Returns false, and writes nothing, if it has a lone surrogate. */
  text(text: string): boolean {
    return (text.length < SHORT_TEXT && this.#shortText(text)) || this.#longText(text);
  }

  /** Writes a string of fewer than {@link SHORT_TEXT} characters. Returns false if the platform has to encode it. */
  #shortText(text: string): boolean {
    const { length } = text;
    this.#reserve(1 + length);
    const bytes = this.#bytes;
    const start = this.#end;
    let at = start + 1;
    for (let index = 0; index < length; index++) {
      const unit = text.charCodeAt(index);
      if (unit >= 0x80) return this.#shortUnicode(text);
      bytes[at++] = unit;
    }
    bytes[start] = (TEXT << 5) | length;
    this.#end = at;
    return true;
  }

  #shortUnicode(text: string): boolean {
    const bytes = this.#bytes;
    const start = this.#end;
    if (start + 2 + 3 * text.length > bytes.length) return false;
    let at = start + 1;
    for (let index = 0; index < text.length; index++) {
      const point = text.codePointAt(index) as number;
      if (isSurrogate(point)) return false;
      if (point > 0xffff) index++;
      if (point < 0x80) bytes[at++] = point;
      else at = writeMultibyte(point, bytes, at);
    }
    const length = at - start - 1;
    bytes[start] = (TEXT << 5) | Math.min(length, ARGUMENT_FOLLOWS);
    if (length >= ARGUMENT_FOLLOWS) {
      bytes.copyWithin(start + 2, start + 1, at++);
      bytes[start + 1] = length;
    }
    this.#end = at;
    return true;
  }

  #longText(text: string): boolean {
    const most = 3 * text.length;
    // Memory of the caller may have just the size that the text turns out to need.
    this.#reserve(9 + (this.#isFixed ? text.length : most));
    // The text is at its final position if it is ASCII, and is moved by up to 4 bytes otherwise.
    const guess = this.#end + headBytes(text.length);
    const room = Math.min(most, this.#bytes.length - guess - 4);
    const written = encodeUtf8Into(text, this.#bytes, guess, room);
    if (room < most && room - written < CHARACTER_BYTES_MAX) throw NO_ROOM;
    // Lone surrogates were replaced, so two different keys could become equal.
    if (written !== text.length && !text.isWellFormed()) return false;
    const start = this.#end + headBytes(written);
    if (start !== guess) this.#bytes.copyWithin(start, guess, guess + written);
    this.head(TEXT, written);
    this.#end += written;
    return true;
  }

  #float64(value: number): void {
    this.#reserve(9);
    this.#bytes[this.#end] = FLOAT64;
    this.#view.setFloat64(this.#end + 1, value);
    this.#end += 9;
  }

  #reserve(count: number): void {
    if (this.#end + count > this.#bytes.length) this.#grow(count);
  }

  #grow(count: number): void {
    if (this.#isFixed) throw NO_ROOM;
    const needed = this.#end + count;
    // The memory doubles for encodings that grow in small steps. A large value gets about the size it needs.
    const larger = new Uint8Array(needed + Math.min(needed, Math.max(FIRST_BYTES, 2 * this.#end)));
    larger.set(this.#bytes.subarray(0, this.#end));
    if (this.#bytes.length > REUSED_BYTES_MAX) freeMemory(this.#bytes);
    this.#bytes = larger;
    this.#view = viewOf(larger);
  }
}

function viewOf({ buffer, byteOffset, byteLength }: Uint8Array): DataView {
  return new DataView(buffer, byteOffset, byteLength);
}

/** Returns the bits of the 16-bit float (IEEE 754 binary16) with exactly this value, or undefined if there is none. */
function toHalf(value: number): number | undefined {
  if (Number.isNaN(value)) return HALF_NAN;
  if (Math.fround(value) !== value) return undefined;
  floatView.setFloat32(0, value);
  const bits = floatView.getUint32(0);
  const sign = (bits >>> 16) & 0x8000;
  const exponent = ((bits >>> 23) & 0xff) - 127;
  const fraction = bits & 0x7f_ffff;
  if (value === 0) return sign;
  if (exponent === 128) return sign | HALF_INFINITY;
  if (exponent >= -14 && exponent <= 15) {
    return (fraction & 0x1fff) === 0 ? sign | ((exponent + 15) << 10) | (fraction >> 13) : undefined;
  }
  if (exponent < -24 || exponent > 15) return undefined;
  // Subnormal numbers of 16 bits store the leading one explicitly.
  const significand = fraction | 0x80_0000;
  const shift = -1 - exponent;
  return (significand & ((1 << shift) - 1)) === 0 ? sign | (significand >> shift) : undefined;
}
