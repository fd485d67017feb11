import type { Discovery, TicketRules } from '@mosaik/discovery';
import { createLog, type MosaikError, type Timer } from '@mosaik/primitives';
import type { CommandOperation } from '../../state/command.ts';
import type { GroupState } from '../../state/group-state.ts';
import { LEASES_AT_ONCE, type Lease, type LeaseRow } from '../../state/lease.ts';
import { isRemoved } from '../../state/removed-leases.ts';
import { compareKeys, type SortKey } from '../../state/sort-key.ts';
import type { CollectionsReplica } from '../replica.ts';
import { AppliedTimes } from './applied-times.ts';
import { LeaseAges } from './lease-ages.ts';
import { LeaseDeadlines } from './lease-deadlines.ts';
import { CHECK_MS, LeaseSchedule, type ScheduledLease } from './lease-schedule.ts';
import { LockLines } from './lock-lines.ts';

const log = createLog('collections');

/** Shortest interval between two checks, in ms. Checking 100,000 leases takes a second. */
const SLICE_MS = 10;
/** Number of leases by which a scan advances in each check, however many others are due. */
const SCANNED_MIN = 250;

/**
 * Removes entries whose leases have expired. All writers measure the age of each lease, so a new leader knows it at once. Only the leader sends
 * the command that ends a lease, except that each process ends those of its closed handles.
 *
 * The group ignores this command if the lease was renewed in the meantime. The leader has also known the lease for its full duration, or
 * earlier leaders have measured a part of it. So
 * neither a wrong clock nor an outdated leader can end a lease too early.
 *
 * A lease is checked when it is granted, when its entry becomes first in a lock, when the node to which it is tied changes in the catalog, and at
 * its deadline. All leases are scanned only if the state was replaced, or if most of the schedule is obsolete.
 */
export class LeaseKeeper {
  readonly ages: LeaseAges;
  readonly #replica: CollectionsReplica;
  readonly #discovery: Discovery;
  readonly #deadlines: LeaseDeadlines;
  readonly #times: AppliedTimes;
  readonly #locks = new LockLines();
  readonly #unsubscribes: readonly (() => void)[];
  /** Empty while no deadline depends on the catalog. Otherwise each of thousands of collections would handle the announcements of all others. */
  readonly #catalogUnsubscribes: (() => void)[] = [];
  #schedule = new LeaseSchedule();
  /** The schedule that the current scan replaces. Its leases must still end on time, because a scan can take many seconds. */
  #replaced: LeaseSchedule | undefined;
  /** Leases that ended while earlier ones were being removed, oldest first. At a fixed later time, they could meet a pending command again and again. */
  readonly #postponed = new LeaseSchedule();
  #timer: Timer | undefined;
  #timerAtMs = Number.POSITIVE_INFINITY;
  /** The state that collects new leases for this keeper. */
  #watched: GroupState | undefined;
  /** The lease with which the current scan continues. */
  #next: SortKey | undefined;
  #needsScan = false;
  /** Nodes that have changed in the catalog, and whose tied leases wait for a check. */
  readonly #changedOwners = new Set<string>();
  /** The remaining leases of these nodes. */
  #affected: Iterator<LeaseRow, void> | undefined;
  #hasCatalogChanged = false;
  /** Until this time, leases that have ended are postponed. Infinite while a command is pending. */
  #postponesUntilMs = Number.NEGATIVE_INFINITY;
  #hasReported = false;
  #isClosed = false;

  /** @param ticketRules Rules for the tickets of all members. */
  constructor(replica: CollectionsReplica, discovery: Discovery, ticketRules: readonly TicketRules[]) {
    this.#replica = replica;
    this.#discovery = discovery;
    this.#times = new AppliedTimes(replica);
    this.ages = new LeaseAges(replica);
    const tickets = discovery.checkTickets(ticketRules, () => this.#onCatalog());
    this.#deadlines = new LeaseDeadlines({
      discovery,
      tickets,
      group: replica.group.id,
      ages: this.ages,
      times: this.#times,
    });
    this.#unsubscribes = [
      () => tickets[Symbol.dispose](),
      replica.subscribe((touched) => this.#scheduleNew(touched)),
    ];
    this.#scheduleNew();
  }

  close(): void {
    this.#isClosed = true;
    for (const unsubscribe of [...this.#unsubscribes, ...this.#catalogUnsubscribes]) unsubscribe();
    if (this.#watched !== undefined) this.#watched.newLeases = undefined;
    this.#timer?.cancel();
    this.ages.close();
  }

  get #isScanning(): boolean {
    return this.#needsScan || this.#next !== undefined;
  }

  #onCatalog(): void {
    if (!this.#deadlines.hasOwners) return;
    this.#hasCatalogChanged = true;
    this.#setTimer();
  }

  #followCatalog(): void {
    const unsubscribes = this.#catalogUnsubscribes;
    if (!this.#deadlines.hasOwners) while (unsubscribes.length > 0) unsubscribes.pop()?.();
    else if (unsubscribes.length === 0)
      for (const watch of [this.#discovery.watch(), this.#discovery.watchMe()])
        unsubscribes.push(watch.subscribe(() => this.#onCatalog()));
  }

  /** Schedules the leases that were granted or renewed since the last call. */
  #scheduleNew(touched?: Iterable<string>): void {
    if (this.#isClosed) return;
    const { state, runtime } = this.#replica;
    if (this.ages.update()) this.#needsScan ||= state.leases.size > 0;
    if (state !== this.#watched || state.newLeases === undefined) {
      this.#watched = state;
      this.#times.followState();
      state.newLeases = [];
      this.#needsScan ||= state.leases.size > 0;
    }
    for (const row of this.#locks.takePromoted(state, touched)) state.newLeases.push(row);
    if (state.newLeases.length > 0) {
      const now = runtime.now();
      for (const row of state.newLeases.splice(0)) this.#schedule.add(row, this.#deadlineOf(row, now));
    }
    this.#setTimer();
  }

  #deadlineOf(row: LeaseRow, nowMs: number): number {
    const [, lease] = row;
    if (this.#isAbandoned(lease)) return nowMs;
    const position = this.#locks.positionOf(this.#replica.state, row);
    return position === undefined
      ? this.#deadlines.of(lease, nowMs)
      : this.#deadlines.ofLock(lease, position, nowMs);
  }

  /** Whether a handle of this process has closed without ending a lease, because it had no quorum. The leader cannot know this. */
  #isAbandoned(lease: Lease): boolean {
    const { by, handles } = this.#replica;
    return lease.by === by && lease.process?.[1] === this.#discovery.me.process && !handles.isAlive(lease);
  }

  /** Sets the timer for the next check, unless an earlier one is set. Call it after computing deadlines, which may have read the catalog. */
  #setTimer(): void {
    if (this.#isClosed) return;
    this.#followCatalog();
    const { runtime, state } = this.#replica;
    this.#needsScan ||=
      Math.max(this.#schedule.size, this.#times.size) > 2 * state.leases.size + LEASES_AT_ONCE;
    const isBusy = this.#isScanning || this.#affected !== undefined;
    let dueMs = isBusy ? Number.NEGATIVE_INFINITY : this.#schedule.nextMs;
    if (this.#postponed.size > 0) dueMs = Math.min(dueMs, this.#postponesUntilMs);
    if (this.#hasCatalogChanged) dueMs = Math.min(dueMs, runtime.now() + CHECK_MS);
    if (dueMs >= this.#timerAtMs) return;
    const now = runtime.now();
    const atMs = Math.max(dueMs, now + SLICE_MS);
    if (atMs >= this.#timerAtMs) return;
    this.#timer?.cancel();
    this.#timerAtMs = atMs;
    this.#timer = runtime.setTimer(atMs - now, () => {
      this.#timerAtMs = Number.POSITIVE_INFINITY;
      const ended = this.#check();
      this.#setTimer();
      void this.#end(ended);
    });
  }

  /** If this fails, the leases are due again after {@link CHECK_MS}. */
  async #end(ended: readonly LeaseRow[]): Promise<void> {
    const replica = this.#replica;
    if (ended.length === 0) return;
    const when = replica.group.when();
    const own = when.isLeader().isMet ? ended : ended.filter(([, lease]) => this.#isAbandoned(lease));
    if (own.length === 0 && when.online().isMet) {
      // The leader may need long for a backlog. A follower would otherwise check all of it in each interval.
      this.#postponesUntilMs = replica.runtime.now() + CHECK_MS;
      return;
    }
    this.#postponesUntilMs = Number.POSITIVE_INFINITY;
    // Without a leader, the leases are postponed instead of being checked again and again.
    const ending = own.length === 0 ? when.online().wait() : replica.executeEach(own.map(endingOf));
    await ending.catch((error: MosaikError) => this.#report(error));
    this.#postponesUntilMs = Number.NEGATIVE_INFINITY;
    this.#setTimer();
  }

  /** Reports the first command that is too large. Other errors are temporary, such as those during an election. */
  #report({ code, message }: MosaikError): void {
    if (code !== 'ERR_COMMAND_TOO_LARGE' || this.#hasReported) return;
    this.#hasReported = true;
    log.alert('an expired entry cannot be removed, because its key is too long: %s', message);
  }

  /** Checks a slice of the leases, and schedules them again. Returns those that have ended. */
  #check(): LeaseRow[] {
    const { state, runtime } = this.#replica;
    const now = runtime.now();
    if (this.#hasCatalogChanged) this.#updateOwners(state);
    const ended: LeaseRow[] = [];
    for (const row of this.#nextRows(state, now)) {
      const [name, key] = row[0] as readonly [string, SortKey];
      const endMs = isRemoved(state.collections.get(name), key) ? now : this.#deadlineOf(row, now);
      if (endMs > now) this.#schedule.add(row, endMs);
      else if (now < this.#postponesUntilMs) this.#postponed.add(row, 0);
      else {
        ended.push(row, ...this.#expiredBehind(row, now));
        this.#schedule.add(row, now + CHECK_MS);
      }
    }
    if (this.#next === undefined) {
      this.#times.endScan();
      this.#replaced = undefined;
    }
    return ended;
  }

  #nextRows(state: GroupState, nowMs: number): LeaseRow[] {
    if (!this.#isScanning) return this.#due(state, nowMs);
    // Most scans have only one slice, which would otherwise check the due leases twice.
    const due = this.#next === undefined ? [] : this.#due(state, nowMs);
    return [...due, ...this.#scanSlice(state, Math.max(SCANNED_MIN, LEASES_AT_ONCE - due.length))];
  }

  #updateOwners({ leases }: GroupState): void {
    this.#hasCatalogChanged = false;
    for (const peer of this.#deadlines.updateOwners(leases)) this.#changedOwners.add(peer);
    if (this.#changedOwners.size > 0) this.#affected ??= this.#leasesOfChangedOwners();
  }

  /** If a node changes again during the iteration, all its leases follow once more. */
  *#leasesOfChangedOwners(): Generator<LeaseRow, void, void> {
    for (const peer of this.#changedOwners) {
      this.#changedOwners.delete(peer);
      yield* this.#replica.state.leases.clone().tiedTo([peer]);
    }
  }

  /** A process that has missed its turn at a lock would miss its later ones as well, and block the lock for a lease each time. */
  #expiredBehind(row: LeaseRow, nowMs: number): LeaseRow[] {
    if (this.#isAbandoned(row[1])) return [];
    const followers = this.#locks.followersOf(this.#replica.state, row);
    return followers.filter(([, lease]) => this.#deadlines.expiryOf(lease, nowMs) <= nowMs);
  }

  #due({ leases }: GroupState, nowMs: number): LeaseRow[] {
    const rows: ScheduledLease[] = [];
    while (this.#affected !== undefined && rows.length < LEASES_AT_ONCE) {
      const next = this.#affected.next();
      if (next.done === true) this.#affected = undefined;
      else rows.push(next.value);
    }
    if (nowMs >= this.#postponesUntilMs)
      rows.push(...this.#postponed.takeDue(0, LEASES_AT_ONCE - rows.length));
    rows.push(...this.#schedule.takeDue(nowMs, LEASES_AT_ONCE - rows.length));
    // The new schedule has the leases that the scan has passed.
    for (const row of this.#replaced?.takeDue(nowMs, LEASES_AT_ONCE - rows.length) ?? [])
      if (compareKeys(row[0], this.#next as SortKey) >= 0) rows.push(row);
    return rows.flatMap(([place, { at }]): LeaseRow[] => {
      const lease = leases.get(place);
      return lease?.at === at ? [[place, lease]] : [];
    });
  }

  /** Returns the next leases of a scan. A scan always reaches the last lease before another one begins. */
  #scanSlice({ leases }: GroupState, count: number): LeaseRow[] {
    if (this.#next === undefined) {
      this.#needsScan = false;
      this.#replaced = this.#schedule;
      this.#schedule = new LeaseSchedule();
      this.#times.beginScan();
      this.#deadlines.forgetOwners();
    }
    const slice = Iterator.from(leases.entries(this.#next))
      .take(count + 1)
      .toArray();
    this.#next = slice.splice(count)[0]?.[0];
    return slice;
  }
}

function endingOf([place, { at }]: LeaseRow): CommandOperation {
  const [name, key] = place as readonly [string, SortKey];
  return { in: name, type: 'endLease', key, at };
}
