import type { ApplyContext } from '@mosaik/groups';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Command, CommandOperation } from '../src/state/command.ts';
import { CollectionsInstance } from '../src/state/machine.ts';
import { captureState } from '../src/state/snapshot.ts';
import { withPauses } from './support/cluster.ts';

const value = new Uint8Array([1]);
const MANY = 1_000;
const RULES = {
  ...{ keepCompleted: 2, keepCompletedMs: 1_000, keepFailed: 2, keepFailedMs: 1_000 },
  ...{ maxStalls: 1, keyConcurrency: 2 * MANY, keyStarts: MANY, keyPeriodMs: 1_000 },
};
const WHEN_FULL = { map: 'reject', list: 'dropFirst', priorityQueue: 'evictMin', queue: 'reject' } as const;
type Kind = keyof typeof WHEN_FULL;

const range = (length: number): number[] => Array.from({ length }, (_, index) => index);
const commandOf = (operations: readonly object[]): Command => ({
  by: 'node',
  lineage: 'a',
  if: [],
  do: operations as CommandOperation[],
});
const create = (kind: Kind, maxEntries: number, version = 1) => {
  const limits = { version, maxEntries, maxBytes: 1e6, whenFull: WHEN_FULL[kind], jobs: RULES };
  return { in: kind, type: 'create', kind, limits, lineage: 'a', epoch: 0 };
};
const putAll = (count: number) => ({
  in: 'map',
  type: 'putAll',
  entries: range(count).map((key) => [key, value]),
});
const push = (count: number) => ({ in: 'list', type: 'push', values: range(count).map(() => value) });
const enqueue = (key: number) => ({
  in: 'priorityQueue',
  type: 'enqueue',
  key,
  priority: key,
  value,
  lease: { forMs: 5 },
});
const pushLarge = (bytes: number) => ({ ...push(1), values: [new Uint8Array(bytes)] });
const enqueueLarge = (key: number, bytes: number) => ({ ...enqueue(key), value: new Uint8Array(bytes) });
const take = (count: number) => ({ in: 'priorityQueue', type: 'takeMin', count });
const add = (count: number) => ({
  in: 'queue',
  type: 'addJobs',
  jobs: range(count).map((id) => ({ id: `${id}`, value, attempts: 1, key: 'k' })),
});
const addOfCalls = (count: number) => ({ in: 'queue', type: 'addJobsOfCalls', calls: [add(count).jobs, []] });
const join = (capacity: number) => ({
  in: 'queue',
  type: 'joinWorker',
  isNew: true,
  worker: 'w',
  capacity,
  leaseMs: 1e4,
  lease: {},
});
const pause = (isPaused: boolean) => ({ in: 'queue', type: 'pauseJobs', isPaused });
const leave = { in: 'queue', type: 'leaveWorker', worker: 'w', unfinished: [] };
const drain = (max: number) => ({ in: 'queue', type: 'drainJobs', max });
const cancel = (id: number) => ({ in: 'queue', type: 'cancelJob', id: `${id}` });
const retry = (max: number) => ({ in: 'queue', type: 'retryJobs', id: null, max });
const advance = { in: 'queue', type: 'advanceJobs' };

const later = create('queue', 10 * MANY, 2);
const keepFailed = { ...later, limits: { ...later.limits, jobs: { ...RULES, keepFailed: MANY } } };

function createMember(maxEntries: number) {
  const instance = new CollectionsInstance(1);
  const { state } = instance;
  const events: unknown[] = [];
  instance.onEvent = (event) => events.push(event.type === 'change' ? event.change.key : event.type);
  const contextAt = (now: number) => ({ sequence: state.at + 1, now }) as ApplyContext;
  const apply = (command: Command, now = 1_000) => instance.apply(command, contextAt(now));
  apply(commandOf(Object.keys(WHEN_FULL).map((kind) => create(kind as Kind, maxEntries))));
  Object.assign(state, { newLeases: [], touched: new Set() });
  return {
    apply,
    slices: (command: Command, now: number) => instance.applyInSlices(command, contextAt(now)),
    /** Returns everything that other code can observe. */
    observe: () =>
      JSON.stringify([
        Buffer.concat([...captureState(state)]).toString('hex'),
        events,
        state.newLeases,
        state.touched && [...state.touched],
      ]),
  };
}

function outcomeOf(work: () => unknown): unknown {
  try {
    return work();
  } catch (thrown) {
    return thrown;
  }
}

const WRITES: readonly ((count: number) => object)[] = [
  ...[putAll, push, enqueue, take, add, addOfCalls, join, drain, cancel, retry, () => leave],
  (count) => pause(count > 3),
  (count) => create('list', count + 1, count),
  (count) => ({ ...push(count), type: 'unshift' }),
  (count) => ({ in: 'map', type: 'addAll', keys: range(count) }),
  (count) => ({ in: 'map', type: 'deleteAll', keys: range(count) }),
  (id) => ({ in: 'queue', type: 'delete', key: `${id}` }),
  () => ({ in: 'priorityQueue', type: 'clear' }),
];

it('a command in slices has the same effect as in one step, and none before its last slice', () =>
  withPauses(async () => {
    const operation = fc.tuple(fc.constantFrom(...WRITES), fc.nat(7)).map(([write, count]) => write(count));
    const step = fc.tuple(
      fc.array(operation, { maxLength: 3 }),
      fc.array(fc.nat(9), { maxLength: 1 }),
      fc.integer({ min: 1, max: 5_000 }),
    );
    await fc.assert(
      fc.property(fc.array(step), (steps) => {
        const [direct, sliced] = [createMember(5), createMember(5)];
        for (const [operations, absent, now] of steps) {
          const command = { ...commandOf(operations), if: absent.map((key) => ({ in: 'map', key })) };
          const observed = new Set([sliced.observe()]);
          const outcome = outcomeOf(() => {
            for (const slices = sliced.slices(command, now)!; ; observed.add(sliced.observe())) {
              const { done, value: result } = slices.next();
              if (done === true) return result;
            }
          });
          expect(observed.size).toBe(1);
          expect(outcome).toEqual(outcomeOf(() => direct.apply(command, now)));
          expect(sliced.observe()).toBe(direct.observe());
        }
      }),
    );
  }));

it.each<[string, object[], object, number]>([
  ['resumes a queue', [pause(true), join(MANY), add(MANY)], pause(false), 1_000],
  ['adds a worker', [add(MANY)], join(MANY), 1_000],
  ['removes a worker', [add(MANY), join(MANY)], leave, 1_000],
  ['drains a queue', [add(MANY)], drain(MANY), 1_000],
  ['retries jobs', [keepFailed, add(MANY), ...range(MANY).map(cancel)], retry(MANY), 1_000],
  ['ends the period of a rate limit', [add(2 * MANY), join(MANY)], advance, 2_000],
  ['corrects the times of jobs', [add(MANY)], advance, 1],
  ['takes from a priority queue', range(MANY).map(enqueue), take(MANY), 1_000],
  [
    'evicts from a priority queue',
    [...range(MANY).map(enqueue), create('priorityQueue', 1, 2)],
    enqueue(0),
    1_000,
  ],
  ['evicts from a list', [push(MANY), create('list', 1, 2)], push(1), 1_000],
  [
    'replaces the small elements of a list by a large one',
    [push(MANY), pushLarge(960_000)],
    pushLarge(39_000),
    1_000,
  ],
  [
    'replaces the small entries of a priority queue by a large one',
    [...range(MANY).map(enqueue), enqueueLarge(MANY, 940_000)],
    enqueueLarge(MANY + 1, 59_000),
    1_000,
  ],
])(
  'a command that %s and changes 1,000 entries has slices, unlike the next small one',
  (_, earlier, operation, now) => {
    const member = createMember(10 * MANY);
    member.apply(commandOf(earlier));
    expect([...(member.slices(commandOf([operation]), now) ?? [])].length).toBeGreaterThan(10);
    expect(member.slices(commandOf([advance, push(1), take(1)]), now)).toBeUndefined();
  },
);

it('a large value that evicts few others is applied in place', () => {
  const member = createMember(10 * MANY);
  member.apply(commandOf(range(20).map(() => pushLarge(49_900))));
  expect(member.slices(commandOf([pushLarge(49_900)]), 1_000)).toBeUndefined();
});

it('a large value that replaces another one among small entries is applied in place', () => {
  const member = createMember(10 * MANY);
  const fill = [push(MANY), pushLarge(980_000), ...range(MANY).map(enqueue), enqueueLarge(MANY, 970_000)];
  member.apply(commandOf(fill));
  const replace = { in: 'list', type: 'replace', element: MANY, value: new Uint8Array(980_000) };
  expect(member.slices(commandOf([replace]), 1_000)).toBeUndefined();
  expect(member.slices(commandOf([enqueueLarge(MANY, 970_000)]), 1_000)).toBeUndefined();
});

it('a bulk write of 10,000 entries is applied in place, so that its map keeps its caches', () => {
  expect(createMember(10 * MANY).slices(commandOf([putAll(10 * MANY)]), 1_000)).toBeUndefined();
});

it.each<[string, object[]]>([
  ['12,000 entries of a map', [putAll(12 * MANY)]],
  ['12,000 keys to add', [{ in: 'map', type: 'addAll', keys: range(12 * MANY) }]],
  ['12,000 keys to delete', [{ in: 'map', type: 'deleteAll', keys: range(12 * MANY) }]],
  ['12,000 elements of a list', [push(12 * MANY)]],
  ['12,000 operations', range(12 * MANY).map(enqueue)],
  ['4,000 jobs', [add(4 * MANY)]],
  ['4,000 jobs of one call', [addOfCalls(4 * MANY)]],
])('a command that lists %s has slices', (_, operations) => {
  const slices = createMember(12 * MANY).slices(commandOf(operations), 1_000);
  expect([...(slices ?? [])].length).toBeGreaterThan(50);
});
