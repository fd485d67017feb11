import type { Version } from '@mosaik/collections';
import {
  type HeldJob,
  type JobOperation,
  type NewJob,
  pauseBeforeDecoding,
  type Writer,
} from '@mosaik/collections/extension';
import {
  InvalidArgumentError,
  requireAtLeast,
  requireInteger,
  requireKnownOptions,
  requireWaitOptions,
  traced,
  type WaitOptions,
} from '@mosaik/primitives';
import { bytesToHex } from '@noble/hashes/utils.js';
import { AddedJobs } from './added-jobs.ts';
import { type ChangeAll, drainAll, retryAll } from './change-all.ts';
import { closedError, JobFailedError } from './errors.ts';
import type { JobValues } from './job.ts';
import { OrderedSender, type Sender } from './ordered-sender.ts';
import { FinishedJobs } from './results.ts';
import { requireCron } from './schedules.ts';
import type { JobHandler } from './worker/handler.ts';
import { sharedByWorkers } from './worker/shared.ts';
import { type QueueWorker, WorkerNode } from './worker/worker.ts';

export interface AddOptions extends WaitOptions {
  /** Id of the job. If the queue contains a job with this id, nothing is added. Default: a random id. */
  readonly id?: string | undefined;
  /** Time before the job can start, in ms. Default 0. */
  readonly delayMs?: number | undefined;
  /** Jobs with a higher priority start first. Default 0. */
  readonly priority?: number | undefined;
  /** Jobs with the same key run one after the other, in the order in which they were added. See the option `perKey` of the queue. */
  readonly key?: string | undefined;
  /** Number of failed attempts after which the job fails. Default: that of the worker's definition. */
  readonly attempts?: number | undefined;
}

/** A job that was added. */
export interface AddedJob<Result> {
  readonly id: string;
  /** False if the queue already contained a job with this id. */
  readonly isNew: boolean;
  readonly version: Version;
  /** Waits for the result. Rejects like {@link JobWrites.result}. */
  result(options?: WaitOptions): Promise<Result>;
}

export interface WorkOptions {
  /** Maximum number of jobs that this worker processes at a time. Default 1. */
  readonly concurrency?: number | undefined;
  /**
   * Duration of a lease in ms. If the process ends or is disconnected for this long, other workers get its jobs. A handler may take longer,
   * because the worker renews the lease. Default 10,000.
   */
  readonly leaseMs?: number | undefined;
  /** Time in ms that running handlers have to finish when the worker is closed. Default 5,000. */
  readonly closeTimeoutMs?: number | undefined;
}

export interface ScheduleOptions extends Omit<AddOptions, 'id' | 'delayMs'> {
  /** IANA name of the time zone, such as `Europe/Berlin`. Default: UTC. */
  readonly timeZone?: string | undefined;
}

/** Writes of a queue. Each resolves when a majority has stored it and reads on this node show it. Those of one handle take effect in call order. */
export interface JobWrites<Data, Result> {
  /** @throws {CommandRejectedError} `full` */
  add(data: Data, options?: AddOptions): Promise<AddedJob<Result>>;
  /** Adds several jobs in one command. @throws {CommandRejectedError} `full`. No job was added then. */
  addAll(
    jobs: Iterable<{ readonly data: Data } & Omit<AddOptions, 'signal'>>,
    options?: WaitOptions,
  ): Promise<readonly AddedJob<Result>[]>;
  /**
   * Waits until a job is completed, and returns its result.
   *
   * @throws {JobFailedError} when the job has failed.
   * @throws {JobUnknownError} when the queue does not contain the job.
   */
  result(id: string, options?: WaitOptions): Promise<Result>;
  /**
   * Processes jobs on this node, until the worker or the queue is closed.
   *
   * @throws {ClosedError} when the queue is closed.
   */
  work(handler: JobHandler<Data, Result>, options?: WorkOptions): QueueWorker;
  /**
   * Completes a job before its handler returns. In a transaction, the other writes are applied exactly once, together with the completion.
   *
   * @throws {CommandRejectedError} `lost` when another worker may have the job.
   */
  complete(job: HeldJob, result?: Result, options?: WaitOptions): Promise<void>;
  /** Processes a failed job again, or all of them. Returns their number. */
  retry(id?: string, options?: WaitOptions): Promise<number>;
  /**
   * Ends a job that is not finished. It fails with the error `cancelled`, and the signal of its handler fires. Returns whether there was such a
   * job. Does not wait for the handler, which may overlap with the next job of the same key.
   */
  cancel(id: string, options?: WaitOptions): Promise<boolean>;
  /** Deletes a job that is not being processed. Returns whether it existed. @throws {CommandRejectedError} `active` */
  delete(id: string, options?: WaitOptions): Promise<boolean>;
  /** Deletes all jobs that wait for a worker or for their time. Returns their number. */
  drain(options?: WaitOptions): Promise<number>;
  /** Stops all workers of the queue from starting further jobs. */
  pause(options?: WaitOptions): Promise<void>;
  resume(options?: WaitOptions): Promise<void>;
  /**
   * Adds a job at each time that a cron expression describes, also if this node is not running. Replaces an existing schedule with this id.
   *
   * @throws {InvalidArgumentError} when the expression or the time zone is invalid.
   * @throws {CommandRejectedError} `full`
   */
  schedule(id: string, cron: string, data: Data, options?: ScheduleOptions): Promise<void>;
  /** Deletes a schedule. Returns whether it existed. */
  unschedule(id: string, options?: WaitOptions): Promise<boolean>;
}

/** How the jobs of a definition are added and retried. */
export interface JobPolicy<Data, Result> {
  /** Name of the queue. */
  readonly name: string;
  readonly values: JobValues<Data, Result>;
  readonly attempts: number;
  /** See `JobRules`. */
  readonly keyStarts: number;
  readonly maxStalls: number;
  readonly timeoutMs: number | undefined;
  readonly backoff: (writer: Writer) => (failures: number, error: Error) => number;
}

/** Longest delay of a job: 100 years. */
export const DELAY_MAX_MS: number = 36_500 * 24 * 3_600_000;
/** Size of the random part of ids. Short ids matter, because all members decode and compare them several times for each job. */
const ID_BYTES = 8;
const ID_LENGTH_MAX = 200;
const LEASE_MIN_MS = 1_000;
const CONCURRENCY_MAX = 10_000;

const JOB_OPTIONS = { id: true, delayMs: true, priority: true, key: true, attempts: true, signal: true };
const SCHEDULE_OPTIONS = { timeZone: true, priority: true, key: true, attempts: true, signal: true };

/** Sends one operation. Returns the number of changed items. */
async function changed(
  writer: Sender,
  operation: JobOperation,
  { signal }: WaitOptions = {},
): Promise<number> {
  return (await writer.run([operation], { signal })).results[0]?.changed ?? 0;
}

/** Runs a call that changes all jobs in certain states, before the commands of later calls. */
type ChangeInOrder = (change: ChangeAll, options?: WaitOptions) => Promise<number>;

export function jobWrites<Data, Result>(
  writer: Writer,
  policy: JobPolicy<Data, Result>,
): JobWrites<Data, Result> {
  const ordered = new OrderedSender(writer);
  const added = new AddedJobs(writer, ordered);
  // Commands are applied in the order of the calls.
  const sender: Sender = {
    run(...command) {
      added.flush();
      return ordered.run(...command);
    },
  };
  const changeInOrder: ChangeInOrder = (change, options) => {
    added.flush();
    return ordered.runSeveral(
      (alone) => change({ writer, sender: alone, signal: options?.signal }),
      options?.signal,
    );
  };
  return {
    ...producerWrites({ writer, sender, added }, policy),
    ...workerWrites({ writer, sender }, policy),
    ...operatorWrites(sender, changeInOrder),
  };
}

function producerWrites<Data, Result>(
  { writer, sender, added }: { readonly writer: Writer; readonly sender: Sender; readonly added: AddedJobs },
  policy: JobPolicy<Data, Result>,
): Pick<JobWrites<Data, Result>, 'add' | 'addAll' | 'result' | 'schedule'> {
  const { values } = policy;
  const finished = new FinishedJobs(writer, () => added.flush());
  const newId = newIds(writer);
  const result = async (id: string, options: WaitOptions = {}): Promise<Result> => {
    requireWaitOptions(options);
    const job = await finished.finished(requireId(id), options);
    if (job.state === 'failed') throw new JobFailedError(id, job.error ?? 'no reason is known');
    if (job.result === null) return undefined as Result;
    await pauseBeforeDecoding(writer.runtime, job.result.length);
    return values.result.decode(job.result);
  };
  const addAll = (jobs: readonly NewJob[], options: WaitOptions): Promise<readonly AddedJob<Result>[]> =>
    traced(policy.name, { kind: 'PRODUCER' }, (trace) =>
      send(trace === undefined ? jobs : jobs.map((job) => ({ ...job, trace })), options),
    );
  const send = async (
    jobs: readonly NewJob[],
    { signal }: WaitOptions,
  ): Promise<readonly AddedJob<Result>[]> => {
    const { version, existing } = await added.add(jobs, signal);
    const known = new Set(existing);
    // Programs keep these handles, so they must not refer to the data of their jobs.
    return jobs.map(({ id }) => ({
      id,
      // Only the first job with an id was added.
      isNew: known.size < known.add(id).size,
      version,
      result: (waiting) => result(id, waiting),
    }));
  };
  return {
    async add(data, options = {}) {
      const [added] = await addAll([newJob(newId, policy, data, options)], options);
      return added as AddedJob<Result>;
    },
    addAll: async (jobs, options = {}) =>
      addAll(
        [...jobs].map(({ data, ...job }) => newJob(newId, policy, data, job)),
        options,
      ),
    result,
    async schedule(id, cron, data, { timeZone, ...options } = {}) {
      requireKnownOptions(options, SCHEDULE_OPTIONS);
      requireText('id', id);
      requireCron(cron, timeZone, writer.runtime.wallNow());
      const job = newJob(newId, policy, data, { ...options, id });
      await changed(sender, { type: 'setSchedule', job, cron, timeZone: timeZone ?? null }, options);
    },
  };
}

/** Returns a new id with each call. Random numbers for each job would take longer than the rest of `add`. */
function newIds({ runtime }: Writer): () => string {
  let prefix: string | undefined;
  let count = 0;
  return () => {
    prefix ??= bytesToHex(runtime.randomBytes(ID_BYTES));
    return `${prefix}-${(count++).toString(36)}`;
  };
}

function newJob<Data>(
  newId: () => string,
  { values }: Pick<JobPolicy<Data, unknown>, 'values'>,
  data: Data,
  options: AddOptions,
): NewJob {
  requireKnownOptions(options, JOB_OPTIONS);
  const { id = newId(), delayMs = 0, priority = 0, key, attempts } = options;
  if (typeof delayMs !== 'number' || !(delayMs >= 0 && delayMs <= DELAY_MAX_MS))
    throw new InvalidArgumentError('delayMs', `must be a number from 0 to ${DELAY_MAX_MS}`, delayMs);
  requireText('id', id);
  if (key !== undefined) requireText('key', key);
  if (!Number.isSafeInteger(priority))
    throw new InvalidArgumentError('priority', 'must be an integer', priority);
  const job = {
    id,
    value: values.data.encode(data),
    attempts: attempts === undefined ? 0 : requireInteger('attempts', 1, attempts),
  };
  if (priority === 0 && key === undefined && delayMs === 0) return job;
  return {
    ...job,
    ...(priority === 0 ? {} : { priority }),
    ...(key === undefined ? {} : { key }),
    // Commands have times in whole ms, so the delay could otherwise be up to 1 ms shorter.
    ...(delayMs === 0 ? {} : { delayMs: Math.ceil(delayMs) + 1 }),
  };
}

function workerWrites<Data, Result>(
  { writer, sender }: { readonly writer: Writer; readonly sender: Sender },
  { name, values, attempts, keyStarts, maxStalls, backoff, timeoutMs }: JobPolicy<Data, Result>,
): Pick<JobWrites<Data, Result>, 'work' | 'complete'> {
  return {
    work(handler, options = {}) {
      if (typeof handler !== 'function')
        throw new InvalidArgumentError('handler', 'must be a function', handler);
      const { concurrency = 1, leaseMs = 10_000, closeTimeoutMs = 5_000 } = options;
      requireKnownOptions(options, { concurrency, leaseMs, closeTimeoutMs });
      requireInteger('concurrency', 1, concurrency);
      requireInteger('leaseMs', LEASE_MIN_MS, leaseMs);
      requireAtLeast('closeTimeoutMs', 0, closeTimeoutMs);
      if (concurrency > CONCURRENCY_MAX)
        throw new InvalidArgumentError('concurrency', `must be at most ${CONCURRENCY_MAX}`, concurrency);
      if (writer.live === undefined)
        throw new InvalidArgumentError('change', 'must not start workers', 'one that does');
      if (writer.live.closed.aborted || writer.live.workers.isClosing) throw closedError();
      const settings = { concurrency, leaseMs, closeTimeoutMs };
      return new WorkerNode({
        ...settings,
        ...writer.live.shared(sharedByWorkers),
        name,
        writer,
        values,
        handler,
        timeoutMs,
        backoff: backoff(writer),
        attempts,
        keyStarts,
        maxStalls,
        durations: writer.live.metrics.histogram('mosaik.queues.attempts', {
          unit: 's',
          description: 'Duration of the attempts of jobs, by outcome',
        }),
      });
    },
    async complete({ id, worker, token }, value, options) {
      const result = value === undefined ? null : values.result.encode(value);
      await changed(sender, { type: 'completeJob', job: { id, worker, token }, result }, options);
    },
  };
}

function operatorWrites(
  writer: Sender,
  changeInOrder: ChangeInOrder,
): Pick<
  JobWrites<unknown, unknown>,
  'retry' | 'cancel' | 'delete' | 'drain' | 'pause' | 'resume' | 'unschedule'
> {
  return {
    retry: async (id, options) =>
      id === undefined
        ? changeInOrder(retryAll, options)
        : changed(writer, { type: 'retryJobs', id: requireId(id), max: 1 }, options),
    cancel: async (id, options) =>
      (await changed(writer, { type: 'cancelJob', id: requireId(id) }, options)) === 1,
    async delete(id, { signal } = {}) {
      const { results } = await writer.run([{ type: 'delete', key: requireId(id) }], { signal });
      return results[0]?.changed === 1;
    },
    drain: (options) => changeInOrder(drainAll, options),
    async pause(options) {
      await changed(writer, { type: 'pauseJobs', isPaused: true }, options);
    },
    async resume(options) {
      await changed(writer, { type: 'pauseJobs', isPaused: false }, options);
    },
    unschedule: async (id, options) =>
      (await changed(writer, { type: 'deleteSchedule', id: requireId(id) }, options)) === 1,
  };
}

/** Checks the id of an existing job or schedule. The jobs of a schedule can have longer ids than new ones may. */
function requireId(id: string): string {
  if (typeof id === 'string' && id.isWellFormed()) return id;
  throw new InvalidArgumentError('id', 'must be a well-formed string', id);
}

function requireText(argument: string, value: string): void {
  const isText =
    typeof value === 'string' && value !== '' && value.length <= ID_LENGTH_MAX && value.isWellFormed();
  if (!isText)
    throw new InvalidArgumentError(
      argument,
      `must be a well-formed string of 1 to ${ID_LENGTH_MAX} characters`,
      value,
    );
}
