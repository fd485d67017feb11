import type { CollectionKind, CommandCondition, CommandOperation } from '../state/command.ts';
import type { GroupState } from '../state/group-state.ts';
import { LEASE_AGES } from '../state/lease.ts';

const LIMITS = { version: 2, maxEntries: 2, maxBytes: 64 * 1024, whenFull: 'reject' } as const;

/** Key of the entry that is written with each change of limits that may drop entries. No condition can check the limits themselves. */
export const LIMITS_CHANGE = 'limits';

/** Returns operations that write an entry of the collection that users do not see. */
export function hiddenWrite(key: string, value: Uint8Array, lineage: string): readonly CommandOperation[] {
  return [
    // The entries of a lock are not written again after their log was discarded.
    { in: LEASE_AGES, type: 'create', kind: 'lock', limits: LIMITS, lineage, epoch: 0 },
    { in: LEASE_AGES, type: 'enqueue', key, priority: 0, value },
  ];
}

/** Whether collections of a kind can drop entries to stay within their limits. */
export function mayDropEntries(kind: CollectionKind | undefined): boolean {
  return kind === 'list' || kind === 'priorityQueue';
}

/** Returns a condition that holds until the next write of {@link LIMITS_CHANGE}. */
export function limitsUnchanged({ collections }: GroupState): CommandCondition {
  const at = collections.get(LEASE_AGES)?.store.get(LIMITS_CHANGE)?.at ?? 0;
  return { in: LEASE_AGES, key: LIMITS_CHANGE, at };
}
