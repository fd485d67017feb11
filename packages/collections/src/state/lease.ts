import * as v from 'valibot';
import { type CollectionKey, copyKey, type SortKey } from './sort-key.ts';
import { createTree, type Tree } from './tree.ts';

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

/** The leases of a group; see {@link leaseKey}. */
export class Leases {
  readonly #all: Tree<Lease>;
  /** Index of the leases that are tied to a process; see {@link tiedKey}. It is not part of snapshots. */
  readonly #tied: Tree<Lease>;

  constructor(all: Tree<Lease> = createTree(), tied: Tree<Lease> = createTree()) {
    this.#all = all;
    this.#tied = tied;
  }

  get size(): number {
    return this.#all.size;
  }

  /** Returns an independent copy in O(1). */
  clone(): Leases {
    return new Leases(this.#all.clone(), this.#tied.clone());
  }

  get(place: SortKey): Lease | undefined {
    return this.#all.get(place);
  }

  entries(from?: SortKey): IterableIterator<LeaseRow> {
    return this.#all.entries(from);
  }

  /** Yields the leases that are tied to a holder, without reading others. The leases must not change during the iteration. */
  *tiedTo(holder: LeaseHolder): Generator<LeaseRow, void, void> {
    for (const [key, lease] of this.#tied.entries(holder as SortKey)) {
      const parts = key as readonly CollectionKey[];
      if (holder.some((part, index) => part !== parts[index])) return;
      yield [parts.at(-1) as SortKey, lease];
    }
  }

  set(place: SortKey, lease: Lease): void {
    if (this.#tied.size > 0) this.#untie(place, this.#all.get(place));
    this.#all.set(place, lease);
    if (lease.process !== undefined) this.#tied.set(tiedKey(place, lease.by, lease.process), lease);
  }

  delete(place: SortKey): void {
    if (this.#tied.size > 0) this.#untie(place, this.#all.get(place));
    this.#all.delete(place);
  }

  /** Deletes the leases of all entries of a collection. */
  deleteAllOf(name: string): void {
    // No other name is between a name and this one.
    const [from, until] = [[name], [`${name}\0`]];
    const others = this.size > 2 * LEASES_AT_ONCE ? fewOutside(this.#all, from, until) : undefined;
    if (others === undefined) {
      if (this.#tied.size > 0) this.#untieRange(from, until);
      this.#all.deleteRange(from, until, false);
      return;
    }
    // Deleting a range reads all of it, which took 130 ms for 500,000 leases.
    this.#all.clear();
    this.#tied.clear();
    for (const [place, lease] of others) this.set(place, lease);
  }

  /** The leases of a handle in a range are adjacent in the index. Deleting them one by one takes several times as long. */
  #untieRange(from: SortKey, until: SortKey): void {
    let previous: Lease | undefined;
    this.#all.forRange(from, until, false, (_, lease) => {
      const { by, process } = lease;
      if (process === undefined) return;
      const isDeleted =
        by === previous?.by && process[1] === previous.process?.[1] && process[2] === previous.process[2];
      previous = lease;
      if (!isDeleted) this.#tied.deleteRange(tiedKey(from, by, process), tiedKey(until, by, process), false);
    });
  }

  #untie(place: SortKey, lease: Lease | undefined): void {
    if (lease?.process !== undefined) this.#tied.delete(tiedKey(place, lease.by, lease.process));
  }
}

/** Returns the key of a lease in the index of tied leases. It begins with the {@link LeaseHolder}. */
function tiedKey(place: SortKey, by: string, [, process, handle]: NonNullable<Lease['process']>): SortKey {
  return [by, process, handle, place as CollectionKey];
}

/** The parts of a `GroupState` that concern leases. */
export interface LeaseState {
  readonly leases: Leases;
  newLeases: LeaseRow[] | undefined;
}

/** Sets or replaces the lease of an entry. */
export function grantLease({ leases, newLeases }: LeaseState, place: SortKey, lease: Lease): void {
  const row = [copyKey(place), lease] as const;
  leases.set(row[0], lease);
  newLeases?.push(row);
}

/** Returns the leases outside of a range whose bounds are no keys, or undefined if there are more than {@link LEASES_AT_ONCE}. */
function fewOutside(leases: Tree<Lease>, from: SortKey, until: SortKey): readonly LeaseRow[] | undefined {
  const rows = [leases.entriesReversed(from), leases.entries(until)].flatMap((side) =>
    Iterator.from(side)
      .take(LEASES_AT_ONCE + 1)
      .toArray(),
  );
  return rows.length > LEASES_AT_ONCE ? undefined : rows;
}

const duration = v.pipe(v.number(), v.safeInteger(), v.minValue(1));

export const leaseTerms: v.GenericSchema<unknown, LeaseTerms> = v.strictObject({
  forMs: v.exactOptional(duration),
  graceMs: v.exactOptional(duration),
  process: v.exactOptional(v.strictTuple([v.number(), v.number(), v.number()])),
});
