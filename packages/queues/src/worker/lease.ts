import {
  type CompletedJob,
  type JobStore,
  onRenewalGrid,
  type Writer,
  workerKey,
} from '@mosaik/collections/extension';
import { type Semaphore, sleep, type Timer, type TurnBudget, untraced, yieldNow } from '@mosaik/primitives';
import { bytesToHex } from '@noble/hashes/utils.js';
import { Batch } from '../batch.ts';

const ID_BYTES = 12;
/** Approximate size of a completed job in a command, in addition to its id and its result. */
const JOB_BYTES = 20;
/** Time for which the node may be missing from the catalog before its workers get no more jobs. It is short, because they keep the running ones. */
const GRACE_MS = 250;
/** Number of renewals during one lease. */
const RENEWALS = 3;
/** Delay after a renewal that could not be sent. */
const RENEW_AGAIN_MS = 100;
/** Maximum capacity that one command adds, because later commands wait while the members assign jobs. Renewals add the rest. */
const CAPACITY_STEP = 1_000;
/** Results up to this size are sent without waiting for others. */
const SMALL_RESULT_BYTES = 4 * 1024;

/** Rules that tests replace to verify that they detect violations. */
export const leaseRules = {
  /** Fraction of a lease after which its worker treats it as lost. Below 1, because clocks run at slightly different rates. */
  safeShare: 0.9,
};

export interface WorkerLeaseOptions {
  readonly leaseMs: number;
  /** Returns the number of jobs that the worker can process at a time. */
  readonly capacity: () => number;
  /** Limits the commands that all workers of a queue or space send in one turn of the event loop. */
  readonly commands: TurnBudget;
  /** Limits the jobs that the new workers of a queue or space receive in one turn. */
  readonly assignedJobs: TurnBudget;
  /** Limits the large results that all workers of a queue send at once, by their bytes. */
  readonly results: Semaphore;
}

/**
 * The registration of a worker. While it has jobs, regular renewals keep its lease. Without jobs, it sends nothing.
 *
 * Invariant: `signal` fires before the group can give the jobs to another worker. The group waits for at least `leaseMs` after it has received
 * the last renewal. `signal` fires less than `leaseMs` after this process has sent that renewal.
 */
export class WorkerLease {
  readonly id: string;
  readonly #writer: Writer;
  readonly #options: WorkerLeaseOptions;
  readonly #lost = new AbortController();
  /** End of the time for which the lease is certainly valid, by the monotonic clock. */
  #validUntilMs = 0;
  /** End of the full lease duration, by the wall clock of this machine. */
  #validUntilWallMs = 0;
  /** Time at which the lease has to be renewed if the worker has jobs. */
  #renewsAtMs = 0;
  /** The epoch of the group in which the last confirmed renewal was applied. */
  #epoch: number | undefined;
  #active = 0;
  #isLeaving = false;
  /** The capacity that the group has registered. */
  #capacity = 0;
  #renewing: Promise<void> | undefined;
  readonly #completed: Batch<CompletedJob, unknown>;
  #expiry: Timer | undefined;
  #renewal: Timer | undefined;

  constructor(writer: Writer, options: WorkerLeaseOptions) {
    this.#writer = writer;
    this.#options = options;
    this.id = bytesToHex(writer.runtime.randomBytes(ID_BYTES));
    this.#completed = new Batch({
      writer,
      send: (jobs) => writer.run([{ type: 'completeJobs', worker: this.id, jobs }], { signal: this.signal }),
    });
  }

  /** Fires when the jobs of the worker are lost. */
  get signal(): AbortSignal {
    return this.#lost.signal;
  }

  /** Whether the lease is certainly valid now. After a pause of the process, this may run before the timer that ends the lease. */
  get isValid(): boolean {
    if (this.#writer.runtime.now() < this.#validUntilMs) return !this.signal.aborted;
    if (this.#active > 0) this.lose();
    return false;
  }

  /**
   * Like {@link isValid}, and also by the wall clock, because the monotonic clock can stop while a machine sleeps. A clock that is set forward looks
   * the same, so this check is only for handlers that ask.
   */
  get isValidByBothClocks(): boolean {
    if (this.#writer.runtime.wallNow() > this.#validUntilWallMs) this.lose();
    return this.isValid;
  }

  /** Whether the lease is valid for long enough to start a job. After a pause, half of it must be left, so that the job survives an outage. */
  get canStart(): boolean {
    const { leaseMs } = this.#options;
    const nowMs = this.#writer.runtime.now();
    const isOverdue = this.#active === 0 && this.#renewing === undefined && nowMs > this.#renewsAtMs;
    return this.isValid && nowMs < this.#validUntilMs - leaseMs / (isOverdue ? 2 : 10);
  }

  /** Whether an idle lease has lapsed, and the group was recovered. The lost commands may have started its jobs again, with larger tokens. */
  get isSuperseded(): boolean {
    return this.isJoined && this.#active === 0 && this.#epoch !== this.#writer.live?.epoch && !this.isValid;
  }

  /** Whether the group has registered the worker. */
  get isJoined(): boolean {
    return this.#validUntilMs > 0;
  }

  /** Registers the worker. It may get jobs from then on. */
  async join(): Promise<void> {
    await this.#send(true);
    if (this.#isOutdated) void this.renew();
  }

  /** Number of jobs that are being processed under this lease. */
  get active(): number {
    return this.#active;
  }

  /** Records the results of jobs. Jobs that end in the same turn of the event loop share a command. */
  complete(job: CompletedJob): Promise<unknown> {
    const bytes = JOB_BYTES + job[0].length + (job[2]?.length ?? 0);
    if (bytes <= SMALL_RESULT_BYTES) return this.#completed.add(job, bytes);
    return this.#completeLarge(job, bytes);
  }

  async #completeLarge(job: CompletedJob, bytes: number): Promise<unknown> {
    const release = await this.#options.results.acquire(bytes, { signal: this.signal });
    return await this.#completed.add(job, bytes).finally(release);
  }

  /** Must be called before a job starts. */
  begin(): void {
    if (this.#active++ === 0) this.#setTimers();
  }

  /** Must be called when a job has ended. */
  end(): void {
    if (--this.#active === 0) this.#setTimers();
  }

  /**
   * Resolves when the lease is renewed or lost. It is lost if the group has removed the worker. Also call this when the capacity has changed.
   */
  renew(): Promise<void> {
    this.#renewing ??= untraced(() => this.#renew());
    return this.#renewing;
  }

  get #isOutdated(): boolean {
    return !this.#isLeaving && this.#capacity !== this.#options.capacity();
  }

  /**
   * Stops new assignments, but gives back no jobs. Resolves when the other workers that close now have sent this command, too.
   * Only for an idle worker, because the group may remove it.
   */
  async refuseJobs(): Promise<void> {
    this.#isLeaving = true;
    // `leave` follows, and repeats its command if necessary.
    this.#writer.run([{ type: 'delete', key: workerKey(this.id) }], { signal: this.signal }).catch(() => {});
    await this.#options.commands.admit();
  }

  /** Gives back all jobs except those that are still being processed, and gets no more. */
  async leave(unfinished: readonly string[], signal: AbortSignal = this.signal): Promise<void> {
    this.#isLeaving = true;
    this.#completed.flush();
    const operation = { type: 'leaveWorker', worker: this.id, unfinished } as const;
    await this.#writer.run([operation], { signal });
  }

  lose(cause?: unknown): void {
    this.#expiry?.cancel();
    this.#renewal?.cancel();
    this.#lost.abort(cause);
    this.#isLeaving = true;
  }

  async #renew(): Promise<void> {
    const { signal } = this;
    let isRenewed = false;
    while (!signal.aborted && (!isRenewed || this.#isOutdated)) {
      try {
        await this.#send(false);
        isRenewed = true;
      } catch {
        // For example because this node has too many pending commands.
        await sleep(this.#writer.runtime, RENEW_AGAIN_MS, { signal }).catch(() => {});
      }
    }
    this.#renewing = undefined;
  }

  async #send(isNew: boolean): Promise<void> {
    const { runtime, process } = this.#writer;
    const { leaseMs, commands, assignedJobs } = this.#options;
    // A single member applies commands in microtasks, so all steps would otherwise take one turn.
    if (!isNew && this.#isOutdated) await yieldNow(runtime);
    if (commands.spendItems() !== undefined) await commands.admit();
    // Renewals do not wait, because the lease could end.
    while (isNew && assignedJobs.pause !== undefined) await assignedJobs.pause;
    // The command that removes the worker may have been sent in the meantime.
    if (this.signal.aborted || (isNew && this.#isLeaving)) return;
    const [sentAtMs, sentAtWallMs] = [runtime.now(), runtime.wallNow()];
    const capacity = this.#isLeaving ? 0 : Math.min(this.#options.capacity(), this.#capacity + CAPACITY_STEP);
    const { isPaused, table } = this.#writer.store as JobStore;
    const ready = isPaused ? 0 : table.count('ready');
    if (capacity > this.#capacity) void assignedJobs.spendItems(Math.min(capacity - this.#capacity, ready));
    const { results } = await this.#writer.run(
      [
        {
          type: 'joinWorker',
          isNew,
          worker: this.id,
          capacity,
          leaseMs,
          lease: { process, graceMs: GRACE_MS },
        },
      ],
      { signal: this.signal },
    );
    if (this.signal.aborted) return;
    if (results[0]?.changed !== 1) {
      this.lose();
      return;
    }
    this.#capacity = capacity;
    this.#epoch = this.#writer.live?.epoch;
    this.#validUntilMs = sentAtMs + leaseRules.safeShare * leaseMs;
    this.#validUntilWallMs = sentAtWallMs + leaseMs;
    const nowMs = runtime.now();
    const dueMs = nowMs + Math.min(leaseMs / RENEWALS, (this.#validUntilMs - nowMs) / 2);
    this.#renewsAtMs = onRenewalGrid(dueMs, leaseMs);
    this.#setTimers();
  }

  #setTimers(): void {
    this.#expiry?.cancel();
    this.#renewal?.cancel();
    if (this.#active === 0 || this.signal.aborted) return;
    const { runtime } = this.#writer;
    const leftMs = Math.max(0, this.#validUntilMs - runtime.now());
    this.#expiry = runtime.setTimer(leftMs, () => this.lose(), { isUrgent: true });
    // The delay does not begin with the job. Otherwise short jobs would use up the lease without a renewal.
    const renewInMs = Math.max(0, this.#renewsAtMs - runtime.now());
    this.#renewal = runtime.setTimer(renewInMs, () => void this.renew());
  }
}
