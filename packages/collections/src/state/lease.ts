import * as v from 'valibot';
import type { CollectionKey, SortKey } from './sort-key.ts';

/** Conditions under which an entry is removed, as given by a write. */
export interface LeaseTerms {
  /** Milliseconds without renewal after which the entry is removed. */
  readonly forMs?: number;
  /** The process to which the entry is tied, and the handle that wrote it. */
  readonly process?: readonly [start: number, process: number, handle: number];
  /** Milliseconds for which this process may be missing from the catalog. */
  readonly graceMs?: number;
}

/**
 * The lease of an entry. Leases are immutable, and a renewal replaces them.
 *
 * A lease contains no expiry time, because the clocks of two leaders may differ by any amount. Instead, each member measures with its own
 * monotonic clock how long it has known a lease. The command that ends a lease names the position of its last renewal.
 */
export interface Lease extends LeaseTerms {
  /** Position of the command that granted or renewed it. */
  readonly at: number;
  /** The node that wrote the entry. */
  readonly by: string;
}

/** Name of the collection in which a group stores the age of its leases. Users do not see it, and it follows their collections in a snapshot. */
export const LEASE_AGES = '\uffff lease ages';

/** Maximum number of leases that are checked in one turn of the event loop, or ended by one command. */
export const LEASES_AT_ONCE = 1_000;

/** A lease as stored in a snapshot. */
export type LeaseRow = readonly [SortKey, Lease];

/** Returns the key under which an entry's lease is stored. It consists of the collection's name and the entry's key. */
export function leaseKey(entry: { readonly in: string; readonly key: SortKey }): SortKey {
  return [entry.in, entry.key as CollectionKey];
}

/** A node, one of its processes, or one handle of this process. */
export type LeaseHolder = readonly [by: string, process?: number, handle?: number];

const duration = v.pipe(v.number(), v.safeInteger(), v.minValue(1));

export const leaseTerms: v.GenericSchema<unknown, LeaseTerms> = v.strictObject({
  forMs: v.exactOptional(duration),
  graceMs: v.exactOptional(duration),
  process: v.exactOptional(v.strictTuple([v.number(), v.number(), v.number()])),
});
