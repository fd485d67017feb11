import type { GroupState } from '../../state/group-state.ts';
import { LEASES_AT_ONCE, type LeaseRow, leaseKey } from '../../state/lease.ts';
import type { QueueStore } from '../../state/queue-store.ts';
import type { SortKey } from '../../state/sort-key.ts';

/** Position of an entry in the queue of a lock. */
export type LockPosition = 'first' | 'waiting';

/** Finds the entries that become first in the queue of a lock. Their leases only begin then, because waiting processes do not renew them. */
export class LockLines {
  /** The first entry of each lock in which others wait, by the name of the lock. */
  readonly #firsts = new Map<string, { readonly key: SortKey | undefined; readonly changedAt: number }>();

  /** Returns the position of the entry with a lease. Undefined if its collection is not a lock. */
  positionOf(state: GroupState, [place]: LeaseRow): LockPosition | undefined {
    const [name, key] = place as readonly [string, SortKey];
    const line = lineOf(state, name);
    if (line === undefined) return undefined;
    const { firstKey } = line;
    if (firstKey === key) return 'first';
    if (!this.#firsts.has(name)) this.#firsts.set(name, { key: firstKey, changedAt: -1 });
    return 'waiting';
  }

  /** Returns the leases of the entries that were waiting, and have become first since the last call. Only examines the named collections. */
  takePromoted(state: GroupState, names: Iterable<string> = this.#firsts.keys()): LeaseRow[] {
    const rows: LeaseRow[] = [];
    for (const name of names) {
      const before = this.#firsts.get(name);
      const changedAt = state.collections.get(name)?.changedAt ?? 0;
      if (before === undefined || changedAt === before.changedAt) continue;
      const line = lineOf(state, name);
      const key = line?.firstKey;
      if ((line?.size ?? 0) > 1) this.#firsts.set(name, { key, changedAt });
      else this.#firsts.delete(name);
      if (key !== undefined && key !== before.key) rows.push(...leaseOf(state, name, key));
    }
    return rows;
  }

  /** Returns the leases of the next entries of a lock that belong to the same process as its first one. */
  followersOf(state: GroupState, row: LeaseRow): LeaseRow[] {
    if (this.positionOf(state, row) !== 'first') return [];
    const [[name], { by, process }] = row as readonly [readonly [string, SortKey], LeaseRow[1]];
    const next = (lineOf(state, name) as QueueStore).entries().drop(1).take(LEASES_AT_ONCE);
    const rows = next.flatMap((entry) => (entry.by === by ? leaseOf(state, name, entry.key) : []));
    return rows.filter(([, lease]) => lease.process?.[1] === process?.[1]).toArray();
  }
}

function leaseOf({ leases }: GroupState, name: string, key: SortKey): LeaseRow[] {
  const place = leaseKey({ in: name, key });
  const lease = leases.get(place);
  return lease === undefined ? [] : [[place, lease]];
}

/** Returns the holder and the waiters of a lock, or undefined for another kind of collection. */
export function lineOf({ collections }: GroupState, name: string): QueueStore | undefined {
  const collection = collections.get(name);
  const isLock = collection?.kind === 'lock' || collection?.kind === 'leader';
  return isLock ? (collection.store as QueueStore) : undefined;
}
