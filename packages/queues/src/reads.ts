import { JOB_STATES, type JobStore, type Source } from '@mosaik/collections/extension';
import {
  InvalidArgumentError,
  type PeerId,
  requireAtLeast,
  requireInteger,
  requireKnownOptions,
  requireSwitches,
} from '@mosaik/primitives';
import { type JobInfo, type JobState, type JobValues, jobInfo } from './job.ts';

/** Selects jobs. */
export interface JobFilter {
  /** Default: all states. */
  readonly state?: JobState | undefined;
  /** Whether the jobs come in the opposite order. Default false. */
  readonly reverse?: boolean | undefined;
  /** Number of jobs to skip. Default 0. */
  readonly offset?: number | undefined;
  /** Maximum number of jobs. Default: no limit. */
  readonly limit?: number | undefined;
}

export interface WorkerInfo {
  /** The node that runs the worker. */
  readonly peer: PeerId;
  readonly concurrency: number;
  /** Number of jobs that it processes. */
  readonly active: number;
}

export interface ScheduleInfo<Data> {
  readonly id: string;
  readonly cron: string;
  readonly timeZone: string | undefined;
  readonly data: Data;
  /** Time of the next job, in ms since the Unix epoch. Undefined until it has been computed. */
  readonly nextMs: number | undefined;
}

/** Reads of a queue. They are synchronous and show the state that this node has received. */
export interface JobReads<Data, Result> {
  readonly counts: Readonly<Record<JobState, number>>;
  readonly isPaused: boolean;
  /** The workers of all nodes. */
  readonly workers: readonly WorkerInfo[];
  readonly schedules: readonly ScheduleInfo<Data>[];
  get(id: string): JobInfo<Data, Result> | undefined;
  /**
   * Yields jobs, by default in the order of their states. Waiting jobs come in the order in which they start, and finished ones in the order
   * in which they have ended.
   *
   * @example
   * const newest = emails.jobs({ state: 'failed', reverse: true, limit: 20 }).toArray();
   */
  jobs(filter?: JobFilter): IteratorObject<JobInfo<Data, Result>, undefined>;
}

export function jobReads<Data, Result>(
  source: Source,
  values: JobValues<Data, Result>,
): JobReads<Data, Result> {
  const store = (): JobStore => source.store as JobStore;
  const count = (state: JobState): number =>
    JOB_STATES[state].reduce((sum, stored) => sum + store().table.count(stored), 0);
  return {
    get counts() {
      const states = Object.keys(JOB_STATES) as JobState[];
      return Object.fromEntries(states.map((state) => [state, count(state)])) as Record<JobState, number>;
    },
    get isPaused() {
      return store().isPaused;
    },
    get workers() {
      return [...store().table.workers()].map(({ by, capacity, active }) => ({
        peer: by as PeerId,
        concurrency: capacity,
        active,
      }));
    },
    get schedules() {
      return [...store().table.schedules()].map(({ id, cron, timeZone, value, nextMs }) => ({
        id,
        cron,
        timeZone: timeZone ?? undefined,
        get data() {
          return values.data.decode(value);
        },
        nextMs: nextMs ?? undefined,
      }));
    },
    get(id) {
      const job = store().table.job(id);
      return job && jobInfo(job, values);
    },
    jobs(options = {}) {
      const { state, reverse, offset = 0, limit = Number.POSITIVE_INFINITY } = options;
      requireKnownOptions(options, { state, reverse, offset, limit });
      requireSwitches({ reverse });
      let skipped = requireInteger('offset', 0, offset);
      if (state !== undefined && !Object.hasOwn(JOB_STATES, state))
        throw new InvalidArgumentError(
          'state',
          `must be one of ${Object.keys(JOB_STATES).join(', ')}`,
          state,
        );
      const { table } = store().clone();
      const states = state === undefined ? Object.values(JOB_STATES).flat() : JOB_STATES[state];
      return Iterator.from(reverse === true ? states.toReversed() : states)
        .flatMap((stored) => {
          const jobs = table.jobsIn(stored, { reverse, offset: skipped });
          skipped = Math.max(0, skipped - table.count(stored));
          return jobs;
        })
        .map((job) => jobInfo(job, values))
        .take(Math.floor(requireAtLeast('limit', 0, limit))) as IteratorObject<
        JobInfo<Data, Result>,
        undefined
      >;
    },
  };
}
