import type { Discovery } from '@mosaik/discovery';
import type { PeerId, Timer } from '@mosaik/primitives';
import type { StateChange } from '../state/change.ts';
import type { CommandOperation } from '../state/command.ts';
import type { GroupState } from '../state/group-state.ts';
import { LEASES_AT_ONCE, type Lease } from '../state/lease.ts';
import { isRemoved } from '../state/removed-leases.ts';
import type { SortKey } from '../state/sort-key.ts';
import { addAgain, type WriteCommand } from './lost-writes.ts';
import type { CollectionsReplica } from './replica.ts';

/** Interval between checks of the leases, if there are any. */
const CHECK_MS = 200;
/** Default time for which a peer may be missing from the catalog before entries tied to it are removed. */
const GRACE_MS = 5_000;
/** Interval between the slices of one check, in ms. A check of 100,000 leases takes a second. */
const SLICE_MS = 10;

/** Number of maps for the times of leases. A single one blocked the event loop for 100 ms when it grew to 200,000 leases. */
const TIME_MAPS = 251;

/** A time for each lease. It does not keep the lease in memory. */
class LeaseTimes {
  readonly #maps: WeakMap<Lease, number>[] = [];

  /** Returns the time since the first call for a lease, in ms. Undefined for the first call. */
  since(lease: Lease, nowMs: number): number | undefined {
    const place = lease.at % TIME_MAPS;
    this.#maps[place] ??= new WeakMap();
    const sinceMs = this.#maps[place].get(lease);
    if (sinceMs === undefined) this.#maps[place].set(lease, nowMs);
    return sinceMs === undefined ? undefined : nowMs - sinceMs;
  }

  delete(lease: Lease): void {
    this.#maps[lease.at % TIME_MAPS]?.delete(lease);
  }
}

/**
 * Removes entries whose leases have expired. All writers measure the age of each lease, so a new leader knows it at once. Only the leader sends
 * the command that ends a lease.
 *
 * The group ignores this command if the lease was renewed in the meantime. The leader has also known the lease for its full duration. So
 * neither a wrong clock nor an outdated leader can end a lease too early.
 */
export class LeaseKeeper {
  readonly #replica: CollectionsReplica;
  readonly #discovery: Discovery;
  /** Monotonic time since when this member has known a lease. */
  readonly #knownSince = new LeaseTimes();
  /** Monotonic time since when the process that the lease is tied to has been missing from the catalog. */
  readonly #missingSince = new LeaseTimes();
  readonly #unsubscribe: () => void;
  #timer: Timer | undefined;
  /** The lease with which the current check continues. */
  #next: SortKey | undefined;
  #isClosed = false;
  #isEnding = false;
  /** Entries of this process to write again. */
  #removed: StateChange[] = [];

  constructor(replica: CollectionsReplica, discovery: Discovery) {
    this.#replica = replica;
    this.#discovery = discovery;
    replica.feed.onLeaseEnded = (change) => {
      const { forMs } = change.leaseEnded as Lease;
      if (forMs === undefined && replica.isAlive(change.leaseEnded as Lease, discovery.me.process))
        this.#removed.push(change);
    };
    this.#unsubscribe = replica.subscribe(() => {
      this.#addAgain();
      this.#schedule();
    });
    this.#schedule();
  }

  close(): void {
    this.#isClosed = true;
    this.#replica.feed.onLeaseEnded = undefined;
    this.#unsubscribe();
    this.#timer?.cancel();
  }

  #schedule(): void {
    const { runtime, state } = this.#replica;
    if (this.#isClosed || this.#timer !== undefined || state.leases.size === 0) return;
    this.#timer = runtime.setTimer(this.#next === undefined ? CHECK_MS : SLICE_MS, () => {
      this.#timer = undefined;
      void this.#check();
      this.#schedule();
    });
  }

  /** Writes entries again that were removed while this process was suspended or disconnected. */
  #addAgain(): void {
    const replica = this.#replica;
    const { collections, dataVersion } = replica.state;
    const removed = this.#removed.filter((change) => change.dataVersion === dataVersion);
    this.#removed = [];
    const commands: WriteCommand[] = [];
    for (const { in: name, key, before, leaseEnded } of removed) {
      // A queue adds its workers again itself.
      if (before === undefined || collections.get(name)?.kind === 'queue') continue;
      commands.push(addAgain({ key, entry: before }, { in: name, lease: leaseEnded }));
    }
    if (commands.length > 0) void replica.writeAgain(commands);
  }

  async #check(): Promise<void> {
    const replica = this.#replica;
    const ended = this.#endedLeases(replica.state);
    if (ended.length === 0 || this.#isEnding || replica.group.stats.role !== 'leader') return;
    this.#isEnding = true;
    // If this fails, the next check tries again.
    await replica.executeEach(ended).catch(() => {});
    this.#isEnding = false;
  }

  /** Checks the next slice of the leases. */
  #endedLeases({ leases, collections }: GroupState): CommandOperation[] {
    const now = this.#replica.runtime.now();
    const ended: CommandOperation[] = [];
    const slice = Iterator.from(leases.entries(this.#next))
      .take(LEASES_AT_ONCE + 1)
      .toArray();
    this.#next = slice.splice(LEASES_AT_ONCE)[0]?.[0];
    for (const [place, lease] of slice) {
      const [name, key] = place as readonly [string, SortKey];
      // Both must be called, because each starts its measurement with the first call.
      const [isExpired, isOrphaned] = [this.#isExpired(lease, now), this.#isOrphaned(lease, now)];
      if (isExpired || isOrphaned || isRemoved(collections.get(name), key))
        ended.push({ in: name, type: 'endLease', key, at: lease.at });
    }
    return ended;
  }

  #isExpired(lease: Lease, now: number): boolean {
    const knownMs = this.#knownSince.since(lease, now);
    return knownMs !== undefined && lease.forMs !== undefined && knownMs >= lease.forMs;
  }

  /** Whether the process that the entry is tied to has ended, or left the group. */
  #isOrphaned(lease: Lease, now: number): boolean {
    const { process, by } = lease;
    if (process === undefined) return false;
    const discovery = this.#discovery;
    const isMe = discovery.me.peer === by;
    const peer = isMe ? discovery.me : discovery.catalog.get(by as PeerId);
    const [start, id] = process;
    // A process may increase its start time, and the catalog may still contain the entry of the previous process.
    if (peer !== undefined && peer.process !== id && peer.version.start > start) return true;
    if (isMe || discovery.catalog.get(by as PeerId)?.offers(this.#replica.group.id) === true) {
      this.#missingSince.delete(lease);
      return false;
    }
    const missingMs = this.#missingSince.since(lease, now);
    return missingMs !== undefined && missingMs >= (lease.graceMs ?? GRACE_MS);
  }
}
