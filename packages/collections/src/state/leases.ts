import { LEASES_AT_ONCE, type Lease, type LeaseHolder, type LeaseRow } from './lease.ts';
import { type CollectionKey, compareKeys, copyKey, type SortKey } from './sort-key.ts';
import { isPaged, type LeasePlace, type TimedLease, TimedLeases } from './timed-leases.ts';
import { createTree, type Tree } from './tree.ts';

/** The leases of a group; see {@link leaseKey}. */
export class Leases {
  readonly #timed: TimedLeases;
  /** The leases that are not in `#timed`. Only these keep their identity as objects. */
  readonly #others: Tree<Lease>;
  /** Index of the leases that are tied to a process; see {@link tiedKey}. It is not part of snapshots. */
  readonly #tied: Tree<Lease>;

  constructor(
    timed: TimedLeases = new TimedLeases(),
    others: Tree<Lease> = createTree(),
    tied: Tree<Lease> = createTree(),
  ) {
    this.#timed = timed;
    this.#others = others;
    this.#tied = tied;
  }

  get size(): number {
    return this.#timed.size + this.#others.size;
  }

  /** Returns an independent copy in O(1). */
  clone(): Leases {
    return new Leases(this.#timed.clone(), this.#others.clone(), this.#tied.clone());
  }

  get(place: SortKey): Lease | undefined {
    return this.#others.get(place) ?? this.#timed.get(place as LeasePlace);
  }

  /** Yields the leases in the order of their keys. They must not change during the iteration. */
  *entries(from?: SortKey): Generator<LeaseRow, void, void> {
    const timed = this.#timed.entries(from as LeasePlace | undefined) as IteratorObject<LeaseRow>;
    let next = timed.next();
    for (const row of this.#others.entries(from)) {
      for (; next.done !== true && compareKeys(next.value[0], row[0]) < 0; next = timed.next())
        yield next.value;
      yield row;
    }
    for (; next.done !== true; next = timed.next()) yield next.value;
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
    if (this.#tied.size > 0) this.#untie(place, this.#others.get(place));
    if (isTimed(lease) && isPaged(place)) {
      this.#others.delete(place);
      this.#timed.set(place as LeasePlace, lease);
      return;
    }
    this.#timed.delete(place as LeasePlace);
    this.#others.set(place, lease);
    if (lease.process !== undefined) this.#tied.set(tiedKey(place, lease.by, lease.process), lease);
  }

  delete(place: SortKey): void {
    if (this.#tied.size > 0) this.#untie(place, this.#others.get(place));
    if (!this.#others.delete(place)) this.#timed.delete(place as LeasePlace);
  }

  /** Deletes the leases of all entries of a collection. */
  deleteAllOf(name: string): void {
    this.#timed.deleteAllOf(name);
    // No other name is between a name and this one.
    const [from, until] = [[name], [`${name}\0`]];
    const kept = this.#others.size > 2 * LEASES_AT_ONCE ? fewOutside(this.#others, from, until) : undefined;
    if (kept === undefined) {
      if (this.#tied.size > 0) this.#untieRange(from, until);
      this.#others.deleteRange(from, until, false);
      return;
    }
    // Deleting a range reads all of it, which took 130 ms for 500,000 leases.
    this.#others.clear();
    this.#tied.clear();
    for (const [place, lease] of kept) this.set(place, lease);
  }

  /** The leases of a handle in a range are adjacent in the index. Deleting them one by one takes several times as long. */
  #untieRange(from: SortKey, until: SortKey): void {
    let previous: Lease | undefined;
    this.#others.forRange(from, until, false, (_, lease) => {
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

function isTimed(lease: Lease): lease is TimedLease {
  return lease.forMs !== undefined && lease.process === undefined && lease.graceMs === undefined;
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
