import type { CommandOperation } from '../../state/command.ts';
import { LEASES_AT_ONCE, type Lease, type LeaseRow } from '../../state/lease.ts';
import type { SortKey } from '../../state/sort-key.ts';

/** Number of leases that are searched before other events run. */
const SEARCHED_PER_TURN = 4 * LEASES_AT_ONCE;

interface EndingsOptions {
  /** Returns the leases to search. Called once for locks, and once for the other collections. */
  readonly leases: () => Iterable<LeaseRow>;
  readonly isWanted: (lease: Lease) => boolean;
  /** Whether a collection is a lock. Locks come first, because a closing node may not have time for all leases. */
  readonly isLock: (name: string) => boolean;
}

/** Yields the operations that end some of the leases, up to {@link LEASES_AT_ONCE} at a time, and undefined when other events should run. */
export function* endingsOf({
  leases,
  isWanted,
  isLock,
}: EndingsOptions): Generator<readonly CommandOperation[] | undefined, void, void> {
  const ended: CommandOperation[] = [];
  let searched = 0;
  for (const endsLocks of [true, false])
    for (const [place, lease] of leases()) {
      const [name, key] = place as readonly [string, SortKey];
      if (isLock(name) === endsLocks && isWanted(lease))
        ended.push({ in: name, type: 'endLease', key, at: lease.at });
      if (ended.length === LEASES_AT_ONCE) yield ended.splice(0);
      if (++searched % SEARCHED_PER_TURN === 0) yield undefined;
    }
  if (ended.length > 0) yield ended;
}
