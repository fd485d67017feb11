import { DecodeError } from './errors.ts';

/** Major types (RFC 8949 §3.1): the upper three bits of an item's first byte. */
export const UNSIGNED = 0;
export const NEGATIVE = 1;
export const BYTES = 2;
export const TEXT = 3;
export const ARRAY = 4;
export const MAP = 5;
export const TAG = 6;
export const SIMPLE = 7;

/** The lower five bits of a first byte. From this value on, they encode the length of the argument that follows. */
export const ARGUMENT_FOLLOWS = 24;
export const INDEFINITE = 31;

/** First bytes of items with a single form: false, true, null, undefined, and floats. */
export const FALSE = 0xf4;
export const TRUE = 0xf5;
export const NULL = 0xf6;
export const UNDEFINED = 0xf7;
export const FLOAT16 = 0xf9;
export const FLOAT32 = 0xfa;
export const FLOAT64 = 0xfb;

/** Returns the size of the argument that follows a first byte. `low` is its lower five bits, and at least 24. */
export function argumentBytes(low: number, at: number): number {
  if (low <= 27) return 1 << (low - ARGUMENT_FOLLOWS);
  throw malformed(
    low === INDEFINITE ? 'an indefinite length that is not allowed' : 'a reserved head',
    at - 1,
  );
}

/** Returns the size of a head with this argument, in bytes. */
export function headBytes(argument: number): number {
  if (argument < 24) return 1;
  if (argument < 0x100) return 2;
  if (argument < 0x1_0000) return 3;
  return argument < 2 ** 32 ? 5 : 9;
}

export function truncated(offset: number): DecodeError {
  return malformed('it ends too early', offset);
}

export function malformed(what: string, offset: number): DecodeError {
  return new DecodeError('malformed', `invalid CBOR: ${what}, at byte ${offset}`, { offset });
}

export function overLimit(what: string, offset: number): DecodeError {
  return new DecodeError('limit', `CBOR beyond a limit: ${what}, at byte ${offset}`, { offset });
}

/** Whether an untagged array or map begins at this offset. */
export function isContainerAt(input: Uint8Array, offset: number): boolean {
  const major = (input[offset] ?? 0) >> 5;
  return major === ARRAY || major === MAP;
}

/** Returns the value of a 16-bit float (IEEE 754 binary16). */
export function ofHalf(bits: number): number {
  const sign = bits & 0x8000 ? -1 : 1;
  const exponent = (bits >> 10) & 31;
  const fraction = bits & 0x3ff;
  if (exponent === 0) return sign * fraction * 2 ** -24;
  if (exponent === 31) return fraction === 0 ? sign * Number.POSITIVE_INFINITY : Number.NaN;
  return sign * (0x400 | fraction) * 2 ** (exponent - 25);
}

/** Reads four bytes as a signed big-endian integer. */
export function wordAt(bytes: Uint8Array, at: number): number {
  return (
    ((bytes[at] as number) << 24) |
    ((bytes[at + 1] as number) << 16) |
    ((bytes[at + 2] as number) << 8) |
    (bytes[at + 3] as number)
  );
}

/** Reading a number through this memory is faster than through a new DataView of the input. */
const scratch = new DataView(new ArrayBuffer(8));

/** Value of the last bit of a float, for each sign and exponent that has occurred. Zero for all others, and for special values. */
const units = new Float64Array(2 ** 12);

/** Reads a big-endian 64-bit float. The product is exact. Reading the scratch memory takes three times as long, because it waits for both writes. */
export function floatAt(bytes: Uint8Array, at: number): number {
  const upper = wordAt(bytes, at);
  const significand = ((upper & 0xf_ffff) | 0x10_0000) * 2 ** 32 + (wordAt(bytes, at + 4) >>> 0);
  const unit = units[upper >>> 20] as number;
  if (unit !== 0) return significand * unit;
  const value = copyEight(bytes, at).getFloat64(0);
  if (Number.isFinite(value) && (upper & 0x7ff0_0000) !== 0) units[upper >>> 20] = value / significand;
  return value;
}

/** Reads a big-endian unsigned 64-bit integer. */
export function uint64At(bytes: Uint8Array, at: number): bigint {
  return copyEight(bytes, at).getBigUint64(0);
}

function copyEight(bytes: Uint8Array, at: number): DataView {
  scratch.setInt32(0, wordAt(bytes, at));
  scratch.setInt32(4, wordAt(bytes, at + 4));
  return scratch;
}

/** Returns the value of a 32-bit float. */
export function ofSingle(bits: number): number {
  scratch.setUint32(0, bits);
  return scratch.getFloat32(0);
}
