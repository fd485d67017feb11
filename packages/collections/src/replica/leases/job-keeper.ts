import type { Discovery } from '@mosaik/discovery';
import { type Runtime, type Timer, yieldNow } from '@mosaik/primitives';
import type { CommandOperation } from '../../state/command.ts';
import type { GroupState } from '../../state/group-state.ts';
import { dueCount, nextDueMs } from '../../state/jobs/due-work.ts';
import type { JobRules } from '../../state/jobs/job.ts';
import { ADVANCE_MAX } from '../../state/jobs/job-changes.ts';
import { JobStore } from '../../state/jobs/job-store.ts';
import { jobRulesForTests } from '../../state/jobs/test-overrides.ts';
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

interface KeptQueue {
  readonly name: string;
  readonly store: JobStore;
  readonly rules: JobRules;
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
  /** Names of the queues, and the collections that were searched for them. */
  #names:
    | { readonly among: GroupState['collections']; readonly size: number; readonly queues: string[] }
    | undefined;
  /** For each queue that the timer covers, the number of its operations and its rules at that time. */
  #covered = new WeakMap<JobStore, { readonly operations: number; readonly rules: JobRules }>();
  readonly #unsubscribe: () => void;
  #timer: Timer | undefined;
  #timerAtMs = Number.POSITIVE_INFINITY;
  #isSending = false;
  #isClosed = false;

  constructor(replica: CollectionsReplica, discovery: Pick<Discovery, 'wallNow'>, ages: LeaseAges) {
    this.#ages = ages;
    this.#replica = replica;
    this.#discovery = discovery;
    this.#runtime = replica.runtime;
    this.#unsubscribe = replica.subscribe(() => this.#schedule());
    this.#schedule();
  }

  close(): void {
    this.#isClosed = true;
    this.#unsubscribe();
    this.#timer?.cancel();
  }

  *#queues(): Generator<KeptQueue, void, void> {
    const { collections } = this.#replica.state;
    // A space can contain thousands of other collections.
    if (this.#names?.among !== collections || this.#names.size !== collections.size) {
      const queues = [...collections].filter(([, { kind }]) => kind === 'queue').map(([name]) => name);
      this.#names = { among: collections, size: collections.size, queues };
    }
    for (const name of this.#names.queues) {
      const { store, limits } = collections.get(name) ?? {};
      if (store instanceof JobStore && limits?.jobs !== undefined) yield { name, store, rules: limits.jobs };
    }
  }

  get #isLeader(): boolean {
    return this.#replica.group.when().isLeader().isMet;
  }

  /** Sets the timer for the next check, unless an earlier one is set. `leaseCheckMs` is its delay if a queue has active jobs. */
  #schedule(leaseCheckMs = CHECK_MS): void {
    if (this.#isClosed) return;
    let delayMs = Number.POSITIVE_INFINITY;
    for (const { store, rules } of this.#queues()) {
      // A space can contain thousands of queues, and a write changes few of them.
      const covered = this.#covered.get(store);
      if (covered?.operations === store.operations && covered.rules === rules) continue;
      this.#covered.set(store, { operations: store.operations, rules });
      const wallNow = this.#discovery.wallNow();
      const dueInMs = nextDueMs(store.table, rules, wallNow) - wallNow;
      if (dueInMs < Number.POSITIVE_INFINITY)
        delayMs = Math.min(
          delayMs,
          CLOCK_CHECK_MS,
          Math.max(dueInMs, this.#isLeader && !this.#isSending ? ADVANCE_MS : CHECK_MS),
        );
      if (store.table.count('active') > 0) delayMs = Math.min(delayMs, leaseCheckMs);
    }
    const atMs = this.#runtime.now() + delayMs;
    if (delayMs === Number.POSITIVE_INFINITY || atMs >= this.#timerAtMs) return;
    this.#timer?.cancel();
    this.#timerAtMs = atMs;
    this.#timer = this.#runtime.setTimer(delayMs, () => {
      this.#timerAtMs = Number.POSITIVE_INFINITY;
      this.#covered = new WeakMap();
      const { operations, leftMs } = this.#due();
      this.#send(operations);
      this.#schedule(Math.max(leftMs, CHECK_MS));
    });
  }

  #send(operations: readonly CommandOperation[]): void {
    if (operations.length === 0 || this.#isSending || !this.#isLeader) return;
    this.#isSending = true;
    // If this fails, the next check tries again.
    const ended = (): void => {
      this.#isSending = false;
      this.#covered = new WeakMap();
      this.#schedule();
    };
    this.#sendInSlices(operations).then(ended, ended);
  }

  /** Members apply a command in one step, so each contains a limited number of jobs. */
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
    for (const { name, store, rules } of this.#queues()) {
      if (nextDueMs(store.table, rules, wallNow) <= wallNow) due.push({ in: name, type: 'advanceJobs' });
      for (const { id, active, leasedAt, leaseMs } of store.table.workers()) {
        if (active === 0) continue;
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
