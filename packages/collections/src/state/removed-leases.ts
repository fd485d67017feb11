import type { Removal } from './change.ts';
import { type Leases, leaseKey } from './lease.ts';
import type { SortKey } from './sort-key.ts';
import type { EntryStore } from './store.ts';

/** Deletes the leases of removed entries. Reads these entries or the leases of their collection, whichever may be fewer. */
export function deleteRemovedLeases(leases: Leases, removal: Removal, remaining: EntryStore): void {
  if (removal.count < leases.size) {
    for (const change of removal.changes()) leases.delete(leaseKey(change));
    return;
  }
  for (const [place] of leases.getRange([removal.in], [`${removal.in}\0`], false))
    if (remaining.get((place as readonly SortKey[])[1] as SortKey) === undefined) leases.delete(place);
}
