import type { StandardSchemaV1 } from '@standard-schema/spec';
import {
  type CollectionDefinition,
  type CollectionLimits,
  type CollectionRights,
  define,
  type Kind,
} from '../definition.ts';
import { kindWithValues, type ValueOptions } from '../migration.ts';
import type { QueueEntry } from '../state/queue-store.ts';
import { type CollectionKey, copyKey } from '../state/sort-key.ts';
import { keysOf, type Values } from '../values.ts';
import type { Version } from '../version.ts';
import { type PriorityEntry, type PriorityQueueReads, type QueueTypes, queueReads } from './queue-reads.ts';
import { type PriorityQueueWrites, queueWrites } from './queue-writes.ts';

/** A change of a priority queue. */
export interface PriorityQueueChange<Value, Key, Priority> {
  readonly type: 'put' | 'delete';
  readonly key: Key;
  readonly before: PriorityEntry<Value, Key, Priority> | undefined;
  readonly after: PriorityEntry<Value, Key, Priority> | undefined;
  /** `leaseEnded` if the entry was deleted because its lease ended. Undefined for all other changes. */
  readonly reason: 'leaseEnded' | undefined;
  readonly version: Version;
}

export interface PriorityQueueOptions<Value, Key>
  extends CollectionLimits,
    CollectionRights,
    ValueOptions<Value> {
  /** Checks the keys that are written or looked up. */
  readonly key?: StandardSchemaV1<unknown, Key> | undefined;
  /** Rejects a `put` that exceeds a limit, or evicts the entries with the lowest or highest priority instead. Default `reject`. */
  readonly whenFull?: 'reject' | 'evictMin' | 'evictMax' | undefined;
}

export type PriorityQueueDefinition<Value, Key, Priority> = CollectionDefinition<
  PriorityQueueReads<Value, Key, Priority>,
  PriorityQueueWrites<Value, Key, Priority>,
  PriorityQueueChange<Value, Key, Priority>
>;

/**
 * Defines a replicated priority queue: entries with a key, sorted by priority.
 *
 * @example
 * const Jobs = priorityQueue<{ url: string }>('jobs');
 * await jobs.put('job-7', Date.now() + 60_000, { url });
 * const { entries } = await jobs.takeMin();
 *
 * @throws {InvalidArgumentError} when an option is out of range.
 */
export function priorityQueue<
  Value = unknown,
  Key extends CollectionKey = string,
  Priority extends CollectionKey = number,
>(
  name: string,
  options: PriorityQueueOptions<Value, Key> = {},
): PriorityQueueDefinition<Value, Key, Priority> {
  const [keys, priorities] = [keysOf(options.key), keysOf<Priority>(undefined, 'priority')];
  return define(
    name,
    kindWithValues(options, (values: Values<Value>) => queueKind({ keys, priorities, values })),
    options,
  );
}

function queueKind<Value, Key extends CollectionKey, Priority extends CollectionKey>(
  types: QueueTypes<Value, Key, Priority>,
): Kind<
  PriorityQueueReads<Value, Key, Priority>,
  PriorityQueueWrites<Value, Key, Priority>,
  PriorityQueueChange<Value, Key, Priority>
> {
  return {
    type: 'priorityQueue',
    reads: (source) => queueReads(source, types),
    writes: (writer) => queueWrites(writer, types),
    change({ key, before, after, leaseEnded }, version) {
      const entryOf = (entry: typeof after): PriorityEntry<Value, Key, Priority> | undefined => {
        if (entry === undefined) return undefined;
        const value = types.values.decode(entry.value);
        return {
          key: copyKey(key) as Key,
          priority: copyKey((entry as QueueEntry).priority) as Priority,
          value,
        };
      };
      const reason = leaseEnded && 'leaseEnded';
      const type = after === undefined ? 'delete' : 'put';
      return {
        type,
        key: copyKey(key) as Key,
        before: entryOf(before),
        after: entryOf(after),
        reason,
        version,
      };
    },
  };
}
