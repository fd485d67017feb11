import { createWorld } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { Counter, fn, list, lock, map, Network, once, priorityQueue, set, stream } from '../src/index.ts';

it('each call rejects an option that does not exist', async () => {
  const world = createWorld({ seed: 1, networkName: 'options' });
  await world.run(async () => {
    const transport = world.host('node').transport();
    await using _ = transport;
    await using node = await Network.create('options', { transport });
    const { collections } = node;
    const producer = node.streams.producer(stream<number>('data'));
    const consumer = node.streams.consumer(stream<number>('data'));
    const group = await node.groups.join({ key: 'k', machine: Counter });
    const scores = await collections.open(map<number>('scores'));
    const tags = await collections.open(set<string>('tags'));
    const lines = await collections.open(list<string>('lines'));
    const first = await collections.open(once<number>('first'));
    const jobs = await collections.open(priorityQueue<number>('jobs'));
    const mutex = await collections.open(lock('mutex'));
    // Not inferred from the calls, whose types reject it.
    const wrong = { signl: undefined as unknown, ifVersoin: 1 } as object;
    const calls: Record<string, () => unknown> = {
      send: () => producer.send(1, wrong),
      flushed: () => producer.flushed(wrong),
      receive: () => consumer.receive(wrong),
      batches: () => consumer.batches(wrong),
      records: () => consumer.records(wrong),
      online: () => consumer.when().online().wait(wrong),
      execute: () => group.execute({ add: 1 }, wrong),
      executeMany: () => group.executeMany([{ add: 1 }], wrong),
      feed: () => group.feed({ add: 1 }, wrong),
      query: () => group.query(null, 'weak', wrong),
      transferLeadership: () => group.transferLeadership(undefined, wrong),
      'group.close': () => group.close(wrong),
      'map.set': () => scores.set('a', 1, wrong),
      'map.delete': () => scores.delete('a', wrong),
      'map.compareAndSet': () => scores.compareAndSet('a', 1, 2, wrong),
      'map.update': () => scores.update('a', () => 1, wrong),
      'map.clear': () => scores.clear(wrong),
      'set.add': () => tags.add('a', wrong),
      'set.delete': () => tags.delete('a', wrong),
      'list.pop': () => lines.pop(wrong),
      'list.truncate': () => lines.truncate(0, wrong),
      'once.set': () => first.set(1, wrong),
      'once.value': () => first.value(wrong),
      'queue.put': () => jobs.put('a', 1, 1, wrong),
      'queue.takeMin': () => jobs.takeMin(wrong),
      'lock.acquire': () => mutex.acquire(wrong),
      changes: () => scores.changes(wrong),
      fresh: () => scores.fresh(wrong),
      call: () => node.functions.caller(fn<number, number>('f'))(1, wrong),
      replay: () => node.store.replay(stream('data'), wrong),
      open: () => collections.open(map('other'), wrong),
      backoff: () => node.streams.consumer(stream('data'), { backoff: { baseMs: 1, maxMs: 2, ...wrong } }),
      close: () => node.close(wrong),
    };
    const accepted: string[] = [];
    for (const [name, call] of Object.entries(calls)) {
      const rejection = await Promise.race([
        (async () => call())().then(
          () => 'accepted',
          (error) => error.message,
        ),
        world.sleep(100).then(() => 'waits'),
      ]);
      if (!String(rejection).includes('got ifVersoin')) accepted.push(`${name}: ${rejection}`);
    }
    expect(accepted).toEqual([]);
  });
  expect(world.errors).toEqual([]);
});

it.each([
  ['a name', 'orders', 'a string'],
  ['the definition of a collection', map('orders'), 'an object'],
])('streams and the store reject %s instead of a stream', async (_, given, got) => {
  const world = createWorld({ seed: 1, networkName: 'definitions' });
  await world.run(async () => {
    await using transport = world.host('node').transport();
    await using node = await Network.create('definitions', { transport });
    const wrong = given as never;
    const noStream = `definition must be a stream, such as stream("orders"), got ${got}`;
    expect(() => node.streams.producer(wrong)).toThrow(noStream);
    expect(() => node.streams.consumer(wrong)).toThrow(noStream);
    expect(() => node.store.replay(wrong)).toThrow(noStream);
    expect(() => node.store.view(wrong, wrong)).toThrow(noStream);
    await expect(node.store.retain(wrong, wrong)).rejects.toThrow(noStream);
  });
});
