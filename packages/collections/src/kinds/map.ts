import type { StandardSchemaV1 } from '@standard-schema/spec';
import {
  type CollectionDefinition,
  type CollectionLimits,
  type CollectionRights,
  define,
  type Kind,
} from '../definition.ts';
import { kindWithValues, type ValueOptions } from '../migration.ts';
import { type CollectionKey, copyKey } from '../state/sort-key.ts';
import { keysOf, type Values } from '../values.ts';
import type { Version } from '../version.ts';
import { type EntryTypes, type MapReads, mapReads } from './map-reads.ts';
import { type MapWrites, mapWrites } from './map-writes.ts';

/** A change of a map. */
export type MapChange<Key, Value> =
  | {
      readonly type: 'set';
      readonly key: Key;
      readonly before: Value | undefined;
      readonly after: Value;
      readonly version: Version;
    }
  | {
      readonly type: 'delete';
      readonly key: Key;
      readonly before: Value;
      readonly after: undefined;
      readonly reason: 'leaseEnded' | undefined;
      readonly version: Version;
    };

export interface MapOptions<Key, Value> extends CollectionLimits, CollectionRights, ValueOptions<Value> {
  /** Checks the keys that are written or looked up. */
  readonly key?: StandardSchemaV1<unknown, Key> | undefined;
}

export type MapDefinition<Key, Value> = CollectionDefinition<
  MapReads<Key, Value>,
  MapWrites<Key, Value>,
  MapChange<Key, Value>
>;

/**
 * Defines a replicated map, sorted by key.
 *
 * @example
 * const Scores = map<number>('leaderboard');
 * const Users = map('users', { value: z.object({ name: z.string() }) });
 *
 * @throws {InvalidArgumentError} when an option is out of range.
 */
export function map<Value = unknown, Key extends CollectionKey = string>(
  name: string,
  options: MapOptions<Key, Value> = {},
): MapDefinition<Key, Value> {
  const keys = keysOf(options.key);
  return define(
    name,
    kindWithValues(options, (values: Values<Value>) => mapKind({ name, keys, values })),
    options,
  );
}

function mapKind<Key extends CollectionKey, Value>(
  types: EntryTypes<Key, Value>,
): Kind<MapReads<Key, Value>, MapWrites<Key, Value>, MapChange<Key, Value>> {
  const { values } = types;
  return {
    type: 'map',
    reads: (source) => mapReads(source, types),
    writes: (writer) => mapWrites(writer, types),
    change({ key: stored, before: old, after: now, leaseEnded }, version) {
      const key = copyKey(stored) as Key;
      const before = old === undefined ? undefined : values.read(old);
      if (now !== undefined) return { type: 'set', key, before, after: values.read(now), version };
      const reason = leaseEnded && 'leaseEnded';
      return { type: 'delete', key, before: before as Value, after: undefined, reason, version };
    },
  };
}
