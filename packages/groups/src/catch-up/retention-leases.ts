import type { Runtime } from '@mosaik/primitives';
import type { LogIndex } from '@mosaik/raft';

/** Duration of a lease. It exceeds the longest time that a member waits for answers before it asks again. */
const LEASE_MS = 60_000;
/** Requests within this interval share one lease. */
const GRAIN_MS = 1_000;

interface RetentionLease {
  readonly after: LogIndex;
  readonly atMs: number;
}

/**
 * Keeps log entries for members that are catching up: those after the lowest index that was requested recently. Without
 * the leases, the log could be pruned while a member still fetches a snapshot, and that member would never catch up.
 */
export class RetentionLeases {
  readonly #runtime: Runtime;
  /**
   * By member id. Invariant: each list is ascending by index and time. A lease is dropped when a newer one has the same or a lower index (a
   * sliding minimum).
   */
  readonly #leases = new Map<string, RetentionLease[]>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /**
   * Records a request for the entries after an index, or for the snapshot at that index, which is useless without these
   * entries.
   */
  asked(member: string, after: LogIndex): void {
    const atMs = this.#runtime.now();
    const leases = this.#validOf(member).filter((lease) => lease.after < after);
    const newest = leases.at(-1);
    if (newest === undefined || atMs - newest.atMs >= GRAIN_MS) leases.push({ after, atMs });
    this.#leases.set(member, leases);
  }

  /** Ends the leases of a member that has caught up. */
  release(member: string): void {
    this.#leases.delete(member);
  }

  /** Index after which entries must be kept. Undefined if no member is catching up. */
  get after(): LogIndex | undefined {
    let lowest: LogIndex | undefined;
    for (const member of this.#leases.keys()) {
      const [first] = this.#validOf(member);
      if (first === undefined) this.release(member);
      else if (lowest === undefined || first.after < lowest) lowest = first.after;
    }
    return lowest;
  }

  #validOf(member: string): RetentionLease[] {
    const sinceMs = this.#runtime.now() - LEASE_MS;
    return this.#leases.get(member)?.filter(({ atMs }) => atMs >= sinceMs) ?? [];
  }
}
