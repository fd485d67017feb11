import type { Job, StoredJobState } from './job.ts';
import { SortedList } from './sorted-list.ts';

type Places = Readonly<Record<StoredJobState, SortedList<Job>>>;

/** Sorts the jobs of each state in the order in which they leave it. */
export class JobIndex {
  readonly #places: Places;

  constructor(places?: Places) {
    this.#places = places ?? {
      blocked: new SortedList(compareBlocked),
      ready: new SortedList(compareReady),
      delayed: new SortedList(compareDue),
      retrying: new SortedList(compareDue),
      active: new SortedList(compareActive),
      completed: new SortedList(compareDue),
      failed: new SortedList(compareDue),
    };
  }

  /** Returns an independent copy, in O(1). */
  clone(): JobIndex {
    const { blocked, ready, delayed, retrying, active, completed, failed } = this.#places;
    return new JobIndex({
      blocked: blocked.clone(),
      ready: ready.clone(),
      delayed: delayed.clone(),
      retrying: retrying.clone(),
      active: active.clone(),
      completed: completed.clone(),
      failed: failed.clone(),
    });
  }

  /** Number of jobs in all states. */
  get size(): number {
    let size = 0;
    for (const state in this.#places) size += this.#places[state as StoredJobState].size;
    return size;
  }

  count(state: StoredJobState): number {
    return this.#places[state].size;
  }

  first(state: StoredJobState): Job | undefined {
    return this.#places[state].first();
  }

  firstBlocked(key: string): Job | undefined {
    const job = this.#places.blocked.firstFrom(before({ key }));
    return job?.key === key ? job : undefined;
  }

  jobsIn(state: StoredJobState, reverse = false): Generator<Job, undefined, void> {
    return reverse ? this.#places[state].itemsReversed() : this.#places[state].items();
  }

  *activeOf(worker: string): Generator<Job, undefined, void> {
    for (const job of this.#places.active.items(before({ worker }))) {
      if (job.worker !== worker) return;
      yield job;
    }
  }

  /** Adds, replaces or removes a job. */
  replace(old: Job | undefined, job: Job | undefined): void {
    // A job in the same place replaces the old one.
    if (old !== undefined && (old.state !== job?.state || old.sinceMs !== job.sinceMs))
      this.#places[old.state].delete(old);
    if (job !== undefined) this.#places[job.state].set(job);
  }
}

/** Returns a search key that precedes all jobs of a worker or with a key. */
function before(place: { readonly worker: string } | { readonly key: string }): Job {
  return { ...place, priority: Number.POSITIVE_INFINITY, order: 0 } as Job;
}

/** Compares two jobs in the same state, unless they are active. Negative if `a` leaves the state first. */
export function compareJobs(a: Job, b: Job): number {
  if (a.state === 'ready') return compareReady(a, b);
  return a.state === 'blocked' ? compareBlocked(a, b) : compareDue(a, b);
}

function compareReady(a: Job, b: Job): number {
  return b.priority - a.priority || a.order - b.order;
}

function compareBlocked(a: Job, b: Job): number {
  return compareText(a.key, b.key) || a.order - b.order;
}

function compareActive(a: Job, b: Job): number {
  return compareText(a.worker, b.worker) || compareReady(a, b);
}

function compareDue(a: Job, b: Job): number {
  return a.sinceMs - b.sinceMs || a.order - b.order;
}

/** Jobs in the states that are sorted by a text have one. */
export function compareText(a: string | null, b: string | null): number {
  if (a === b) return 0;
  return (a as string) < (b as string) ? -1 : 1;
}
