import type { ByteSpan } from '@mosaik/primitives';
import { decodeValue } from './map-result.ts';

/** CBOR: a map of two entries, followed by the key `put`. */
const PUT = [0xa2, 0x63, 0x70, 0x75, 0x74] as const;
/** CBOR: the key `value`. */
const VALUE = [0x65, 0x76, 0x61, 0x6c, 0x75, 0x65] as const;

/** Major types of CBOR (RFC 8949 §3.1). */
const NEGATIVE = 1;
const TEXT = 3;
const SHORT_TEXT = 0x60;
/** From this value on, the low five bits of a head give the length of its argument: 1, 2, 4 or 8 bytes. */
const ARGUMENT_FOLLOWS = 24;
const ARGUMENT_IS_8_BYTES = 27;
const UNDEFINED = 0xf7;

/** The platform decodes a longer string faster than a loop can examine it. */
const SCANNED_BYTES_MAX = 256;

/** A put command that is still encoded. The spans refer to the command. */
export interface EncodedPut {
  /** The key in UTF-8. */
  readonly key: ByteSpan;
  /** The encoded value. */
  readonly value: ByteSpan;
}

/**
 * Fast path for the most common command: a put with an ASCII key of fewer than 256 characters. Returns undefined for all other commands.
 *
 * @throws {DecodeError} when the command starts like a put but is malformed.
 */
export function readPut(command: ByteSpan): EncodedPut | undefined {
  const { bytes, start, end, view } = command;
  if (!holds(bytes, start, PUT)) return undefined;
  const headAt = start + PUT.length;
  const low = (bytes[headAt] ?? 0) - SHORT_TEXT;
  if (low < 0 || low > ARGUMENT_FOLLOWS) return undefined;
  const keyAt = headAt + (low < ARGUMENT_FOLLOWS ? 1 : 2);
  const keyEnd = keyAt + (low < ARGUMENT_FOLLOWS ? low : (bytes[headAt + 1] ?? 0));
  const valueAt = keyEnd + VALUE.length;
  if (valueAt >= end || !isAscii(bytes, keyAt, keyEnd) || !holds(bytes, keyEnd, VALUE)) return undefined;
  if (bytes[valueAt] === UNDEFINED) return undefined;
  // Other values are decoded for validation.
  if (!isPlain(bytes, valueAt, end)) decodeValue(command);
  return { key: { bytes, start: keyAt, end: keyEnd }, value: { bytes, start: valueAt, end, view } };
}

function holds(bytes: Uint8Array, at: number, expected: readonly number[]): boolean {
  for (let place = 0; place < expected.length; place++)
    if (bytes[at + place] !== expected[place]) return false;
  return true;
}

function isAscii(bytes: Uint8Array, from: number, end: number): boolean {
  for (let at = from; at < end; at++) if ((bytes[at] ?? 0x80) >= 0x80) return false;
  return true;
}

/** Whether the bytes from `at` to `end` are exactly one integer, byte string or short ASCII string. */
function isPlain(bytes: Uint8Array, at: number, end: number): boolean {
  const head = bytes[at] ?? 0xff;
  const major = head >> 5;
  const low = head & 31;
  if (major > TEXT || low > ARGUMENT_IS_8_BYTES) return false;
  const contentAt = at + 1 + (low < ARGUMENT_FOLLOWS ? 0 : 1 << (low - ARGUMENT_FOLLOWS));
  if (major <= NEGATIVE) return contentAt === end;
  const length = low < ARGUMENT_FOLLOWS ? low : argumentAt(bytes, at + 1, contentAt);
  if (contentAt + length !== end) return false;
  return major !== TEXT || (length <= SCANNED_BYTES_MAX && isAscii(bytes, contentAt, end));
}

/** Reads a big-endian number. Returns NaN if the bytes end early. */
function argumentAt(bytes: Uint8Array, from: number, end: number): number {
  let argument = 0;
  for (let at = from; at < end; at++) argument = argument * 256 + (bytes[at] ?? Number.NaN);
  return argument;
}
