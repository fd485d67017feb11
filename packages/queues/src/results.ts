import type { Job, JobStore, Live, Writer } from '@mosaik/collections/extension';
import { ClosedError, InvalidArgumentError, type WaitOptions, waitFor } from '@mosaik/primitives';
import { JobUnknownError } from './errors.ts';

interface Listener {
  readonly resolve: (job: Job) => void;
  readonly reject: (error: Error) => void;
}

/** Waits for jobs to finish. All waits of a handle share one subscription. */
export class FinishedJobs {
  readonly #writer: Writer;
  readonly #listeners = new Map<string, Listener[]>();
  #isFollowing = false;

  constructor(writer: Writer) {
    this.#writer = writer;
  }

  /** Returns a job once it is completed or has failed. @throws {JobUnknownError} when the queue does not contain it. */
  finished(id: string, { signal }: WaitOptions): Job | Promise<Job> {
    if (!this.#isFollowing) void this.#follow();
    const job = this.#jobOf(id);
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
    if (others === undefined) this.#listeners.set(id, [listener]);
    else others.push(listener);
  }

  #forget(id: string, listener: Listener): void {
    const others = this.#listeners.get(id)?.filter((other) => other !== listener) ?? [];
    if (others.length > 0) this.#listeners.set(id, others);
    else this.#listeners.delete(id);
  }

  #jobOf(id: string): Job | undefined {
    return (this.#writer.store as JobStore).table.job(id);
  }

  /** Follows the changes of the queue as long as something waits. */
  async #follow(): Promise<void> {
    const { live } = this.#writer;
    if (live === undefined) return;
    this.#isFollowing = true;
    while (!live.closed.aborted && ((await this.#followOnce(live)) || this.#listeners.size > 0)) {
      // The differences to the current state would follow, but reading the jobs that matter is faster.
      for (const id of [...this.#listeners.keys()]) this.#notify(id, this.#jobOf(id));
    }
    this.#isFollowing = false;
    const ended = live.closed.aborted ? [...this.#listeners.values()].flat() : [];
    for (const { reject } of ended) reject(closedError());
    this.#listeners.clear();
  }

  /** Returns true if changes were skipped. */
  async #followOnce(live: Live): Promise<boolean> {
    const changes = live.changes();
    try {
      do {
        const next = changes.next();
        // Waiting for each change would take longer than processing it.
        const item = next instanceof Promise ? await next : next;
        if (item?.type !== 'change') return item !== undefined;
        this.#notify(String(item.change.key), item.change.after as Job | undefined);
      } while (this.#listeners.size > 0);
      return false;
    } finally {
      changes.end();
    }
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
