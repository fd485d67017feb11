import type { HeldJob, Job, JobOperation, JobStore, Writer } from '@mosaik/collections/extension';
import { CommandRejectedError } from '@mosaik/groups/definitions';
import { sleep, TimeoutError, type Timer, type TurnBudget, toError, traced } from '@mosaik/primitives';
import { isUnsendable } from '../batch.ts';
import { JobCancelledError, JobLostError, PermanentJobError } from '../errors.ts';
import { type JobValues, progressValues } from '../job.ts';
import type { ActiveJob, JobContext, JobHandler, JobOutcome } from './handler.ts';
import type { WorkerLease } from './lease.ts';
import { StopSignal } from './stop-signal.ts';

/** Maximum length of an error message that is stored with a job. */
const ERROR_LENGTH_MAX = 4_096;
/** Delay before an outcome that could not be recorded is sent again. */
const REPEAT_MS = 500;

/** How an attempt ended, as the metrics show it. */
export type AttemptLabel = 'completed' | 'failed' | 'retrying' | 'stopped';

export interface AttemptOptions<Data, Result> {
  /** Name of the queue. */
  readonly name: string;
  readonly writer: Writer;
  readonly lease: WorkerLease;
  /** Limits the jobs that start in one turn of the event loop. */
  readonly starts: TurnBudget;
  /** Limits the outcomes that are sent in one turn. */
  readonly ends: TurnBudget;
  readonly values: JobValues<Data, Result>;
  readonly handler: JobHandler<Data, Result>;
  /** Number of failed attempts after which a job fails, unless the job has a number of its own. */
  readonly attempts: number;
  /** Returns the delay before the next attempt, in ms. */
  readonly backoff: (failures: number, error: Error) => number;
  /** Is called when the handler has ended. */
  readonly onEnded: (outcome: AttemptLabel, seconds: number) => void;
  /** Is called when the worker cannot read the data of a job. Returns the delay before the job is offered again, in ms. */
  readonly onRefused: (job: Job, error: Error) => number;
  /** Is called when the progress of a job cannot be sent, because it is too large. */
  readonly onProgressRefused: (id: string, error: Error) => void;
  /** Maximum duration of the handler in ms. */
  readonly timeoutMs: number | undefined;
}

/** One attempt of a job: runs the handler, and records the outcome. */
export class Attempt<Data, Result> {
  readonly held: HeldJob;
  readonly #job: Job;
  readonly #options: AttemptOptions<Data, Result>;
  /** Its signal is the one of the handler. */
  readonly #stopped = new StopSignal();
  #progress: Uint8Array | undefined;
  #isReporting = false;
  /** Ends the handler when it exceeds its time. */
  #timeout: Timer | undefined;
  /** Whether the handler has ended. The outcome may not be recorded yet. */
  hasEnded = false;
  /** Stops waiting for the handler. Undefined until it has started. */
  #reject: ((reason: Error) => void) | undefined;

  constructor(job: Job, options: AttemptOptions<Data, Result>) {
    this.#job = job;
    this.#options = options;
    this.held = { id: job.id, worker: options.lease.id, token: job.token };
  }

  /** Resolves when the outcome is recorded, or when the job is lost. Never rejects. */
  async run(): Promise<void> {
    const { writer, ends, onEnded } = this.#options;
    const startedAtMs = writer.runtime.now();
    const outcome = await this.#outcome();
    this.hasEnded = true;
    this.#timeout?.cancel();
    onEnded(this.#labelOf(outcome), (writer.runtime.now() - startedAtMs) / 1_000);
    if (outcome === undefined) return;
    if (ends.spendInTurn() !== undefined) await ends.admit();
    await this.#record(outcome);
  }

  #labelOf(outcome: JobOperation | undefined): AttemptLabel {
    if (outcome?.type === 'completeJob') return 'completed';
    if (outcome?.type !== 'failJob') return 'stopped';
    return outcome.retryMs === null ? 'failed' : 'retrying';
  }

  /** Fires the signal of the handler, unless the handler has ended. The attempt then has no outcome. */
  stop(reason: Error): void {
    if (!this.hasEnded) this.#stopped.stop(reason);
  }

  /** Stops the handler if its job was cancelled. Without `changed`, examines the current state of the job. */
  update(changed?: Job): void {
    if (this.hasEnded) return;
    const { id, token } = this.held;
    const job = changed ?? (this.#options.writer.store as JobStore).table.job(id);
    if (job === undefined) return;
    if ((job.state === 'failed' && job.token === token) || (changed === undefined && this.#wasRetried(job)))
      this.#interrupt(new JobCancelledError(id));
  }

  /** Whether a job was cancelled and retried in changes that this node has skipped. Nothing else takes a running job from a registered worker. */
  #wasRetried({ state, token }: Job): boolean {
    if (this.#stopped.reason !== undefined) return false;
    if (token === this.held.token && (state === 'active' || state === 'completed')) return false;
    return (this.#options.writer.store as JobStore).table.worker(this.held.worker) !== undefined;
  }

  async #outcome(): Promise<JobOperation | undefined> {
    const { values, starts } = this.#options;
    let job: ActiveJob<Data>;
    try {
      job = this.#activeJob();
    } catch (thrown) {
      return this.#refusal(toError(thrown));
    }
    try {
      const result = await this.#handle(job);
      // A handler may return without its work when its signal fires.
      if (this.#stopped.reason !== undefined) return undefined;
      // Handlers that return large results at once would otherwise all start in one turn.
      const encoded =
        result === undefined ? null : starts.measure(() => values.result.encode(result as Result));
      return { type: 'completeJob', job: this.held, result: encoded };
    } catch (thrown) {
      const { reason } = this.#stopped;
      // The job is cancelled or goes to another worker, and the attempt does not count as a failure.
      if (reason !== undefined && !(reason instanceof TimeoutError)) return undefined;
      return this.#failure(toError(thrown));
    }
  }

  /** Runs the handler. Rejects when it is cancelled or exceeds its time, even if it ignores its signal. */
  #handle(job: ActiveJob<Data>): Promise<JobOutcome<Result>> {
    const { name, handler, timeoutMs, writer } = this.#options;
    const { trace, starts } = this.#job;
    return new Promise((resolve, reject) => {
      this.#reject = reject;
      if (timeoutMs !== undefined)
        this.#timeout = writer.runtime.setTimer(timeoutMs, () =>
          this.#interrupt(new TimeoutError('the handler', timeoutMs)),
        );
      const context = new AttemptContext(starts, {
        stopped: this.#stopped,
        progress: (value) => this.#report(value),
        requireLease: () => this.#requireLease(),
      });
      const outcome =
        trace === null
          ? handler(job, context)
          : traced(name, { kind: 'CONSUMER', parent: trace }, async () => handler(job, context));
      Promise.resolve(outcome).then(resolve, reject);
    });
  }

  /** Fires the signal of the handler, and stops waiting for it. */
  #interrupt(reason: Error): void {
    if (this.#reject === undefined) return;
    this.#reject(reason);
    this.#stopped.stop(reason);
  }

  #failure(error: Error): JobOperation {
    const failures = this.#job.failures + 1;
    const isLast = failures >= (this.#job.attempts || this.#options.attempts);
    const retryMs =
      isLast || error instanceof PermanentJobError ? null : this.#options.backoff(failures, error);
    return this.#failed(error.message, retryMs && Math.round(retryMs), 1);
  }

  /** Gives the job back, because other workers may be able to read it, for example during an upgrade. */
  #refusal(error: Error): JobOperation {
    const retryMs = this.#options.onRefused(this.#job, error);
    return this.#failed(`a worker cannot read the data: ${error.message}`, retryMs, 0);
  }

  #failed(message: string, retryMs: number | null, failures: 0 | 1): JobOperation {
    const error = String(message).slice(0, ERROR_LENGTH_MAX).toWellFormed();
    return { type: 'failJob', job: this.held, error, retryMs, failures };
  }

  /** Sends the outcome until the group has accepted or rejected it. */
  async #record(outcome: JobOperation): Promise<void> {
    const { writer, lease } = this.#options;
    const { signal } = lease;
    const { id, token } = this.held;
    let next = outcome;
    while (!signal.aborted && this.#isHeld) {
      try {
        if (next.type === 'completeJob') await lease.complete([id, token, next.result]);
        else await writer.run([next], { signal });
        return;
      } catch (thrown) {
        // An earlier command had an effect, or another worker has the job.
        if (thrown instanceof CommandRejectedError) return;
        if (isUnsendable(thrown)) next = this.#failure(toError(thrown));
        await sleep(writer.runtime, REPEAT_MS, { signal }).catch(() => {});
      }
    }
  }

  /** False if the handler has completed the job itself, or if it is lost. */
  get #isHeld(): boolean {
    const job = (this.#options.writer.store as JobStore).table.job(this.held.id);
    return job?.state === 'active' && job.token === this.held.token;
  }

  #activeJob(): ActiveJob<Data> {
    const { key, priority, value, addedAtMs } = this.#job;
    const data = this.#options.values.data.decode(value);
    return { ...this.held, data, key: key ?? undefined, priority, addedAtMs };
  }

  #report(progress: unknown): void {
    this.#progress = progressValues.encode(progress);
    if (!this.#isReporting) void this.#reportProgress();
  }

  #requireLease(): void {
    // The lease of a worker without attempts lapses, and checking it would end it.
    if (this.#stopped.reason !== undefined || !this.#options.lease.isValidByBothClocks)
      throw new JobLostError(this.#job.id);
  }

  /** Sends the latest progress. While a report is under way, newer values replace each other. */
  async #reportProgress(): Promise<void> {
    const { writer, lease, onProgressRefused } = this.#options;
    this.#isReporting = true;
    // The function of a transaction may report progress. No command can be sent until it has returned.
    await Promise.resolve();
    while (this.#progress !== undefined) {
      const progress = this.#progress;
      this.#progress = undefined;
      await writer
        .run([{ type: 'reportProgress', job: this.held, progress }], { signal: lease.signal })
        .catch((thrown) => isUnsendable(thrown) && onProgressRefused(this.held.id, toError(thrown)));
    }
    this.#isReporting = false;
  }
}

/** A class, because creating an object literal with a getter takes 20 times as long. */
class AttemptContext implements JobContext {
  readonly attempt: number;
  readonly progress: JobContext['progress'];
  readonly requireLease: JobContext['requireLease'];
  readonly #stopped: StopSignal;

  constructor(
    attempt: number,
    {
      stopped,
      progress,
      requireLease,
    }: Pick<JobContext, 'progress' | 'requireLease'> & { readonly stopped: StopSignal },
  ) {
    this.attempt = attempt;
    this.progress = progress;
    this.requireLease = requireLease;
    this.#stopped = stopped;
  }

  get signal(): AbortSignal {
    return this.#stopped.signal;
  }
}
