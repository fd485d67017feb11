import type { LeaseRow } from '../../state/lease.ts';
import { encodeKey } from '../../state/records.ts';
import type { SortKey } from '../../state/sort-key.ts';
import { Table } from '../../state/table.ts';
import { isPaged } from '../../state/timed-leases.ts';
import { createTree } from '../../state/tree.ts';

/** Times are rounded up to a multiple of this, in ms, so that leases that end at about the same time share a command. */
export const CHECK_MS = 200;

/** Identifies a lease by its key, and by the position of the command that granted or renewed it. */
export type ScheduledLease = readonly [place: SortKey, lease: { readonly at: number }];

/** The time of a check in units of {@link CHECK_MS}, and a number that makes the key unique. */
type CheckKey = readonly [step: number, order: number];

/** Leases in the order of their next checks. A lease that was renewed or deleted stays until its time. They are in pages, like timed leases. */
export class LeaseSchedule {
  /** By {@link CheckKey}. Undefined while it would be empty. */
  #checks: Table | undefined;
  /** The keys that are too large for pages, by the numbers of their checks. */
  readonly #large = createTree<SortKey>();
  #added = 0;
  #nextMs = Number.POSITIVE_INFINITY;

  get size(): number {
    return this.#checks?.size ?? 0;
  }

  /** Monotonic time of the first check. Infinite if there is none. */
  get nextMs(): number {
    return this.#nextMs;
  }

  /** Adds a lease, unless the time is infinite. */
  add([place, { at }]: LeaseRow, atMs: number): void {
    if (atMs === Number.POSITIVE_INFINITY) return;
    const step = Math.ceil(atMs / CHECK_MS);
    const isSmall = isPaged(place);
    if (!isSmall) this.#large.set(this.#added, place);
    this.#checks ??= Table.create();
    this.#checks.put([step, this.#added++], { value: encodeKey(isSmall ? place : []), at, by: '' });
    this.#nextMs = Math.min(this.#nextMs, step * CHECK_MS);
  }

  /** Removes and returns up to `limit` leases whose time has come, the oldest first. */
  takeDue(nowMs: number, limit: number): ScheduledLease[] {
    const due: ScheduledLease[] = [];
    if (this.#checks === undefined || nowMs < this.#nextMs) return due;
    for (const [key, entry] of this.#checks.entries()) {
      const [step, order] = key as CheckKey;
      this.#nextMs = step * CHECK_MS;
      if (nowMs < this.#nextMs || due.length >= limit) {
        this.#checks.deleteRange({ until: key });
        return due;
      }
      due.push([this.#large.get(order) ?? entry.valueAsKey, { at: entry.at }]);
      this.#large.delete(order);
    }
    this.#checks = undefined;
    this.#nextMs = Number.POSITIVE_INFINITY;
    return due;
  }
}
