import type { CommandOperation } from '../state/command.ts';
import { LEASES_AT_ONCE, type Lease, type Leases } from '../state/lease.ts';
import type { SortKey } from '../state/sort-key.ts';

/** Yields the operations that end some of the leases, up to {@link LEASES_AT_ONCE} at a time. */
export function* endingsOf(
  leases: Leases,
  isWanted: (lease: Lease) => boolean,
): Generator<readonly CommandOperation[], void, void> {
  const ended: CommandOperation[] = [];
  for (const [place, lease] of leases.entries()) {
    const [name, key] = place as readonly [string, SortKey];
    if (isWanted(lease)) ended.push({ in: name, type: 'endLease', key, at: lease.at });
    if (ended.length === LEASES_AT_ONCE) yield ended.splice(0);
  }
  if (ended.length > 0) yield ended;
}
