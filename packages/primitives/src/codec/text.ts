import { malformed } from './head.ts';
import { decodeUtf8, isSurrogate } from './utf8.ts';

const { fromCharCode } = String;

/** Maximum size of a string that is decoded faster here than by the platform. */
const SHORT_BYTES = 24;

/**
 * Decodes `length` bytes at `at`, which must exist.
 *
 * @throws {DecodeError} when they are not valid UTF-8.
 */
export function readText(bytes: Uint8Array, at: number, length: number): string {
  return textAt(bytes, at, length) ?? throwInvalid(at);
}

function throwInvalid(at: number): never {
  throw malformed('text that is not UTF-8', at);
}

function textAt(bytes: Uint8Array, at: number, length: number): string | undefined {
  const short =
    length <= SHORT_BYTES ? (readAscii(bytes, at, length) ?? readShort(bytes, at, length)) : undefined;
  return short ?? decodeUtf8(bytes, at, at + length);
}

/** V8 stores a longer concatenation as a tree of its parts. That takes three times the memory, and is copied when it is first read. */
const CONCATENATED_MAX = 12;

/** Decodes eight characters at a time, as each call of fromCharCode has a fixed cost. Returns undefined if they are too many or not ASCII. */
function readAscii(bytes: Uint8Array, from: number, length: number): string | undefined {
  if (length <= 8) return length === 0 ? '' : readUpToEight(bytes, from, length);
  if (length > CONCATENATED_MAX) return undefined;
  const first = readUpToEight(bytes, from, 8);
  const rest = readUpToEight(bytes, from + 8, length - 8);
  return first === undefined || rest === undefined ? undefined : first + rest;
}

/** A list of code units for each length. */
const unitLists = Array.from({ length: SHORT_BYTES + 1 }, (_, length) => Array.from({ length }, () => 0));

/** Decodes characters of up to three bytes (RFC 3629 §3). Returns undefined for longer and for invalid ones. */
function readShort(bytes: Uint8Array, from: number, length: number): string | undefined {
  const units = unitLists[length] as number[];
  const end = from + length;
  let count = 0;
  for (let at = from; at < end; at++) {
    let unit = bytes[at] as number;
    if (unit >= 0x80) {
      unit = unitAt(bytes, at, end);
      if (unit < 0) return undefined;
      at += unit < 0x800 ? 1 : 2;
    }
    units[count++] = unit;
  }
  return fromCharCode.apply(null, count === length ? units : units.slice(0, count));
}

/** Returns the character of two or three bytes that begins at `at`, or -1. */
function unitAt(bytes: Uint8Array, at: number, end: number): number {
  const first = bytes[at] as number;
  const isLong = first >= 0xe0;
  if (first < 0xc2 || first > 0xef || at + (isLong ? 2 : 1) >= end) return -1;
  const second = (bytes[at + 1] as number) ^ 0x80;
  const third = isLong ? (bytes[at + 2] as number) ^ 0x80 : 0;
  if ((second | third) > 0x3f) return -1;
  if (!isLong) return ((first & 0x1f) << 6) | second;
  const unit = ((first & 0xf) << 12) | (second << 6) | third;
  return unit < 0x800 || isSurrogate(unit) ? -1 : unit;
}

function readUpToEight(bytes: Uint8Array, at: number, left: number): string | undefined {
  const a = bytes[at] as number;
  const b = left > 1 ? (bytes[at + 1] as number) : 0;
  const c = left > 2 ? (bytes[at + 2] as number) : 0;
  const d = left > 3 ? (bytes[at + 3] as number) : 0;
  const e = left > 4 ? (bytes[at + 4] as number) : 0;
  const f = left > 5 ? (bytes[at + 5] as number) : 0;
  const g = left > 6 ? (bytes[at + 6] as number) : 0;
  const h = left > 7 ? (bytes[at + 7] as number) : 0;
  if ((a | b | c | d | e | f | g | h) >= 0x80) return undefined;
  if (left > 7) return fromCharCode(a, b, c, d, e, f, g, h);
  if (left === 7) return fromCharCode(a, b, c, d, e, f, g);
  if (left === 6) return fromCharCode(a, b, c, d, e, f);
  if (left === 5) return fromCharCode(a, b, c, d, e);
  if (left === 4) return fromCharCode(a, b, c, d);
  if (left === 3) return fromCharCode(a, b, c);
  return left === 2 ? fromCharCode(a, b) : fromCharCode(a);
}

const KEY_BYTES_MAX = 32;
const KEY_SLOT_BITS = 11;

/** Recent keys of objects, by their hash. */
const recentKeys: string[] = new Array<string>(2 ** KEY_SLOT_BITS).fill('');
/** The length and the bytes of each recent key. */
const recentBytes = new Uint8Array(2 ** KEY_SLOT_BITS * (1 + KEY_BYTES_MAX));

/** Like {@link readText}, for the key of an object. The same keys are read again and again, and comparing one takes less time than decoding it. */
export function readKeyText(bytes: Uint8Array, at: number, length: number): string {
  if (length === 0 || length > KEY_BYTES_MAX) return readText(bytes, at, length);
  const slot = slotOf(bytes, at, length);
  const lengthAt = slot * (1 + KEY_BYTES_MAX);
  let difference = (recentBytes[lengthAt] as number) ^ length;
  for (let index = 0; index < length; index++)
    difference |= (recentBytes[lengthAt + 1 + index] as number) ^ (bytes[at + index] as number);
  if (difference === 0) return recentKeys[slot] as string;
  // The copy is decoded, because another thread may change shared input. The slot stays empty if it is invalid.
  recentBytes[lengthAt] = 0;
  for (let index = 0; index < length; index++)
    recentBytes[lengthAt + 1 + index] = bytes[at + index] as number;
  const key = textAt(recentBytes, lengthAt + 1, length) ?? throwInvalid(at);
  recentKeys[slot] = key;
  recentBytes[lengthAt] = length;
  return key;
}

/** Hashes all bytes, because keys such as `sensor12Min` and `sensor13Min` can differ anywhere. */
function slotOf(bytes: Uint8Array, at: number, length: number): number {
  let hash = 0;
  for (let index = at; index < at + length; index++)
    hash = ((hash << 5) + hash + (bytes[index] as number)) | 0;
  return Math.imul(hash, 0x9e3779b1) >>> (32 - KEY_SLOT_BITS);
}
