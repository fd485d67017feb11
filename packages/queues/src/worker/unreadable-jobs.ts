import type { Job, JobStore, Writer } from '@mosaik/collections/extension';
import { createLog, TokenBuckets } from '@mosaik/primitives';

/** Limits of the delay before a job is offered again, in ms. The delay doubles each time. */
const DELAY_MIN_MS = 1_000;
const DELAY_MAX_MS = 60_000;
/** Number of workers that a job visits without a delay. Free workers get jobs in turn, so it reaches a different one each time. */
const VISITS = 16;
/** Jobs that a worker passes on without a delay. Thousands that no worker can read would otherwise keep the group busy. */
const PASSED_ON = { perSecond: 100, burst: 200 };

const log = createLog('queues');

/** Handles the jobs whose data one worker cannot read. Other workers may have a newer schema, for example during an upgrade. */
export class UnreadableJobs {
  readonly #writer: Writer;
  readonly #passedOn: TokenBuckets<'jobs'>;
  readonly #keyStarts: number;
  #hasReported = false;

  /** @param keyStarts Number of jobs with the same key that may start in a period. 0 if there is no limit. */
  constructor(writer: Writer, keyStarts: number) {
    this.#keyStarts = keyStarts;
    this.#writer = writer;
    this.#passedOn = new TokenBuckets(writer.runtime, PASSED_ON);
  }

  /** Reports a job that the worker gives back. Returns the delay before it is offered again, in ms. */
  giveBack(job: Job, { message }: Error): number {
    const write = this.#hasReported ? log.error : log.alert;
    this.#hasReported = true;
    write(
      'a worker cannot read the data of job "%s" and gives it back: %s. Update the schema of this program, or delete the job',
      job.id,
      message,
    );
    const mayPassOn = this.#mayPassOn(job) && this.#passedOn.take('jobs');
    if (mayPassOn && job.starts % VISITS !== 0) return 0;
    const rounds = mayPassOn ? job.starts / VISITS : job.starts;
    // The starts also count the visits without a delay, so the age of the job limits the doubling.
    const ageMs = Math.max(0, Math.round(job.sinceMs - job.addedAtMs));
    return Math.min(DELAY_MAX_MS, DELAY_MIN_MS * 2 ** (rounds - 1), DELAY_MIN_MS + ageMs);
  }

  /** Whether another worker is free. Each visit counts as a start of the job's key, and half of these are left for other jobs. */
  #mayPassOn({ worker, key }: Job): boolean {
    const { table } = this.#writer.store as JobStore;
    if (key !== null && table.usage(key).starts > this.#keyStarts / 2) return false;
    const workers = Iterator.from(table.workers());
    return workers.some(({ id, active, capacity, isLost }) => id !== worker && active < capacity && !isLost);
  }
}
