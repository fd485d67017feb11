import { type AllOptions, requireAtLeast, requireKnownOptions, requireSwitches } from '@mosaik/primitives';
import type { Source } from '../definition.ts';
import { ValueRefusedError } from '../errors.ts';
import type { EncodedEntry } from '../state/change.ts';
import { type CollectionKey, compareKeys, copyKey, requireKey, type SortKey } from '../state/sort-key.ts';
import type { Range } from '../state/table-range.ts';
import type { TableStore } from '../state/table-store.ts';
import { fixedValues, type Keys, type Values } from '../values.ts';
import { type Version, versionOf } from '../version.ts';

/** An entry with the version and the node that wrote it. */
export interface CollectionEntry<Value> {
  readonly value: Value;
  /** Version of the last write to the entry. */
  readonly version: Version;
  /** Peer id of the node that wrote the entry. */
  readonly writer: string;
}

/** Selects entries of a map, in the order of their keys. */
export interface MapRange<Key> {
  /** First key of the range. */
  readonly from?: Key | undefined;
  /** End of the range. This key is not included. */
  readonly until?: Key | undefined;
  /** Selects only string keys with this prefix. */
  readonly prefix?: string | undefined;
  readonly reverse?: boolean | undefined;
  readonly limit?: number | undefined;
}

const RANGE: AllOptions<MapRange<unknown>> = {
  from: true,
  until: true,
  prefix: true,
  reverse: true,
  limit: true,
};

/** An iteration that skipped a value would return a wrong result, so it ends with an error. */
const ITERATION_REMEDY =
  '. Read the other entries with keys() and get(), or correct `migrate` or the schema of the definition';

/**
 * Reads of a map. They are synchronous and return copies. An iteration is not affected by later changes.
 *
 * All of them throw {@link ValueRefusedError} for a stored value that the schema of this node refuses or that `migrate` cannot convert. An
 * iteration ends there. To read the other entries, use `keys()` and `get()`.
 */
export interface MapReads<Key, Value> extends Iterable<[Key, Value]> {
  readonly size: number;
  get(key: Key): Value | undefined;
  has(key: Key): boolean;
  entry(key: Key): CollectionEntry<Value> | undefined;
  entries(range?: MapRange<Key>): IteratorObject<[Key, Value], undefined>;
  keys(range?: MapRange<Key>): IteratorObject<Key, undefined>;
  values(range?: MapRange<Key>): IteratorObject<Value, undefined>;
}

/** How entries are checked and encoded. */
export interface EntryTypes<Key, Value> {
  /** Name of the collection. Errors contain it and the key. Undefined if the collection has only one key. */
  readonly name?: string;
  readonly keys: Keys<Key>;
  readonly values: Values<Value>;
}

/** The table of a collection that is stored as one. */
export function tableOf({ store }: Pick<Source, 'store'>): TableStore['table'] {
  return (store as TableStore).table;
}

export function mapReads<Key extends CollectionKey, Value>(
  source: Source,
  { name, keys, values }: EntryTypes<Key, Value>,
): MapReads<Key, Value> {
  const get = (key: Key): EncodedEntry | undefined => {
    const table = tableOf(source);
    // A key that was found before is valid, so only others have to be checked.
    return table.known(key) ?? table.get(keys(key));
  };
  const read = (key: SortKey, entry: EncodedEntry, stored = values, remedy = ''): Value => {
    try {
      return stored.read(entry);
    } catch (thrown) {
      if (name === undefined || !(thrown instanceof ValueRefusedError)) throw thrown;
      const message = `the key ${JSON.stringify(key)} of ${JSON.stringify(name)}: ${thrown.message}${remedy}`;
      throw new ValueRefusedError(message, thrown);
    }
  };
  /** Returns the function that reads the values of an iteration, which may outlast a migration. */
  const reader = (): ((found: [SortKey, EncodedEntry]) => Value) => {
    const stored = fixedValues(values);
    return ([key, entry]) => read(key, entry, stored, ITERATION_REMEDY);
  };
  const entries = (range: MapRange<Key> = {}): IteratorObject<[SortKey, EncodedEntry], undefined> => {
    requireKnownOptions(range, RANGE, 'range');
    requireSwitches({ reverse: range.reverse });
    return tableOf(source).entries(rangeOf(range)).take(limitOf(range));
  };
  return {
    get size() {
      return source.store.size;
    },
    get(key) {
      const entry = get(key);
      return entry === undefined ? undefined : read(key, entry);
    },
    has: (key) => get(key) !== undefined,
    entry(key) {
      const entry = get(key);
      if (entry === undefined) return undefined;
      const version = versionOf({ lineage: source.lineage, at: entry.at });
      return { value: read(key, entry), version, writer: entry.by };
    },
    entries(range) {
      const readNext = reader();
      return entries(range).map((found): [Key, Value] => [copyKey(found[0]) as Key, readNext(found)]);
    },
    keys: (range) => entries(range).map(([key]) => copyKey(key) as Key),
    values: (range) => entries(range).map(reader()),
    [Symbol.iterator]() {
      return this.entries();
    },
  };
}

/** @throws {InvalidArgumentError} when it is below 0. */
export function limitOf({
  limit = Number.POSITIVE_INFINITY,
}: {
  readonly limit?: number | undefined;
}): number {
  return Math.floor(requireAtLeast('limit', 0, limit));
}

function rangeOf<Key extends CollectionKey>({ from, until, prefix, reverse }: MapRange<Key>): Range {
  // A bound need not be a key that the schema accepts.
  const ends = {
    from: from === undefined ? undefined : requireKey('key', from),
    until: until === undefined ? undefined : requireKey('key', until),
  };
  if (prefix === undefined) return { ...ends, reverse };
  return {
    from: ends.from !== undefined && compareKeys(ends.from, prefix) > 0 ? ends.from : prefix,
    until: smallest(ends.until, afterPrefix(prefix)),
    reverse,
  };
}

function smallest(a: SortKey | undefined, b: SortKey): SortKey {
  return a !== undefined && compareKeys(a, b) < 0 ? a : b;
}

/** The first key after all strings that begin with `prefix`. */
function afterPrefix(prefix: string): SortKey {
  const end = prefix.replace(/\uffff+$/, '');
  // Byte arrays follow strings.
  if (end === '') return new Uint8Array(0);
  return end.slice(0, -1) + String.fromCharCode(end.charCodeAt(end.length - 1) + 1);
}
