import {
  checkedSchema,
  decodeCbor,
  requireKnownOptions,
  runAtOnce,
  toError,
  type WaitOptions,
} from '@mosaik/primitives';
import type { StandardSchemaV1 } from '@standard-schema/spec';
import {
  type CollectionDefinition,
  type CollectionLimits,
  type CollectionRights,
  define,
  type Kind,
  type Source,
  type Writer,
} from '../definition.ts';
import { ValueRefusedError } from '../errors.ts';
import { requireMigration, type ValueOptions } from '../migration.ts';
import type { StoreOperation } from '../state/command.ts';
import { type Convert, convertedStore } from '../state/conversion.ts';
import { copyKey, isCollectionKey, type OpaqueKey, type SortKey, sortKeyOf } from '../state/sort-key.ts';
import type { EntryStore } from '../state/store.ts';
import { createTree } from '../state/tree.ts';
import { checkWith, readable } from '../values.ts';
import type { Version } from '../version.ts';
import { LEASE_OPTIONS, type LeaseOptions, leaseOf } from './lease.ts';
import { tableOf } from './map-reads.ts';
import { type ChangedCount, changedCount, type WriteResult } from './results.ts';

/** An object with the read methods of a set, such as a `Set`. The global type `ReadonlySetLike` does not exist in the library `es2024`. */
export interface SetLike<Value> {
  readonly size: number;
  has(value: Value): boolean;
  keys(): Iterator<Value>;
}

/**
 * Reads of a set. Iteration yields numbers first, then strings, byte arrays, lists of these, and other values. Values with the same content
 * are equal. The methods of ES sets accept any set. Methods that return a set return a copy.
 */
export interface SetReads<Value> extends SetLike<Value>, Iterable<Value> {
  readonly size: number;
  has(value: Value): boolean;
  keys(): IteratorObject<Value, undefined>;
  values(): IteratorObject<Value, undefined>;
  union<Other>(other: SetLike<Other>): Set<Value | Other>;
  intersection<Other>(other: SetLike<Other>): Set<Value & Other>;
  difference(other: SetLike<unknown>): Set<Value>;
  symmetricDifference<Other>(other: SetLike<Other>): Set<Value | Other>;
  isSubsetOf(other: SetLike<unknown>): boolean;
  isSupersetOf(other: SetLike<unknown>): boolean;
  isDisjointFrom(other: SetLike<unknown>): boolean;
}

/** Writes of a set. Each write is applied exactly once, and resolves when reads on this node show it. */
export interface SetWrites<Value> {
  /** Adds a value. `added` is false if the set already contained it. @throws {CommandRejectedError} `full` */
  add(value: Value, options?: WaitOptions & LeaseOptions): Promise<WriteResult & { readonly added: boolean }>;
  /** Deletes a value. `deleted` is false if the set did not contain it. */
  delete(value: Value, options?: WaitOptions): Promise<WriteResult & { readonly deleted: boolean }>;
  /** Adds all values, or none. @throws {CommandRejectedError} `full` */
  addAll(values: Iterable<Value>, options?: WaitOptions): Promise<ChangedCount>;
  deleteAll(values: Iterable<Value>, options?: WaitOptions): Promise<ChangedCount>;
  clear(options?: WaitOptions): Promise<ChangedCount>;
}

/** A change of a set. */
export interface SetChange<Value> {
  readonly type: 'add' | 'delete';
  readonly value: Value;
  /** `leaseEnded` if the value was deleted because its lease ended. Undefined for all other changes. */
  readonly reason: 'leaseEnded' | undefined;
  readonly version: Version;
}

export interface SetOptions<Value>
  extends CollectionLimits,
    CollectionRights,
    Omit<ValueOptions<Value>, 'codec'> {}

export type SetDefinition<Value> = CollectionDefinition<SetReads<Value>, SetWrites<Value>, SetChange<Value>>;

/**
 * Defines a replicated set, sorted by value. A bigint is stored and returned as a number, so it must be a safe integer.
 *
 * @throws {InvalidArgumentError} when an option is out of range.
 */
export function set<Value = string>(name: string, options: SetOptions<Value> = {}): SetDefinition<Value> {
  return define(name, setKind(membersOf(checkedSchema('value', options.value)), options), options);
}

/** Converts between the values of a set and the keys of the table that stores them. */
interface Members<Value> {
  /** @throws {ValueRefusedError} */
  keyOf(value: Value): SortKey;
  /** Like `keyOf`. The schema must also accept the value as readers decode it, because each iteration would fail otherwise. */
  newKeyOf(value: Value): SortKey;
  /** @throws {ValueRefusedError} */
  valueFrom(key: SortKey): Value;
}

function membersOf<Value>(schema: StandardSchemaV1<unknown, Value> | undefined): Members<Value> {
  const members: Members<Value> = {
    keyOf(value) {
      checkWith(schema, value);
      try {
        const key = sortKeyOf(value);
        // A value that cannot be decoded, such as 2n ** 60n, would make each iteration of the set fail.
        if (!isCollectionKey(key)) decodeKey(key);
        return key;
      } catch (thrown) {
        const cause = toError(thrown);
        throw new ValueRefusedError(`the value cannot be written: ${cause.message}`, { value, cause });
      }
    },
    newKeyOf(value) {
      const key = members.keyOf(value);
      if (schema !== undefined) members.valueFrom(key);
      return key;
    },
    valueFrom(key) {
      const value = isCollectionKey(key) ? copyKey(key) : decodeKey(key);
      return checkWith(schema, value as Value);
    },
  };
  return members;
}

function decodeKey({ encoded }: OpaqueKey): unknown {
  return decodeCbor(encoded, { int64: 'number' });
}

function setKind<Value>(
  members: Members<Value>,
  { version: own = 1, migrate }: Pick<SetOptions<Value>, 'version' | 'migrate'>,
): Kind<SetReads<Value>, SetWrites<Value>, SetChange<Value>> {
  if (migrate !== undefined) requireMigration(own, migrate);
  const { keyOf, valueFrom } = membersOf<unknown>(undefined);
  const convertKey = (key: SortKey, from: number): SortKey => keyOf(migrate?.(valueFrom(key), from));
  const convert: Convert = ([key, ...rest], from) => [convertKey(key as SortKey, from), ...rest];
  return {
    type: 'set',
    reads: (source) => setReads(migrate === undefined ? source : converted(source, convert, own), members),
    writes: (writer) => setWrites(writer, members),
    change({ key: stored, after, leaseEnded, dataVersion }, version) {
      const key = readable(stored, () => {
        let newest = stored;
        for (let from = dataVersion; migrate !== undefined && from < own; from++)
          newest = convertKey(newest, from);
        return newest;
      });
      return {
        type: after === undefined ? 'delete' : 'add',
        value: members.valueFrom(key),
        reason: leaseEnded && 'leaseEnded',
        version,
      };
    },
    convert: migrate && convert,
  };
}

/** The set as a definition of this version stores it. While the nodes have different versions, the first read after a change converts all values. */
function converted(source: Source, convert: Convert, version: number): Pick<Source, 'store'> {
  let known:
    | { readonly original: EntryStore; readonly at: number | undefined; readonly store: EntryStore | Error }
    | undefined;
  const convertAll = (original: EntryStore, dataVersion: number): EntryStore | Error => {
    try {
      let store = original;
      for (let from = dataVersion; from < version; from++)
        store = runAtOnce(convertedStore({ kind: 'set', store }, convert, from)).store;
      return store;
    } catch (thrown) {
      return toError(thrown);
    }
  };
  return {
    get store() {
      const { store: original, dataVersion } = source;
      if (dataVersion >= version) {
        known = undefined;
        return original;
      }
      const at = source.lastWrite?.at;
      if (known?.original !== original || known.at !== at)
        known = { original, at, store: convertAll(original, dataVersion) };
      if (known.store instanceof Error) throw known.store;
      return known.store;
    },
  };
}

function setReads<Value>(
  source: Pick<Source, 'store'>,
  { keyOf, valueFrom }: Members<Value>,
): SetReads<Value> {
  const has = (value: Value): boolean => tableOf(source).get(keyOf(value)) !== undefined;
  const values = (): IteratorObject<Value, undefined> =>
    tableOf(source)
      .entries()
      .map(([key]) => valueFrom(key));
  /** Like `has`, for a value of another set, which the schema may refuse. */
  const contains = (value: unknown): boolean => {
    const key = keyIfPossible(value);
    return key !== undefined && tableOf(source).get(key) !== undefined;
  };
  /** Returns the values of another set that this set does not contain. */
  const missing = <Other>(other: SetLike<Other>): Other[] =>
    [...iterate(other)].filter((value) => !contains(value));
  /** Returns the values that another set also contains, in their order. Reads only the smaller of the two. */
  const common = (other: SetLike<unknown>): IteratorObject<Value, undefined> => {
    const candidates = other.size < source.store.size ? storedAmong(other).map(valueFrom) : values();
    return candidates.filter((value) => other.has(value));
  };
  const storedAmong = (other: SetLike<unknown>): IteratorObject<SortKey, undefined> => {
    const table = tableOf(source);
    const keys = createTree<true>();
    // A `Set` contains -0 as 0.
    for (const value of [...iterate(other), -0]) {
      const key = keyIfPossible(value);
      if (key !== undefined && table.get(key) !== undefined) keys.set(key, true);
    }
    return Iterator.from(keys.keys());
  };
  return {
    get size() {
      return source.store.size;
    },
    has,
    keys: values,
    values,
    [Symbol.iterator]: values,
    union: (other) => new Set([...values(), ...missing(other)]),
    intersection: <Other>(other: SetLike<Other>) => new Set(common(other)) as Set<Value & Other>,
    difference: (other) => new Set(values().filter((value) => !other.has(value))),
    symmetricDifference: (other) =>
      new Set([...values().filter((value) => !other.has(value as never)), ...missing(other)]),
    isSubsetOf: (other) => values().every((value) => other.has(value)),
    isSupersetOf: (other) => iterate(other).every(contains),
    isDisjointFrom: (other) => common(other).next().done === true,
  };
}

/** Returns undefined for a value that no set can contain. */
function keyIfPossible(value: unknown): SortKey | undefined {
  try {
    return sortKeyOf(value);
  } catch {
    return undefined;
  }
}

function* iterate<Value>(set: SetLike<Value>): Generator<Value, void, void> {
  const keys = set.keys();
  for (let item = keys.next(); item.done !== true; item = keys.next()) yield item.value;
}

function setWrites<Value>(writer: Writer, { keyOf, newKeyOf }: Members<Value>): SetWrites<Value> {
  const count = async (operation: StoreOperation, options?: WaitOptions): Promise<ChangedCount> =>
    changedCount(await writer.run([operation], options));
  return {
    async add(value, options = {}) {
      requireKnownOptions(options, LEASE_OPTIONS);
      const key = newKeyOf(value);
      const operation = { type: 'addAll', keys: [key], ...leaseOf(writer, key, options) } as const;
      const { version, changed } = await count(operation, { signal: options.signal });
      return { version, added: changed > 0 };
    },
    async delete(value, options) {
      const { version, results } = await writer.run([{ type: 'delete', key: keyOf(value) }], options);
      return { version, deleted: results[0]?.before !== undefined };
    },
    addAll: async (values, options) =>
      await count({ type: 'addAll', keys: [...values].map(newKeyOf) }, options),
    deleteAll: async (values, options) =>
      await count({ type: 'deleteAll', keys: [...values].map(keyOf) }, options),
    clear: (options) => count({ type: 'clear' }, options),
  };
}
