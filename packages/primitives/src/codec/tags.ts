import { hexToBytes } from '@noble/hashes/utils.js';
import type { DecodeError } from './errors.ts';
import { malformed, overLimit } from './head.ts';

/** Supported tags, in addition to those of typed arrays. `Wtf8` needs `allowsAnyKey` or `allowsAnyString`. */
export const Tag = { Date: 1, Bignum: 2, NegativeBignum: 3, Set: 258, Map: 259, Wtf8: 273 } as const;

/**
 * Tag of an object whose keys are defined elsewhere, once for many objects. Its content is an array: the index of the definition, followed
 * by the values. The tag is not registered, and is only valid in data that comes with definitions.
 */
export const RECORD_TAG = 7;

/** Maximum size of a bignum. Formatting one takes quadratic time. 2,048 bits are enough for an RSA key. */
export const BIGNUM_BYTES_MAX = 256;
export const BIGNUM_END: bigint = 1n << BigInt(8 * BIGNUM_BYTES_MAX);

const TYPED_ARRAY_FIRST = 64;
const LITTLE_ENDIAN = 4;

interface TypedArrayType {
  readonly BYTES_PER_ELEMENT: number;
  new (buffer: ArrayBuffer, byteOffset: number, length: number): ArrayBufferView;
}

/**
 * Types of the tags from 64 on (RFC 8746 §2.1): unsigned, signed and floating-point, each from 8 (or 16) to 64 (or 128) bits, and
 * big-endian before little-endian. Undefined means that not all JavaScript platforms have such an array. Uint8Array itself needs no tag.
 */
const TYPES: readonly (TypedArrayType | undefined)[] = [
  ...[Uint8Array, Uint16Array, Uint32Array, BigUint64Array],
  ...[Uint8ClampedArray, Uint16Array, Uint32Array, BigUint64Array],
  ...[Int8Array, Int16Array, Int32Array, BigInt64Array],
  ...[undefined, Int16Array, Int32Array, BigInt64Array],
  ...[undefined, Float32Array, Float64Array, undefined],
  ...[undefined, Float32Array, Float64Array, undefined],
] as readonly (TypedArrayType | undefined)[];

/** Whether this platform is little-endian. */
const IS_LITTLE_ENDIAN = new Uint8Array(Uint16Array.of(1).buffer)[0] === 1;

const TAGS: ReadonlyMap<unknown, number> = new Map(
  TYPES.flatMap((type, index) => {
    const isOfPlatform = type?.BYTES_PER_ELEMENT === 1 || isBigEndian(index) !== IS_LITTLE_ENDIAN;
    return type !== undefined && isOfPlatform ? [[type, TYPED_ARRAY_FIRST + index] as const] : [];
  }),
);

/** Returns the tag for a typed array in the byte order of this platform, or undefined if the type is not supported. */
export function typedArrayTag(value: ArrayBufferView): number | undefined {
  return TAGS.get(value.constructor);
}

/**
 * Creates the typed array for a tag. It shares the memory of `bytes` if their byte order and alignment match the platform's.
 *
 * @throws {DecodeError} when the length is not a multiple of the element size.
 */
export function typedArrayOf(tag: number, bytes: Uint8Array<ArrayBuffer>, offset: number): ArrayBufferView {
  const index = tag - TYPED_ARRAY_FIRST;
  const type = TYPES[index] as TypedArrayType;
  const size = type.BYTES_PER_ELEMENT;
  if (bytes.length % size !== 0) throw malformed(`a part of an element under tag ${tag}`, offset);
  const isForeign = size > 1 && isBigEndian(index) === IS_LITTLE_ENDIAN;
  const own = isForeign || bytes.byteOffset % size !== 0 ? bytes.slice() : bytes;
  if (isForeign) swap(own, size);
  return new type(own.buffer, own.byteOffset, own.length / size);
}

/** Whether {@link typedArrayOf} supports a tag. */
export function isTypedArrayTag(tag: number): boolean {
  return TYPES[tag - TYPED_ARRAY_FIRST] !== undefined;
}

/** Returns the error for a tag that cannot be decoded with the content at this offset. */
export function tagError(tag: number, offset: number): DecodeError {
  const isSupported = isTypedArrayTag(tag) || (tag !== Tag.Wtf8 && Object.values<number>(Tag).includes(tag));
  return malformed(
    isSupported ? `tag ${tag} on a value of the wrong type` : `the unsupported tag ${tag}`,
    offset,
  );
}

/** Memory in which bignums are converted 64 bits at a time. */
const bignum = new Uint8Array(BIGNUM_BYTES_MAX);
const bignumView = new DataView(bignum.buffer);

/** Reads `length` big-endian bytes. @throws {DecodeError} when they are too many for a bignum. */
export function bigintAt(bytes: Uint8Array, at: number, length: number): bigint {
  if (length > BIGNUM_BYTES_MAX) throw overLimit(`a bignum of ${length} bytes`, at);
  const zeros = -length & 7;
  bignumView.setFloat64(0, 0);
  for (let index = 0; index < length; index++) bignum[zeros + index] = bytes[at + index] as number;
  let value = bignumView.getBigUint64(0);
  for (let word = 8; word < length; word += 8) value = (value << 64n) | bignumView.getBigUint64(word);
  return value;
}

/** Returns the fewest big-endian bytes for a bigint of 0 or more, and at least one. The next conversion may overwrite them. */
export function bytesOfBigint(value: bigint): Uint8Array {
  if (value >= BIGNUM_END) {
    // The loop below takes quadratic time.
    const digits = value.toString(16);
    return hexToBytes(digits.length % 2 === 0 ? digits : `0${digits}`);
  }
  let start = BIGNUM_BYTES_MAX;
  for (let rest = value; rest > 0n || start === BIGNUM_BYTES_MAX; rest >>= 64n) {
    start -= 8;
    bignumView.setBigUint64(start, rest);
  }
  while (start < BIGNUM_BYTES_MAX - 1 && bignum[start] === 0) start++;
  return bignum.subarray(start);
}

function isBigEndian(index: number): boolean {
  return (index & LITTLE_ENDIAN) === 0;
}

function swap(bytes: Uint8Array, size: number): void {
  for (let element = 0; element < bytes.length; element += size) {
    bytes.subarray(element, element + size).reverse();
  }
}

/**
 * Converts seconds to a date. Whole and fractional seconds are converted separately, because the product of a distant date would be
 * rounded.
 */
export function dateOf(seconds: number): Date {
  const whole = Math.floor(seconds);
  return new Date(whole * 1000 + Math.round((seconds - whole) * 1000));
}

/** Whether an item can be the content of a date: an integer of up to 32 bits, or a float. 64-bit integers would be decoded as bigints. */
export function isDateHead(head: number): boolean {
  return (head & 0xdf) <= 0x1a || (head >= 0xf9 && head <= 0xfb);
}
