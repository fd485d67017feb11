import {
  type ByteSpan,
  encodeCanonical,
  encodeCbor,
  equalBytes,
  InvalidArgumentError,
  spanOf,
  textCodec,
  toError,
  viewOf,
} from '@mosaik/primitives';
import { machine } from '../define.ts';
import { CommandRejectedError } from '../errors.ts';
import type { EncodedResult, StateMachine } from '../machine.ts';
import type { MapRecord } from './map-page.ts';
import { decodeValue, EncodedMapResult, type MapResult } from './map-result.ts';
import { MapState } from './map-state.ts';
import { readPut } from './put-bytes.ts';

export type { MapResult };

/** Maximum length of a key, in UTF-16 code units. */
const KEY_LENGTH_MAX = 4_096;
/** Default and maximum number of keys in the answer to a range query. */
const RANGE_LIMIT = 1_000;

/**
 * Changes one key. Values can have any type that CBOR supports, with fewer than 64 levels and a million items. Two values are equal if their
 * canonical encodings are. A comparison is rejected with `bad-value` if a value contains a `Date`, a `Set` or a typed array other than bytes.
 */
export type MapCommand<Value> =
  | { readonly put: string; readonly value: Value }
  | { readonly delete: string }
  /**
   * Sets the key to `value`, or deletes it if `value` is undefined, but only if its current value is `expected`. If `expected` is
   * undefined, the key must not exist.
   */
  | {
      readonly compareAndSet: string;
      readonly expected?: Value | undefined;
      readonly value?: Value | undefined;
    };

/** Reads one key, or a range of keys in order. */
export type MapQuery =
  | { readonly get: string }
  /**
   * Reads the keys from `from` up to but excluding `until`, ordered by UTF-16 code units. Returns at most `limit` keys, by default 1000.
   */
  | { readonly from: string; readonly until?: string | undefined; readonly limit?: number | undefined };

/** A key with its value, and the number of the command that last wrote it (see `ApplyContext.sequence`). */
export interface MapEntry<Value> {
  readonly key: string;
  readonly value: Value;
  readonly version: number;
}

/** The entries that a query found. For `get`, there is at most one. */
export interface MapAnswer<Value> {
  readonly entries: readonly MapEntry<Value>[];
  /** Whether `limit` was reached and further keys exist. */
  readonly more: boolean;
}

/** A replicated map from strings to values, ordered by key. `mosaik demo` uses it, and it serves as an example. */
export function keyValue<Value = unknown>(): StateMachine<
  MapCommand<Value>,
  MapResult<Value>,
  MapQuery,
  MapAnswer<Value>
> {
  return machine({
    signature: 'mosaik.key-value/1',
    initial: () => new MapState(),
    apply: (state: MapState, command: MapCommand<Value>, { sequence }) =>
      applyTo<Value>(state, command, sequence).value(),
    applyEncoded: (state, command, { sequence }) => applyEncodedTo<Value>(state, command, sequence),
    query: (state: MapState, query: MapQuery) => answerFrom<Value>(state, query),
    copiesAnswers: true,
    snapshot: (state: MapState) => state.snapshot(),
    estimateBytes: (state: MapState) => state.countBytes(),
    restore: (chunks) => MapState.restore(chunks),
  });
}

/** Stores values as they were encoded. Only values that are compared or have other types than numbers and bytes are decoded. */
function applyEncodedTo<Value>(
  state: MapState,
  command: ByteSpan,
  version: number,
): EncodedResult<MapResult<Value>> {
  const put = readPut(command);
  if (put === undefined) return applyTo<Value>(state, decodeValue(command) as MapCommand<Value>, version);
  return new EncodedMapResult(true, state.put({ key: put.key, version, value: put.value }));
}

function applyTo<Value>(
  state: MapState,
  command: MapCommand<Value>,
  version: number,
): EncodedMapResult<Value> {
  const key = encodeKey(keyOf(command));
  if ('compareAndSet' in command) {
    const current = state.get(key);
    if (!holds(current, command.expected))
      return new EncodedMapResult(false, current && spanOf(viewOf(current.value).slice()));
  }
  const value = bytesOf(command);
  const before = value === undefined ? state.delete(key) : state.put({ key, version, value });
  return new EncodedMapResult(!('delete' in command) || before !== undefined, before);
}

/** Sessions store the messages of rejections. With another message, members of different releases would have different states. */
function keyOf<Value>(command: MapCommand<Value>): string {
  const key: unknown =
    'put' in command ? command.put : 'delete' in command ? command.delete : command.compareAndSet;
  if (typeof key !== 'string' || key.length > KEY_LENGTH_MAX) {
    throw new CommandRejectedError(
      'bad-key',
      `a key must be a string of at most ${KEY_LENGTH_MAX} characters`,
    );
  }
  return key;
}

function encodeKey(key: string): ByteSpan {
  return spanOf(textCodec.encode(key));
}

/** Returns the encoded value that a command writes, or undefined if it deletes the key. */
function bytesOf<Value>(command: MapCommand<Value>): ByteSpan | undefined {
  if ('delete' in command) return undefined;
  if (command.value !== undefined) return spanOf(encodeCbor(command.value));
  if ('put' in command) throw new CommandRejectedError('bad-value', 'a put requires a value');
  return undefined;
}

/** Whether a record contains the expected value. `undefined` means that no record exists. */
function holds<Value>(record: MapRecord | undefined, expected: Value | undefined): boolean {
  if (record === undefined || expected === undefined) return record === undefined && expected === undefined;
  return equalBytes(canonical(decodeValue(record.value)), canonical(expected));
}

/** Returns the canonical encoding of a value, which does not depend on the order of its keys. */
function canonical(value: unknown): Uint8Array {
  try {
    return encodeCanonical(value);
  } catch (thrown) {
    throw new CommandRejectedError('bad-value', `cannot be compared: ${toError(thrown).message}`);
  }
}

function answerFrom<Value>(state: MapState, query: MapQuery): MapAnswer<Value> {
  requireQuery(query);
  if ('get' in query) {
    if (!query.get.isWellFormed())
      throw new InvalidArgumentError(
        'get',
        'must be well-formed Unicode, without half an emoji',
        JSON.stringify(query.get),
      );
    const record = state.get(encodeKey(query.get));
    return { entries: record === undefined ? [] : [entryOf<Value>(query.get, record)], more: false };
  }
  return rangeFrom<Value>(state, query);
}

function requireQuery(query: MapQuery): void {
  const isObject = typeof query === 'object' && query !== null;
  if (!isObject || typeof ('get' in query ? query.get : query.from) !== 'string')
    throw new InvalidArgumentError(
      'query',
      'must be { get: key } or { from: key }, with a string as the key',
      query,
    );
}

function rangeFrom<Value>(
  state: MapState,
  { from, until, limit }: Extract<MapQuery, { from: string }>,
): MapAnswer<Value> {
  const most = Math.min(limit ?? RANGE_LIMIT, RANGE_LIMIT);
  const entries: MapEntry<Value>[] = [];
  for (const record of state.records(firstKeyFor(from))) {
    const key = textCodec.decode(viewOf(record.key));
    if (key < from) continue;
    if (until !== undefined && key >= until) break;
    if (entries.length >= most) return { entries, more: true };
    entries.push(entryOf<Value>(key, record));
  }
  return { entries, more: false };
}

/** Encodes the key at which a search begins. A lone surrogate has no UTF-8, so it is replaced by the next character that has. */
function firstKeyFor(from: string): ByteSpan {
  const next = ([half = '']: string): string => (half < '\udc00' ? `${half}\udc00` : '\ue000');
  return encodeKey(from.replace(/\p{Surrogate}.*/su, next));
}

function entryOf<Value>(key: string, { value, version }: MapRecord): MapEntry<Value> {
  return { key, value: decodeValue(value) as Value, version };
}
