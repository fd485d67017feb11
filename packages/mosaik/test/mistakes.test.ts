/** Mistakes of a program that would lose or change stored data without an error. */
import { setLogSink } from '@mosaik/primitives';
import { simulated } from '@mosaik/raft-log/simulated';
import { sqlite } from '@mosaik/raft-log/sqlite';
import { LogDisk } from '@mosaik/store/simulated';
import { createDisk, createWorld, type World } from '@mosaik/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import {
  type Cursor,
  cell,
  fn,
  machine,
  map,
  Network,
  processOnce,
  queue,
  space,
  stream,
} from '../src/index.ts';
import { memory } from '../src/store.ts';

interface Count {
  count: number;
}

const Numbers = stream<number>('numbers');

const bytesOf = ({ count }: Count): Uint8Array => Uint8Array.of(count);
const plain = {
  signature: 'counter',
  initial: (): Count => ({ count: 0 }),
  apply: (state: Count, added: number) => (state.count += added),
  snapshot: (state: Count): Iterable<Uint8Array> => [bytesOf(state)],
  restore: async (chunks: AsyncIterable<Uint8Array>) => ({
    count: (await Array.fromAsync(chunks)).at(-1)?.[0] ?? 0,
  }),
};

/** Reads the state after several turns of the event loop. */
function* lateChunks(state: Count): Generator<Uint8Array> {
  for (let index = 0; index < 8; index++) yield new Uint8Array(1024 * 1024);
  yield bytesOf(state);
}

/** Returns a node, and a function that joins a counter on its disk with a changed definition. */
async function start(world: World, snapshotEvery: number) {
  const host = world.host('node');
  const storage = simulated(createDisk(host, { runtime: world.runtime }));
  const node = await Network.create('demo', { transport: host.transport() });
  const consensus = { founders: 1, snapshotEvery, retainEntries: 1 };
  const join = (changes: object = {}) =>
    node.groups.join({ key: 'counter', machine: machine({ ...plain, ...changes }), storage, consensus });
  return { node, join };
}

function run(
  test: (started: Awaited<ReturnType<typeof start>>, world: World) => Promise<void>,
  snapshotEvery = 5,
): Promise<void> {
  const world = createWorld({ seed: 1, networkName: 'demo' });
  return world.run(async () => test(await start(world, snapshotEvery), world));
}

describe('the snapshot of a state machine', () => {
  it.each([
    ['is a generator function', lateChunks],
    ['returns a generator', (state: Count) => lateChunks(state)],
    ['returns another iterator', (state: Count) => lateChunks(state).map((chunk) => chunk)],
  ])('contains no later command if the function %s', { tags: 'slow' }, (_, snapshot) =>
    run(async ({ join }) => {
      const group = await join({ snapshot });
      for (let index = 0; index < 22; index++) await group.execute(1);
      await group.close();
      expect(await (await join()).execute(0)).toMatchObject({ result: 22 });
    }),
  );

  it('may end with an empty chunk that restore does not read', () =>
    run(async ({ join }, world) => {
      const functions = {
        snapshot: (state: Count) => [bytesOf(state), new Uint8Array(0)],
        async restore(chunks: AsyncIterable<Uint8Array>) {
          const { value } = await chunks[Symbol.asyncIterator]().next();
          return { count: value[0] };
        },
      };
      const group = await join(functions);
      for (let index = 0; index < 12; index++) await group.execute(1).then(() => world.sleep(100));
      await group.close();
      expect(await (await join(functions)).execute(0)).toMatchObject({ result: 12 });
    }));

  it('is refused if it is an async generator function', () => {
    async function* snapshot(state: Count): AsyncGenerator<Uint8Array> {
      yield bytesOf(state);
    }
    expect(() => machine({ ...plain, snapshot })).toThrow('snapshot must read the state when it is called');
  });

  it.each([
    ['bytes instead of chunks', bytesOf],
    ['nothing', () => {}],
    [
      'its chunks from a generator',
      function* (state: Count) {
        yield* [];
        return [bytesOf(state)];
      },
    ],
  ])('does not replace the log if it returns %s', (_, snapshot) =>
    run(async ({ join }, world) => {
      const group = await join({ snapshot });
      await expect(async () => {
        for (let index = 0; index < 20; index++) await group.execute(1).then(() => world.sleep(100));
      }).rejects.toThrow('snapshot must');
      await group.close();
      expect((await (await join()).execute(0)).result).toBeGreaterThan(0);
    }),
  );

  it.each([
    ['returns nothing', async (chunks: AsyncIterable<Uint8Array>) => void (await Array.fromAsync(chunks))],
    ['does not read it', async () => plain.initial()],
  ])('is kept if restore %s', (_, restore) =>
    run(async ({ join }, world) => {
      const group = await join();
      for (let index = 0; index < 12; index++) await group.execute(1).then(() => world.sleep(100));
      await group.close();
      await expect(join({ restore })).rejects.toThrow('restore must');
      expect(await (await join()).execute(0)).toMatchObject({ result: 12 });
    }),
  );
});

it('a member reports once that a stricter schema refuses commands of its log', () =>
  run(async ({ join }) => {
    const alerts: string[] = [];
    onTestFinished(setLogSink(({ message }) => void alerts.push(message)));
    const group = await join();
    for (const added of [1, 2]) await group.execute(added);
    await group.close();
    const validate = (value: number) => (value >= 3 ? { value } : { issues: [{ message: 'too small' }] });
    await (await join({ command: { '~standard': { version: 1, vendor: 'test', validate } } })).execute(3);
    expect(alerts).toEqual([expect.stringContaining('was skipped')]);
  }, 1_000));

it('a view fails if apply returns nothing', () =>
  run(async ({ node: { store, streams } }, world) => {
    await store.retain(Numbers, { storage: new LogDisk().mount(world.runtime) });
    await streams.producer(Numbers).send(1);
    const view = store.view(Numbers, {
      name: 'sum',
      version: 1,
      initial: () => 0,
      apply: () => undefined as never,
    });
    await expect(view.when().caughtUp().wait()).rejects.toThrow('apply must return the state');
  }));

it('a view calls apply as a method of its options', () =>
  run(async ({ node: { store, streams } }, world) => {
    await store.retain(Numbers, { storage: new LogDisk().mount(world.runtime) });
    await streams.producer(Numbers).send(1);
    const view = store.view(Numbers, {
      name: 'sum',
      version: 1,
      initial: () => 10,
      apply(_: number, added): number {
        return this.initial() + added;
      },
    });
    await view.when().caughtUp();
    expect(view.state).toBe(11);
  }));

it.each(['the start', 'an old cursor'])('processOnce refuses a replay that always begins at %s', (start) =>
  run(async ({ node: { store, streams, collections } }, world) => {
    await store.retain(Numbers, { storage: new LogDisk().mount(world.runtime) });
    const producer = streams.producer(Numbers);
    await producer.send(1);
    await using first = store.replay(Numbers);
    await first.batches().next();
    const from = start === 'the start' ? 'start' : first.cursor;
    if (from !== 'start') await producer.send(1);
    const sums = await collections.open(
      space('sums', { sum: cell<number>('sum'), cursor: cell<Cursor>('cursor') }),
    );
    const add = (signal?: AbortSignal): Promise<void> =>
      processOnce(
        () => store.replay(Numbers, { from }),
        sums,
        (_, { sum }) => sum.set((sum.get() ?? 0) + 1),
        { signal },
      );
    const stop = new AbortController();
    await Promise.all([add(stop.signal), world.until(() => sums.sum.get() === 1).then(() => stop.abort())]);
    await expect(add()).rejects.toMatchObject({ argument: 'replay' });
    expect(sums.sum.get()).toBe(1);
  }),
);

/** A value as it comes from an environment variable. */
const FALSE = 'false' as never;

it.each<[string, (node: Network) => unknown]>([
  ['mirror', (node) => node.store.retain(Numbers, { storage: memory(), mirror: FALSE })],
  ['isMoved', () => sqlite('log.db', { isMoved: FALSE })],
  ['idempotent', () => fn('pay', { idempotent: FALSE })],
  ['disconnectLagging', (node) => node.streams.producer(Numbers, { disconnectLagging: FALSE })],
  ['found', (node) => node.groups.join({ key: 'count', machine: machine(plain), found: FALSE })],
  ['mustExist', (node) => node.collections.open(map('scores'), { mustExist: FALSE })],
  ['forGood', async (node) => (await node.collections.open(map('scores'))).close({ forGood: FALSE })],
  [
    'whileAlive',
    async (node) => (await node.collections.open(map('scores'))).set('a', 1, { whileAlive: FALSE }),
  ],
  ['ifAbsent', async (node) => (await node.collections.open(map('scores'))).set('a', 1, { ifAbsent: FALSE })],
  ['reverse', async (node) => (await node.collections.open(map('scores'))).entries({ reverse: FALSE })],
  ['state', async (node) => (await node.queues.open(queue('tasks'))).jobs({ state: FALSE })],
])("the option %s refuses the string 'false'", (argument, use) =>
  run(({ node }) => expect((async () => use(node))()).rejects.toMatchObject({ argument })),
);
