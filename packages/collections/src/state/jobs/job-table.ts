import { SlabAllocator } from '@mosaik/primitives';
import {
  DRAINED_STATES,
  type Job,
  type JobListing,
  type KeyUsage,
  type Schedule,
  type StoredJobState,
  type Worker,
} from './job.ts';
import { compareText } from './job-index.ts';
import { Jobs } from './jobs.ts';
import { SortedList } from './sorted-list.ts';

/** States in which a job counts towards the limits of its key. */
const HOLDS_KEY: ReadonlySet<StoredJobState> = new Set(['ready', 'active', 'retrying']);

interface Content {
  readonly jobs: Jobs;
  /** By id. */
  readonly workers: SortedList<Worker>;
  /** The workers that can get a job, by their turns. */
  readonly free: SortedList<Worker>;
  readonly keys: SortedList<KeyUsage>;
  /** The keys with a current period, by its end. */
  readonly limited: SortedList<KeyUsage>;
  /** By id. */
  readonly schedules: SortedList<Schedule>;
  /** By their next times. Those without one come first. */
  readonly scheduled: SortedList<Schedule>;
}

/**
 * The jobs, workers, keys and schedules of a queue.
 *
 * Invariant: `free` contains each free worker, `limited` each key with a current period, and `scheduled` each schedule. The
 * counts in workers and keys match the jobs.
 */
export class JobTable {
  readonly #content: Content;
  readonly #slab: SlabAllocator;
  bytes = 0;
  /** Part of `bytes` that belongs to completed jobs. */
  completedBytes = 0;
  /** The most recent number that {@link JobTable.next} returned. */
  last = 0;
  /** Time of the last command. */
  nowMs = 0;
  /** Caches {@link JobTable.lastScheduleAt}. */
  #lastScheduleAt: number | undefined;

  constructor(
    slab: SlabAllocator = new SlabAllocator(),
    content: Content = {
      jobs: new Jobs(slab),
      workers: new SortedList((a, b) => compareText(a.id, b.id)),
      free: new SortedList((a, b) => a.turn - b.turn),
      keys: new SortedList((a, b) => compareText(a.key, b.key)),
      limited: new SortedList((a, b) => a.endsAtMs - b.endsAtMs || compareText(a.key, b.key)),
      schedules: new SortedList((a, b) => compareText(a.id, b.id)),
      scheduled: new SortedList((a, b) => (a.nextMs ?? -1) - (b.nextMs ?? -1) || compareText(a.id, b.id)),
    },
  ) {
    this.#content = content;
    this.#slab = slab;
  }

  /** Returns an independent copy, in O(1). */
  clone(): JobTable {
    const { jobs, workers, free, keys, limited, schedules, scheduled } = this.#content;
    const copy = new JobTable(this.#slab, {
      jobs: jobs.clone(),
      workers: workers.clone(),
      free: free.clone(),
      keys: keys.clone(),
      limited: limited.clone(),
      schedules: schedules.clone(),
      scheduled: scheduled.clone(),
    });
    copy.bytes = this.bytes;
    copy.completedBytes = this.completedBytes;
    copy.last = this.last;
    copy.nowMs = this.nowMs;
    copy.#lastScheduleAt = this.#lastScheduleAt;
    return copy;
  }

  get size(): number {
    return this.#content.jobs.size;
  }

  /** Returns a number that is greater than all earlier ones. */
  next(): number {
    return ++this.last;
  }

  get scheduleCount(): number {
    return this.#content.schedules.size;
  }

  /** Log position of the newest schedule, or 0. */
  get lastScheduleAt(): number {
    this.#lastScheduleAt ??= this.#content.schedules.items().reduce((last, { at }) => Math.max(last, at), 0);
    return this.#lastScheduleAt;
  }

  /** Number of jobs in a state. */
  count(state: StoredJobState): number {
    return this.#content.jobs.count(state);
  }

  /** Number of jobs that a drain would delete. */
  get drainable(): number {
    return DRAINED_STATES.reduce((sum, state) => sum + this.count(state), 0);
  }

  job(id: string): Job | undefined {
    return this.#content.jobs.get(id);
  }

  worker(id: string): Worker | undefined {
    return this.#content.workers.get({ id } as Worker);
  }

  schedule(id: string): Schedule | undefined {
    return this.#content.schedules.get({ id } as Schedule);
  }

  usage(key: string): KeyUsage {
    const unused = { key, busy: 0, ready: 0, starts: 0, endsAtMs: 0 };
    return this.#content.keys.get(unused) ?? unused;
  }

  /** Yields all jobs, sorted by their states. */
  jobs(): Generator<Job, undefined, void> {
    return this.#content.jobs.all();
  }

  /** Yields all jobs, but may skip those that a clone has unchanged. Yields undefined for runs of them. */
  jobsNotIn(other: JobTable): Generator<Job | undefined, undefined, void> {
    return this.#content.jobs.notIn(other.#content.jobs);
  }

  /** Yields the jobs with a later time than `nowMs`, which shows that the clock was ahead. */
  jobsAfter(nowMs: number): Generator<Job, undefined, void> {
    return this.#content.jobs.after(nowMs);
  }

  workers(): IterableIterator<Worker> {
    return this.#content.workers.items();
  }

  keys(): IterableIterator<KeyUsage> {
    return this.#content.keys.items();
  }

  schedules(): IterableIterator<Schedule> {
    return this.#content.schedules.items();
  }

  /** Yields the jobs in a state, in the order in which they leave it. */
  jobsIn(state: StoredJobState, listing?: JobListing): Generator<Job, undefined, void> {
    return this.#content.jobs.jobsIn(state, listing);
  }

  /** Yields the jobs that a worker has. */
  jobsOf(worker: string): Generator<Job, undefined, void> {
    return this.#content.jobs.activeOf(worker);
  }

  /** Returns the job that leaves a state first. */
  firstJob(state: StoredJobState): Job | undefined {
    return this.#content.jobs.first(state);
  }

  /** Returns the first job that waits for others with the same key. */
  firstBlocked(key: string): Job | undefined {
    return this.#content.jobs.firstBlocked(key);
  }

  /** Returns the worker that gets the next job. */
  freeWorker(): Worker | undefined {
    return this.#content.free.first();
  }

  /** Returns the key whose current period ends first. */
  firstLimited(): KeyUsage | undefined {
    return this.#content.limited.first();
  }

  /** Returns the keys with a current period, by its end. */
  limitedKeys(): Iterable<KeyUsage> {
    return this.#content.limited.items();
  }

  /** Returns the schedule that adds the next job. */
  firstScheduled(): Schedule | undefined {
    return this.#content.scheduled.firstFrom({ nextMs: 0, id: '' } as Schedule);
  }

  /** Returns the schedules whose next time is yet to be computed. */
  unplanned(): Schedule[] {
    const found: Schedule[] = [];
    for (const schedule of this.#content.scheduled.items()) {
      if (schedule.nextMs !== null) break;
      found.push(schedule);
    }
    return found;
  }

  /** Whether the next time of a schedule is yet to be computed. */
  get hasUnplanned(): boolean {
    return this.#content.scheduled.first()?.nextMs === null;
  }

  /** Adds, replaces or deletes a job. `worker` is the new state of the worker that gets the job, without counting it. */
  setJob(before: Job | undefined, after: Job | undefined, worker?: Worker): void {
    this.#addBytes(before, -1);
    this.#addBytes(after, 1);
    this.#content.jobs.replace(before, after);
    if (before?.state === after?.state) return;
    // In this order, because a lost worker is deleted when it has no jobs.
    this.#count(after, 1, worker);
    this.#count(before, -1);
  }

  setWorker(worker: Worker): void {
    const { workers, free } = this.#content;
    const before = workers.get(worker);
    workers.set(worker);
    if (before !== undefined && (before.turn !== worker.turn || !isFree(worker))) free.delete(before);
    if (isFree(worker)) free.set(worker);
  }

  deleteWorker(worker: Worker): void {
    const { workers, free } = this.#content;
    const before = workers.get(worker);
    if (before !== undefined) free.delete(before);
    workers.delete(worker);
  }

  setUsage(usage: KeyUsage): void {
    const { keys, limited } = this.#content;
    const before = keys.get(usage);
    if (before !== undefined) limited.delete(before);
    if (usage.endsAtMs > 0) limited.set(usage);
    if (usage.busy === 0 && usage.endsAtMs === 0) keys.delete(usage);
    else keys.set(usage);
  }

  setSchedule(schedule: Schedule): void {
    const isOlder = schedule.at < (this.schedule(schedule.id)?.at ?? 0);
    const lastAt = isOlder ? undefined : this.#lastScheduleAt;
    this.deleteSchedule(schedule.id);
    this.#content.schedules.set(schedule);
    this.#content.scheduled.set(schedule);
    this.#lastScheduleAt = lastAt === undefined ? undefined : Math.max(lastAt, schedule.at);
  }

  deleteSchedule(id: string): boolean {
    const before = this.schedule(id);
    if (before === undefined) return false;
    this.#content.schedules.delete(before);
    this.#content.scheduled.delete(before);
    this.#lastScheduleAt = undefined;
    return true;
  }

  /** Returns a copy of bytes that may be a view of the log. */
  copyOf(bytes: Uint8Array): Uint8Array {
    return this.#slab.copyOf(bytes);
  }

  #addBytes(job: Job | undefined, sign: 1 | -1): void {
    if (job === undefined) return;
    const bytes = sign * sizeOf(job);
    this.bytes += bytes;
    if (job.state === 'completed') this.completedBytes += bytes;
  }

  /** Updates the numbers that depend on the states of jobs. */
  #count(job: Job | undefined, change: 1 | -1, given?: Worker): void {
    if (job === undefined) return;
    const { state, key, worker: id } = job;
    const worker = state === 'active' && id !== null ? (given ?? this.worker(id)) : undefined;
    if (worker !== undefined) {
      const active = worker.active + change;
      if (worker.isLost && active === 0) this.deleteWorker(worker);
      else this.setWorker({ ...worker, active });
    }
    if (key === null || !HOLDS_KEY.has(state)) return;
    const usage = this.usage(key);
    const ready = usage.ready + (state === 'ready' ? change : 0);
    this.setUsage({ ...usage, busy: usage.busy + change, ready });
  }
}

function isFree({ active, capacity, isLost }: Worker): boolean {
  return active < capacity && !isLost;
}

/** Size of a new job, as it counts towards `maxBytes`. */
export function sizeOfNew({
  id,
  key,
  value,
}: Pick<Job, 'id' | 'value'> & { readonly key?: string | null | undefined }): number {
  return id.length + (key?.length ?? 0) + value.length;
}

function sizeOf(job: Job): number {
  const { result, progress, error } = job;
  return sizeOfNew(job) + (result?.length ?? 0) + (progress?.length ?? 0) + (error?.length ?? 0);
}
