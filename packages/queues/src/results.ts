import type { Job, JobStore, Live, StateEvent, Writer } from '@mosaik/collections/extension';
import {
  ClosedError,
  InvalidArgumentError,
  PACED,
  TurnBudget,
  toError,
  type WaitOptions,
  waitFor,
} from '@mosaik/primitives';
import { Batch } from './batch.ts';
import { JobUnknownError } from './errors.ts';

/** Number of jobs that are read in one turn of the event loop. Each takes about 10 µs in a large queue. */
const CHECKS_PER_TURN = 256;

/** Approximate size of a read in a command, without the id of its job. It contains the name of the queue. */
const READ_BYTES = 200;

interface JobRead {
  readonly key: string;
  readonly at: number;
}

interface Listener {
  readonly resolve: (job: Job) => void;
  readonly reject: (error: Error) => void;
}

/**
 * Waits for jobs to finish. It observes the changes as they are applied. A subscription would skip some under load, and with them the results of
 * jobs that are no longer retained.
 */
export class FinishedJobs {
  readonly #writer: Writer;
  readonly #listeners = new Map<string, Set<Listener>>();
  readonly #check: (reads: readonly JobRead[], signal?: AbortSignal) => Promise<boolean>;
  readonly #checks: Batch<JobRead, boolean>;
  #isFollowing = false;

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
    // Most calls have no signal, and need less work then.
    if (signal === undefined)
      return new Promise<Job>((resolve, reject) => this.#listen(id, { resolve, reject }));
    return waitFor<Job>(`waiting for job "${id}"`, signal, (resolve, reject) => {
      const listener = { resolve, reject };
      this.#listen(id, listener);
      return () => this.#forget(id, listener);
    });
  }

  #listen(id: string, listener: Listener): void {
    const others = this.#listeners.get(id);
    if (others === undefined) this.#listeners.set(id, new Set<Listener>().add(listener));
    else others.add(listener);
    if (!this.#isFollowing) void this.#follow(this.#writer.live as Live);
  }

  #forget(id: string, listener: Listener): void {
    const all = this.#listeners.get(id);
    if (all?.delete(listener) === true && all.size === 0) this.#listeners.delete(id);
  }

  #jobOf(id: string): Job | undefined {
    return (this.#writer.store as JobStore).table.job(id);
  }

  /** Follows the changes of the queue until no job is awaited, the handle is closed, or the member of its group has failed. */
  async #follow(live: Live): Promise<void> {
    this.#isFollowing = true;
    const unsubscribe = live.observe((events) => this.#onEvents(events));
    const isIdle = (): boolean => this.#listeners.size === 0;
    try {
      // Another call may begin to wait before this function continues.
      while (!isIdle()) await this.#writer.until('the jobs have finished', isIdle, {});
    } catch (thrown) {
      const error = live.closed.aborted ? closedError() : toError(thrown);
      for (const listeners of this.#listeners.values()) for (const { reject } of listeners) reject(error);
      this.#listeners.clear();
    }
    unsubscribe();
    this.#isFollowing = false;
  }

  #onEvents(events: readonly StateEvent[]): void {
    if (this.#listeners.size === 0) return;
    for (const event of events)
      if (event.type === 'change') this.#onChange(event.change);
      else if (event.type === 'replaced') void this.#checkAll();
      // The current state may already contain later events, such as a new job with the id of a drained one.
      else
        for (const id of this.#listeners.keys())
          if (event.removal.has?.(id) === true) this.#notify(id, undefined);
  }

  /** A job that has finished in a snapshot can be removed before `#checkAll` has read it. */
  #onChange({ key, before, after }: Extract<StateEvent, { type: 'change' }>['change']): void {
    const finished = before !== undefined && isFinished(before as Job) ? before : undefined;
    this.#notify(String(key), (after ?? finished) as Job | undefined);
  }

  /** Reads the awaited jobs from a state that was replaced. */
  #checkAll(): Promise<void> {
    const check = (id: string): void => this.#notify(id, this.#jobOf(id));
    return new TurnBudget(this.#writer.runtime, CHECKS_PER_TURN, PACED).forEach(
      [...this.#listeners.keys()],
      check,
    );
  }

  #notify(id: string, job: Job | undefined): void {
    // Most changes do not end a job.
    if (job !== undefined && !isFinished(job)) return;
    const listeners = this.#listeners.get(id);
    if (listeners === undefined) return;
    this.#listeners.delete(id);
    for (const { resolve, reject } of listeners)
      if (job === undefined) reject(new JobUnknownError(id));
      else resolve(job);
  }
}

/** The error of a call that needs an open queue. */
export function closedError(): ClosedError {
  return new ClosedError('the queue is closed');
}

function isFinished({ state }: Job): boolean {
  return state === 'completed' || state === 'failed';
}
