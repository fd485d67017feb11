import { describe, expect, it, vi } from 'vitest';
import type { CommandOperation } from '../src/state/command.ts';
import { GroupState, type StoredCollection } from '../src/state/group-state.ts';
import { nextDueMs } from '../src/state/jobs/due-work.ts';
import type { JobRules } from '../src/state/jobs/job.ts';
import type { JobStore } from '../src/state/jobs/job-store.ts';

const RULES: JobRules = {
  ...{ keepCompleted: 10_000, keepCompletedMs: 1_000, keepFailed: 10, keepFailedMs: 3_600_000 },
  ...{ maxStalls: 1, keyConcurrency: 10, keyStarts: 3, keyPeriodMs: 1_000 },
};
const JOB = { value: new Uint8Array([1]), priority: 0, attempts: 1, delayMs: 0, key: null };

const idsOf = (name: string, length: number): string[] =>
  Array.from({ length }, (_, index) => `${name} ${index}`);

/** Creates a queue. `apply` returns the log position of its command. */
function createQueue() {
  const state = new GroupState();
  const apply = (operation: CommandOperation, nowMs: number): number =>
    state.apply({ by: 'node', if: [], do: [operation] }, state.at + 1, () => {}, nowMs).at;
  const limits = { version: 1, maxEntries: 1e4, maxBytes: 1e6, whenFull: 'reject', jobs: RULES } as const;
  apply({ in: 'q', type: 'create', kind: 'queue', limits, lineage: 'a', epoch: 0 }, 1_000);
  const store = (state.collections.get('q') as StoredCollection).store as JobStore;
  const join = (capacity: number, nowMs: number): number =>
    apply(
      { in: 'q', type: 'joinWorker', isNew: true, worker: 'w', capacity, leaseMs: 1e4, lease: {} },
      nowMs,
    );
  /** Sends the commands that the `JobKeeper` would send. */
  const advance = (nowMs: number): void => {
    while (nextDueMs(store.table, RULES, nowMs) <= nowMs) apply({ in: 'q', type: 'advanceJobs' }, nowMs);
  };
  return { table: store.table, apply, join, advance };
}

it('a queue deletes surplus failed jobs that a backlog of expired jobs has delayed', () => {
  const { table, apply, join, advance } = createQueue();
  const [completed, failed] = [idsOf('completed', 1_000), idsOf('failed', 600)];
  apply({ in: 'q', type: 'addJobs', jobs: [...completed, ...failed].map((id) => ({ ...JOB, id })) }, 1_000);
  join(1_000, 1_000);
  const jobs = completed.map((id) => [id, table.job(id)?.token as number, null] as const);
  apply({ in: 'q', type: 'completeJobs', worker: 'w', jobs }, 1_000);
  for (const id of failed.slice(0, 300)) apply({ in: 'q', type: 'cancelJob', id }, 2_000);
  advance(2_000);
  expect([table.count('completed'), table.count('failed')]).toEqual([0, RULES.keepFailed]);
});

it('jobs of a key keep their order if its period ends together with those of hundreds of other keys', () => {
  const { table, apply, join, advance } = createQueue();
  const add = (ids: readonly string[], nowMs: number): number =>
    apply({ in: 'q', type: 'addJobs', jobs: ids.map((id) => ({ ...JOB, id, key: 'z' })) }, nowMs);
  const others = idsOf('key', 600).map((key) => ({ ...JOB, id: key, key }));
  join(others.length + 2, 1_000);
  apply({ in: 'q', type: 'addJobs', jobs: others }, 1_000);
  add(['first', 'second', 'ready', 'blocked'], 1_000);
  join(1_000, 2_000);
  add(['later'], 2_000);
  advance(2_000);
  expect(['blocked', 'later'].map((id) => table.job(id)?.state)).toEqual(['active', 'active']);
});

describe('the expiry of the busy workers of one node', () => {
  function createWorkers(count: number) {
    const { table, apply } = createQueue();
    const ids = idsOf('worker', count);
    const renew = (worker: string): number =>
      apply(
        { in: 'q', type: 'joinWorker', isNew: true, worker, capacity: 1, leaseMs: 1e4, lease: {} },
        1_000,
      );
    const expire = (worker: string): number =>
      apply({ in: 'q', type: 'expireWorker', worker, at: table.worker(worker)?.leasedAt as number }, 1_000);
    apply({ in: 'q', type: 'addJobs', jobs: ids.map((id) => ({ ...JOB, id })) }, 1_000);
    for (const id of ids) renew(id);
    return { table, ids, renew, expire };
  }

  it('searches for its other workers only once', () => {
    const { table, ids, expire } = createWorkers(100);
    using searches = vi.spyOn(table, 'workers');
    for (const id of ids) expire(id);
    expect([table.count('ready'), searches.mock.calls.length]).toEqual([100, 1]);
  });

  it('marks a worker as lost again after its renewal', () => {
    const { table, renew, expire } = createWorkers(3);
    expire('worker 0');
    renew('worker 1');
    expect(table.worker('worker 1')?.isLost).toBe(false);
    expire('worker 2');
    expect(table.worker('worker 1')?.isLost).toBe(true);
  });
});
