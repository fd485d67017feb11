import { malformed } from './head.ts';
import { decodeUtf8 } from './utf8.ts';

const { fromCharCode } = String;

/** Maximum size of a string that is decoded faster here than by the platform. */
const SHORT_BYTES = 24;

/**
 * Decodes `length` bytes at `at`, which must exist.
 *
 * @throws {DecodeError} when they are not valid UTF-8.
 */
export function readText(bytes: Uint8Array, at: number, length: number): string {
  const short = length <= SHORT_BYTES ? readAscii(bytes, at, length) : undefined;
  const text = short ?? decodeUtf8(bytes, at, at + length);
  if (text === undefined) throw malformed('text that is not UTF-8', at);
  return text;
}

/** Decodes eight characters at a time, as each call of fromCharCode has a fixed cost. Returns undefined if not all are ASCII. */
function readAscii(bytes: Uint8Array, from: number, length: number): string | undefined {
  if (length <= 8) return length === 0 ? '' : readUpToEight(bytes, from, length);
  let text = '';
  for (let done = 0; done < length; done += 8) {
    const part = readUpToEight(bytes, from + done, length - done);
    if (part === undefined) return undefined;
    text = done === 0 ? part : text + part;
  }
  return text;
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

/** Recent keys of objects, by a hash of their length and some of their characters. */
const recentKeys: string[] = new Array<string>(2 ** KEY_SLOT_BITS).fill('');

/** Like {@link readText}, for the key of an object. The same keys are read again and again, and comparing one takes less time than decoding it. */
export function readKeyText(bytes: Uint8Array, at: number, length: number): string {
  if (length === 0 || length > KEY_BYTES_MAX) return readText(bytes, at, length);
  const slot = slotOf(bytes, at, length);
  const recent = recentKeys[slot] as string;
  if (isAt(recent, bytes, at, length)) return recent;
  const key = readText(bytes, at, length);
  // Only ASCII strings take as many bytes as they have code units.
  if (key.length === length) recentKeys[slot] = key;
  return key;
}

/** Numbered keys such as `column12` differ only in their last characters. */
function slotOf(bytes: Uint8Array, at: number, length: number): number {
  const last = at + length - 1;
  const sample =
    ((bytes[at] as number) << 24) |
    ((bytes[at + (length >> 1)] as number) << 16) |
    ((bytes[length > 1 ? last - 1 : last] as number) << 8) |
    (bytes[last] as number);
  return Math.imul(sample ^ (length << 13), 0x9e3779b1) >>> (32 - KEY_SLOT_BITS);
}

/** Whether an ASCII string has this encoding. */
function isAt(text: string, bytes: Uint8Array, at: number, length: number): boolean {
  if (text.length !== length) return false;
  for (let index = 0; index < length; index++) if (text.charCodeAt(index) !== bytes[at + index]) return false;
  return true;
}
