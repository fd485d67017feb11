import type { LeaseRow } from '../../state/lease.ts';
import { createTree } from '../../state/tree.ts';

/** Times are rounded up to a multiple of this, in ms, so that leases that end at about the same time share a command. */
export const CHECK_MS = 200;

/** Leases in the order of their next checks. A lease that was renewed or deleted stays until its time. */
export class LeaseSchedule {
  readonly #byTime = createTree<LeaseRow[]>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** Monotonic time of the first check. Infinite if there is none. */
  get nextMs(): number {
    return (this.#byTime.minKey() as number | undefined) ?? Number.POSITIVE_INFINITY;
  }

  /** Adds a lease, unless the time is infinite. */
  add(row: LeaseRow, atMs: number): void {
    if (atMs === Number.POSITIVE_INFINITY) return;
    const roundedMs = Math.ceil(atMs / CHECK_MS) * CHECK_MS;
    const rows = this.#byTime.get(roundedMs);
    if (rows === undefined) this.#byTime.set(roundedMs, [row]);
    else rows.push(row);
    this.#size++;
  }

  /** Removes and returns up to `limit` leases whose time has come. */
  takeDue(nowMs: number, limit: number): LeaseRow[] {
    const due: LeaseRow[] = [];
    for (let atMs = this.nextMs; atMs <= nowMs && due.length < limit; atMs = this.nextMs) {
      const rows = this.#byTime.get(atMs) as LeaseRow[];
      due.push(...rows.splice(due.length - limit));
      if (rows.length === 0) this.#byTime.delete(atMs);
    }
    this.#size -= due.length;
    return due;
  }
}
