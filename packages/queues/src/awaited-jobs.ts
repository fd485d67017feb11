import type { Job, JobStore, SharedSource, StateEvent } from '@mosaik/collections/extension';
import { PACED, TurnBudget, toError } from '@mosaik/primitives';
import { closedError, JobUnknownError } from './errors.ts';

/** Number of jobs that are read in one turn of the event loop. Each takes about 10 µs in a large queue. */
const CHECKS_PER_TURN = 256;

export interface JobWait {
  readonly id: string;
  /** The waits of the same handle. It is one of them until it has ended. */
  readonly waits: Set<JobWait>;
  readonly resolve: (job: Job) => void;
  readonly reject: (error: Error) => void;
}

/** Pass this function to `Live.shared`. */
export function awaitedJobs(source: SharedSource): AwaitedJobs {
  return new AwaitedJobs(source);
}

/**
 * The jobs whose ends the handles of a queue wait for. It observes the changes as they are applied. A subscription would skip some under load, and
 * with them the results of jobs that are no longer retained.
 */
export class AwaitedJobs {
  readonly #source: SharedSource;
  readonly #listeners = new Map<string, Set<JobWait>>();
  #isFollowing = false;

  constructor(source: SharedSource) {
    this.#source = source;
  }

  listen(wait: JobWait): void {
    const others = this.#listeners.get(wait.id);
    if (others === undefined) this.#listeners.set(wait.id, new Set<JobWait>().add(wait));
    else others.add(wait);
    wait.waits.add(wait);
    if (!this.#isFollowing) void this.#follow();
  }

  forget(wait: JobWait): void {
    wait.waits.delete(wait);
    const all = this.#listeners.get(wait.id);
    if (all?.delete(wait) === true && all.size === 0) this.#listeners.delete(wait.id);
  }

  /** Ends waits with one error, because creating thousands would block the event loop. */
  reject(waits: readonly JobWait[], errorOf: () => Error): void {
    if (waits.length === 0) return;
    const error = errorOf();
    for (const wait of waits) {
      this.forget(wait);
      wait.reject(error);
    }
  }

  #jobOf(id: string): Job | undefined {
    return (this.#source.store as JobStore).table.job(id);
  }

  /** Follows the changes of the queue until no job is awaited, this node leaves the group, or the member of its group has failed. */
  async #follow(): Promise<void> {
    const { live } = this.#source;
    this.#isFollowing = true;
    const unsubscribe = live.observe((events) => this.#onEvents(events));
    const isIdle = (): boolean => this.#listeners.size === 0;
    try {
      // Another call may begin to wait before this function continues.
      while (!isIdle()) await this.#source.until('the jobs have finished', isIdle, {});
    } catch (thrown) {
      const all = [...this.#listeners.values()].flatMap((waits) => [...waits]);
      this.reject(all, () => (live.closed.aborted ? closedError() : toError(thrown)));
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
    return new TurnBudget(this.#source.runtime, CHECKS_PER_TURN, PACED).forEach(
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
    for (const wait of listeners) {
      wait.waits.delete(wait);
      if (job === undefined) wait.reject(new JobUnknownError(id));
      else wait.resolve(job);
    }
  }
}

export function isFinished({ state }: Job): boolean {
  return state === 'completed' || state === 'failed';
}
