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

/** @throws {DecodeError} when the bignum is too long. */
export function bigintOf(bytes: Uint8Array, offset: number): bigint {
  if (bytes.length > BIGNUM_BYTES_MAX) throw overLimit(`a bignum of ${bytes.length} bytes`, offset);
  let hex = '0x0';
  for (const byte of bytes) hex += byte.toString(16).padStart(2, '0');
  return BigInt(hex);
}

/** Returns the big-endian bytes of a bigint, without leading zeros. */
export function bytesOfBigint(value: bigint): Uint8Array {
  const digits = value.toString(16);
  const even = digits.length % 2 === 0 ? digits : `0${digits}`;
  return Uint8Array.from({ length: even.length / 2 }, (_, index) =>
    Number.parseInt(even.slice(2 * index, 2 * index + 2), 16),
  );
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
