import { createWorld } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { Counter, cell, fn, lock, map, Network, once, queue, stream } from '../src/index.ts';

/** Calls on closed collections fail after a moment, so that loops which ignore the error do not block the process. */
const RETRY_MS = 20;

/** Reads until the end, which a loop reaches without an error. */
async function loopOver(iterable: AsyncIterable<unknown>): Promise<string> {
  for await (const _ of iterable);
  return 'ended';
}

it('closing a node ends all its loops, and all waits reject with an error that states the reason', async () => {
  const world = createWorld({ seed: 1, networkName: 'closing' });
  await world.run(async () => {
    const transport = world.host('node').transport();
    await using _ = transport;
    const node = await Network.create('closing', { transport });
    const { streams, groups, collections, functions, discovery, store } = node;
    const Data = stream<number>('data');
    // No group that needs three members works with one.
    const alone = { key: 'k', machine: Counter, consensus: { founders: 3 } } as const;
    const group = await groups.join(alone);
    const scores = await collections.open(map<number>('scores'));
    const first = await collections.open(once<number>('first'));
    const mutex = await collections.open(lock('mutex'));
    await mutex.acquire();
    const watch = discovery.watch();

    const loops: Record<string, () => AsyncIterable<unknown>> = {
      consumer: () => streams.consumer(Data),
      batches: () => streams.consumer(Data).batches(),
      records: () => streams.consumer(Data).records(),
      replay: () => store.replay(Data),
      changes: () => scores.changes(),
      events: () => discovery.events(),
      catalog: () => watch,
      transitions: () => group.when().online().transitions(),
    };
    const producer = streams.producer(Data, { onlineWhen: (when) => when.minimumOf(99) });
    const consumer = streams.consumer(Data);
    const waits: Record<string, () => PromiseLike<unknown>> = {
      send: () => producer.send(1),
      receive: () => consumer.receive(),
      online: () => producer.when().online(),
      joined: () => node.when().joined(),
      execute: () => group.execute({ add: 1 }),
      query: () => group.query(null, 'strong'),
      elected: () => group.when().leaderElected(),
      join: () => groups.join({ ...alone, name: 'other', waitUntilCaughtUp: true }),
      open: () => collections.open(cell<number>('new'), { consensus: { founders: 3 } }),
      changed: () => scores.when().changed(),
      once: () => first.value(),
      lock: () => mutex.acquire(),
      call: () => functions.caller(fn<number, number>('missing'))(1),
      catalog: () => watch.until(({ size }) => size === 99),
    };
    const ends = new Map<string, unknown>();
    const start = (): void => {
      ends.clear();
      for (const [name, loop] of Object.entries(loops))
        void (async () => loopOver(loop()))().then(
          (end) => ends.set(`${name} loop`, end),
          (error) => ends.set(`${name} loop`, error.code),
        );
      for (const [name, wait] of Object.entries(waits))
        void (async () => await wait())().then(
          () => ends.set(name, 'resolved'),
          (error) => ends.set(name, error.code),
        );
    };
    const names = [...Object.keys(loops).map((name) => `${name} loop`), ...Object.keys(waits)];

    start();
    await world.sleep(1_000);
    expect([...ends]).toEqual([]);
    await node.close();
    await world.sleep(RETRY_MS);
    const codes: Record<string, string> = {
      execute: 'ERR_GROUP_CLOSED',
      query: 'ERR_GROUP_CLOSED',
      elected: 'ERR_GROUP_CLOSED',
      join: 'ERR_GROUP_CLOSED',
      call: 'ERR_CALL_ABORTED',
    };
    const expected = names.map((name) => [
      name,
      name.endsWith('loop') ? 'ended' : (codes[name] ?? 'ERR_CLOSED'),
    ]);
    expect(Object.fromEntries(ends)).toEqual(Object.fromEntries(expected));

    start();
    await world.sleep(RETRY_MS);
    expect(names.filter((name) => !ends.has(name))).toEqual([]);
    expect([...ends.values()]).not.toContain('resolved');
  });
  expect(world.errors).toEqual([]);
});

it('a second close() with a signal that has not fired lets running jobs write', async () => {
  const world = createWorld({ seed: 1, networkName: 'demo' });
  await world.run(async () => {
    const node = await Network.create('demo', { transport: world.host('a').transport() });
    const [scores, tasks] = [
      await node.collections.open(map('scores')),
      await node.queues.open(queue('tasks')),
    ];
    const written = Promise.withResolvers<unknown>();
    const worker = tasks.work(() => {
      written.resolve(world.sleep(1_000).then(() => scores.set('ann', 1)));
      return written.promise.then(() => {});
    });
    await tasks.add('one');
    await world.until(() => worker.active === 1);
    await Promise.all([node.close(), node.close({ signal: new AbortController().signal }), written.promise]);
  });
});
