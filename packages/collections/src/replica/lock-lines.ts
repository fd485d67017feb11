import type { GroupState } from '../state/group-state.ts';
import { type LeaseRow, leaseKey } from '../state/lease.ts';
import type { QueueStore } from '../state/queue-store.ts';
import type { SortKey } from '../state/sort-key.ts';

/** Position of an entry in the queue of a lock. */
export type LockPosition = 'first' | 'waiting';

/** Finds the entries that become first in the queue of a lock. Their leases only begin then, because waiting processes do not renew them. */
export class LockLines {
  /** The key of the first entry of each lock in which others wait, by the name of the lock. */
  readonly #firstKeys = new Map<string, SortKey | undefined>();

  /** Returns the position of the entry with a lease. Undefined if its collection is not a lock. */
  positionOf(state: GroupState, [place]: LeaseRow): LockPosition | undefined {
    const [name, key] = place as readonly [string, SortKey];
    const line = lineOf(state, name);
    if (line === undefined) return undefined;
    const firstKey = firstKeyOf(line);
    if (firstKey === key) return 'first';
    if (!this.#firstKeys.has(name)) this.#firstKeys.set(name, firstKey);
    return 'waiting';
  }

  /** Returns the leases of the entries that were waiting, and have become first since the last call. */
  takePromoted(state: GroupState): LeaseRow[] {
    const rows: LeaseRow[] = [];
    for (const [name, before] of this.#firstKeys) {
      const line = lineOf(state, name);
      const key = line && firstKeyOf(line);
      if ((line?.size ?? 0) > 1) this.#firstKeys.set(name, key);
      else this.#firstKeys.delete(name);
      if (key === undefined || key === before) continue;
      const place = leaseKey({ in: name, key });
      const lease = state.leases.get(place);
      if (lease !== undefined) rows.push([place, lease]);
    }
    return rows;
  }
}

function lineOf({ collections }: GroupState, name: string): QueueStore | undefined {
  const collection = collections.get(name);
  const isLock = collection?.kind === 'lock' || collection?.kind === 'leader';
  return isLock ? (collection.store as QueueStore) : undefined;
}

function firstKeyOf(line: QueueStore): SortKey | undefined {
  return line.entries().next().value?.key;
}
