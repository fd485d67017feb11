import type { CollectionDefinition, CollectionLimits, CollectionRights } from '@mosaik/collections';
import { define, type JobRules, type Kind, valuesOf, type Writer } from '@mosaik/collections/extension';
import {
  checkedSchema,
  createLog,
  InvalidArgumentError,
  onRejection,
  requireAtLeast,
  requireInteger,
  requireKnownOptions,
  toError,
} from '@mosaik/primitives';
import type { StandardSchemaV1 } from '@standard-schema/spec';
import { type JobEvent, jobEvents } from './events.ts';
import { type JobReads, jobReads } from './reads.ts';
import { SchedulePlanner } from './schedules.ts';
import { whyJobsWait } from './why.ts';
import { DELAY_MAX_MS, type JobPolicy, type JobWrites, jobWrites } from './writes.ts';

/** Delays between the attempts of a job. */
export interface BackoffLimits {
  /** Maximum delay after the first failure, in ms. It doubles with each further failure. Default 1,000. */
  readonly baseMs?: number | undefined;
  /** Maximum delay in ms. Default 60,000. */
  readonly maxMs?: number | undefined;
}

/** Which finished jobs are retained. */
export interface JobRetention {
  /** Maximum number of jobs. */
  readonly maxItems?: number | undefined;
  /** Maximum time since the job finished, in ms. */
  readonly maxAgeMs?: number | undefined;
}

/** Limits for jobs with the same key. */
export interface KeyLimits {
  /** Number of jobs that can be active. Default 1, so that they run in order. */
  readonly concurrency?: number | undefined;
  /** Number of jobs that can start in each period of `periodMs`. Default: no limit. */
  readonly starts?: number | undefined;
  /** Duration of a period in ms. Default 1,000. */
  readonly periodMs?: number | undefined;
}

/**
 * Options of a queue. The nodes of a queue share `retention`, `perKey`, `maxStalls`, `maxEntries` and `maxBytes`. Increase `version` to change these.
 */
export interface QueueOptions<Data, Result> extends CollectionLimits, CollectionRights {
  /** Checks the data of jobs when they are added and when they are read. Any Standard Schema that validates synchronously. */
  readonly schema?: StandardSchemaV1<unknown, Data> | undefined;
  /** Checks results. */
  readonly result?: StandardSchemaV1<unknown, Result> | undefined;
  /** Number of failed attempts after which a job fails on a worker with this definition. Default 3. */
  readonly attempts?: number | undefined;
  /** Maximum duration of an attempt in ms. Then the signal of the handler fires, and the attempt has failed. Default: no limit. */
  readonly timeoutMs?: number | undefined;
  /** Delays between attempts, or a function that returns the delay in ms. Default: random delays that grow from 1 s to 1 min. */
  readonly backoff?: BackoffLimits | ((failures: number, error: Error) => number) | undefined;
  /** Which finished jobs are retained. Default: 1,000 completed jobs for a day, and 10,000 failed jobs for 30 days. */
  readonly retention?:
    | { readonly completed?: JobRetention | undefined; readonly failed?: JobRetention | undefined }
    | undefined;
  /** Limits for jobs with the same key. */
  readonly perKey?: KeyLimits | undefined;
  /**
   * Number of times that a worker may stop while it processes a job. After that the job fails, because it may be the cause. Unless this is 0,
   * a first attempt does not count if its worker returns in time to give the job back. Default 10.
   */
  readonly maxStalls?: number | undefined;
}

export type QueueDefinition<Data, Result> = CollectionDefinition<
  JobReads<Data, Result>,
  JobWrites<Data, Result>,
  JobEvent<Data, Result>
>;

const DAY_MS = 24 * 3_600_000;

const log = createLog('queues');

/**
 * Defines a job queue.
 *
 * @example
 * const Emails = queue('emails', { schema: z.object({ to: z.string() }), attempts: 5 });
 *
 * @throws {InvalidArgumentError} when an option is out of range or does not exist.
 */
export function queue<Data = unknown, Result = unknown>(
  name: string,
  options: QueueOptions<Data, Result> = {},
): QueueDefinition<Data, Result> {
  const {
    schema,
    result,
    attempts = 3,
    backoff = {},
    timeoutMs,
    retention,
    perKey,
    maxStalls,
    ...limits
  } = options;
  requireKnownOptions(options, {
    ...{ schema, result, attempts, backoff, timeoutMs, retention, perKey, maxStalls },
    ...{ maxEntries: true, maxBytes: true, version: true, readersNeed: true, writersNeed: true },
  });
  const rules = rulesOf({ retention, perKey, maxStalls });
  const policy: JobPolicy<Data, Result> = {
    name,
    values: {
      data: valuesOf({ schema: checkedSchema('schema', schema) }),
      result: valuesOf({ schema: checkedSchema('result', result) }),
    },
    attempts: requireInteger('attempts', 1, attempts),
    timeoutMs: timeoutMs === undefined ? undefined : requireInteger('timeoutMs', 1, timeoutMs),
    backoff: backoffOf(backoff),
    keyStarts: rules.keyStarts,
    maxStalls: rules.maxStalls,
  };
  return define(name, queueKind(policy), { ...limits, jobs: rules });
}

function queueKind<Data, Result>(
  policy: JobPolicy<Data, Result>,
): Kind<JobReads<Data, Result>, JobWrites<Data, Result>, JobEvent<Data, Result>> {
  return {
    type: 'queue',
    reads: (source) => jobReads(source, policy.values),
    writes: (writer) => jobWrites(writer, policy),
    why: whyJobsWait,
    start: (writer) => void new SchedulePlanner(writer),
    change: jobEvents(policy.values),
  };
}

function rulesOf({
  retention = {},
  perKey = {},
  maxStalls = 10,
}: Pick<QueueOptions<never, never>, 'retention' | 'perKey' | 'maxStalls'>): JobRules {
  const { completed = {}, failed = {} } = retention;
  const { concurrency = 1, starts, periodMs = 1_000 } = perKey;
  requireKnownOptions(retention, { completed, failed }, 'retention');
  requireKnownOptions(completed, { maxItems: true, maxAgeMs: true }, 'retention.completed');
  requireKnownOptions(failed, { maxItems: true, maxAgeMs: true }, 'retention.failed');
  requireKnownOptions(perKey, { concurrency, starts, periodMs }, 'perKey');
  return {
    keepCompleted: requireInteger('retention.completed.maxItems', 0, completed.maxItems ?? 1_000),
    keepCompletedMs: requireInteger('retention.completed.maxAgeMs', 0, completed.maxAgeMs ?? DAY_MS),
    keepFailed: requireInteger('retention.failed.maxItems', 0, failed.maxItems ?? 10_000),
    keepFailedMs: requireInteger('retention.failed.maxAgeMs', 0, failed.maxAgeMs ?? 30 * DAY_MS),
    maxStalls: requireInteger('maxStalls', 0, maxStalls),
    keyConcurrency: requireInteger('perKey.concurrency', 1, concurrency),
    keyStarts: starts === undefined ? 0 : requireInteger('perKey.starts', 1, starts),
    keyPeriodMs: requireInteger('perKey.periodMs', 1, periodMs),
  };
}

function backoffOf(
  backoff: NonNullable<QueueOptions<never, never>['backoff']>,
): JobPolicy<never, never>['backoff'] {
  if (typeof backoff === 'function') return checkedBackoff(backoff);
  const { baseMs = 1_000, maxMs = 60_000 } = backoff;
  requireKnownOptions(backoff, { baseMs, maxMs }, 'backoff');
  if (requireAtLeast('backoff.maxMs', 0, maxMs) > DELAY_MAX_MS)
    throw new InvalidArgumentError('backoff.maxMs', `must be at most ${DELAY_MAX_MS}`, maxMs);
  if (requireAtLeast('backoff.baseMs', 0, baseMs) > maxMs)
    throw new InvalidArgumentError('backoff.baseMs', `must be between 0 and maxMs (${maxMs})`, baseMs);
  // At least half of the limit, so that a failing service gets time to recover. The power must stay finite, because baseMs may be 0.
  return ({ runtime }: Writer) =>
    (failures) =>
      Math.min(maxMs, baseMs * 2 ** Math.min(failures - 1, 1_023)) * (0.5 + 0.5 * runtime.random());
}

/** Uses the default delay if the function throws or returns no valid delay. Otherwise its job could never be tried again. */
function checkedBackoff(
  backoff: (failures: number, error: Error) => number,
): JobPolicy<never, never>['backoff'] {
  const standard = backoffOf({});
  let isReported = false;
  const report = (problem: string, value: unknown): void => {
    const write = isReported ? log.error : log.alert;
    isReported = true;
    write('the backoff function of a queue %s %s. The default delay is used instead', problem, value);
  };
  return (writer) => (failures, error) => {
    try {
      const delayMs: unknown = backoff(failures, error);
      if (typeof delayMs === 'number' && delayMs >= 0 && delayMs <= DELAY_MAX_MS) return delayMs;
      onRejection(delayMs);
      report('returned', delayMs instanceof Promise ? 'a promise' : delayMs);
    } catch (thrown) {
      report('failed:', toError(thrown).message);
    }
    return standard(writer)(failures, error);
  };
}
