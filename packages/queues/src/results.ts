import type { Job, JobStore, Live, Writer } from '@mosaik/collections/extension';
import { InvalidArgumentError, onAbort, type WaitOptions, waitFor } from '@mosaik/primitives';
import { type AwaitedJobs, awaitedJobs, isFinished, type JobWait } from './awaited-jobs.ts';
import { Batch } from './batch.ts';
import { closedError, JobUnknownError } from './errors.ts';

/** Approximate size of a read in a command, without the id of its job. It contains the name of the queue. */
const READ_BYTES = 200;

interface JobRead {
  readonly key: string;
  readonly at: number;
}

/** Lets the calls of one handle wait for jobs to finish. */
export class FinishedJobs {
  readonly #writer: Writer;
  readonly #check: (reads: readonly JobRead[], signal?: AbortSignal) => Promise<boolean>;
  readonly #checks: Batch<JobRead, boolean>;
  readonly #waits = new Set<JobWait>();
  #awaited: AwaitedJobs | undefined;

  /** @param flush sends the jobs that were added in this turn. */
  constructor(writer: Writer, flush: () => void) {
    this.#writer = writer;
    this.#check = (reads, signal) => {
      flush();
      return (writer.live as Live).areCurrent(reads, { signal });
    };
    this.#checks = new Batch({ writer, send: this.#check });
  }

  /** Returns a job once it is completed or has failed. @throws {JobUnknownError} when the queue does not contain it. */
  finished(id: string, { signal }: WaitOptions): Job | Promise<Job> {
    const { live } = this.#writer;
    const job = this.#jobOf(id);
    if (live === undefined || live.closed.aborted || (job !== undefined && job.state !== 'failed'))
      return this.#await(id, job, signal);
    // Another node may have just added or retried the job.
    return this.#isCurrent({ key: id, at: job?.at ?? 0 }, signal).then((isCurrent) =>
      this.#await(id, isCurrent ? job : this.#jobOf(id), signal),
    );
  }

  /** The checks of one turn share a command. A check with a signal can be withdrawn, so it has its own. */
  async #isCurrent(read: JobRead, signal: AbortSignal | undefined): Promise<boolean> {
    if (signal !== undefined) return await this.#check([read], signal);
    const [areCurrent] = await this.#checks.add(read, READ_BYTES + read.key.length);
    return areCurrent;
  }

  #await(id: string, job: Job | undefined, signal: AbortSignal | undefined): Job | Promise<Job> {
    if (job === undefined) throw new JobUnknownError(id);
    if (isFinished(job)) return job;
    const { live } = this.#writer;
    if (live === undefined) throw new InvalidArgumentError('change', 'must not wait', 'one that does');
    if (live.closed.aborted) throw closedError();
    const awaited = this.#awaited ?? this.#share(live);
    // Most calls have no signal, and need less work then.
    if (signal === undefined)
      return new Promise<Job>((resolve, reject) =>
        awaited.listen({ id, resolve, reject, waits: this.#waits }),
      );
    return waitFor<Job>(`waiting for job "${id}"`, signal, (resolve, reject) => {
      const wait = { id, resolve, reject, waits: this.#waits };
      awaited.listen(wait);
      return () => awaited.forget(wait);
    });
  }

  #share(live: Live): AwaitedJobs {
    const awaited = live.shared(awaitedJobs);
    this.#awaited = awaited;
    onAbort(live.closed, () => awaited.reject([...this.#waits], closedError));
    return awaited;
  }

  #jobOf(id: string): Job | undefined {
    return (this.#writer.store as JobStore).table.job(id);
  }
}
