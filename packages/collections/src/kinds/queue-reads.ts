import { requireKnownOptions, requireSwitches } from '@mosaik/primitives';
import type { Source } from '../definition.ts';
import type { QueueEntry, QueueStore } from '../state/queue-store.ts';
import { copyKey, type SortKey } from '../state/sort-key.ts';
import { fixedValues, type Keys, type Values } from '../values.ts';
import { limitOf } from './map-reads.ts';

/** An entry of a priority queue. */
export interface PriorityEntry<Value, Key, Priority> {
  readonly key: Key;
  readonly priority: Priority;
  /** @throws {ValueRefusedError} when the schema of this node rejects the value. */
  readonly value: Value;
}

/** A range of priorities. */
export interface PriorityRange<Priority> {
  /** First priority of the range. */
  readonly from?: Priority | undefined;
  /** End of the range. This priority is not included. */
  readonly until?: Priority | undefined;
}

/**
 * Reads of a priority queue. They are synchronous and return copies. Among equal priorities the oldest entry comes first. An iteration shows the
 * state in which it began.
 */
export interface PriorityQueueReads<Value, Key, Priority>
  extends Iterable<PriorityEntry<Value, Key, Priority>> {
  readonly size: number;
  get(key: Key): Value | undefined;
  has(key: Key): boolean;
  priorityOf(key: Key): Priority | undefined;
  /** Returns the entry with the lowest priority. */
  min(): PriorityEntry<Value, Key, Priority> | undefined;
  max(): PriorityEntry<Value, Key, Priority> | undefined;
  /** Returns entries from the lowest to the highest priority, or in the opposite order with `reverse`. */
  entries(
    range?: PriorityRange<Priority> & {
      readonly reverse?: boolean | undefined;
      readonly limit?: number | undefined;
    },
  ): IteratorObject<PriorityEntry<Value, Key, Priority>, undefined>;
}

/** How entries are checked and encoded. */
export interface QueueTypes<Value, Key, Priority> {
  readonly keys: Keys<Key>;
  readonly priorities: Keys<Priority>;
  readonly values: Values<Value>;
}

export function queueReads<Value, Key, Priority>(
  source: Source,
  { keys, priorities, values }: QueueTypes<Value, Key, Priority>,
): PriorityQueueReads<Value, Key, Priority> {
  const store = (): QueueStore => source.store as QueueStore;
  const copyOf = (
    { key, priority, value }: QueueEntry,
    stored: Values<Value>,
  ): PriorityEntry<Value, Key, Priority> => ({
    key: copyKey(key) as SortKey & Key,
    priority: copyKey(priority) as SortKey & Priority,
    value: stored.decode(value),
  });
  const get = (key: Key): QueueEntry | undefined => store().get(keys(key));
  const entries: PriorityQueueReads<Value, Key, Priority>['entries'] = (options = {}) => {
    const { from, until, reverse, limit } = options;
    requireKnownOptions(options, { from, until, reverse, limit }, 'range');
    requireSwitches({ reverse });
    const range = {
      from: from === undefined ? undefined : priorities(from),
      until: until === undefined ? undefined : priorities(until),
    };
    const found = reverse === true ? store().entriesFromMax(range) : store().entries(range);
    const stored = fixedValues(values);
    return found.take(limitOf({ limit })).map((entry) => copyOf(entry, stored));
  };
  return {
    get size() {
      return store().size;
    },
    get(key) {
      const entry = get(key);
      return entry && values.decode(entry.value);
    },
    has: (key) => get(key) !== undefined,
    priorityOf(key) {
      const entry = get(key);
      return entry && (copyKey(entry.priority) as SortKey & Priority);
    },
    min: () => entries({ limit: 1 }).next().value,
    max: () => entries({ limit: 1, reverse: true }).next().value,
    entries,
    [Symbol.iterator]: () => entries(),
  };
}
