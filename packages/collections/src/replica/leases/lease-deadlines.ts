import { type Discovery, TICKET_PENDING, type TicketCheck } from '@mosaik/discovery';
import type { GroupId, PeerId } from '@mosaik/primitives';
import type { Lease } from '../../state/lease.ts';
import type { Leases } from '../../state/leases.ts';
import type { AppliedTimes } from './applied-times.ts';
import type { LeaseAges } from './lease-ages.ts';
import type { LockPosition } from './lock-lines.ts';

/** Default time for which a peer may be missing from the catalog before entries tied to it are removed. */
const GRACE_MS = 5_000;
/** Additional time while the tickets of a peer are being checked. It is limited, because a peer can keep a check pending. */
const PENDING_GRACE_MS = 5_000;

/** Number of maps for the times of leases. A single one blocked the event loop for 100 ms when it grew to 200,000 leases. */
const TIME_MAPS = 251;

/** A time for each lease that is tied to a process. It does not keep the lease in memory. */
class LeaseTimes {
  readonly #maps: WeakMap<Lease, number>[] = [];

  /** Returns the time of the first call for a lease. */
  first(lease: Lease, nowMs: number): number {
    const place = lease.at % TIME_MAPS;
    this.#maps[place] ??= new WeakMap();
    const firstMs = this.#maps[place].get(lease);
    if (firstMs === undefined) this.#maps[place].set(lease, nowMs);
    return firstMs ?? nowMs;
  }

  delete(lease: Lease): void {
    this.#maps[lease.at % TIME_MAPS]?.delete(lease);
  }
}

/** What the catalog says about a node to whose processes entries are tied. */
interface Owner {
  /** Id of its current process. Undefined if the node is not in the catalog. */
  readonly process: number | undefined;
  /** Start time of this process. */
  readonly start: number;
  readonly isMember: boolean;
  /** Whether it may be a member, because its tickets are being checked. */
  readonly isPending: boolean;
}

interface LeaseDeadlinesOptions {
  readonly discovery: Discovery;
  /** Checks the tickets that all members need. */
  readonly tickets: TicketCheck;
  readonly group: GroupId;
  readonly ages: Pick<LeaseAges, 'sinceMs'>;
  readonly times: AppliedTimes;
}

/** Determines when leases end, by the monotonic clock and the catalog of this node. */
export class LeaseDeadlines {
  readonly #discovery: Discovery;
  readonly #tickets: TicketCheck;
  readonly #group: GroupId;
  readonly #ages: Pick<LeaseAges, 'sinceMs'>;
  readonly #times: AppliedTimes;
  /** Monotonic time since when the process that the lease is tied to has been missing from the catalog. */
  readonly #missingSince = new LeaseTimes();
  /** Monotonic time since when the entry of a lease has been first in the queue of a lock. */
  readonly #firstSince = new LeaseTimes();
  /** By peer id. Deadlines are based on these, and not on the current catalog. */
  readonly #owners = new Map<string, Owner>();

  constructor({ discovery, tickets, group, ages, times }: LeaseDeadlinesOptions) {
    this.#times = times;
    this.#tickets = tickets;
    this.#ages = ages;
    this.#discovery = discovery;
    this.#group = group;
  }

  /** Whether any deadline depends on the catalog. */
  get hasOwners(): boolean {
    return this.#owners.size > 0;
  }

  /** Returns the monotonic time at which a lease ends, which may be infinite. Its age is measured from the first call, or from a checkpoint. */
  of(lease: Lease, nowMs: number): number {
    return Math.min(this.#orphanedAt(lease, nowMs), this.expiryOf(lease, nowMs));
  }

  /** Returns the monotonic time at which `forMs` have passed since the last renewal. */
  expiryOf(lease: Lease, nowMs: number): number {
    const { forMs } = lease;
    if (forMs === undefined) return Number.POSITIVE_INFINITY;
    return this.#ages.sinceMs(lease, this.#times.of(lease.at, nowMs)) + forMs;
  }

  /**
   * Like {@link of}, for an entry of a lock. It never ends earlier than `forMs` after its last renewal. If the process runs, the time only counts
   * while the entry is first.
   */
  ofLock(lease: Lease, position: LockPosition, nowMs: number): number {
    const { forMs = Number.POSITIVE_INFINITY, process } = lease;
    const expiredMs = this.expiryOf(lease, nowMs);
    if (process === undefined) return expiredMs;
    const unusedMs =
      position === 'first' ? this.#firstSince.first(lease, nowMs) + forMs : Number.POSITIVE_INFINITY;
    const owner = this.#owners.get(lease.by) ?? this.#readOwner(lease.by);
    if (owner.isMember && owner.process === process[1]) {
      this.#missingSince.delete(lease);
      return unusedMs;
    }
    // Each new member measures the absence again. With a long grace, frequent restarts would keep a failed holder.
    const graceMs = position === 'first' ? Math.min(forMs / 2, GRACE_MS) : forMs / 2;
    const goneMs = this.#missingAt(lease, owner, nowMs) + graceMs;
    return Math.min(unusedMs, Math.max(expiredMs, goneMs));
  }

  /** Reads the catalog again, and forgets nodes without tied leases. Returns the nodes whose deadlines may have changed. */
  updateOwners(leases: Leases): string[] {
    const changed: string[] = [];
    for (const [peer, before] of this.#owners) {
      const owner = this.#readOwner(peer);
      const hasChanged =
        owner.process !== before.process ||
        owner.start !== before.start ||
        owner.isMember !== before.isMember ||
        owner.isPending !== before.isPending;
      if (leases.tiedTo([peer]).next().done === true) this.#owners.delete(peer);
      else if (hasChanged) changed.push(peer);
    }
    return changed;
  }

  /** Must be followed by a call of {@link of} for each lease. */
  forgetOwners(): void {
    this.#owners.clear();
  }

  /** Returns when the process that the entry is tied to counts as ended, or as having left the group. */
  #orphanedAt(lease: Lease, nowMs: number): number {
    if (lease.process === undefined) return Number.POSITIVE_INFINITY;
    const owner = this.#owners.get(lease.by) ?? this.#readOwner(lease.by);
    const [start, id] = lease.process;
    // A process may increase its start time, and the catalog may still contain the entry of the previous process.
    if (owner.process !== undefined && owner.process !== id && owner.start > start) return nowMs;
    // A successor with an earlier clock has a lower start time.
    if (!owner.isMember || owner.process !== id)
      return this.#missingAt(lease, owner, nowMs) + (lease.graceMs ?? GRACE_MS);
    this.#missingSince.delete(lease);
    return Number.POSITIVE_INFINITY;
  }

  /** Returns the time from which the owner of a lease counts as missing. */
  #missingAt(lease: Lease, { isPending }: Owner, nowMs: number): number {
    return this.#missingSince.first(lease, nowMs) + (isPending ? PENDING_GRACE_MS : 0);
  }

  #readOwner(peer: string): Owner {
    const { me, catalog } = this.#discovery;
    const other = catalog.get(peer as PeerId);
    const entry = me.peer === peer ? me : other;
    const refusal = other?.offers(this.#group) === true ? this.#tickets.refusalOf(other) : 'no member';
    const isMember = entry === me || refusal === undefined;
    const owner = {
      process: entry?.process,
      start: entry?.version.start ?? 0,
      isMember,
      isPending: refusal === TICKET_PENDING,
    };
    this.#owners.set(peer, owner);
    return owner;
  }
}
