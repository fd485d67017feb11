import type { Sliced } from '@mosaik/primitives';
import type { Removal, StateChange } from './change.ts';
import type { CollectionKind, CommandOperation } from './command.ts';
import { workerKey } from './jobs/job.ts';
import { leaseKey } from './lease.ts';
import { grantLease, type LeaseState } from './leases.ts';
import type { SortKey } from './sort-key.ts';
import type { EntryStore, OperationContext } from './store.ts';

interface AppliedOperation {
  readonly collection: { readonly kind: CollectionKind; readonly store: EntryStore };
  readonly changes: readonly (StateChange | Removal)[];
  readonly context: OperationContext;
}

/** Each write replaces the lease of its entry. Deleting an entry also deletes its lease. */
export function* replaceLeases(
  state: LeaseState,
  operation: CommandOperation,
  { collection: { kind, store }, changes, context: { at, by, endsSlice } }: AppliedOperation,
): Sliced<void> {
  const terms = 'lease' in operation ? operation.lease : undefined;
  for (const key of leasedKeys(operation, { kind, changes: changes.filter((change) => 'key' in change) })) {
    const place = leaseKey({ in: operation.in, key });
    // A put removes no entry, and a search would fill the cache of reads on all members.
    if (terms === undefined || (operation.type !== 'put' && store.get(key) === undefined))
      state.leases.delete(place);
    else grantLease(state, place, { ...terms, at, by });
    if (endsSlice()) yield;
  }
}

/** Returns the entries whose leases an operation replaces. */
function leasedKeys(
  operation: CommandOperation,
  { kind, changes }: { readonly kind: CollectionKind; readonly changes: readonly StateChange[] },
): readonly SortKey[] {
  if (operation.type === 'addAll') return operation.keys;
  // The worker may get jobs at once, which do not end with its process.
  if (operation.type === 'joinWorker') return [workerKey(operation.worker)];
  const keys: SortKey[] = [];
  // Jobs have no leases of their own, and their keys are strings.
  for (const { key } of changes) if (kind !== 'queue' || typeof key !== 'string') keys.push(key);
  return keys;
}
