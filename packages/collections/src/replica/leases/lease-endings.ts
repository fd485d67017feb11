import type { CommandOperation } from '../../state/command.ts';
import { LEASES_AT_ONCE, type Lease, type LeaseRow } from '../../state/lease.ts';
import type { SortKey } from '../../state/sort-key.ts';

/** Number of leases that are searched before other events run. */
const SEARCHED_PER_TURN = 4 * LEASES_AT_ONCE;

/** Yields the operations that end some of the leases, up to {@link LEASES_AT_ONCE} at a time, and undefined when other events should run. */
export function* endingsOf(
  leases: Iterable<LeaseRow>,
  isWanted: (lease: Lease) => boolean,
): Generator<readonly CommandOperation[] | undefined, void, void> {
  const ended: CommandOperation[] = [];
  let searched = 0;
  for (const [place, lease] of leases) {
    const [name, key] = place as readonly [string, SortKey];
    if (isWanted(lease)) ended.push({ in: name, type: 'endLease', key, at: lease.at });
    if (ended.length === LEASES_AT_ONCE) yield ended.splice(0);
    if (++searched % SEARCHED_PER_TURN === 0) yield undefined;
  }
  if (ended.length > 0) yield ended;
}
