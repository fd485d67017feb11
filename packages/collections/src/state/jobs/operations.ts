import { TRACE_BYTES } from '@mosaik/primitives';
import * as v from 'valibot';
import { type LeaseTerms, leaseTerms } from '../lease.ts';

/** Identifies one attempt of a job. Commands of a worker that has lost the job are rejected. */
export interface HeldJob {
  readonly id: string;
  readonly worker: string;
  readonly token: number;
}

/** A job to add, or the jobs that a schedule adds. */
export interface NewJob {
  readonly id: string;
  readonly value: Uint8Array;
  readonly attempts: number;
  /** Default 0. */
  readonly priority?: number | undefined;
  /** Default: none. */
  readonly key?: string | null | undefined;
  /** Default 0. */
  readonly delayMs?: number | undefined;
  /** Trace context of the producer, see `startSpan`. */
  readonly trace?: Uint8Array | undefined;
}

/** A job that a worker has completed, with the token of its attempt and the encoded result. */
export type CompletedJob = readonly [id: string, token: number, result: Uint8Array | null];

/** Changes a job queue. The operation `delete` also applies to queues. */
export type JobOperation =
  /** Adds those jobs whose ids do not exist yet. */
  | { readonly type: 'addJobs'; readonly jobs: readonly NewJob[] }
  /** Applies `addJobs` to the jobs of each call in order. Skips the calls for which the queue has no room. */
  | { readonly type: 'addJobsOfCalls'; readonly calls: readonly (readonly NewJob[])[] }
  /** Adds a worker, or renews the lease of an existing one. */
  | {
      readonly type: 'joinWorker';
      readonly isNew: boolean;
      readonly worker: string;
      readonly capacity: number;
      readonly leaseMs: number;
      readonly lease: LeaseTerms;
    }
  /** Removes a worker, and gives its jobs to others. If it still works on some, it keeps these, but gets no more. */
  | { readonly type: 'leaveWorker'; readonly worker: string; readonly unfinished: readonly string[] }
  /** Removes a worker whose lease was not renewed since log position `at`. */
  | { readonly type: 'expireWorker'; readonly worker: string; readonly at: number }
  | { readonly type: 'completeJob'; readonly job: HeldJob; readonly result: Uint8Array | null }
  /** Completes several jobs of a worker, except those that it has lost. */
  | { readonly type: 'completeJobs'; readonly worker: string; readonly jobs: readonly CompletedJob[] }
  /**
   * Reports a failed attempt. The next one starts after `retryMs`. If this is null, the job fails. `failures` is 0 if the attempt does not count,
   * because the worker could not start it.
   */
  | {
      readonly type: 'failJob';
      readonly job: HeldJob;
      readonly error: string;
      readonly retryMs: number | null;
      readonly failures: 0 | 1;
    }
  | { readonly type: 'reportProgress'; readonly job: HeldJob; readonly progress: Uint8Array }
  /** Applies all changes that are due at the time of the command. */
  | { readonly type: 'advanceJobs' }
  /** Starts a failed job again, or up to `max` of them. */
  | { readonly type: 'retryJobs'; readonly id: string | null; readonly max: number }
  /** Ends a job that is not finished. */
  | { readonly type: 'cancelJob'; readonly id: string }
  /** Deletes up to `max` jobs that wait. */
  | { readonly type: 'drainJobs'; readonly max: number }
  | { readonly type: 'pauseJobs'; readonly isPaused: boolean }
  | {
      readonly type: 'setSchedule';
      readonly job: NewJob;
      readonly cron: string;
      readonly timeZone: string | null;
    }
  | { readonly type: 'deleteSchedule'; readonly id: string }
  /** Sets the time of the next job of a schedule, unless another member has done so. Null deletes the schedule. */
  | {
      readonly type: 'planSchedule';
      readonly id: string;
      readonly afterMs: number;
      readonly nextMs: number | null;
    };

const id = v.string();
const bytes = v.instance(Uint8Array);
const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const held = v.strictObject({ id, worker: id, token: count });
// Commands contain many jobs, and schemas of their fields would take longer than decoding them.
const newJob = v.custom<NewJob>(isNewJob, 'not a job');
const newJobs = v.custom<readonly NewJob[]>(
  (list) => Array.isArray(list) && list.every(isNewJob),
  'not jobs',
);
const completedJob = v.custom<CompletedJob>(isCompletedJob, 'not a completed job');

const schemas = [
  v.strictObject({ in: id, type: v.literal('addJobs'), jobs: newJobs }),
  v.strictObject({ in: id, type: v.literal('addJobsOfCalls'), calls: v.array(newJobs) }),
  v.strictObject({
    in: id,
    type: v.literal('joinWorker'),
    isNew: v.boolean(),
    worker: id,
    capacity: count,
    leaseMs: count,
    lease: leaseTerms,
  }),
  v.strictObject({ in: id, type: v.literal('leaveWorker'), worker: id, unfinished: v.array(id) }),
  v.strictObject({ in: id, type: v.literal('expireWorker'), worker: id, at: count }),
  v.strictObject({ in: id, type: v.literal('completeJob'), job: held, result: v.nullable(bytes) }),
  v.strictObject({
    in: id,
    type: v.literal('completeJobs'),
    worker: id,
    jobs: v.array(completedJob),
  }),
  v.strictObject({
    in: id,
    type: v.literal('failJob'),
    job: held,
    error: v.string(),
    retryMs: v.nullable(count),
    failures: v.picklist([0, 1]),
  }),
  v.strictObject({ in: id, type: v.literal('reportProgress'), job: held, progress: bytes }),
  v.strictObject({ in: id, type: v.literal('advanceJobs') }),
  v.strictObject({ in: id, type: v.literal('retryJobs'), id: v.nullable(id), max: count }),
  v.strictObject({ in: id, type: v.literal('cancelJob'), id }),
  v.strictObject({ in: id, type: v.literal('drainJobs'), max: count }),
  v.strictObject({ in: id, type: v.literal('pauseJobs'), isPaused: v.boolean() }),
  v.strictObject({
    in: id,
    type: v.literal('setSchedule'),
    job: newJob,
    cron: v.string(),
    timeZone: v.nullable(v.string()),
  }),
  v.strictObject({ in: id, type: v.literal('deleteSchedule'), id }),
  v.strictObject({ in: id, type: v.literal('planSchedule'), id, afterMs: count, nextMs: v.nullable(count) }),
] as const;

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

function isNewJob(value: unknown): value is NewJob {
  const isObject = typeof value === 'object' && value !== null;
  if (!isObject || !('id' in value && 'value' in value && 'attempts' in value)) return false;
  for (const name in value) if (!isFieldOfJob(name, value[name as keyof typeof value])) return false;
  return true;
}

function isFieldOfJob(name: string, value: unknown): boolean {
  switch (name) {
    case 'id':
      return typeof value === 'string';
    case 'value':
      return value instanceof Uint8Array;
    case 'attempts':
      return isCount(value);
    case 'priority':
      return value === undefined || Number.isSafeInteger(value);
    case 'key':
      return value === undefined || value === null || typeof value === 'string';
    case 'delayMs':
      return value === undefined || isCount(value);
    case 'trace':
      return value === undefined || (value instanceof Uint8Array && value.length === TRACE_BYTES);
    default:
      return false;
  }
}

function isCompletedJob(value: unknown): value is CompletedJob {
  if (!Array.isArray(value) || value.length !== 3) return false;
  const [id, token, result] = value as readonly unknown[];
  return typeof id === 'string' && isCount(token) && (result === null || result instanceof Uint8Array);
}

type OperationSchema = v.GenericSchema<unknown, { readonly in: string } & JobOperation>;

const schemaOfType = new Map<string, OperationSchema>(
  schemas.map((schema) => [schema.entries.type.literal, schema]),
);

/** Returns the schema of the {@link JobOperation} that a received value claims to be. `in` is the name of the queue in its group. */
export function jobSchemaOf(value: unknown): OperationSchema | undefined {
  // A variant of valibot compares the type with those of all schemas, which takes longer than the rest.
  return schemaOfType.get((value as { readonly type?: string } | undefined)?.type ?? '');
}
