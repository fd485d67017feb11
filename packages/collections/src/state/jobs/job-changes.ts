import { runAtOnce, type Sliced } from '@mosaik/primitives';
import type { OperationResult } from '../command.ts';
import { hashOf } from '../place-cache.ts';
import type { OperationContext } from '../store.ts';
import { DRAINED_STATES, type Job, type JobRules, type Schedule, type Worker, workerKey } from './job.ts';
import { type JobTable, sizeOfNew } from './job-table.ts';
import type { NewJob } from './operations.ts';

/** Maximum number of due items that one log entry processes. Each takes up to 30 µs in a large queue. The next entry continues. */
export const ADVANCE_MAX = 250;

/** Context of an operation on a job queue, which always has rules. */
export type JobOperationContext = OperationContext & { readonly rules: JobRules };

/** The changes that one command makes to a queue. */
export class JobChanges {
  readonly table: JobTable;
  readonly context: JobOperationContext;
  /** Number of jobs that this command has finished. */
  #finished = 0;

  constructor(table: JobTable, context: JobOperationContext) {
    this.table = table;
    this.context = context;
  }

  /**
   * Corrects all times if the clock of an earlier leader was ahead. Otherwise jobs and schedules from that period would wait until the clock
   * reaches it again.
   */
  *followClock(): Sliced<void> {
    const { table } = this;
    const { now } = this.context;
    const aheadMs = table.nowMs - now;
    table.nowMs = now;
    if (aheadMs <= 0) return;
    for (const job of table.jobsAfter(now)) {
      const { addedAtMs, sinceMs } = job;
      const corrected = { addedAtMs: Math.min(addedAtMs, now), sinceMs: Math.max(now, sinceMs - aheadMs) };
      table.setJob(job, { ...job, ...corrected });
      if (this.context.endsSlice()) yield;
    }
    for (const usage of table.keys()) {
      if (usage.endsAtMs > now)
        table.setUsage({ ...usage, endsAtMs: Math.max(now, usage.endsAtMs - aheadMs) });
      if (this.context.endsSlice()) yield;
    }
    for (const schedule of table.schedules())
      if (schedule.afterMs > now) table.setSchedule({ ...schedule, afterMs: now, nextMs: null });
  }

  /** Adds a job whose id does not exist. */
  add({ id, value, priority = 0, key = null, attempts, delayMs = 0, trace }: NewJob): void {
    const { at, by, now } = this.context;
    this.#put(undefined, {
      id,
      hash: hashOf(id),
      state: delayMs > 0 ? 'delayed' : this.waitingState({ key, state: 'delayed' }),
      order: this.table.next(),
      priority,
      key,
      attempts,
      starts: 0,
      failures: 0,
      stalls: 0,
      addedAtMs: now,
      sinceMs: now + delayMs,
      worker: null,
      token: 0,
      error: null,
      progress: null,
      result: null,
      trace: trace === undefined ? null : this.table.copyOf(trace),
      value: this.table.copyOf(value),
      at,
      by,
    });
  }

  /**
   * Deletes the oldest completed jobs if new ones need their place. Returns false, and deletes none, if that does not suffice. Failed jobs stay,
   * because an operator may have to retry them.
   */
  makeRoom(added: { readonly size: number; readonly bytes: number }): boolean {
    const { maxEntries, maxBytes } = this.context.limits;
    const { table } = this;
    const isEnough = (freed: { readonly size: number; readonly bytes: number }): boolean =>
      table.size + added.size - freed.size <= maxEntries &&
      table.bytes + added.bytes - freed.bytes <= maxBytes;
    if (!isEnough({ size: table.count('completed'), bytes: table.completedBytes })) return false;
    while (!isEnough({ size: 0, bytes: 0 })) {
      this.set(table.firstJob('completed'), undefined);
    }
    return true;
  }

  /** Completes a job or lets it fail. It no longer counts towards the limits of its key. */
  finish(
    job: Job,
    {
      state,
      result = job.result,
      error = job.error,
      failures = job.failures,
      stalls = job.stalls,
    }: Pick<Job, 'state'> & Partial<Pick<Job, 'result' | 'error' | 'failures' | 'stalls'>>,
  ): void {
    const { at, by, now } = this.context;
    // A second spread would take three times as long.
    this.#put(job, { ...job, state, result, error, failures, stalls, worker: null, sinceMs: now, at, by });
    this.unblock(job.key);
    this.#finished++;
  }

  /** Removes a worker. Its jobs become ready again, or fail if workers have lost them too often. */
  *endWorker(id: string, stalls: 0 | 1): Sliced<OperationResult> {
    const worker = this.table.worker(id);
    if (worker === undefined) return { changed: 0 };
    for (const job of this.table.jobsOf(id)) {
      const after = { ...job, stalls: job.stalls + stalls, worker: null, sinceMs: this.context.now };
      if (after.stalls <= this.context.rules.maxStalls) this.set(job, { ...after, state: 'ready' });
      else
        this.finish(job, {
          stalls: after.stalls,
          state: 'failed',
          error: `${after.stalls} workers stopped while they processed this job`,
        });
      if (this.context.endsSlice()) yield;
    }
    this.table.deleteWorker(worker);
    if (!worker.isLost) this.context.changed({ key: workerKey(id), before: worker, after: undefined });
    return { changed: 1 };
  }

  /** Deletes up to `max` waiting jobs, and returns their number. Their changes are created only if a subscriber reads them. */
  *drain(max: number): Sliced<number> {
    const before = this.table.clone();
    const drained = () =>
      DRAINED_STATES.values()
        .flatMap((state) => before.jobsIn(state))
        .take(max);
    const keys = new Set<string | null>();
    for (const job of drained()) {
      this.table.setJob(job, undefined);
      keys.add(job.key);
      if (this.context.endsSlice()) yield;
    }
    const after = this.table.clone();
    const count = before.size - after.size;
    this.context.removed(
      count,
      () => drained().map((job) => ({ key: job.id, before: job, after: undefined })),
      (id) => before.job(id as string) !== undefined && after.job(id as string) === undefined,
    );
    for (const key of keys) {
      if (key !== null) yield* this.#unblockMany(key);
      if (this.context.endsSlice()) yield;
    }
    return count;
  }

  /** Gives ready jobs to free workers. */
  *dispatch(): Sliced<void> {
    while (true) {
      const job = this.table.firstJob('ready');
      const worker = job && this.table.freeWorker();
      if (job === undefined || worker === undefined) return;
      this.#start(job, worker);
      // During a backlog, this start may have replaced a period whose end `advance` had not processed yet.
      if (job.key !== null && this.context.rules.keyStarts > 0) yield* this.#unblockMany(job.key);
      if (this.context.endsSlice()) yield;
    }
  }

  /**
   * Starts due jobs and schedules, and then deletes expired jobs. A log entry may have hundreds of commands. Only
   * one of them works on a backlog, and the others process what they have caused themselves.
   */
  *advance({ takesBacklog }: { readonly takesBacklog: boolean }): Sliced<void> {
    const max = takesBacklog ? ADVANCE_MAX : 1;
    let count = 0;
    while (count < max && (yield* this.#startDue())) count++;
    for (; count < max + this.#finished && this.#forgetOne(); count++) if (this.context.endsSlice()) yield;
  }

  /** Processes one item whose time has come. Returns whether there was one. */
  *#startDue(): Sliced<boolean> {
    const { now } = this.context;
    for (const state of ['delayed', 'retrying'] as const) {
      const first = this.table.firstJob(state);
      if (first !== undefined && first.sinceMs <= now) return this.#resume(first);
    }
    const limited = this.table.firstLimited();
    if (limited !== undefined && limited.endsAtMs <= now) {
      this.table.setUsage({ ...limited, starts: 0, endsAtMs: 0 });
      yield* this.#unblockMany(limited.key);
      return true;
    }
    const schedule = this.table.firstScheduled();
    return schedule !== undefined && (schedule.nextMs as number) <= now && this.#runSchedule(schedule);
  }

  /** Deletes one job that is no longer retained. Returns whether there was one. */
  #forgetOne(): boolean {
    const { rules } = this.context;
    return (
      this.#forget('completed', rules.keepCompleted, rules.keepCompletedMs) ||
      this.#forget('failed', rules.keepFailed, rules.keepFailedMs)
    );
  }

  /** State of a job whose time has come. */
  waitingState({ key, state }: Pick<Job, 'key' | 'state'>): 'ready' | 'blocked' {
    if (key === null) return 'ready';
    const { rules } = this.context;
    const { busy, ready, starts } = this.table.usage(key);
    // A job that is retried has kept its place.
    const isFree = state === 'retrying' || busy < rules.keyConcurrency;
    const isAllowed = rules.keyStarts === 0 || starts + ready < rules.keyStarts;
    return isFree && isAllowed ? 'ready' : 'blocked';
  }

  /** Makes the next jobs of a key ready, as far as its limits permit. */
  unblock(key: string | null): void {
    if (key !== null) runAtOnce(this.#unblockMany(key));
  }

  *#unblockMany(key: string): Sliced<void> {
    while (true) {
      const job = this.table.firstBlocked(key);
      if (job === undefined || this.waitingState(job) === 'blocked') return;
      this.#move(job, 'ready');
      if (this.context.endsSlice()) yield;
    }
  }

  /** Replaces or deletes a job, and notifies subscribers. */
  set(before: Job | undefined, after: Job | undefined): void {
    const { at, by } = this.context;
    this.#put(before, after && { ...after, at, by });
  }

  #put(before: Job | undefined, after: Job | undefined, worker?: Worker): void {
    this.table.setJob(before, after, worker);
    this.context.changed({ key: (before ?? after)?.id as string, before, after });
  }

  #start(job: Job, worker: Worker): void {
    const { at, token, now, rules } = this.context;
    if (job.key !== null && rules.keyStarts > 0) {
      const usage = this.table.usage(job.key);
      const isNew = usage.endsAtMs <= now;
      this.table.setUsage({
        ...usage,
        starts: isNew ? 1 : usage.starts + 1,
        endsAtMs: isNew ? now + rules.keyPeriodMs : usage.endsAtMs,
      });
    }
    const { id, by, active } = worker;
    const leasedAt = active === 0 ? at : worker.leasedAt;
    this.#put(
      job,
      {
        ...job,
        state: 'active',
        worker: id,
        token,
        starts: job.starts + 1,
        sinceMs: now,
        progress: null,
        at,
        by,
      },
      { ...worker, turn: this.table.next(), leasedAt },
    );
  }

  /** Continues with a job that was delayed. */
  #resume(job: Job): boolean {
    const state = this.waitingState(job);
    const { endsAtMs } = job.key === null ? { endsAtMs: 0 } : this.table.usage(job.key);
    // A job that is retried keeps its place until the period ends, so that later jobs do not overtake it.
    if (state === 'blocked' && job.state === 'retrying' && endsAtMs > this.context.now)
      this.table.setJob(job, { ...job, sinceMs: endsAtMs });
    else this.#move(job, state);
    return true;
  }

  /** Adds the next job of a schedule. After a failure of all nodes, it adds one job for all times that were missed. */
  #runSchedule(schedule: Schedule): boolean {
    const { id, nextMs, value, priority, key, attempts } = schedule;
    const job = { id: `${id}:${nextMs}`, value, priority, key, attempts };
    // A full queue skips the job.
    const hasRoom = this.makeRoom({ size: 1, bytes: sizeOfNew(job) });
    if (hasRoom && this.table.job(job.id) === undefined) this.add(job);
    this.table.setSchedule({ ...schedule, afterMs: Math.max(this.context.now, nextMs ?? 0), nextMs: null });
    return true;
  }

  #forget(state: 'completed' | 'failed', keep: number, keepMs: number): boolean {
    const first = this.table.firstJob(state);
    if (first === undefined) return false;
    if (this.table.count(state) <= keep && first.sinceMs + keepMs > this.context.now) return false;
    this.set(first, undefined);
    return true;
  }

  /** Changes the state of a waiting job. Subscribers are not notified, because the job still waits. */
  #move(job: Job, state: 'ready' | 'blocked'): void {
    this.table.setJob(job, { ...job, state, sinceMs: this.context.now });
  }
}
