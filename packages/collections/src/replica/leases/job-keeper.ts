import type { Discovery } from '@mosaik/discovery';
import { type Runtime, type Timer, yieldNow } from '@mosaik/primitives';
import type { CommandOperation } from '../../state/command.ts';
import { dueCount, nextDueMs } from '../../state/jobs/due-work.ts';
import type { JobRules, Worker } from '../../state/jobs/job.ts';
import { ADVANCE_MAX } from '../../state/jobs/job-changes.ts';
import { JobStore } from '../../state/jobs/job-store.ts';
import type { JobTable } from '../../state/jobs/job-table.ts';
import { jobRulesForTests } from '../../state/jobs/test-overrides.ts';
import { BATCH_MS, batchesPerRoundTrip } from '../batches.ts';
import type { CollectionsReplica } from '../replica.ts';
import type { LeaseAges } from './lease-ages.ts';

/** Time after a change at which the leases of workers are checked. Also the minimum interval for members that do not lead. */
const CHECK_MS = 200;
/** Maximum interval between checks of unchanged leases, because a checkpoint may show that they are older. */
const LEASE_CHECK_MS = 5_000;
/** Maximum interval between checks while something is due later, because the wall clock may be corrected. */
const CLOCK_CHECK_MS = 60_000;
/** Minimum interval between commands that advance a queue. */
const ADVANCE_MS = 5;

/** A queue between two of its commands. A space can contain thousands of queues, so a check does not read those that have nothing to do. */
class KeptQueue {
  readonly name: string;
  readonly isActive: boolean;
  readonly #table: JobTable;
  readonly #rules: JobRules;
  #dueMs = Number.NEGATIVE_INFINITY;
  #readAtMs = 0;

  constructor(name: string, table: JobTable, rules: JobRules) {
    this.name = name;
    this.isActive = table.count('active') > 0;
    this.#table = table;
    this.#rules = rules;
  }

  /** Like {@link nextDueMs}. A result stays valid until its time has come, or until the clock is set back. */
  dueMs(wallNow: number): number {
    if (wallNow < this.#readAtMs || wallNow >= this.#dueMs) {
      this.#dueMs = nextDueMs(this.#table, this.#rules, wallNow);
      this.#readAtMs = wallNow;
    }
    return this.#dueMs;
  }

  busyWorkers(): Iterable<Worker> {
    return this.isActive ? Iterator.from(this.#table.workers()).filter(({ active }) => active > 0) : [];
  }
}

/**
 * Advances the job queues of a group when no other command does: starts delayed jobs, and ends the leases of workers. Only the leader sends
 * commands. All members measure the leases, so a new leader knows them at once.
 *
 * As in the `LeaseKeeper`, neither a wrong clock nor an outdated leader can end a lease too early.
 */
export class JobKeeper {
  readonly #replica: CollectionsReplica;
  readonly #runtime: Runtime;
  readonly #ages: LeaseAges;
  readonly #discovery: Pick<Discovery, 'wallNow'>;
  /** For each worker with jobs, the position of its last renewal, and the monotonic time since when this member has known it. */
  #known = new Map<string, { readonly leasedAt: number; readonly sinceMs: number }>();
  readonly #queues = new Map<string, KeptQueue>();
  readonly #unsubscribe: () => void;
  readonly #pendingSends = new Set<readonly CommandOperation[]>();
  #timer: Timer | undefined;
  #timerAtMs = Number.POSITIVE_INFINITY;
  #isClosed = false;

  constructor(replica: CollectionsReplica, discovery: Pick<Discovery, 'wallNow'>, ages: LeaseAges) {
    this.#ages = ages;
    this.#replica = replica;
    this.#discovery = discovery;
    this.#runtime = replica.runtime;
    this.#unsubscribe = replica.subscribe((touched) => this.#update(touched));
    this.#update();
  }

  close(): void {
    this.#isClosed = true;
    this.#unsubscribe();
    this.#timer?.cancel();
  }

  /** Reads the named collections again, or all of them. */
  #update(names?: Iterable<string>): void {
    const { collections } = this.#replica.state;
    if (names === undefined) this.#queues.clear();
    const updated: KeptQueue[] = [];
    for (const name of names ?? collections.keys()) {
      const { store, limits } = collections.get(name) ?? {};
      if (store instanceof JobStore && limits?.jobs !== undefined)
        updated.push(new KeptQueue(name, store.table, limits.jobs));
    }
    for (const queue of updated) this.#queues.set(queue.name, queue);
    if (updated.length > 0) this.#schedule(updated);
  }

  get #isLeader(): boolean {
    return this.#replica.group.when().isLeader().isMet;
  }

  get #maySend(): boolean {
    const pending = this.#pendingSends.size;
    return this.#isLeader && (pending === 0 || pending < batchesPerRoundTrip(this.#replica.group));
  }

  /** Sets the timer for the next check, unless an earlier one is set. `leaseCheckMs` is its delay if a queue has active jobs. */
  #schedule(queues: Iterable<KeptQueue>, leaseCheckMs = CHECK_MS): void {
    if (this.#isClosed) return;
    const wallNow = this.#discovery.wallNow();
    let dueMs = Number.POSITIVE_INFINITY;
    let delayMs = Number.POSITIVE_INFINITY;
    for (const queue of queues) {
      dueMs = Math.min(dueMs, queue.dueMs(wallNow));
      if (queue.isActive) delayMs = leaseCheckMs;
    }
    if (dueMs < Number.POSITIVE_INFINITY) {
      const minMs = this.#maySend ? (this.#pendingSends.size === 0 ? ADVANCE_MS : BATCH_MS) : CHECK_MS;
      delayMs = Math.min(delayMs, CLOCK_CHECK_MS, Math.max(dueMs - wallNow, minMs));
    }
    const atMs = this.#runtime.now() + delayMs;
    if (delayMs === Number.POSITIVE_INFINITY || atMs >= this.#timerAtMs) return;
    this.#timer?.cancel();
    this.#timerAtMs = atMs;
    this.#timer = this.#runtime.setTimer(delayMs, () => {
      this.#timerAtMs = Number.POSITIVE_INFINITY;
      const { operations, leftMs } = this.#due();
      this.#send(operations);
      this.#schedule(this.#queues.values(), Math.max(leftMs, CHECK_MS));
    });
  }

  #send(due: readonly CommandOperation[]): void {
    if (due.length === 0 || !this.#maySend) return;
    const pending = new Set(this.#pendingSends.values().flatMap((sent) => sent.map(subjectOf)));
    // Only a backlog needs the same operation several times.
    const operations = due.filter(
      (each) =>
        !pending.has(subjectOf(each)) || (each.type === 'advanceJobs' && this.#itemsOf(each) > ADVANCE_MAX),
    );
    if (operations.length === 0) return;
    this.#pendingSends.add(operations);
    // If this fails, the next check tries again.
    const ended = (): void => {
      this.#pendingSends.delete(operations);
      this.#schedule(this.#queues.values());
    };
    this.#sendInSlices(operations).then(ended, ended);
  }

  /** Later commands wait while one is applied, so each contains a limited number of jobs. */
  async #sendInSlices(operations: readonly CommandOperation[]): Promise<void> {
    let [first, items] = [0, 0];
    for (const [index, operation] of operations.entries()) {
      const isLast = index === operations.length - 1;
      if (!isLast) items += this.#itemsOf(operation);
      if (!isLast && items < ADVANCE_MAX) continue;
      await this.#replica.executeEach(operations.slice(first, index + 1));
      if (isLast || this.#isClosed || !this.#isLeader) return;
      [first, items] = [index + 1, 0];
      // A single member applies commands in microtasks.
      await yieldNow(this.#runtime);
    }
  }

  #itemsOf(operation: CommandOperation): number {
    const { store, limits } = this.#replica.state.collections.get(operation.in) ?? {};
    if (!(store instanceof JobStore) || limits?.jobs === undefined) return 1;
    if (operation.type === 'expireWorker') return 1 + (store.table.worker(operation.worker)?.active ?? 0);
    return 1 + dueCount(store.table, limits.jobs, this.#discovery.wallNow());
  }

  /** Returns the operations that are due, and the time until the first lease ends. */
  #due(): { readonly operations: readonly CommandOperation[]; readonly leftMs: number } {
    const now = this.#runtime.now();
    const wallNow = this.#discovery.wallNow();
    const known = new Map<string, { readonly leasedAt: number; readonly sinceMs: number }>();
    const due: CommandOperation[] = [];
    let leftMs = LEASE_CHECK_MS;
    for (const queue of this.#queues.values()) {
      const { name } = queue;
      if (queue.dueMs(wallNow) <= wallNow) due.push({ in: name, type: 'advanceJobs' });
      for (const { id, leasedAt, leaseMs } of queue.busyWorkers()) {
        const before = this.#known.get(id);
        const sinceMs = before?.leasedAt === leasedAt ? before.sinceMs : now;
        known.set(id, { leasedAt, sinceMs });
        const ageMs = now - this.#ages.sinceMs({ at: leasedAt, forMs: leaseMs }, sinceMs);
        const ownLeftMs = leaseMs * jobRulesForTests.leaseShare - ageMs;
        leftMs = Math.min(leftMs, Math.ceil(ownLeftMs));
        if (ownLeftMs <= 0) due.push({ in: name, type: 'expireWorker', worker: id, at: leasedAt });
      }
    }
    this.#known = known;
    return { operations: due, leftMs };
  }
}

/** Identifies the queue or the worker that an operation changes. */
function subjectOf(operation: CommandOperation): string {
  return operation.type === 'expireWorker' ? `worker ${operation.worker}` : `queue ${operation.in}`;
}
