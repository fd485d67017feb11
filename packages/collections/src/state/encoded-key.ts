// Reads the common kinds of keys in their CBOR encoding. A search compares a dozen keys, and decoding them would take most of its time.

import { compareKeys, type SortKey } from './sort-key.ts';

/** First byte of a CBOR string of up to 23 bytes, without its length. */
const TEXT = 0x60;
const TEXT_LENGTH_MAX = 23;
/** First byte of a CBOR string whose length is in the second byte. */
const LONGER_TEXT = 0x78;
/** First bytes of unsigned integers that follow in 1, 2 and 4 bytes. A smaller byte is the integer itself. */
const UINT8 = 0x18;
const UINT16 = 0x19;
const UINT32 = 0x1a;
const FLOAT64 = 0xfb;
/** First byte of a CBOR list of up to 23 items, without its length. */
const LIST = 0x80;
const LIST_LENGTH_MAX = 23;

/** Two views of the same memory. */
interface KeyMemory {
  readonly bytes: Uint8Array;
  readonly view: DataView;
}

/** Compares the key at `start` with another one, as `compareKeys` does. Returns undefined if the key has to be decoded for this. */
export function compareEncoded(memory: KeyMemory, start: number, key: SortKey): number | undefined {
  if (!Array.isArray(key)) return compareScalar(memory, start, key);
  const length = (memory.bytes[start] as number) - LIST;
  if (length < 0 || length > LIST_LENGTH_MAX) return undefined;
  const shared = Math.min(length, key.length);
  for (let index = 0, at = start + 1; index < shared; index++) {
    const order = compareScalar(memory, at, key[index]);
    if (order !== 0) return order;
    at += scalarBytesAt(memory.bytes, at);
  }
  return length - key.length;
}

function compareScalar(memory: KeyMemory, start: number, key: SortKey): number | undefined {
  if (typeof key === 'string') return compareAscii(memory.bytes, start, key);
  const stored = numberAt(memory.view, start);
  return stored === undefined ? undefined : compareKeys(stored, key);
}

function numberAt(view: DataView, start: number): number | undefined {
  const head = view.getUint8(start);
  if (head < UINT8) return head;
  if (head === UINT8) return view.getUint8(start + 1);
  if (head === UINT16) return view.getUint16(start + 1);
  if (head === UINT32) return view.getUint32(start + 1);
  return head === FLOAT64 ? view.getFloat64(start + 1) : undefined;
}

/** Returns the size of an item that {@link compareScalar} has read. */
function scalarBytesAt(bytes: Uint8Array, start: number): number {
  const head = bytes[start] as number;
  if (head === FLOAT64) return 9;
  if (head === LONGER_TEXT) return 2 + (bytes[start + 1] as number);
  if (head >= TEXT) return 1 + head - TEXT;
  return head < UINT8 ? 1 : 1 + (1 << (head - UINT8));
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

/** Compares a short encoded string at `start` with another string, without decoding it. Undefined if they are not ASCII. */
function compareAscii(bytes: Uint8Array, start: number, key: string): number | undefined {
  const head = bytes[start] as number;
  const isLonger = head === LONGER_TEXT;
  const length = isLonger ? (bytes[start + 1] as number) : head - TEXT;
  if (!isLonger && (length < 0 || length > TEXT_LENGTH_MAX)) return undefined;
  const first = start + (isLonger ? 2 : 1);
  const shared = Math.min(length, key.length);
  for (let index = 0; index < shared; index++) {
    const stored = bytes[first + index] as number;
    const given = key.charCodeAt(index);
    if ((stored | given) >= 0x80) return undefined;
    if (stored !== given) return stored - given;
  }
  return length - key.length;
}
