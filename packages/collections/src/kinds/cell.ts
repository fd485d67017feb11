import type { WaitOptions } from '@mosaik/primitives';
import {
  type CollectionDefinition,
  type CollectionLimits,
  type CollectionRights,
  define,
  type Kind,
} from '../definition.ts';
import { kindWithValues, type ValueOptions } from '../migration.ts';
import type { Values } from '../values.ts';
import { type Version, versionOf } from '../version.ts';
import type { LeaseOptions } from './lease.ts';
import { type CollectionEntry, mapReads } from './map-reads.ts';
import { mapWrites } from './map-writes.ts';
import type { EntryWritten, IfVersion, Remove, WriteResult } from './results.ts';

/** Reads of a cell. They are synchronous and return copies. */
export interface CellReads<Value> {
  /** Returns the value, or undefined if there is none. @throws {ValueRefusedError} when the schema of this node rejects the value. */
  get(): Value | undefined;
  /**
   * Returns the value with the version and the node of the last write. After the cell was cleared, `value` is undefined. Undefined if the cell
   * was never written.
   */
  entry(): CollectionEntry<Value | undefined> | undefined;
}

/** Writes of a cell. Each write is applied exactly once, and resolves when reads on this node show it. */
export interface CellWrites<Value> {
  /** @throws {CommandRejectedError} `conflict`, `full` */
  set(value: Value, options?: IfVersion & LeaseOptions): Promise<EntryWritten<Value>>;
  clear(options?: IfVersion): Promise<EntryWritten<Value>>;
  /** Sets `value` if the current value equals `expected`. `undefined` means that the cell is empty. */
  compareAndSet(
    expected: Value | undefined,
    value: Value | undefined,
    options?: WaitOptions,
  ): Promise<EntryWritten<Value>>;
  /**
   * Replaces the value with the result of `change`, or clears the cell if `change` returns its second argument. `change` runs again if the
   * value was changed in the meantime. It must not write to the cell, because each run would then cause a conflict.
   *
   * @throws {InvalidArgumentError} when `change` returns nothing.
   */
  update(
    change: (value: Value | undefined, remove: Remove) => Value | Remove,
    options?: WaitOptions,
  ): Promise<WriteResult & { readonly value: Value | undefined }>;
}

/** A change of a cell. */
export interface CellChange<Value> {
  readonly type: 'set' | 'clear';
  readonly before: Value | undefined;
  readonly after: Value | undefined;
  /** `leaseEnded` if the cell was cleared because its lease ended. Undefined for all other changes. */
  readonly reason: 'leaseEnded' | undefined;
  readonly version: Version;
}

export interface CellOptions<Value>
  extends Pick<CollectionLimits, 'maxBytes' | 'version'>,
    CollectionRights,
    ValueOptions<Value> {}

export type CellDefinition<Value> = CollectionDefinition<
  CellReads<Value>,
  CellWrites<Value>,
  CellChange<Value>
>;

/**
 * Defines a replicated value.
 *
 * @throws {InvalidArgumentError} when an option is out of range.
 */
export function cell<Value = unknown>(name: string, options: CellOptions<Value> = {}): CellDefinition<Value> {
  return define(name, kindWithValues(options, cellKind), options);
}

/** Key of the single table entry that stores the value. */
export const ONLY_KEY = '';

function cellKind<Value>(
  values: Values<Value>,
): Kind<CellReads<Value>, CellWrites<Value>, CellChange<Value>> {
  const types = { keys: () => ONLY_KEY, values };
  return {
    type: 'cell',
    reads(source) {
      const { get, entry } = mapReads<string, Value>(source, types);
      const cleared = (): CollectionEntry<undefined> | undefined => {
        const { lastWrite, lineage } = source;
        if (lastWrite === undefined) return undefined;
        return { value: undefined, version: versionOf({ lineage, at: lastWrite.at }), writer: lastWrite.by };
      };
      return { get: () => get(ONLY_KEY), entry: () => entry(ONLY_KEY) ?? cleared() };
    },
    writes(writer) {
      const entries = mapWrites<string, Value>(writer, types, { isCell: true });
      return {
        set: (value, options) => entries.set(ONLY_KEY, value, options),
        clear: (options) => entries.delete(ONLY_KEY, options),
        compareAndSet: (expected, value, options) =>
          entries.compareAndSet(ONLY_KEY, expected, value, options),
        update: (change, options) => entries.update(ONLY_KEY, change, options),
      };
    },
    change: ({ before, after, leaseEnded }, version) => ({
      type: after === undefined ? 'clear' : 'set',
      before: before && values.read(before),
      after: after && values.read(after),
      reason: leaseEnded && 'leaseEnded',
      version,
    }),
  };
}
