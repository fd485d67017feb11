import { cborCodec, inPlaceOf, type SlabAllocator } from '@mosaik/primitives';
import type { EncodedEntry } from '../change.ts';
import type { StoredEntry } from '../records.ts';
import { Table } from '../table.ts';
import type { Job, JobListing, StoredJobState } from './job.ts';
import { clockTimeOf, fieldsOf, type JobFields, jobOf, STORED_STATES } from './job-fields.ts';
import { placeOf, startOfKey, startOfState } from './job-place.ts';

/** Maximum size of an encoded job. Each read copies a job, and the memory cannot hold many larger ones. */
const JOB_BYTES_MAX = 16 * 1024;

const codec = cborCodec<unknown>({ copyBytes: false, maxBytes: Number.MAX_SAFE_INTEGER });
const { encodeInto, decodeWithin } = inPlaceOf(codec) as NonNullable<ReturnType<typeof inPlaceOf<unknown>>>;
const scratch = new Uint8Array(JOB_BYTES_MAX);

/**
 * Jobs that are encoded in pages, outside of V8's heap. Each read creates a new object. Active jobs are never stored here.
 *
 * Invariant: `#places` has the place of each job in `#jobs`, by id. The field `at` of an entry in `#jobs` is {@link clockTimeOf} its job.
 */
export class PagedJobs {
  readonly #slab: SlabAllocator;
  readonly #jobs: Table;
  readonly #places: Table;
  readonly #counts: number[];
  /** The first job of each state, if it was read since it became the first. Each command reads it several times. */
  readonly #first: (Job | undefined)[] = STORED_STATES.map(() => undefined);

  /** Creates an empty set of jobs, or a copy of `source`. */
  constructor(slab: SlabAllocator, source?: PagedJobs) {
    this.#slab = slab;
    this.#jobs = source === undefined ? Table.create() : source.#jobs.clone();
    this.#places = source === undefined ? Table.create() : source.#places.clone();
    this.#counts = source === undefined ? STORED_STATES.map(() => 0) : source.#counts.slice();
  }

  /** Returns an independent copy, in O(1). */
  clone(): PagedJobs {
    return new PagedJobs(this.#slab, this);
  }

  get size(): number {
    return this.#jobs.size;
  }

  count(state: StoredJobState): number {
    return this.#counts[STORED_STATES.indexOf(state)] as number;
  }

  get(id: string): Job | undefined {
    const place = this.#places.get(id);
    return place && this.#read(this.#jobs.get(decode(place) as string) as EncodedEntry);
  }

  first(state: StoredJobState): Job | undefined {
    const index = STORED_STATES.indexOf(state);
    if (this.#counts[index] === 0) return undefined;
    this.#first[index] ??= this.#read(this.#jobs.firstFrom(startOfState(index)) as EncodedEntry);
    return this.#first[index];
  }

  firstBlocked(key: string): Job | undefined {
    if (this.count('blocked') === 0) return undefined;
    const start = startOfKey(key);
    const entry = this.#jobs.firstFrom(start);
    return entry !== undefined && (entry.key as string).startsWith(start) ? this.#read(entry) : undefined;
  }

  /** Yields the current jobs in a state. Later changes do not affect the iteration. */
  jobsIn(state: StoredJobState, { reverse, offset }: JobListing): Iterator<Job, undefined> {
    const index = STORED_STATES.indexOf(state);
    const range = { from: startOfState(index), until: startOfState(index + 1), reverse, offset };
    return this.#jobs.entries(range).map(([, entry]) => this.#read(entry));
  }

  /** See {@link Table.entriesNotIn}. */
  *notIn(other: PagedJobs): Generator<Job | undefined, undefined, void> {
    for (const found of this.#jobs.entriesNotIn(other.#jobs)) yield found && this.#read(found[1]);
  }

  /** Yields the jobs whose {@link clockTimeOf} is after `nowMs`. Does not decode the others. */
  *after(nowMs: number): Generator<Job, undefined, void> {
    for (const [, entry] of this.#jobs.entries()) if (entry.at > nowMs) yield this.#read(entry);
  }

  /** Adds a job whose id does not exist. Returns false if it is too large. */
  add(job: Job): boolean {
    // A page stores each writer only once.
    const end = encodeInto(fieldsOf(job, ''), scratch, 0);
    if (end === undefined) return false;
    const place = placeOf(job);
    const placeEnd = encodeInto(place, scratch, end);
    if (placeEnd === undefined) return false;
    this.#jobs.put(place, { value: scratch.subarray(0, end), at: clockTimeOf(job), by: job.by });
    this.#places.put(job.id, { value: scratch.subarray(end, placeEnd), at: job.at, by: '' });
    this.#count(job, 1);
    return true;
  }

  /** Deletes a job that is stored here. */
  delete(job: Job): void {
    this.#jobs.delete(placeOf(job));
    this.#places.delete(job.id);
    this.#count(job, -1);
  }

  #count({ state }: Job, change: 1 | -1): void {
    const index = STORED_STATES.indexOf(state);
    this.#counts[index] = (this.#counts[index] as number) + change;
    this.#first[index] = undefined;
  }

  /** The job gets copies of its bytes. Otherwise it would keep a whole page in memory. */
  #read(entry: EncodedEntry): Job {
    return jobOf(decode(entry) as JobFields, this.#slab, entry.by);
  }
}

function decode(entry: EncodedEntry): unknown {
  return (entry as StoredEntry).within(decodeWithin);
}
