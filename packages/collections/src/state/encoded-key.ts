// Reads the common kinds of keys in their CBOR encoding. A search compares a dozen keys, and decoding them would take most of its time.

import { compareKeys, type SortKey } from './sort-key.ts';

/** First bytes of negative integers, byte arrays and strings, without their argument. */
const NEGATIVE = 0x20;
const BYTES = 0x40;
const TEXT = 0x60;
/** Bits of a first byte that hold the argument, or its size. */
const ARGUMENT = 0x1f;
/** First byte of a CBOR string whose length is in the second byte. */
const LONGER_TEXT = 0x78;
/** The range that stands for arguments that follow in 1, 2 and 4 bytes. A smaller number is the argument itself. */
const UINT8 = 0x18;
const UINT32 = 0x1a;
const FLOAT64 = 0xfb;
/** First byte of a CBOR list of up to 23 items, without its length. */
const LIST = 0x80;
const LIST_LENGTH_MAX = 23;
/** First byte of an `OpaqueKey`, which is a map with one field, and the offset of its bytes. */
const OPAQUE = 0xa1;
const OPAQUE_HEAD_BYTES = 2 + 'encoded'.length;

/** Maximum length of a common prefix that is compared in a loop. Strings with a longer one are decoded. */
const PREFIX_LENGTH_MAX = 512;

/** Two views of the same memory. */
interface KeyMemory {
  readonly bytes: Uint8Array;
  readonly view: DataView;
}

/** Compares the key at `start` with another one, as `compareKeys` does. Returns undefined if the key has to be decoded for this. */
export function compareEncoded(memory: KeyMemory, start: number, key: SortKey): number | undefined {
  if (memory.bytes[start] === OPAQUE && typeof key === 'object' && 'encoded' in key)
    return compareScalar(memory, start + OPAQUE_HEAD_BYTES, key.encoded);
  if (!Array.isArray(key)) return compareScalar(memory, start, key);
  const length = (memory.bytes[start] as number) - LIST;
  if (length < 0 || length > LIST_LENGTH_MAX) return undefined;
  const shared = Math.min(length, key.length);
  for (let index = 0, at = start + 1; index < shared; index++) {
    const order = compareEncoded(memory, at, key[index]);
    if (order !== 0) return order;
    at += itemBytesAt(memory, at);
  }
  return length - key.length;
}

function compareScalar(memory: KeyMemory, start: number, key: SortKey): number | undefined {
  const head = memory.bytes[start] as number;
  if (head === FLOAT64) return compareKeys(memory.view.getFloat64(start + 1), key);
  if (head >= LIST || (head & ARGUMENT) > UINT32) return undefined;
  const argument = argumentAt(memory, start, head);
  if (head < BYTES) return compareKeys(head < NEGATIVE ? argument : -1 - argument, key);
  const first = start + headBytes(head);
  if (head >= TEXT)
    return typeof key === 'string' ? compareText(memory.bytes, first, first + argument, key) : undefined;
  return key instanceof Uint8Array ? compareBytesAt(memory.bytes, first, argument, key) : undefined;
}

function headBytes(head: number): number {
  const size = head & ARGUMENT;
  return size < UINT8 ? 1 : 1 + (1 << (size - UINT8));
}

/** Returns the integer or the length that the head of an item contains. */
function argumentAt(memory: KeyMemory, start: number, head: number): number {
  const size = head & ARGUMENT;
  if (size < UINT8) return size;
  if (size === UINT8) return memory.bytes[start + 1] as number;
  return size === UINT32 ? memory.view.getUint32(start + 1) : memory.view.getUint16(start + 1);
}

/** Returns the size of an item of a list that {@link compareEncoded} has found to be equal. */
function itemBytesAt(memory: KeyMemory, start: number): number {
  const head = memory.bytes[start] as number;
  if (head < BYTES || head === FLOAT64) return headBytes(head);
  if (head < LIST) return headBytes(head) + argumentAt(memory, start, head);
  if (head === OPAQUE) return OPAQUE_HEAD_BYTES + itemBytesAt(memory, start + OPAQUE_HEAD_BYTES);
  let bytes = 1;
  for (let left = head - LIST; left > 0; left--) bytes += itemBytesAt(memory, start + bytes);
  return bytes;
}

function compareBytesAt(bytes: Uint8Array, start: number, length: number, key: Uint8Array): number {
  const shared = Math.min(length, key.length);
  for (let index = 0; index < shared; index++) {
    const order = (bytes[start + index] as number) - (key[index] as number);
    if (order !== 0) return order;
  }
  return length - key.length;
}

/** Returns the length of a short encoded string without decoding it. Undefined for other items, and if it is not ASCII. */
export function asciiLengthAt(bytes: Uint8Array, start: number): number | undefined {
  const head = bytes[start] as number;
  if (head < TEXT || head > LONGER_TEXT) return undefined;
  const first = start + (head === LONGER_TEXT ? 2 : 1);
  const length = head === LONGER_TEXT ? (bytes[start + 1] as number) : head - TEXT;
  for (let at = first; at < first + length; at++) if ((bytes[at] as number) >= 0x80) return undefined;
  return length;
}

/** Compares UTF-8 with a string by their UTF-16 code units. Undefined if that reaches a character with two of them, or takes too long. */
function compareText(bytes: Uint8Array, start: number, end: number, key: string): number | undefined {
  const length = Math.min(key.length, PREFIX_LENGTH_MAX);
  let at = start;
  let index = 0;
  for (; at < end && index < length; index++) {
    let unit = bytes[at++] as number;
    if (unit >= 0x80) {
      if (unit >= 0xf0) return undefined;
      const isLong = unit >= 0xe0;
      unit = ((unit & 0x1f) << 6) | ((bytes[at++] as number) & 0x3f);
      if (isLong) unit = (unit << 6) | ((bytes[at++] as number) & 0x3f);
    }
    const order = unit - key.charCodeAt(index);
    if (order !== 0) return order;
  }
  return index === PREFIX_LENGTH_MAX ? undefined : end - at - (key.length - index);
}
