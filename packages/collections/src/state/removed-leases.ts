import type { Removal } from './change.ts';
import type { CollectionKind } from './command.ts';
import { LEASES_AT_ONCE, type Lease, leaseKey } from './lease.ts';
import type { LeaseState, Leases } from './leases.ts';
import type { SortKey } from './sort-key.ts';
import type { EntryStore } from './store.ts';

interface Collection {
  readonly kind: CollectionKind;
  readonly store: EntryStore;
}

/**
 * Deletes the leases of entries that `deleteRange` has removed. If there are many entries, the leases stay until the `LeaseKeeper` ends them. They
 * cannot affect a later entry with the same key, because each write replaces the lease.
 */
export function deleteRemovedLeases(state: LeaseState, removal: Removal): void {
  if (state.leases.size === 0) return;
  if (removal.count > LEASES_AT_ONCE) state.newLeases = undefined;
  else for (const change of removal.changes()) state.leases.delete(leaseKey(change));
}

/**
 * Whether a lease with this key remains from an entry that `deleteRange` has removed. Commands and snapshots must treat it as deleted, because
 * other members may not have it: those that have restored a snapshot, and those of earlier releases.
 */
export function isRemoved(collection: Collection | undefined, key: SortKey): boolean {
  return collection?.kind === 'priorityQueue' && collection.store.get(key) === undefined;
}

/** Returns the lease of an entry. Deletes it instead if the entry was removed. */
export function currentLease(
  { leases, collections }: { readonly leases: Leases; readonly collections: ReadonlyMap<string, Collection> },
  entry: { readonly in: string; readonly key: SortKey },
): Lease | undefined {
  if (isRemoved(collections.get(entry.in), entry.key)) leases.delete(leaseKey(entry));
  return leases.get(leaseKey(entry));
}
