import { CommandRejectedError } from '@mosaik/groups/definitions';
import { type AllOptions, requireKnownOptions, type WaitOptions } from '@mosaik/primitives';
import type { WriteCondition, Writer, Written } from '../definition.ts';
import type { CollectionKey } from '../state/sort-key.ts';
import { fixedValues, type Values } from '../values.ts';
import { positionIn, type Version } from '../version.ts';
import { withLazyField } from './lazy-field.ts';

/** Result of a write. */
export interface WriteResult {
  /** Version of the state after the write. To wait for it on another node, use `when().reaches(version)`. */
  readonly version: Version;
}

/** Result of a write to one entry. */
export interface EntryWritten<Value> extends WriteResult {
  /** False if nothing was written, because the entry did not have the expected state or did not exist. */
  readonly done: boolean;
  /**
   * The previous value, or undefined if there was none.
   *
   * @throws {ValueRefusedError} when the schema of this node rejects the value.
   */
  readonly before: Value | undefined;
}

export interface ChangedCount extends WriteResult {
  /** Number of entries that were written or deleted. */
  readonly changed: number;
}

export function changedCount({ version, results }: Written): ChangedCount {
  return { version, changed: results[0]?.changed ?? 0 };
}

/** See {@link Remove}. */
export const REMOVE: unique symbol = Symbol('remove');

/** Second argument of the function that `update` runs. The function returns it to remove the value. */
export type Remove = typeof REMOVE;

/** Options of writes that can require a version. */
export interface IfVersion extends WaitOptions {
  /**
   * Writes only if the entry or the list exists and has not changed since this version. Otherwise the write is rejected with the reason
   * `conflict`. Use `entry(key)?.version`, or the `version` of the collection when you read it.
   *
   * If this option is present but undefined, the entry must not exist. So a missing version never overwrites an entry.
   */
  readonly ifVersion?: Version | undefined;
}

const IF_VERSION: AllOptions<IfVersion> = { signal: true, ifVersion: true };

/** Returns the conditions for `ifVersion`. @throws {InvalidArgumentError} when an option does not exist. */
export function conditionsOf(
  writer: Writer,
  options: IfVersion,
  { key, known = IF_VERSION }: { readonly key?: CollectionKey; readonly known?: object | undefined } = {},
): readonly WriteCondition[] {
  requireKnownOptions(options, known as AllOptions<IfVersion>);
  if (!('ifVersion' in options)) return [];
  const { ifVersion } = options;
  const at = ifVersion === undefined ? 0 : positionIn(writer.lineage, ifVersion);
  return [key === undefined ? { at } : { key, at }];
}

/** An element that was removed from a list and returned to this caller only. */
export interface ValueTaken<Value> extends WriteResult {
  /**
   * The removed value, or undefined if the list was empty.
   *
   * @throws {ValueRefusedError} when the schema of this node rejects the value.
   */
  readonly value: Value | undefined;
}

export function valueTaken<Value>(
  { version, results, dataVersion }: Written,
  values: Values<Value>,
): ValueTaken<Value> {
  const taken = results[0]?.before;
  const stored = fixedValues(values, dataVersion);
  return withLazyField({ version }, 'value', () => taken && stored.decode(taken));
}

export function entryWritten<Value>(
  done: boolean,
  { version, found, results, dataVersion }: Written,
  values: Values<Value>,
): EntryWritten<Value> {
  const before = results[0] === undefined ? found : results[0].before;
  // A lazy field takes as long to create as the rest of a write in a transaction.
  if (before === undefined) return youngCopy<Value>({ version, done, before });
  const cheap = values.decodeIfCheap?.(before);
  if (cheap !== undefined) return youngCopy({ version, done, before: cheap });
  const stored = fixedValues(values, dataVersion);
  return withLazyField({ version, done }, 'before', () => stored.decode(before));
}

/** After a burst of writes, V8 would create the literal in its old generation. The bundler removes a copy that is made in the same function. */
function youngCopy<Value>(result: EntryWritten<Value>): EntryWritten<Value> {
  return { ...result };
}

/** @throws {CommandRejectedError} with the reason `conflict` when an expected version is no longer the newest. */
export function requireNoConflict({ failed }: Written): void {
  if (failed !== undefined)
    throw new CommandRejectedError(
      'conflict',
      'the entry has changed or was deleted since the version in ifVersion, or it exists and ifVersion is undefined',
    );
}
