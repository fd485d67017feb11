import { requireInteger, requireKnownOptions, type WaitOptions } from '@mosaik/primitives';
import type { Writer, Written } from '../definition.ts';
import type { StoreOperation } from '../state/command.ts';
import { copyKey, type SortKey } from '../state/sort-key.ts';
import { fixedValues } from '../values.ts';
import { withLazyField } from './lazy-field.ts';
import { LEASE_OPTIONS, type LeaseOptions, leaseOf } from './lease.ts';
import type { PriorityEntry, PriorityRange, QueueTypes } from './queue-reads.ts';
import {
  type ChangedCount,
  changedCount,
  type EntryWritten,
  entryWritten,
  type WriteResult,
} from './results.ts';
import { writeIfEqual } from './write-if-equal.ts';

/** Entries that were removed from a priority queue and returned to this caller only. */
export interface EntriesTaken<Value, Key, Priority> extends WriteResult {
  /** Each read of a `value` decodes it. To store a whole entry in a collection, copy it with `{ ...entry }`. */
  readonly entries: readonly PriorityEntry<Value, Key, Priority>[];
}

/** Options for taking entries from a priority queue. */
export interface TakeOptions extends WaitOptions {
  /** Maximum number of entries to take. Default 1. */
  readonly count?: number | undefined;
}

/** Writes of a priority queue. Each write is applied exactly once, and resolves when reads on this node show it. */
export interface PriorityQueueWrites<Value, Key, Priority> {
  /**
   * Adds an entry, or replaces the entry with the same key. `evicted` contains the entries that `evictMin` or `evictMax` removed to make room.
   * The new entry may be one of them.
   *
   * @throws {CommandRejectedError} `full`
   */
  put(
    key: Key,
    priority: Priority,
    value: Value,
    options?: WaitOptions & LeaseOptions,
  ): Promise<EntryWritten<Value> & { readonly evicted: readonly PriorityEntry<Value, Key, Priority>[] }>;
  /** `done` is false if the entry does not exist. */
  setPriority(key: Key, priority: Priority, options?: WaitOptions): Promise<EntryWritten<Value>>;
  /** `done` is false if the entry does not exist. @throws {CommandRejectedError} `full` */
  setValue(key: Key, value: Value, options?: WaitOptions): Promise<EntryWritten<Value>>;
  /** Sets `value` if the entry exists and its current value equals `expected`. @throws {CommandRejectedError} `full` */
  compareAndSet(key: Key, expected: Value, value: Value, options?: WaitOptions): Promise<EntryWritten<Value>>;
  /** Removes and returns the entries with the lowest priorities. Each entry is returned to exactly one caller. */
  takeMin(options?: TakeOptions): Promise<EntriesTaken<Value, Key, Priority>>;
  /** Removes and returns the entries with the highest priorities. Each entry is returned to exactly one caller. */
  takeMax(options?: TakeOptions): Promise<EntriesTaken<Value, Key, Priority>>;
  delete(key: Key, options?: WaitOptions): Promise<EntryWritten<Value>>;
  deleteRange(range: PriorityRange<Priority>, options?: WaitOptions): Promise<ChangedCount>;
  clear(options?: WaitOptions): Promise<ChangedCount>;
}

export function queueWrites<Value, Key, Priority>(
  writer: Writer,
  { keys, priorities, values }: QueueTypes<Value, Key, Priority>,
): PriorityQueueWrites<Value, Key, Priority> {
  const entriesOf = ({ results, dataVersion }: Written): PriorityEntry<Value, Key, Priority>[] => {
    const stored = fixedValues(values, dataVersion);
    return (results[0]?.taken ?? []).map(([key, priority, value]) => {
      const place = { key: copyKey(key) as SortKey & Key, priority: copyKey(priority) as SortKey & Priority };
      return withLazyField(place, 'value', () => stored.decode(value));
    });
  };
  const changed = (written: Written): EntryWritten<Value> =>
    entryWritten(written.results[0]?.before !== undefined, written, values);
  const change = async (operation: StoreOperation, options?: WaitOptions): Promise<EntryWritten<Value>> =>
    changed(await writer.run([operation], options));
  const count = async (operation: StoreOperation, options?: WaitOptions): Promise<ChangedCount> =>
    changedCount(await writer.run([operation], options));
  const take = async (type: 'takeMin' | 'takeMax', options: TakeOptions = {}) => {
    const { count: most = 1, signal } = options;
    requireKnownOptions(options, { count: most, signal });
    requireInteger('count', 0, most);
    const written = await writer.run([{ type, count: most }], { signal });
    return { version: written.version, entries: entriesOf(written) };
  };
  return {
    async put(given, priority, value, options = {}) {
      requireKnownOptions(options, LEASE_OPTIONS);
      const entry = { key: keys(given), priority: priorities(priority), value: values.encode(value) };
      const written = await writer.run(
        [{ type: 'enqueue', ...entry, ...leaseOf(writer, entry.key, options) }],
        {
          signal: options.signal,
        },
      );
      const done = entryWritten(true, written, values);
      const evicted = entriesOf(written);
      return withLazyField({ version: done.version, done: true, evicted }, 'before', () => done.before);
    },
    setPriority: async (key, priority, options) =>
      await change({ type: 'setPriority', key: keys(key), priority: priorities(priority) }, options),
    setValue: async (key, value, options) =>
      await change({ type: 'setValue', key: keys(key), value: values.encode(value) }, options),
    async compareAndSet(given, expected, value, options) {
      const key = keys(given);
      const operation = { type: 'setValue', key, value: values.encode(value) } as const;
      return changed(await writeIfEqual(writer, { key, values, expected, operation }, options));
    },
    takeMin: (options) => take('takeMin', options),
    takeMax: (options) => take('takeMax', options),
    delete: async (key, options) => await change({ type: 'delete', key: keys(key) }, options),
    async deleteRange(priorityRange, options) {
      const { from, until } = priorityRange;
      requireKnownOptions(priorityRange, { from, until }, 'range');
      const range = {
        ...(from === undefined ? {} : { from: priorities(from) }),
        ...(until === undefined ? {} : { until: priorities(until) }),
      };
      return await count({ type: 'deleteRange', ...range }, options);
    },
    clear: (options) => count({ type: 'clear' }, options),
  };
}
