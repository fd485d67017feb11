import type { Job, JobStore, Writer } from '@mosaik/collections/extension';
import { createLog, TokenBuckets } from '@mosaik/primitives';

/** Limits of the delay before a job is offered again, in ms. The delay doubles each time. */
const DELAY_MIN_MS = 1_000;
const DELAY_MAX_MS = 60_000;
/** Number of workers that a job visits without a delay. Free workers get jobs in turn, so it reaches a different one each time. */
const VISITS = 16;
/** Number of visits after which the delay doubles if all other workers are busy. They may be able to read the job. */
const BUSY_VISITS = 4;
/** Jobs that a worker passes on without a delay. Thousands that no worker can read would otherwise keep the group busy. */
const PASSED_ON = { perSecond: 100, burst: 200 };

const log = createLog('queues');

/** Handles the jobs whose data one worker cannot read. Other workers may have a newer schema, for example during an upgrade. */
export class UnreadableJobs {
  readonly #writer: Writer;
  readonly #passedOn: TokenBuckets<'jobs'>;
  readonly #keyStarts: number;
  #hasReported = false;
  /** Time at which the job that was delayed last is offered again, by the monotonic clock. */
  #lastReturnMs = 0;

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
    const { table } = this.#writer.store as JobStore;
    const others = () =>
      Iterator.from(table.workers()).filter(({ id, isLost }) => id !== job.worker && !isLost);
    // Each visit counts as a start of the job's key, and half of these are left for other jobs.
    const isLimited = job.key !== null && table.usage(job.key).starts > this.#keyStarts / 2;
    if (isLimited || others().next().done === true) return delayOf(job, job.starts);
    let rounds = Math.ceil(job.starts / BUSY_VISITS);
    if (others().some(({ active, capacity }) => active < capacity)) {
      if (job.starts % VISITS === 0) rounds = job.starts / VISITS;
      else if (this.#passedOn.take('jobs')) return 0;
      else rounds = job.starts;
    }
    return Math.max(delayOf(job, rounds), this.#nextReturnInMs());
  }

  /**
   * Lets the jobs of a backlog return one by one. If they returned together, this worker would delay nearly all of them again while a worker that
   * can read them is busy with a few.
   */
  #nextReturnInMs(): number {
    const nowMs = this.#writer.runtime.now();
    const delayMs = (Math.max(0, this.#lastReturnMs - nowMs) + 1_000 / PASSED_ON.perSecond) % DELAY_MAX_MS;
    this.#lastReturnMs = nowMs + delayMs;
    return Math.round(delayMs);
  }
}

/** Returns a delay in ms that doubles with each round. The starts also count the visits without a delay, so the age of the job limits it. */
function delayOf({ sinceMs, addedAtMs }: Job, rounds: number): number {
  const ageMs = Math.max(0, Math.round(sinceMs - addedAtMs));
  return Math.min(DELAY_MAX_MS, DELAY_MIN_MS * 2 ** (rounds - 1), DELAY_MIN_MS + ageMs);
}
