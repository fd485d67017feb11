import type { HeldJob } from '@mosaik/collections/extension';

/** A job that a handler processes. */
export interface ActiveJob<Data> extends HeldJob {
  readonly id: string;
  readonly data: Data;
  readonly key: string | undefined;
  readonly priority: number;
  /** When the job was added, in ms since the Unix epoch. */
  readonly addedAtMs: number;
  /**
   * Fencing token, larger than those of all earlier attempts of the job. Send it with each write to an external system, and let the system
   * reject tokens smaller than the largest one it has seen for this job.
   */
  readonly token: number;
}

export interface JobContext {
  /**
   * Fires when this attempt has to stop, before another worker can get the job. The reason is a `ClosedError` if the worker is closed, a
   * {@link JobLostError} if its lease has ended, a {@link JobCancelledError}, or a `TimeoutError`. A cancellation may arrive after another
   * worker has started the next job of the same key, or a retry.
   */
  readonly signal: AbortSignal;
  /** Number of this attempt, from 1. */
  readonly attempt: number;
  /** Reports progress to all nodes. Frequent reports are combined: the last one counts. */
  progress(value: unknown): void;
  /**
   * Checks the lease by the clock. After a pause of the process, `signal` may fire late. Call this method before effects that must not happen
   * twice.
   *
   * @throws {JobLostError} when another worker may have the job.
   */
  requireLease(): void;
}

/** Return value of a handler. A handler without a return statement completes its job without a result. */
// biome-ignore lint/suspicious/noConfusingVoidType: the return type of such a function.
export type JobOutcome<Result> = Result | undefined | void;

/** Processes a job. If it throws, the job is tried again, unless the error is a {@link PermanentJobError}. */
export type JobHandler<Data, Result> = (
  job: ActiveJob<Data>,
  context: JobContext,
) => JobOutcome<Result> | Promise<JobOutcome<Result>>;
