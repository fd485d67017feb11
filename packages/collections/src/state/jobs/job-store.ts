import { CommandRejectedError } from '@mosaik/groups';
import type { Sliced } from '@mosaik/primitives';
import type { Limits, OperationResult, StoreOperation } from '../command.ts';
import type { SortKey } from '../sort-key.ts';
import {
  type EntryChange,
  type EntryStore,
  eachCandidate,
  type OperationContext,
  type Row,
} from '../store.ts';
import { fullError } from '../table.ts';
import { estimateJobChanges } from './due-work.ts';
import { type Job, type Worker, workerKey } from './job.ts';
import { JobChanges } from './job-changes.ts';
import { JobTable, sizeOfNew } from './job-table.ts';
import type { HeldJob, JobOperation, NewJob } from './operations.ts';
import { restoreRow, rowsOf } from './rows.ts';
import { jobRulesForTests } from './test-overrides.ts';

const NO_VALUE = new Uint8Array(0);
/** Maximum number of schedules. */
const SCHEDULES_MAX = 10_000;

/**
 * Stores job queues.
 *
 * Each command first changes the jobs that it names. Then jobs whose time has come move on, and free workers get the jobs that are ready. So a
 * worker gets a new job with the same command that adds it.
 */
export class JobStore implements EntryStore {
  readonly table: JobTable;
  isPaused: boolean;
  /** Nodes that are known to have only lost workers. This only saves searches, and is not part of the replicated state. */
  readonly #suspected = new Set<string>();

  constructor(table: JobTable = new JobTable(), isPaused = false) {
    this.table = table;
    this.isPaused = isPaused;
  }

  get size(): number {
    return this.table.size;
  }

  get bytes(): number {
    return this.table.bytes;
  }

  /** Differs after each effective `pause`, `resume`, `schedule` and `unschedule`. */
  get settings(): Uint8Array {
    const { scheduleCount, lastScheduleAt } = this.table;
    return new TextEncoder().encode(`${this.isPaused} ${scheduleCount} ${lastScheduleAt}`);
  }

  get(key: SortKey): Job | Worker | undefined {
    if (typeof key === 'string') return this.table.job(key);
    const id = Array.isArray(key) ? key[1] : undefined;
    return typeof id === 'string' ? this.table.worker(id) : undefined;
  }

  *apply(operation: StoreOperation, context: OperationContext): Sliced<OperationResult> {
    const { jobs: rules } = context.limits;
    if (rules === undefined)
      throw new CommandRejectedError('other-kind', 'the collection has no rules for jobs');
    // The private state of a transaction gets no time.
    const now = context.now === 0 ? this.table.nowMs : context.now;
    const changes = new JobChanges(this.table, { ...context, now, rules });
    // The commands of a log entry have the same time.
    const takesBacklog = now !== this.table.nowMs || operation.type === 'advanceJobs';
    yield* changes.followClock();
    const result = yield* this.#run(operation as JobOperation | { type: 'delete'; key: SortKey }, changes);
    // Nothing below may throw, because the operation has changed the state.
    yield* changes.advance({ takesBacklog });
    if (!this.isPaused) yield* changes.dispatch();
    return result;
  }

  estimateChanges(operation: StoreOperation, { jobs: rules }: Limits, nowMs: number): number {
    return rules === undefined ? 0 : estimateJobChanges(this.table, operation, { rules, nowMs });
  }

  clone(): JobStore {
    return new JobStore(this.table.clone(), this.isPaused);
  }

  createEmpty(): JobStore {
    return new JobStore();
  }

  *differencesFrom(earlier: EntryStore | undefined): Generator<EntryChange | undefined, void, void> {
    const old = earlier instanceof JobStore ? earlier.table : new JobTable();
    yield* eachCandidate(old.jobsNotIn(this.table), (before) =>
      this.table.job(before.id) === undefined ? { key: before.id, before, after: undefined } : undefined,
    );
    yield* eachCandidate(this.table.jobsNotIn(old), (after) => {
      const before = old.job(after.id);
      return before?.at === after.at && before.by === after.by ? undefined : { key: after.id, before, after };
    });
  }

  rows(): Generator<Row, void, void> {
    return rowsOf(this);
  }

  restore(row: Row): void {
    restoreRow(this, row);
  }

  *#run(
    operation: JobOperation | { readonly type: 'delete'; readonly key: SortKey },
    changes: JobChanges,
  ): Sliced<OperationResult> {
    switch (operation.type) {
      case 'addJobs':
        return yield* this.#add(operation.jobs, changes);
      case 'addJobsOfCalls':
        return yield* this.#addOfCalls(operation.calls, changes);
      case 'joinWorker':
        return this.#join(operation, changes);
      case 'leaveWorker':
        return yield* this.#leave(operation, changes);
      case 'expireWorker':
        return yield* this.#expire(operation, changes);
      case 'completeJob':
        return this.#complete(this.#held(operation.job), operation.result, changes);
      case 'completeJobs':
        return this.#completeAll(operation, changes);
      case 'failJob':
        return this.#fail(operation, changes);
      case 'reportProgress': {
        const job = this.#held(operation.job);
        changes.set(job, { ...job, progress: this.table.copyOf(operation.progress) });
        return { changed: 1 };
      }
      case 'advanceJobs':
        return {};
      case 'retryJobs':
        return yield* this.#retry(operation, changes);
      case 'cancelJob': {
        const job = this.table.job(operation.id);
        if (job === undefined || job.state === 'completed' || job.state === 'failed') return { changed: 0 };
        changes.finish(job, { state: 'failed', error: 'cancelled' });
        return { changed: 1 };
      }
      case 'drainJobs':
        return { changed: yield* changes.drain(operation.max) };
      case 'pauseJobs':
        this.isPaused = operation.isPaused;
        return {};
      case 'delete':
        return yield* this.#delete(operation.key, changes);
      case 'setSchedule':
        return this.#setSchedule(operation, changes);
      case 'deleteSchedule':
        return { changed: this.table.deleteSchedule(operation.id) ? 1 : 0 };
      case 'planSchedule': {
        const schedule = this.table.schedule(operation.id);
        if (schedule?.nextMs !== null || schedule.afterMs !== operation.afterMs) return { changed: 0 };
        if (operation.nextMs === null) this.table.deleteSchedule(schedule.id);
        else this.table.setSchedule({ ...schedule, nextMs: operation.nextMs });
        return { changed: 1 };
      }
      default:
        throw new CommandRejectedError('other-kind', 'a job queue has no such operation');
    }
  }

  /** Returns the ids that exist. Most often there are none, which takes less to send than the others. */
  *#add(jobs: readonly NewJob[], changes: JobChanges): Sliced<OperationResult> {
    const existing = new Set(jobs.filter(({ id }) => this.table.job(id) !== undefined));
    const added = existing.size === 0 ? jobs : jobs.filter((job) => !existing.has(job));
    const bytes = added.reduce((sum, job) => sum + sizeOfNew(job), 0);
    if (added.length > 0 && !changes.makeRoom({ size: added.length, bytes }))
      throw fullError(changes.context.limits);
    // A command may contain an id twice.
    const ids = added.length > 1 ? new Set<string>() : undefined;
    for (const job of added) {
      if (ids?.has(job.id) !== true) changes.add(job);
      ids?.add(job.id);
      if (changes.context.endsSlice()) yield;
    }
    return existing.size === 0 ? {} : { ids: [...existing].map(({ id }) => id) };
  }

  /** Adds the jobs of each call that has room. */
  *#addOfCalls(jobsOfCalls: readonly (readonly NewJob[])[], changes: JobChanges): Sliced<OperationResult> {
    const calls: OperationResult[] = [];
    for (const jobs of jobsOfCalls) {
      try {
        calls.push(yield* this.#add(jobs, changes));
      } catch (thrown) {
        if (!(thrown instanceof CommandRejectedError)) throw thrown;
        calls.push({ full: thrown.message });
      }
    }
    return { calls };
  }

  #completeAll(
    { worker, jobs }: Extract<JobOperation, { readonly type: 'completeJobs' }>,
    changes: JobChanges,
  ): OperationResult {
    for (const [id, token, result] of jobs) {
      const job = this.#find({ id, worker, token });
      if (job !== undefined) this.#complete(job, result, changes);
    }
    return {};
  }

  #complete(job: Job, result: Uint8Array | null, changes: JobChanges): OperationResult {
    const copy = result && this.table.copyOf(result);
    changes.finish(job, { state: 'completed', result: copy, error: null });
    return { changed: 1 };
  }

  #fail(
    { job: held, error, retryMs, failures }: Extract<JobOperation, { readonly type: 'failJob' }>,
    changes: JobChanges,
  ): OperationResult {
    const job = this.#held(held);
    const failed = { failures: job.failures + failures, error };
    if (retryMs === null) changes.finish(job, { ...failed, state: 'failed' });
    else
      changes.set(job, {
        ...job,
        ...failed,
        state: 'retrying',
        worker: null,
        sinceMs: changes.context.now + retryMs,
      });
    return { changed: 1 };
  }

  /** @throws {CommandRejectedError} when the worker has lost the job. */
  #held(held: HeldJob): Job {
    const job = this.#find(held);
    if (job !== undefined) return job;
    throw new CommandRejectedError(
      'lost',
      `job "${held.id}" no longer belongs to this attempt: another worker may have it`,
    );
  }

  /** Returns the job of an attempt, unless the worker has lost it. */
  #find(held: HeldJob): Job | undefined {
    const job = this.table.job(held.id);
    return job !== undefined && jobRulesForTests.isHeld(job, held) ? job : undefined;
  }

  #join(
    { worker: id, capacity, leaseMs, isNew }: Extract<JobOperation, { readonly type: 'joinWorker' }>,
    changes: JobChanges,
  ): OperationResult {
    const { at, by, changed } = changes.context;
    const before = this.table.worker(id);
    if (before === undefined && !isNew) return { changed: 0 };
    const { active, turn } = before ?? { active: 0, turn: this.table.next() };
    const worker: Worker = {
      id,
      capacity,
      leaseMs,
      leasedAt: at,
      turn,
      isLost: false,
      active,
      value: NO_VALUE,
      at: before?.at ?? at,
      by,
    };
    this.table.setWorker(worker);
    this.#suspected.clear();
    if (before === undefined || before.isLost) changed({ key: workerKey(id), before, after: worker });
    return { changed: 1 };
  }

  *#leave(
    { worker: id, unfinished }: Extract<JobOperation, { readonly type: 'leaveWorker' }>,
    changes: JobChanges,
  ): Sliced<OperationResult> {
    const worker = this.table.worker(id);
    if (worker === undefined || unfinished.length === 0) return yield* changes.endWorker(id, 0);
    this.table.setWorker({ ...worker, capacity: 0 });
    const kept = new Set(unfinished);
    for (const job of this.table.jobsOf(id)) {
      if (!kept.has(job.id))
        changes.set(job, { ...job, state: 'ready', worker: null, sinceMs: changes.context.now });
      if (changes.context.endsSlice()) yield;
    }
    return { changed: 1 };
  }

  *#retry(
    { id, max }: Extract<JobOperation, { readonly type: 'retryJobs' }>,
    changes: JobChanges,
  ): Sliced<OperationResult> {
    const one = id === null ? undefined : this.table.job(id);
    const failed = id === null ? this.table.jobsIn('failed').take(max) : one?.state === 'failed' ? [one] : [];
    let changed = 0;
    for (const job of failed) {
      const again = { ...job, failures: 0, stalls: 0, sinceMs: changes.context.now };
      changes.set(job, { ...again, state: changes.waitingState(job) });
      changed++;
      if (changes.context.endsSlice()) yield;
    }
    return { changed, left: this.table.count('failed') };
  }

  *#expire(
    { worker: id, at }: Extract<JobOperation, { readonly type: 'expireWorker' }>,
    changes: JobChanges,
  ): Sliced<OperationResult> {
    const worker = this.table.worker(id);
    if (worker?.leasedAt !== at) return { changed: 0 };
    // The node has probably failed. Its other workers get no more jobs until they renew their leases.
    for (const other of this.#suspected.has(worker.by) ? [] : this.table.workers())
      if (other.by === worker.by && other.id !== id) yield* this.#suspect(other, changes);
    this.#suspected.add(worker.by);
    return yield* changes.endWorker(id, 1);
  }

  /** Gives a worker no more jobs, because its process seems to have ended. */
  *#suspect(worker: Worker, changes: JobChanges): Sliced<OperationResult> {
    if (worker.active === 0) return yield* changes.endWorker(worker.id, 0);
    if (worker.isLost) return { changed: 0 };
    // The process may be alive and work on its jobs until its lease ends.
    const lost = { ...worker, isLost: true };
    this.table.setWorker(lost);
    changes.context.changed({ key: workerKey(worker.id), before: worker, after: lost });
    return { changed: 1 };
  }

  /** Deletes a job, or a worker whose process seems to have ended. */
  *#delete(key: SortKey, changes: JobChanges): Sliced<OperationResult> {
    const found = this.get(key);
    if (found === undefined) return { changed: 0 };
    if (!('order' in found)) return yield* this.#suspect(found, changes);
    if (found.state === 'active')
      throw new CommandRejectedError(
        'active',
        `job "${found.id}" is being processed: delete it when it has finished`,
      );
    changes.set(found, undefined);
    changes.unblock(found.key);
    return { changed: 1 };
  }

  #setSchedule(
    { job, cron, timeZone }: Extract<JobOperation, { readonly type: 'setSchedule' }>,
    { context: { at, by, now } }: JobChanges,
  ): OperationResult {
    const { id, value, priority = 0, key = null, attempts } = job;
    const before = this.table.schedule(id);
    if (before === undefined && this.table.scheduleCount >= SCHEDULES_MAX)
      throw new CommandRejectedError(
        'full',
        `the queue has ${SCHEDULES_MAX} schedules, which is the maximum`,
      );
    // Repeating the call, as each start of a program does, must not skip a job that is due.
    const isSame = before?.cron === cron && before.timeZone === timeZone;
    const { afterMs, nextMs } = isSame ? before : { afterMs: now, nextMs: null };
    const copy = this.table.copyOf(value);
    this.table.setSchedule({
      id,
      cron,
      timeZone,
      priority,
      key,
      attempts,
      afterMs,
      nextMs,
      value: copy,
      at,
      by,
    });
    return { changed: 1 };
  }
}
