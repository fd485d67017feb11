import * as v from 'valibot';
import type { EncodedEntry } from '../change.ts';
import type { CollectionKey } from '../sort-key.ts';

/**
 * State of a job.
 *
 * - `blocked`: waits for other jobs with the same key.
 * - `ready`: waits for a worker.
 * - `delayed`: waits for its time.
 * - `retrying`: an attempt failed, and the next one has to wait.
 */
export type StoredJobState = 'blocked' | 'ready' | 'delayed' | 'retrying' | 'active' | 'completed' | 'failed';

/** The states of the jobs that a drain deletes, in its order. */
export const DRAINED_STATES: readonly StoredJobState[] = ['ready', 'blocked', 'delayed', 'retrying'];

/** A job as stored in its queue. Jobs are immutable, and a change replaces them. `value` is the encoded data. */
export interface Job extends EncodedEntry {
  readonly id: string;
  /** Hash of the id. */
  readonly hash: number;
  readonly state: StoredJobState;
  /** Position in the order in which jobs were added. */
  readonly order: number;
  readonly priority: number;
  readonly key: string | null;
  /** Number of failed attempts after which the job fails, or 0 if the worker decides. */
  readonly attempts: number;
  readonly starts: number;
  readonly failures: number;
  /** Number of times that a worker lost the job. */
  readonly stalls: number;
  readonly addedAtMs: number;
  /** Time of the most recent change of the state. For a delayed or retrying job, the time at which it is due. */
  readonly sinceMs: number;
  /** Id of the worker that has the job. */
  readonly worker: string | null;
  /** Token of the command that started the job most recently, or 0. See {@link OperationContext.token}. */
  readonly token: number;
  readonly error: string | null;
  readonly progress: Uint8Array | null;
  readonly result: Uint8Array | null;
  /** Trace context of the producer, see `startSpan`. */
  readonly trace: Uint8Array | null;
}

/** A worker, which gets up to `capacity` jobs at a time. */
export interface Worker extends EncodedEntry {
  readonly id: string;
  readonly capacity: number;
  readonly leaseMs: number;
  /** Log position of the last renewal, or of the command that gave a worker without jobs a job. The lease is measured from there. */
  readonly leasedAt: number;
  /** Position in the order in which free workers get jobs. */
  readonly turn: number;
  /** Whether the process of the worker seems to have ended. It gets no more jobs then. */
  readonly isLost: boolean;
  /** Number of its jobs. */
  readonly active: number;
}

/** Usage of the limits of one key. */
export interface KeyUsage {
  readonly key: string;
  /** Number of jobs that are ready, active or retrying. */
  readonly busy: number;
  readonly ready: number;
  /** Number of jobs that were started in the current period. */
  readonly starts: number;
  /** End of the current period, or 0 if there is none. */
  readonly endsAtMs: number;
}

/** Adds jobs repeatedly. `value` is the encoded data of the jobs. */
export interface Schedule extends EncodedEntry {
  readonly id: string;
  readonly cron: string;
  readonly timeZone: string | null;
  readonly priority: number;
  readonly key: string | null;
  readonly attempts: number;
  /** Time after which the next job is due. */
  readonly afterMs: number;
  /** Time of the next job. Null until a member has computed it. */
  readonly nextMs: number | null;
}

/** Limits that all members of a queue apply. */
export interface JobRules {
  /** Number of completed jobs that are retained, and for how long. */
  readonly keepCompleted: number;
  readonly keepCompletedMs: number;
  readonly keepFailed: number;
  readonly keepFailedMs: number;
  /** Number of times that workers may lose a job before it fails. */
  readonly maxStalls: number;
  /** Number of jobs with the same key that may be active. */
  readonly keyConcurrency: number;
  /** Number of jobs with the same key that may start in a period. */
  readonly keyStarts: number;
  readonly keyPeriodMs: number;
}

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));

export const jobRules: v.GenericSchema<unknown, JobRules> = v.strictObject({
  keepCompleted: count,
  keepCompletedMs: count,
  keepFailed: count,
  keepFailedMs: count,
  maxStalls: count,
  keyConcurrency: count,
  keyStarts: count,
  keyPeriodMs: count,
});

/** The key of a worker in its queue. Jobs have their ids as keys. */
export function workerKey(id: string): CollectionKey {
  return ['worker', id];
}

/** Direction and start of an iteration over the jobs in a state. */
export interface JobListing {
  readonly reverse?: boolean | undefined;
  /** Number of jobs to skip. */
  readonly offset?: number | undefined;
}
