import { type AllOptions, InvalidArgumentError, requireSwitches, type WaitOptions } from '@mosaik/primitives';
import type { WriteCondition, Writer, Written } from '../definition.ts';
import type { StoreOperation } from '../state/command.ts';
import type { CollectionKey } from '../state/sort-key.ts';
import { LEASE_OPTIONS, type LeaseOptions, leaseOf } from './lease.ts';
import type { EntryTypes } from './map-reads.ts';
import {
  type ChangedCount,
  changedCount,
  conditionsOf,
  type EntryWritten,
  entryWritten,
  type IfVersion,
  type Remove,
  requireNoConflict,
  type WriteResult,
} from './results.ts';
import { update } from './update.ts';
import { writeIfEqual } from './write-if-equal.ts';

export type SetEntryOptions = IfVersion & LeaseOptions & { readonly ifAbsent?: boolean | undefined };

const SET_OPTIONS: AllOptions<SetEntryOptions> = {
  ...LEASE_OPTIONS,
  ifVersion: true,
  ifAbsent: true,
};

const NO_OPTIONS: SetEntryOptions = {};

/** Writes of a map. Each write is applied exactly once, and resolves when reads on this node show it. */
export interface MapWrites<Key, Value> {
  /** @throws {CommandRejectedError} `conflict`, `full` */
  set(key: Key, value: Value, options?: SetEntryOptions): Promise<EntryWritten<Value>>;
  /** @throws {CommandRejectedError} `conflict` */
  delete(key: Key, options?: IfVersion): Promise<EntryWritten<Value>>;
  /** Sets all entries, or none. @throws {CommandRejectedError} `full` */
  setAll(entries: Iterable<readonly [Key, Value]>, options?: WaitOptions): Promise<ChangedCount>;
  deleteAll(keys: Iterable<Key>, options?: WaitOptions): Promise<ChangedCount>;
  clear(options?: WaitOptions): Promise<ChangedCount>;
  /**
   * Sets `value` if the current value equals `expected`. `undefined` means that the entry does not exist.
   *
   * @throws {CommandRejectedError} `full`
   */
  compareAndSet(
    key: Key,
    expected: Value | undefined,
    value: Value | undefined,
    options?: WaitOptions,
  ): Promise<EntryWritten<Value>>;
  /**
   * Replaces a value with the result of `change`, or deletes the entry if `change` returns its second argument. Runs `change` again after a
   * conflict. Concurrent updates of one key on this node take turns. `change` must not write to the entry, because each run would then cause a conflict.
   *
   * @example
   * await stock.update('lamp', (count = 0, remove) => (count > 1 ? count - 1 : remove));
   *
   * @throws {CommandRejectedError} `full`; @throws {InvalidArgumentError} when `change` returns nothing.
   */
  update(
    key: Key,
    change: (value: Value | undefined, remove: Remove) => Value | Remove,
    options?: WaitOptions,
  ): Promise<WriteResult & { readonly value: Value | undefined }>;
}

export function mapWrites<Key extends CollectionKey, Value>(
  writer: Writer,
  { keys, values }: EntryTypes<Key, Value>,
  { isCell = false }: { readonly isCell?: boolean } = {},
): MapWrites<Key, Value> {
  /** The version of a cell is that of the collection, because a cleared cell has no entry. */
  const ifVersionOf = (key: CollectionKey, options: IfVersion, known?: object): readonly WriteCondition[] =>
    conditionsOf(writer, options, isCell && options.ifVersion !== undefined ? { known } : { key, known });
  const put = (key: CollectionKey, value: Value | undefined): StoreOperation =>
    value === undefined ? { type: 'delete', key } : { type: 'put', key, value: values.encode(value) };
  const count = async (operation: StoreOperation, options?: WaitOptions): Promise<ChangedCount> =>
    changedCount(await writer.run([operation], options));
  const putWritten = (written: Written): EntryWritten<Value> =>
    entryWritten(written.failed === undefined, written, values);
  function setEntry(given: Key, value: Value, options: SetEntryOptions): Promise<EntryWritten<Value>> {
    if (value === undefined)
      throw new InvalidArgumentError('value', 'must be defined', value, {
        remedy: `Use ${isCell ? 'clear' : 'delete'} to remove the value`,
      });
    const key = keys(given);
    if (options === NO_OPTIONS) {
      if (writer.put !== undefined) return Promise.resolve(putWritten(writer.put(key, values.encode(value))));
      return writer.run([put(key, value)]).then(putWritten);
    }
    const ifVersion = ifVersionOf(key, options, SET_OPTIONS);
    const { signal, ifAbsent } = options;
    requireSwitches({ ifAbsent });
    const operation = {
      type: 'put',
      key,
      value: values.encode(value),
      ...leaseOf(writer, key, options),
    } as const;
    return writer
      .run([operation], { signal }, [...ifVersion, ...(ifAbsent ? [{ key }] : [])])
      .then((written) => {
        if (ifVersion.length > 0 && written.failed === 0) requireNoConflict(written);
        return putWritten(written);
      });
  }
  return {
    set(given, value, options = NO_OPTIONS) {
      // A suspended `async` function would take more memory than the write.
      try {
        return setEntry(given, value, options);
      } catch (thrown) {
        return Promise.reject(thrown);
      }
    },
    async delete(given, options = {}) {
      const key = keys(given);
      const conditions = ifVersionOf(key, options);
      const written = await writer.run([{ type: 'delete', key }], { signal: options.signal }, conditions);
      requireNoConflict(written);
      return entryWritten(written.results[0]?.before !== undefined, written, values);
    },
    setAll: async (entries, options) =>
      await count(
        {
          type: 'putAll',
          entries: [...entries].map(([key, value]) => [keys(key), values.encode(value)] as const),
        },
        options,
      ),
    deleteAll: async (given, options) =>
      await count({ type: 'deleteAll', keys: [...given].map(keys) }, options),
    clear: (options) => count({ type: 'clear' }, options),
    async compareAndSet(given, expected, value, options) {
      const key = keys(given);
      const operation = put(key, value);
      const written = await (expected === undefined
        ? writer.run([operation], options, [{ key }])
        : writeIfEqual(writer, { key, values, expected, operation }, options));
      return entryWritten(written.failed === undefined, written, values);
    },
    update: async (given, change, options) =>
      await update(writer, { key: keys(given), values, change, put }, options),
  };
}
