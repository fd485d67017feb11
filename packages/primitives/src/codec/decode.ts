import { numbersEnd, readInParts, readNumbers } from './arrays.ts';
import { requireSpread } from './colliding-keys.ts';
import {
  ARGUMENT_FOLLOWS,
  ARRAY,
  argumentBytes,
  BYTES,
  FALSE,
  FLOAT16,
  FLOAT32,
  FLOAT64,
  floatAt,
  INDEFINITE,
  MAP,
  malformed,
  NEGATIVE,
  NULL,
  ofHalf,
  ofSingle,
  overLimit,
  SIMPLE,
  TAG,
  TEXT,
  TRUE,
  truncated,
  UNDEFINED,
  UNSIGNED,
  uint64At,
  wordAt,
} from './head.ts';
import { type DecodeOptions, type DecodeSettings, limitsOf } from './limits.ts';
import type { FieldDecoder } from './record-code.ts';
import type { KeyRecords } from './records.ts';
import { prepareKey } from './sparse-keys.ts';
import {
  bigintAt,
  dateOf,
  isDateHead,
  isTypedArrayTag,
  RECORD_TAG,
  Tag,
  tagError,
  typedArrayOf,
} from './tags.ts';
import { readKeyText, readText } from './text.ts';
import { learnLayout } from './wide-objects.ts';
import { decodeWtf8 } from './wtf8.ts';

const BREAK = 0xff;
const PROTO = '__proto__';
const TEXT_HEAD = TEXT << 5;
const ARRAY_HEAD = ARRAY << 5;
const RECORD_HEAD = (TAG << 5) | RECORD_TAG;
const NO_BYTES = new Uint8Array(0);
const NO_RECORDS: KeyRecords = [];
/** Maximum size of a block with definitions that stays in memory until the next decoding, which usually reads the same one. */
const KEPT_BYTES_MAX = 128 * 1024;

/** State of the decoding in progress. All calls share it, because decoding is synchronous and calls no user code. */
let bytes: Uint8Array = NO_BYTES;
/** Offset of the next byte. */
export let at = 0;
/** Offset after the last byte. */
let end = 0;
/** Number of items read so far. */
let items = 0;
let depth = 0;
let copies = 0;
let limits: DecodeSettings;
let records: KeyRecords = NO_RECORDS;

/** `readRecord` has counted the fields already. */
const fields: FieldDecoder = {
  offset: () => at,
  seek(offset) {
    at = offset;
  },
  read() {
    items--;
    return readItem();
  },
};

/**
 * Decodes one CBOR item (RFC 8949) that fills the whole input.
 *
 * Maps become plain objects with string keys; of duplicate keys the last wins. Maps with tag 259 become a `Map`. 64-bit integers become
 * bigints, unless `int64` is `number`. Byte strings become a `Uint8Array`, never a `Buffer`.
 *
 * Besides malformed input, these are rejected: indefinite-length strings, invalid UTF-8, simple values other than booleans, null and
 * undefined, the key `__proto__`, object keys that are not strings, numbers or booleans, and all tags except 1 (date), 2 and 3 (bignum, up
 * to 256 bytes), 64–86 (typed arrays), 258 (set) and 259 (map).
 *
 * @throws {DecodeError} for all invalid input, and no other error.
 */
export function decodeCbor(input: Uint8Array, options?: DecodeOptions): unknown {
  const decode = options === undefined ? decodeWithDefaults : cborDecoder(options);
  return decode(input, 0, input.length);
}

/**
 * Creates a variant of {@link decodeCbor} for many small items. It decodes the bytes from `from` to `to` of the input, because creating a
 * view for each item would take a third of the time of decoding it. With `records`, objects may refer to these definitions.
 */
export function cborDecoder(
  options: DecodeOptions = {},
): (input: Uint8Array, from: number, to: number, records?: KeyRecords) => unknown {
  const own = limitsOf(options);
  return (input, from, to, definitions = NO_RECORDS) => {
    const { maxBytes } = own;
    if (to - from > maxBytes) throw overLimit(`${to - from} bytes of at most ${maxBytes}`, maxBytes);
    // Storing a young object in an old one calls V8's write barrier, which takes longer than the comparison.
    if (bytes !== input) bytes = input;
    if (records !== definitions) records = definitions;
    at = from;
    end = to;
    items = 0;
    depth = 0;
    copies = 0;
    limits = own;
    try {
      const value = readItem();
      if (at < end) throw malformed(`${end - at} bytes too many`, at);
      return value;
    } finally {
      if (definitions === NO_RECORDS || input.length > KEPT_BYTES_MAX) bytes = NO_BYTES;
    }
  };
}

const decodeWithDefaults = cborDecoder();

/** The state of a decoding in slices. Other decodings use the shared state between them. */
interface PausedDecoding {
  readonly input: Uint8Array;
  readonly limits: DecodeSettings;
  at: number;
  items: number;
  depth: number;
}

/** Runs a step of a decoding, which may call the exported functions below. */
export function resume<T>(decoding: PausedDecoding, step: () => T): T {
  ({ input: bytes, limits, at, items, depth } = decoding);
  end = bytes.length;
  copies = 0;
  records = NO_RECORDS;
  try {
    return step();
  } finally {
    Object.assign(decoding, { at, items, depth });
    bytes = NO_BYTES;
  }
}

/** Reads the first byte of an item, and counts the item. */
export function readHead(): number {
  if (items++ >= limits.maxItems) throw overLimit(`more than ${limits.maxItems} items`, at);
  if (at >= end) throw truncated(at);
  return bytes[at++] as number;
}

/**
 * Reads the argument of a head, such as a length, a tag or an integer. `low` is the lower five bits of its first byte. Values above 2^53
 * are rounded. They are too large to be a valid length.
 */
function readArgument(low: number): number {
  if (low < ARGUMENT_FOLLOWS) return low;
  const from = at;
  const to = from + argumentBytes(low, from);
  if (to > end) throw truncated(end);
  at = to;
  if (low === 24) return bytes[from] as number;
  if (low === 25) return ((bytes[from] as number) << 8) | (bytes[from + 1] as number);
  const upper = wordAt(bytes, from) >>> 0;
  return low === 26 ? upper : upper * 0x1_0000_0000 + (wordAt(bytes, from + 4) >>> 0);
}

/** Skips 8 bytes. Returns their offset. */
function skipEight(): number {
  if (end - at < 8) throw truncated(end);
  at += 8;
  return at - 8;
}

/** Reads one item. The most frequent types are handled first. */
export function readItem(): unknown {
  const head = readHead();
  if (head < ARGUMENT_FOLLOWS) return head;
  if (head === RECORD_HEAD) return readRecord();
  if (head === TRUE || head === FALSE) return head === TRUE;
  if (head >= TEXT_HEAD && head < TEXT_HEAD + ARGUMENT_FOLLOWS) return readString(head - TEXT_HEAD);
  if (head === FLOAT64) return floatAt(bytes, skipEight());
  const low = head & 31;
  switch (head >> 5) {
    case UNSIGNED:
      return low === 27 ? readInt64(UNSIGNED) : readArgument(low);
    case NEGATIVE:
      return low === 27 ? readInt64(NEGATIVE) : -1 - readArgument(low);
    case BYTES:
      return readBytes(low);
    case TEXT:
      return readString(low);
    case ARRAY:
      return readArray(low);
    case MAP:
      return readObject(low);
    case TAG:
      return readTagged(readArgument(low));
    default:
      return readSimple(head);
  }
}

/** Reads null, undefined or a float. */
function readSimple(head: number): unknown {
  if (head === NULL) return null;
  if (head === UNDEFINED) return undefined;
  if (head === FLOAT32) return ofSingle(readArgument(26));
  if (head === FLOAT16) return ofHalf(readArgument(25));
  throw malformed('an unsupported simple value', at - 1);
}

function readInt64(major: typeof UNSIGNED | typeof NEGATIVE): number | bigint {
  if (limits.isSafe) {
    const argument = readArgument(27);
    if (argument > Number.MAX_SAFE_INTEGER - major) throw malformed('an integer beyond 2^53 - 1', at - 9);
    return major === UNSIGNED ? argument : -1 - argument;
  }
  const argument = uint64At(bytes, skipEight());
  return major === UNSIGNED ? argument : -1n - argument;
}

/** Reads the length of a string, and skips the string. Returns the length. */
function skipString(low: number): number {
  const length = readArgument(low);
  if (length > end - at) throw truncated(at);
  at += length;
  return length;
}

function readBytes(low: number): Uint8Array<ArrayBuffer> {
  const length = skipString(low);
  const from = at - length;
  const isView = length >= limits.viewShareMin * bytes.length || ++copies > limits.maxCopies;
  // The `slice` and `subarray` methods of a Buffer would return another Buffer.
  if (isView) return new Uint8Array(bytes.buffer as ArrayBuffer, bytes.byteOffset + from, length);
  return bytes.constructor === Uint8Array ? bytes.slice(from, at) : new Uint8Array(bytes.subarray(from, at));
}

function readString(low: number): string {
  const length = skipString(low);
  return readText(bytes, at - length, length);
}

function readArray(low: number): unknown[] {
  const array = readInParts(open(low, 1), readItems);
  depth--;
  return array;
}

function readItems(count: number): unknown[] {
  const numbers = count > 0 && items + count <= limits.maxItems && readNumbers(bytes, at, end, count);
  if (numbers) {
    at = numbersEnd;
    items += count;
    return numbers;
  }
  // The first `push` would reserve memory for 17 items.
  if (count === 1) return [readItem()];
  if (count === 2) return [readItem(), readItem()];
  if (count === 3) return [readItem(), readItem(), readItem()];
  const array: unknown[] = [];
  for (let left = count; left !== 0; left--) {
    if (left < 0 && isAtBreak()) break;
    array.push(readItem());
  }
  return array;
}

function readObject(low: number): Record<string, unknown> {
  const count = open(low, 2);
  const object: Record<string, unknown> = {};
  for (let left = count; left !== 0; left--) {
    if (left < 0 && isAtBreak()) break;
    object[prepareKey(object, readKey(object), count - left)] = readItem();
  }
  learnLayout(object, count);
  depth--;
  return object;
}

/** Reads an object whose keys are in the definitions. */
function readRecord(): Record<string, unknown> {
  const recordAt = at;
  // The head of the array has one or two bytes, and the index of the definition has one.
  const isWide = bytes[recordAt] === ARRAY_HEAD + ARGUMENT_FOLLOWS;
  const length = isWide ? bytes[recordAt + 1] : (bytes[recordAt] as number) - ARRAY_HEAD;
  at += isWide ? 3 : 2;
  const shape = at > end ? undefined : records[bytes[at - 1] as number];
  if (shape === undefined || length !== shape.keys.length + 1 || isWide !== length >= ARGUMENT_FOLLOWS)
    throw malformed('a record without its definition', recordAt);
  items += 2;
  enter(shape.keys.length);
  items += shape.keys.length;
  const object = shape.reader()?.(fields, bytes, end) ?? readFields(shape.keys);
  depth--;
  return object;
}

function readFields(keys: readonly string[]): Record<string, unknown> {
  const object: Record<string, unknown> = {};
  let count = 0;
  for (const key of keys) object[prepareKey(object, key, count++)] = fields.read();
  learnLayout(object, count);
  return object;
}

function readMap(low: number): Map<unknown, unknown> {
  const count = open(low, 2);
  const keys: unknown[] = [];
  const values: unknown[] = [];
  const from = at;
  for (let left = count; left !== 0; left--) {
    if (left < 0 && isAtBreak()) break;
    const keyAt = at;
    const key = readItem();
    if (key === PROTO && !limits.allowsAnyKey) throw malformed(`the key ${PROTO}`, keyAt);
    keys.push(key);
    values.push(readItem());
  }
  depth--;
  if (!limits.allowsAnyKey) requireSpread(keys, from);
  const map = new Map<unknown, unknown>();
  for (let index = 0; index < keys.length; index++) map.set(keys[index], values[index]);
  return map;
}

function readSet(low: number): Set<unknown> {
  const from = at;
  const items = readArray(low);
  if (!limits.allowsAnyKey) requireSpread(items, from);
  return new Set(items);
}

/** Enters a container of entries with `itemsEach` items. Returns the number of entries, or -1 if a break ends it. */
export function open(low: number, itemsEach: number): number {
  const count = low === INDEFINITE ? -1 : readArgument(low);
  enter(count * itemsEach);
  return count;
}

/** Enters a container with `count` items. */
function enter(count: number): void {
  const { maxDepth, maxItems } = limits;
  if (depth++ >= maxDepth) throw overLimit(`nested deeper than ${maxDepth}`, at - 1);
  // Each item takes at least one byte.
  if (count > end - at) throw truncated(at);
  if (items + count > maxItems) throw overLimit(`more than ${maxItems} items`, at);
}

export function leave(): void {
  depth--;
}

/** Whether a container of indefinite length ends here. Skips the break if so. */
export function isAtBreak(): boolean {
  if (at >= end || bytes[at] !== BREAK) return false;
  at++;
  return true;
}

/** Reads a key that the caller assigns to `object`. `__proto__` is defined here, because the assignment would set the prototype. */
export function readKey(object: object): string {
  const keyAt = at;
  const head = readHead();
  if (head >> 5 === TEXT) {
    const length = skipString(head & 31);
    const key = readKeyText(bytes, at - length, length);
    if (key !== PROTO) return key;
    if (!limits.allowsProtoField) throw malformed(`the key ${PROTO}`, keyAt);
    Object.defineProperty(object, key, { writable: true, enumerable: true, configurable: true });
    return key;
  }
  at = keyAt;
  items--;
  const isScalar = head >> 5 === UNSIGNED || head >> 5 === NEGATIVE || head >> 5 === SIMPLE;
  const key = isScalar || (head >> 5 === TAG && limits.allowsWtf8) ? readItem() : undefined;
  if (key === undefined || typeof key === 'object' || key === PROTO)
    throw malformed('a key that an object cannot have', keyAt);
  return String(key);
}

function readTagged(tag: number): unknown {
  const contentAt = at;
  const head = readHead();
  const major = head >> 5;
  const low = head & 31;
  if (tag === Tag.Date && isDateHead(head)) {
    if (head === FLOAT64) return dateOf(floatAt(bytes, skipEight()));
    at--;
    items--;
    return dateOf(readItem() as number);
  }
  if (tag === Tag.Set && major === ARRAY) return readSet(low);
  if (tag === Tag.Map && major === MAP) return readMap(low);
  if (major !== BYTES) throw tagError(tag, contentAt);
  if (tag === Tag.Wtf8 && limits.allowsWtf8) return decodeWtf8(readBytes(low));
  if (isTypedArrayTag(tag)) return typedArrayOf(tag, readBytes(low), contentAt);
  if (tag !== Tag.Bignum && tag !== Tag.NegativeBignum) throw tagError(tag, contentAt);
  const length = skipString(low);
  const argument = bigintAt(bytes, at - length, length);
  return tag === Tag.Bignum ? argument : -1n - argument;
}
