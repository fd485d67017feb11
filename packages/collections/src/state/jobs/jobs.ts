import type { SlabAllocator } from '@mosaik/primitives';
import type { Job, JobListing, StoredJobState } from './job.ts';
import { clockTimeOf, STORED_STATES } from './job-fields.ts';
import { compareJobs, JobIndex } from './job-index.ts';
import { JobMap } from './job-map.ts';
import { PagedJobs } from './paged-jobs.ts';

/**
 * Number of jobs in each state that are stored as objects, of about 430 bytes each. With 500,000 of them, garbage collections took more than
 * 100 ms.
 */
const OBJECTS_MAX = 8_192;
/** A job with a longer error is stored in a page. As objects, the failed jobs of one queue took up to 75 MiB of the heap. */
const ERROR_LENGTH_MAX = 256;

/**
 * The jobs of a queue, by id and in the order of each state. They are objects while their state has few jobs, because objects are faster.
 * Further jobs are stored in pages. Members may store the same job differently, which cannot be observed.
 *
 * Invariant: each job is either in `#byId` and `#index`, or in `#paged`.
 */
export class Jobs {
  readonly #slab: SlabAllocator;
  readonly #objectsMax: number;
  readonly #byId: JobMap;
  readonly #index: JobIndex;
  /** Undefined while it would be empty. */
  #paged: PagedJobs | undefined;

  /** Creates an empty set of jobs, or a copy of `source`. */
  constructor(slab: SlabAllocator, objectsMax: number = OBJECTS_MAX, source?: Jobs) {
    this.#slab = slab;
    this.#objectsMax = objectsMax;
    this.#byId = source === undefined ? new JobMap() : source.#byId.clone();
    this.#index = source === undefined ? new JobIndex() : source.#index.clone();
    this.#paged = source === undefined ? undefined : source.#paged?.clone();
  }

  /** Returns an independent copy, in O(1). */
  clone(): Jobs {
    return new Jobs(this.#slab, this.#objectsMax, this);
  }

  get size(): number {
    return this.#index.size + (this.#paged?.size ?? 0);
  }

  count(state: StoredJobState): number {
    return this.#index.count(state) + (this.#paged?.count(state) ?? 0);
  }

  get(id: string): Job | undefined {
    return this.#byId.get(id) ?? this.#paged?.get(id);
  }

  first(state: StoredJobState): Job | undefined {
    return earlier(this.#index.first(state), this.#paged?.first(state));
  }

  firstBlocked(key: string): Job | undefined {
    return earlier(this.#index.firstBlocked(key), this.#paged?.firstBlocked(key));
  }

  /** Yields the current jobs, sorted by their states. Later changes do not affect the iteration. */
  *all(): Generator<Job, undefined, void> {
    const jobs = this.clone();
    for (const state of STORED_STATES) yield* jobs.jobsIn(state);
  }

  /** Like {@link Jobs.all}, but may skip the jobs in pages that a clone has unchanged. Yields undefined for runs of them. */
  *notIn(other: Jobs): Generator<Job | undefined, undefined, void> {
    if (other.#paged === undefined) return yield* this.all();
    const jobs = this.clone();
    const objects = STORED_STATES.values().flatMap((state) => jobs.#index.jobsIn(state));
    let object = objects.next().value;
    for (const paged of jobs.#paged?.notIn(other.#paged) ?? []) {
      for (
        ;
        object !== undefined && paged !== undefined && precedes(object, paged);
        object = objects.next().value
      )
        yield object;
      yield paged;
    }
    if (object !== undefined) yield object;
    yield* objects;
  }

  /** Yields the current jobs in a state. Later changes do not affect the iteration. */
  *jobsIn(state: StoredJobState, { reverse, offset = 0 }: JobListing = {}): Generator<Job, undefined, void> {
    const skipped = offset === 0 ? 0 : this.#objectsBefore(state, offset, reverse);
    const objects = this.#index.jobsIn(state, reverse).drop(skipped);
    const paged = this.#paged?.jobsIn(state, { reverse, offset: offset - skipped });
    const next = reverse === true ? later : earlier;
    let [object, other] = [objects.next().value, paged?.next().value];
    for (let job = next(object, other); job !== undefined; job = next(object, other)) {
      yield job;
      if (job === object) object = objects.next().value;
      else other = paged?.next().value;
    }
  }

  /** Returns how many of the first `offset` jobs in a state are objects. A binary search, because reading a job from a page takes microseconds. */
  #objectsBefore(state: StoredJobState, offset: number, reverse: boolean | undefined): number {
    const paged = this.#paged;
    if (paged === undefined || paged.count(state) === 0) return offset;
    const objects = this.#index.jobsIn(state, reverse).take(offset).toArray();
    const next = reverse === true ? later : earlier;
    let [low, high] = [0, objects.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      const other = paged.jobsIn(state, { reverse, offset: offset - middle - 1 }).next().value;
      if (next(objects[middle], other) === objects[middle]) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Yields the current jobs whose {@link clockTimeOf} is after `nowMs`, in any order. Later changes do not affect the iteration. */
  *after(nowMs: number): Generator<Job, undefined, void> {
    const jobs = this.clone();
    for (const state of STORED_STATES)
      yield* jobs.#index.jobsIn(state).filter((job) => clockTimeOf(job) > nowMs);
    yield* jobs.#paged?.after(nowMs) ?? [];
  }

  activeOf(worker: string): Generator<Job, undefined, void> {
    return this.#index.activeOf(worker);
  }

  /** Adds, replaces or deletes a job. */
  replace(before: Job | undefined, after: Job | undefined): void {
    const oldObject = before !== undefined && this.#deletePaged(before) ? undefined : before;
    const newObject = after !== undefined && this.#addPaged(after) ? undefined : after;
    if (newObject !== undefined) this.#byId.set(newObject);
    else if (oldObject !== undefined) this.#byId.delete(oldObject);
    this.#index.replace(oldObject, newObject);
  }

  /** Returns whether the job was in a page. */
  #deletePaged(job: Job): boolean {
    const paged = this.#paged;
    if (paged === undefined || paged.count(job.state) === 0 || this.#byId.get(job.id) !== undefined)
      return false;
    paged.delete(job);
    if (paged.size === 0) this.#paged = undefined;
    return true;
  }

  /** Returns whether the job belongs in a page. The workers limit the number of active jobs. */
  #addPaged(job: Job): boolean {
    const isSmall = (job.error?.length ?? 0) <= ERROR_LENGTH_MAX;
    if (job.state === 'active' || (isSmall && this.#index.count(job.state) < this.#objectsMax)) return false;
    const paged = this.#paged ?? new PagedJobs(this.#slab);
    if (!paged.add(job)) return false;
    this.#paged = paged;
    return true;
  }
}

/** Returns the one of two jobs in the same state that leaves it first. */
function earlier(a: Job | undefined, b: Job | undefined): Job | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return compareJobs(a, b) < 0 ? a : b;
}

function later(a: Job | undefined, b: Job | undefined): Job | undefined {
  return earlier(a, b) === a ? (b ?? a) : (a ?? b);
}

/** Whether a job comes before another one that is not active, in the order of {@link Jobs.all}. */
function precedes(a: Job, b: Job): boolean {
  return (STORED_STATES.indexOf(a.state) - STORED_STATES.indexOf(b.state) || compareJobs(a, b)) < 0;
}
