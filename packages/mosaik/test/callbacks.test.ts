/** Functions of a program that throw unusual values, are asynchronous, or change their arguments. An unhandled rejection fails the test run. */
import { createWatch, setLogSink } from '@mosaik/primitives';
import { simulated } from '@mosaik/raft-log/simulated';
import { LogDisk } from '@mosaik/store/simulated';
import { createDisk, createWorld, type Host, type World } from '@mosaik/testing';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  CommandRejectedError,
  type Cursor,
  cell,
  fn,
  machine,
  map,
  Network,
  processOnce,
  space,
  stream,
} from '../src/index.ts';

const Numbers = stream<{ n: number }>('numbers');
const Sums = space('sums', { sum: cell<number>('sum'), cursor: cell<Cursor>('cursor') });
const NOT_SYNCHRONOUS = { code: 'ERR_INVALID_ARGUMENT', message: expect.stringContaining('synchronous') };

const rejecting = (): never => Promise.reject(new Error('a mistake of the program')) as never;

/** Runs a test with one simulated node. `logged` receives the messages of its log. */
function withNode(
  test: (node: Network, world: World, logged: readonly string[]) => Promise<void>,
): Promise<void> {
  const logged: string[] = [];
  onTestFinished(setLogSink(({ message }) => void logged.push(message)));
  const world = createWorld({ seed: 1, networkName: 'demo' });
  return world.run(async () => {
    await using node = await Network.create('demo', { transport: world.host('node').transport() });
    await test(node, world, logged);
  });
}

it('processOnce refuses a generator function, and keeps its position', () =>
  withNode(async ({ streams, store, collections }, world) => {
    await store.retain(Numbers, { storage: new LogDisk().mount(world.runtime) });
    await streams.producer(Numbers).send({ n: 1 });
    const sums = await collections.open(Sums);
    const processing = processOnce(
      (from) => store.replay(Numbers, { from }),
      sums,
      function* (_, { sum }) {
        yield sum.set(1);
      },
    );
    await expect(processing).rejects.toThrow('one that returns a generator');
    expect(sums.cursor.get()).toBeUndefined();
  }));

describe('an asynchronous function', () => {
  it('is refused by processOnce, which keeps its position', () =>
    withNode(async ({ streams, store, collections }, world) => {
      await store.retain(Numbers, { storage: new LogDisk().mount(world.runtime) });
      await streams.producer(Numbers).send({ n: 1 });
      const sums = await collections.open(Sums);
      const processing = processOnce(
        (from) => store.replay(Numbers, { from }),
        sums,
        // biome-ignore lint/nursery/noMisusedPromises: the mistake that is tested.
        async (_, { sum }) => sum.set(await Promise.resolve(1)),
      );
      await expect(processing).rejects.toMatchObject(NOT_SYNCHRONOUS);
      expect(sums.cursor.get()).toBeUndefined();
    }));

  it('is refused by transact, update and until', () =>
    withNode(async ({ collections }) => {
      const sums = await collections.open(Sums);
      const counts = await collections.open(map<number>('counts'));
      await expect(sums.transact(rejecting)).rejects.toMatchObject(NOT_SYNCHRONOUS);
      await expect(counts.update('a', rejecting)).rejects.toMatchObject(NOT_SYNCHRONOUS);
      await expect(createWatch(0).until(rejecting)).rejects.toMatchObject(NOT_SYNCHRONOUS);
    }));

  it('has its rejection logged if it is a listener or handles errors', () =>
    withNode(async ({ functions }, world, logged) => {
      const watch = createWatch(0);
      watch.subscribe(rejecting);
      watch.set(1);
      const Work = fn<number, number>('work');
      functions.handler(Work, rejecting, { onError: rejecting });
      await expect(functions.caller(Work)(1)).rejects.toMatchObject({ code: 'ERR_CALL_FAILED' });
      await world.until(() => logged.filter((message) => message.includes('has thrown')).length === 2);
    }));
});

it.each([
  ['throws', () => JSON.parse('{')],
  ['rejects', rejecting],
])('a log sink that %s does not stop a group, and its lines go to standard error', (_, sink) =>
  withNode(async ({ collections }, world) => {
    const printed = vi.spyOn(console, 'error').mockImplementation(() => {});
    onTestFinished(() => printed.mockRestore());
    onTestFinished(setLogSink(sink));
    const counts = await collections.open(map<number>('counts'));
    counts
      .when()
      .changed()
      .subscribe(() => JSON.parse('{'));
    for (const count of [1, 2]) await counts.set('a', count);
    await world.until(() => printed.mock.calls.length > 0);
    expect(printed.mock.calls).toEqual([
      [expect.stringMatching(/a listener has thrown.*the log sink has failed/s)],
    ]);
  }),
);

it('a migration that returns nothing keeps the previous version and its state', () =>
  withNode(async ({ groups }, world) => {
    const counter = {
      signature: 'counter',
      initial: () => ({ count: 0 }),
      apply: (state: { count: number }, added: number) => (state.count += added),
    };
    const first = machine(counter);
    const second = machine({
      ...counter,
      version: 2,
      upgrade: { from: first, migrate: () => undefined as never },
    });
    const storage = simulated(createDisk(world.hosts[0] as Host, { runtime: world.runtime }));
    const before = await groups.join({ key: 'counter', machine: first, storage, consensus: { founders: 1 } });
    await before.execute(5);
    await before.close();
    const after = await groups.join({ key: 'counter', machine: second, storage, consensus: { founders: 1 } });
    await world.sleep(30_000);
    expect(after.when().upgraded().isMet).toBe(false);
    expect(await after.execute(1)).toMatchObject({ result: 6 });
  }));

it('a write to a transaction that is over throws', () =>
  withNode(async ({ collections }) => {
    const sums = await collections.open(Sums);
    const { value: late } = await sums.transact(({ sum }) => sum);
    expect(() => late.set(1)).toThrow('the transaction is over');
  }));

it.each([
  ['an object without a prototype', () => Object.create(null)],
  ['an error whose message is an object', () => Object.assign(new Error('no'), { message: { toString: 1 } })],
  ['a rejection with a number as its reason', () => new CommandRejectedError(404 as never)],
  [
    'a rejection whose message was removed',
    () => Object.assign(new CommandRejectedError('no'), { message: null }),
  ],
])('a state machine that throws %s fails only that command', (_, create) =>
  withNode(async ({ groups }) => {
    const faulty = machine({
      signature: 'faulty',
      initial: () => ({}),
      apply(_state, command: string) {
        if (command === 'throw') throw create();
        return command;
      },
    });
    const group = await groups.join({ key: 'faulty', machine: faulty });
    await expect(group.execute('throw')).rejects.toMatchObject({ code: 'ERR_COMMAND_FAILED' });
    expect(await group.execute('next')).toMatchObject({ result: 'next' });
  }),
);

it('a consumer keeps its criteria although the program changes them, and is offline when it is closed', () =>
  withNode(async ({ streams }) => {
    const criteria = { n: 1 };
    const consumer = streams.consumer(Numbers, { criteria });
    criteria.n = 2;
    const producer = streams.producer(Numbers);
    await consumer.when().online();
    await producer.sendMany([{ n: 2 }, { n: 1 }]);
    expect(await consumer.receive()).toEqual({ n: 1 });
    await consumer.close();
    expect([consumer.producers, consumer.when().online().isMet, consumer.stats.datums]).toEqual([
      [],
      false,
      1,
    ]);
  }));

it('a node whose finder fails at the start stops searching', async () => {
  const world = createWorld({ seed: 1, networkName: 'demo' });
  await world.run(async () => {
    let searches = 0;
    const find = async function* (): AsyncGenerator<never> {
      searches++;
      yield* [];
    };
    const announce = (): never => {
      throw new Error('the registry is down');
    };
    const finders = [
      { name: 'works', find },
      { name: 'fails', find, announce },
    ];
    const created = Network.create('demo', { transport: world.host('node').transport(), find: finders });
    await expect(created).rejects.toThrow('the registry is down');
    const before = searches;
    await world.sleep(600_000);
    expect(searches).toBe(before);
  });
});
