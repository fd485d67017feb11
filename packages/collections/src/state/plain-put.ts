import { cborDecoder, encodeCbor } from '@mosaik/primitives';
import { isSortKey, type SortKey } from './sort-key.ts';

/*
 * Reads the most common command without the general decoder and its schema, which take five times as long. The command has one `put` and
 * neither a lease nor a condition:
 *
 *     { by: <text>, if: [], do: [{ in: <text>, type: 'put', key: <text or integer>, value: <bytes> }] }
 */

/** Major types of CBOR (RFC 8949 §3.1). */
const NEGATIVE = 1;
const BYTES = 2;
const TEXT = 3;
/** From this value on, the low five bits of a head give the length of its argument: 1, 2, 4 or 8 bytes. */
const ARGUMENT_FOLLOWS = 24;
const ARGUMENT_IS_8_BYTES = 27;
/** Heads of an empty list and an empty map. Their length is added to them. */
const LIST = 0x80;
const MAP = 0xa0;

/** The constant parts of the command, in their order. */
const BEFORE_WRITER = join(MAP + 3, 'by');
const BEFORE_NAME = join('if', LIST, 'do', LIST + 1, MAP + 4, 'in');
const BEFORE_KEY = join('type', 'put', 'key');
const BEFORE_VALUE = join('value');

/** Stands for the offset of a part that the command does not have. All offsets that are derived from it are NaN, too. */
const MISSING = Number.NaN;

const decodeWithin = cborDecoder({ maxBytes: Number.MAX_SAFE_INTEGER });

/** Consecutive commands usually have the same writer and collection. Reusing their strings also saves hashing them. */
let lastWriter = '';
let lastName = '';

interface PlainPutCommand {
  readonly by: string;
  readonly if: readonly [];
  readonly do: readonly [
    { readonly in: string; readonly type: 'put'; readonly key: SortKey; readonly value: Uint8Array },
  ];
}

/**
 * Decodes a plain put, whose value is a view of `bytes`. Returns undefined for all other input, including malformed commands. Their error is
 * a replicated result, so it must come from the general decoder.
 */
export function decodePlainPut(bytes: Uint8Array, start: number, end: number): PlainPutCommand | undefined {
  const writerAt = after(bytes, start, BEFORE_WRITER);
  const writerEnd = endOf(bytes, writerAt, TEXT);
  const nameAt = after(bytes, writerEnd, BEFORE_NAME);
  const nameEnd = endOf(bytes, nameAt, TEXT);
  const keyAt = after(bytes, nameEnd, BEFORE_KEY);
  const keyEnd = endOfKey(bytes, keyAt);
  const valueAt = after(bytes, keyEnd, BEFORE_VALUE);
  if (endOf(bytes, valueAt, BYTES) !== end) return undefined;
  try {
    lastWriter = textAt(bytes, writerAt, writerEnd, lastWriter);
    lastName = textAt(bytes, nameAt, nameEnd, lastName);
    const key = decodeWithin(bytes, keyAt, keyEnd);
    if (!isSortKey(key)) return undefined;
    const content = contentOf(bytes, valueAt);
    // Not `subarray`, which returns a `Buffer` for a `Buffer`.
    const value = new Uint8Array(bytes.buffer, bytes.byteOffset + content, end - content);
    return { by: lastWriter, if: [], do: [{ in: lastName, type: 'put', key, value }] };
  } catch {
    return undefined;
  }
}

function join(...parts: readonly (number | string)[]): readonly number[] {
  return parts.flatMap((part) => (typeof part === 'number' ? part : [...encodeCbor(part)]));
}

/** Returns the offset after a constant part. */
function after(bytes: Uint8Array, at: number, part: readonly number[]): number {
  if (!(at + part.length <= bytes.length)) return MISSING;
  for (let index = 0; index < part.length; index++) if (bytes[at + index] !== part[index]) return MISSING;
  return at + part.length;
}

/** Returns the offset after the head of an item. */
function contentOf(bytes: Uint8Array, at: number): number {
  const low = (bytes[at] as number) & 31;
  if (low > ARGUMENT_IS_8_BYTES) return MISSING;
  return at + 1 + (low < ARGUMENT_FOLLOWS ? 0 : 1 << (low - ARGUMENT_FOLLOWS));
}

/** Returns the offset after a string of one major type. */
function endOf(bytes: Uint8Array, at: number, major: number): number {
  if (!(at < bytes.length) || (bytes[at] as number) >> 5 !== major) return MISSING;
  const content = contentOf(bytes, at);
  if (!(content <= bytes.length)) return MISSING;
  let length = content === at + 1 ? (bytes[at] as number) & 31 : 0;
  for (let next = at + 1; next < content; next++) length = length * 256 + (bytes[next] as number);
  return content + length;
}

function endOfKey(bytes: Uint8Array, at: number): number {
  return at < bytes.length && (bytes[at] as number) >> 5 <= NEGATIVE
    ? contentOf(bytes, at)
    : endOf(bytes, at, TEXT);
}

/** Returns `likely` if the item is that ASCII string. Otherwise decodes it. */
function textAt(bytes: Uint8Array, at: number, end: number, likely: string): string {
  const content = contentOf(bytes, at);
  let isSame = end - content === likely.length;
  for (let index = 0; isSame && index < likely.length; index++) {
    const byte = bytes[content + index] as number;
    isSame = byte < 0x80 && byte === likely.charCodeAt(index);
  }
  return isSame ? likely : (decodeWithin(bytes, at, end) as string);
}
