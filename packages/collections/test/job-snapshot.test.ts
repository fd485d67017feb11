import { expect, it } from 'vitest';
import { type CommandOperation, commandCodec } from '../src/state/command.ts';
import { GroupState, type StoredCollection } from '../src/state/group-state.ts';
import type { JobStore } from '../src/state/jobs/job-store.ts';
import { captureState, restoreState } from '../src/state/snapshot.ts';

const rules = {
  ...{ keepCompleted: 10, keepCompletedMs: 1_000, keepFailed: 10, keepFailedMs: 1_000 },
  ...{ maxStalls: 1, keyConcurrency: 1, keyStarts: 1, keyPeriodMs: 1_000 },
};
const limits = { version: 1, maxEntries: 10, maxBytes: 1_000, whenFull: 'reject', jobs: rules } as const;
const job = { value: new Uint8Array([1]), priority: 0, attempts: 1, delayMs: 0 };

/** Yields the chunks of a snapshot, as a member receives them. */
async function* received(state: GroupState): AsyncGenerator<Uint8Array> {
  yield* captureState(state);
}

it('a snapshot contains the jobs, workers, keys and schedules of a queue', async () => {
  const state = new GroupState();
  const operations: CommandOperation[] = [
    { in: 'q', type: 'create', kind: 'queue', limits, lineage: 'a', epoch: 0 },
    { in: 'q', type: 'joinWorker', isNew: true, worker: 'w', capacity: 1, leaseMs: 1_000, lease: {} },
    { in: 'q', type: 'addJobs', jobs: ['a', 'b', 'c'].map((id) => ({ ...job, id, key: 'k' })) },
    { in: 'q', type: 'setSchedule', job: { ...job, id: 's', key: null }, cron: '* * * * *', timeZone: null },
  ];
  operations.forEach((operation, index) => {
    state.apply({ by: `node ${index}`, if: [], do: [operation] }, index + 1, () => {}, 1_000);
  });
  const restored = await restoreState(received(state));
  const rowsOf = ({ collections }: GroupState) => [...(collections.get('q')?.store.rows() ?? [])];
  expect(rowsOf(restored)).toEqual(rowsOf(state));
  expect(rowsOf(restored).map(([type]) => type)).toEqual([
    'queue',
    'worker',
    'key',
    'schedule',
    'job',
    'job',
    'job',
  ]);
});

it('a job cannot exceed the limit of its queue with a long key or trace context', () => {
  const create: CommandOperation = { in: 'q', type: 'create', kind: 'queue', limits, lineage: 'a', epoch: 0 };
  const add = (more: object): CommandOperation => ({
    in: 'q',
    type: 'addJobs',
    jobs: [{ ...job, id: 'a', key: null, ...more }],
  });
  const state = new GroupState();
  const apply = (operation: CommandOperation) =>
    state.apply({ by: 'node', if: [], do: [operation] }, 1, () => {}, 1_000);
  apply(create);
  expect(() => apply(add({ key: 'k'.repeat(1_000) }))).toThrow('no room');
  const decode = (bytes: number) => () =>
    commandCodec.decode(
      commandCodec.encode({ by: 'node', if: [], do: [add({ trace: new Uint8Array(bytes) })] }) as Uint8Array,
    );
  expect(decode(25)).not.toThrow();
  expect(decode(26)).toThrow();
});

it('a job of a lost worker becomes ready again, also if the clock was corrected in the meantime', () => {
  const state = new GroupState();
  let at = 0;
  const apply = (operation: CommandOperation, now: number) =>
    state.apply({ by: 'node', if: [], do: [operation] }, ++at, () => {}, now);
  apply({ in: 'q', type: 'create', kind: 'queue', limits, lineage: 'a', epoch: 0 }, 90_000);
  apply(
    { in: 'q', type: 'joinWorker', isNew: true, worker: 'w', capacity: 1, leaseMs: 1_000, lease: {} },
    90_000,
  );
  apply({ in: 'q', type: 'addJobs', jobs: [{ ...job, id: 'a', key: null }] }, 90_000);
  apply({ in: 'q', type: 'delete', key: ['worker', 'w'] }, 90_000);
  apply({ in: 'q', type: 'advanceJobs' }, 1_000);
  apply({ in: 'q', type: 'expireWorker', worker: 'w', at: 3 }, 2_000);
  expect(state.collections.get('q')?.store.get('a')).toMatchObject({ state: 'ready', worker: null });
});

it('a stored log in which one command assigns thousands of jobs completes them again when it is replayed', () => {
  const ids = Array.from({ length: 2_500 }, (_, index) => `job ${index}`);
  const large = { ...limits, maxEntries: 10_000, maxBytes: 1_000_000 };
  const operations: CommandOperation[] = [
    { in: 'q', type: 'create', kind: 'queue', limits: large, lineage: 'a', epoch: 0 },
    { in: 'q', type: 'addJobs', jobs: ids.map((id) => ({ ...job, id, key: null })) },
    { in: 'q', type: 'joinWorker', isNew: true, worker: 'w', capacity: 2_500, leaseMs: 1_000, lease: {} },
    // Without a time, the token is the position of the command that has assigned the job.
    { in: 'q', type: 'completeJobs', worker: 'w', jobs: ids.map((id) => [id, 3, null]) },
  ];
  const state = new GroupState();
  for (const [index, operation] of operations.entries())
    state.apply({ by: 'node', if: [], do: [operation] }, index + 1);
  const { table } = (state.collections.get('q') as StoredCollection).store as JobStore;
  expect([table.count('ready'), table.count('active')]).toEqual([0, 0]);
});

it('a log entry with many commands starts only a part of a backlog of due jobs, and keeps the retention', () => {
  const state = new GroupState();
  const apply = (operation: CommandOperation, now: number) =>
    state.apply({ by: 'node', if: [], do: [operation] }, 1, () => {}, now);
  const large = { ...limits, maxEntries: 10_000, maxBytes: 1_000_000 };
  const ids = Array.from({ length: 5_000 }, (_, index) => `job ${index}`);
  apply({ in: 'q', type: 'create', kind: 'queue', limits: large, lineage: 'a', epoch: 0 }, 1_000);
  apply({ in: 'q', type: 'addJobs', jobs: ids.map((id) => ({ ...job, id, key: null, delayMs: 5 })) }, 1_000);
  const { table } = (state.collections.get('q') as StoredCollection).store as JobStore;
  for (const id of ids.slice(0, 100)) apply({ in: 'q', type: 'cancelJob', id }, 2_000);
  expect(table.count('delayed')).toBeGreaterThan(4_500);
  expect(table.count('failed')).toBe(rules.keepFailed);
  for (let count = 0; count < 20; count++) apply({ in: 'q', type: 'advanceJobs' }, 2_000);
  expect(table.count('ready')).toBe(4_900);
});
