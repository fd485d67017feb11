import { type HeldJob, type Job, type JobStore, type Writer, workerKey } from '@mosaik/collections/extension';
import { GroupOverloadedError, ReadOnlyError } from '@mosaik/groups/definitions';
import {
  type BoundHistogram,
  Closable,
  createLog,
  type Histogram,
  InFlightMap,
  onAbort,
  sleep,
  toError,
} from '@mosaik/primitives';
import { JobLostError } from '../errors.ts';
import type { JobValues } from '../job.ts';
import { Attempt, type AttemptLabel, type AttemptOptions } from './attempt.ts';
import type { JobHandler } from './handler.ts';
import { WorkerLease } from './lease.ts';
import type { SharedByWorkers } from './shared.ts';
import { UnreadableJobs } from './unreadable-jobs.ts';

/** A worker of this node. Dispose it to stop it. */
export interface QueueWorker extends AsyncDisposable {
  /** Number of jobs that it processes now. */
  readonly active: number;
  /** Fires when the worker is closed. If the member of its queue has failed, that error is the reason. */
  readonly closed: AbortSignal;
  /**
   * Stops the worker. Running handlers may finish for `closeTimeoutMs`. Then their signals fire, and their jobs go to other workers.
   */
  close(): Promise<void>;
}

export interface WorkerSettings {
  readonly concurrency: number;
  readonly leaseMs: number;
  readonly closeTimeoutMs: number;
}

interface WorkerOptions<Data, Result> extends WorkerSettings, SharedByWorkers {
  /** Name of the queue. */
  readonly name: string;
  readonly writer: Writer;
  readonly values: JobValues<Data, Result>;
  readonly handler: JobHandler<Data, Result>;
  readonly backoff: (failures: number, error: Error) => number;
  readonly timeoutMs: number | undefined;
  /** Number of failed attempts after which a job fails, unless the job has a number of its own. */
  readonly attempts: number;
  /** See `JobRules`. */
  readonly keyStarts: number;
  readonly maxStalls: number;
  /** Counts attempts by their outcome, with their duration in seconds. */
  readonly durations: Histogram;
}

interface Running<Data, Result> {
  readonly attempt: Attempt<Data, Result>;
  /** Resolves when the outcome of the attempt is recorded, or its job is lost. */
  readonly ended: Promise<void>;
}

/** Number of handlers that start between two readings of the clock. */
const STARTS_AT_ONCE = 8;
/** Delay before a worker registers again after a failure. */
const JOIN_AGAIN_MS = 1_000;
/** Delay before a worker tries again to give up a lease. */
const SEND_AGAIN_MS = 100;
/** Maximum time for which a closing worker waits for the next answer of its group. */
const LEAVE_MS = 1_000;

const log = createLog('queues');

/** Processes the jobs that the group assigns to this worker. The assignments are part of the replicated state. */
export class WorkerNode<Data, Result> extends Closable implements QueueWorker {
  readonly #options: WorkerOptions<Data, Result>;
  readonly #cancelled = new AbortController();
  /** The attempts whose handlers have not ended. A job can have two if the worker has lost it and received it again. */
  readonly #running = new InFlightMap<string, Running<Data, Result>>();
  #active = 0;
  /** The series of the metric that were used. Finding one by its labels takes longer than the rest of a short attempt. */
  readonly #durations = new Map<AttemptLabel, BoundHistogram>();
  readonly #stopListening: () => void;
  #lease: WorkerLease;
  /** The jobs that wait for their start. Some may have started or ended since. */
  readonly #received: Job[] = [];
  #isStarting = false;
  /** The highest token of all started jobs. It saves a search for each of thousands of new ones. */
  #highestToken = 0;
  readonly #unreadable: UnreadableJobs;
  #hasRefusedProgress = false;

  constructor(options: WorkerOptions<Data, Result>) {
    super();
    const { writer } = options;
    this.#options = options;
    this.#unreadable = new UnreadableJobs(writer, options.keyStarts);
    this.#lease = this.#newLease();
    // One listener for all attempts: the more listeners a signal has, the longer it takes to add one.
    this.closed.addEventListener('abort', () => {
      for (const { attempt } of this.#running.values()) attempt.stop(this.closed.reason);
    });
    this.#stopListening = onAbort(writer.live?.closed, () => this.#end());
    writer.live?.workers.add(this);
    void this.#join();
  }

  get active(): number {
    return this.#active;
  }

  get closed(): AbortSignal {
    return this.#cancelled.signal;
  }

  get #isOver(): boolean {
    return this.isClosing || this.#cancelled.signal.aborted;
  }

  #newLease(): WorkerLease {
    const { writer, leaseMs, concurrency, commands, assignedJobs, results, assignments } = this.#options;
    // Handlers whose lease has ended count towards the concurrency until they end. Otherwise an overloaded process would get even more work.
    const capacity = (): number => Math.max(0, concurrency - (this.#running.size - lease.active));
    const lease: WorkerLease = new WorkerLease(writer, {
      leaseMs,
      capacity,
      commands,
      assignedJobs,
      results,
    });
    const unsubscribe = assignments.subscribe(lease.id, (jobs) => {
      if (jobs === undefined && lease.isSuperseded) {
        void this.#leave(lease, []);
        lease.lose();
      }
      this.#update(jobs);
    });
    lease.signal.addEventListener('abort', () => {
      unsubscribe();
      // Closing has stopped all attempts.
      if (!this.closed.aborted) this.#giveUp(lease).catch(() => {});
    });
    return lease;
  }

  /** Stops the attempts of a lost lease, and returns its jobs. A late renewal can keep it in the group for a whole further lease. */
  async #giveUp(lease: WorkerLease): Promise<void> {
    const lost = [...this.#running.values()].filter(({ attempt }) => attempt.held.worker === lease.id);
    if (lost.length === 0) return;
    for (const { attempt } of lost) attempt.stop(new JobLostError(attempt.held.id));
    const { writer, maxStalls } = this.#options;
    // The function of a transaction may have called `requireLease`. No command can be sent until it has returned.
    await Promise.resolve();
    await this.#endAssignments(lease);
    const ids = lost.map(({ attempt }) => attempt.held.id);
    // The jobs that have not started do not wait for the handlers. With very many ids, this command is too large.
    await lease.leave(ids, this.closed).catch(() => {});
    await Promise.all(lost.map(({ ended }) => ended));
    const { table } = writer.store as JobStore;
    if (table.worker(lease.id) === undefined) return;
    // A job that was started before may be the cause. It waits for the end of the lease, which counts towards `maxStalls`.
    const kept = ids.filter((id) => maxStalls === 0 || table.job(id)?.starts !== 1);
    await lease.leave(kept, this.closed);
  }

  /** Stops new assignments, but returns no jobs yet. Otherwise they would go to other workers of this node that have lost their leases, too. */
  async #endAssignments({ id }: WorkerLease): Promise<void> {
    const { writer } = this.#options;
    const options = { signal: this.closed };
    while ((writer.store as JobStore).table.worker(id) !== undefined) {
      try {
        await writer.run([{ type: 'delete', key: workerKey(id) }], options);
        return;
      } catch {
        // For example because this node has too many pending commands, which may have cost the lease.
        await sleep(writer.runtime, SEND_AGAIN_MS, options);
      }
    }
  }

  /** Registers the worker, and again whenever it has lost its lease. */
  async #join(): Promise<void> {
    const { writer } = this.#options;
    let wasReadOnly = false;
    while (!this.#isOver) {
      // After a failure, the group may have registered the worker. So the next attempt uses the same id.
      if (this.#lease.signal.aborted) this.#lease = this.#newLease();
      const lease = this.#lease;
      try {
        await lease.join();
        wasReadOnly = false;
        this.#update();
        await aborted(lease.signal);
      } catch (thrown) {
        this.#endIfFailed();
        if (this.#isOver) return;
        // Other errors are temporary.
        const write = thrown instanceof ReadOnlyError && !wasReadOnly ? log.alert : log;
        wasReadOnly = thrown instanceof ReadOnlyError;
        write('a worker could not register, and tries again: %s', toError(thrown).message);
        await sleep(writer.runtime, JOIN_AGAIN_MS, { signal: this.#cancelled.signal }).catch(() => {});
      }
    }
  }

  /** Starts the jobs that the worker has received, and stops those that were cancelled. Without `changed`, examines all of its jobs. */
  #update(changed?: readonly Job[]): void {
    const lease = this.#lease;
    this.#endIfFailed();
    if (this.closed.aborted || lease.signal.aborted) return;
    const { table } = this.#options.writer.store as JobStore;
    const worker = table.worker(lease.id);
    // The leader has considered this process dead. Without jobs, the worker was removed. A renewal that is under way may be older than that.
    if (!this.isClosing && lease.isJoined && (worker === undefined || worker.isLost))
      void lease.renew().then(() => this.#update([]));
    if (changed === undefined) for (const { attempt } of this.#running.values()) attempt.update();
    for (const job of changed ?? table.jobsOf(lease.id)) this.#updateJob(job);
    if (!this.#isStarting && this.#received.length > 0) void this.#startReceived();
  }

  #updateJob(job: Job): void {
    const running = job.token > this.#highestToken ? undefined : this.#running.get(keyOf(job));
    if (running === undefined) this.#received.push(job);
    else running.attempt.update(job);
  }

  /** Starts jobs in their order, over several turns of the event loop if the workers have received many. */
  async #startReceived(): Promise<void> {
    this.#isStarting = true;
    while (this.#received.length > 0) {
      const lease = this.#lease;
      const options: AttemptOptions<Data, Result> = {
        ...this.#options,
        lease,
        onRefused: (job, error) => this.#unreadable.giveBack(job, error),
        onProgressRefused: (id, error) => this.#reportProgressRefused(id, error),
        onEnded: (outcome, seconds) => {
          this.#active--;
          this.#durationsOf(outcome).record(seconds);
        },
      };
      const postponed: Job[] = [];
      const start = (job: Job): void => {
        const waiting = this.#waitingAs(job, lease);
        if (waiting === undefined) return;
        if (postponed.length > 0 || !lease.canStart) postponed.push(waiting);
        else this.#start(waiting, options);
      };
      const jobs = this.#received.splice(0);
      for (let first = 0; first < jobs.length; first += STARTS_AT_ONCE)
        await this.#options.starts.forEach(jobs.slice(first, first + STARTS_AT_ONCE), start);
      if (postponed.length === 0) continue;
      // The worker had no jobs for a while, and does not know how old the lease is.
      await lease.renew();
      this.#received.unshift(...postponed);
    }
    this.#isStarting = false;
  }

  /** Returns a job if the worker still has it, and has not started it. The command that assigned it may have replaced it by another with its id. */
  #waitingAs(job: Job, lease: WorkerLease): Job | undefined {
    if (this.#isOver || lease.signal.aborted || this.#running.has(keyOf(job))) return undefined;
    const current = (this.#options.writer.store as JobStore).table.job(job.id);
    return current?.worker === lease.id && current.token === job.token ? current : undefined;
  }

  #start(job: Job, options: AttemptOptions<Data, Result>): void {
    options.lease.begin();
    this.#highestToken = Math.max(this.#highestToken, job.token);
    const attempt = new Attempt(job, options);
    const { promise: ended, resolve } = Promise.withResolvers<void>();
    // The attempt is registered first, because the handler may detect a lost lease synchronously.
    this.#running.set(keyOf(job), { attempt, ended });
    this.#active++;
    void this.#process(attempt, options.lease).then(resolve);
  }

  #durationsOf(outcome: AttemptLabel): BoundHistogram {
    const { writer, durations } = this.#options;
    const known =
      this.#durations.get(outcome) ??
      durations.with({ queue: writer.live?.label ?? this.#options.name, outcome });
    this.#durations.set(outcome, known);
    return known;
  }

  #reportProgressRefused(id: string, { message }: Error): void {
    const write = this.#hasRefusedProgress ? log.error : log.alert;
    this.#hasRefusedProgress = true;
    write('the progress of job "%s" is not published: %s', id, message);
  }

  async #process(attempt: Attempt<Data, Result>, lease: WorkerLease): Promise<void> {
    await attempt.run();
    this.#running.delete(keyOf(attempt.held));
    lease.end();
    // The place of this job is free again.
    if (lease !== this.#lease && this.#lease.isJoined) void this.#lease.renew();
  }

  prepareReturn(): () => Promise<void> {
    const { source, commands } = this.#options;
    const [worker, unfinished] = [this.#lease.id, this.#idsOf(this.#lease)];
    return async () => {
      // The group has already forgotten a worker without jobs. Without a quorum, it has not removed the worker.
      if ((source.store as JobStore).table.worker(worker)?.isLost !== true) return;
      await commands.admit();
      const left = source.run([{ type: 'leaveWorker', worker, unfinished }]).catch(() => {});
      await this.#within(LEAVE_MS, left);
    };
  }

  /** Returns the ids of the jobs that have started under a lease, and whose outcomes are not recorded yet. */
  #idsOf(lease: WorkerLease): string[] {
    const held = [...this.#running.values()].map(({ attempt }) => attempt.held);
    return held.filter(({ worker }) => worker === lease.id).map(({ id }) => id);
  }

  protected override async onClose(): Promise<void> {
    const { closeTimeoutMs, commands, assignments } = this.#options;
    if (commands.spendItems() !== undefined) await commands.admit();
    const lease = this.#lease;
    // Idle workers that close together would pass new jobs to each other, and each assignment counts as an attempt.
    if (assignments.workers > 1 && this.#running.size === 0) await lease.refuseJobs();
    const running = [...this.#running.values()];
    if (running.length > 0) {
      void this.#leave(lease, this.#idsOf(lease));
      await this.#within(closeTimeoutMs, Promise.all(running.map(({ ended }) => ended)));
    }
    const finished = [...this.#running.values()].filter(({ attempt }) => attempt.hasEnded);
    this.#cancelled.abort(this.#options.closedError);
    const isAnswering = finished.length === 0 || (await this.#whileRecording(finished));
    const left = this.#leave(lease, []);
    if (isAnswering) await this.#within(LEAVE_MS, left);
    this.#end();
  }

  /** Waits for the outcomes of finished handlers, whose jobs would otherwise run again. Returns false if the group records none for `LEAVE_MS`. */
  async #whileRecording(finished: readonly Running<Data, Result>[]): Promise<boolean> {
    let waiting = finished.length;
    const recorded = Promise.all(finished.map(({ ended }) => ended.then(() => waiting--)));
    while (waiting > 0) {
      const before = waiting;
      await this.#within(LEAVE_MS, recorded);
      if (waiting === before) return false;
    }
    return true;
  }

  /** Resolves with `work`, or after `limitMs` if that is earlier. */
  async #within(limitMs: number, work: Promise<unknown>): Promise<void> {
    const { runtime } = this.#options.writer;
    const limit = new AbortController();
    await Promise.race([work, sleep(runtime, limitMs, { signal: limit.signal }).catch(() => {})]);
    limit.abort();
  }

  /** Never rejects. Without a quorum, the jobs go to other workers when the lease ends. */
  #leave(lease: WorkerLease, unfinished: readonly string[]): Promise<void> {
    return this.#sendLeave(lease, unfinished).catch(() => {});
  }

  /** The group never removes an idle worker by itself, and would give it jobs. So an overloaded node sends the command again. */
  async #sendLeave(lease: WorkerLease, unfinished: readonly string[]): Promise<void> {
    const { runtime, live } = this.#options.writer;
    const signal = unfinished.length === 0 && live !== undefined ? live.closed : this.closed;
    while (true) {
      try {
        return await lease.leave(unfinished, signal);
      } catch (thrown) {
        if (!(thrown instanceof GroupOverloadedError)) throw thrown;
        await sleep(runtime, SEND_AGAIN_MS, { signal });
      }
    }
  }

  #endIfFailed(): void {
    const failure = this.#options.writer.live?.failure;
    if (failure !== undefined) this.#end(failure);
  }

  #end(reason: Error = this.#options.closedError): void {
    this.#cancelled.abort(reason);
    this.#options.writer.live?.workers.delete(this);
    this.#stopListening();
    this.#lease.lose(this.closed.reason);
  }
}

/** Identifies an attempt: a command can start several jobs, and a job can start several times. */
function keyOf({ id, token }: Pick<HeldJob, 'id' | 'token'>): string {
  return `${token} ${id}`;
}

function aborted(signal: AbortSignal): Promise<unknown> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }));
}
