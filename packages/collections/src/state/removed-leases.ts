import type { Removal } from './change.ts';
import { LEASES_AT_ONCE, type Leases, leaseKey } from './lease.ts';

/**
 * Deletes the leases of entries that `deleteRange` has removed. If there are many entries, the leases stay until the `LeaseKeeper` ends them. They
 * cannot affect a later entry with the same key, because each write replaces the lease.
 */
export function deleteRemovedLeases(leases: Leases, removal: Removal): void {
  if (leases.size === 0 || removal.count > LEASES_AT_ONCE) return;
  for (const change of removal.changes()) leases.delete(leaseKey(change));
}
