import { ITEMS_PER_TURN, type Runtime, yieldNow } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import {
  type Epoch,
  type Producer,
  ProducerClosedError,
  type ProducerOptions,
  stream,
} from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';
import { flood, gapsOf, type Item, numbersOf, range, readAll } from '../support/traffic.ts';

const ONLINE: ProducerOptions<Item> = { onlineWhen: (subscribed) => subscribed.minimumOf(0) };
const sentBy = (producers: readonly Producer<Item>[]): number =>
  producers.reduce((sum, { stats }) => sum + stats.datums, 0);
const definitions = range(0, ITEMS_PER_TURN + 8).map((index) => stream<Item>(`customer.${index}`));

it('a node closes many streams over several turns, rejects new data at once, and delivers accepted data', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
    const producers = definitions.map((definition) => producerNode.streams.producer(definition));
    const seen = definitions.map((definition) => readAll(consumerNode.streams.consumer(definition)));
    await Promise.all(producers.map((producer) => producer.when().online().wait()));
    const waiting = producerNode.streams.producer(stream<Item>('offline')).send({ n: 0 });
    for (const producer of producers) producer.trySend({ n: 0 });

    const closed = producerNode.streams.close();
    for (const producer of producers) expect(() => producer.trySend({ n: 1 })).toThrow(ProducerClosedError);
    await expect(waiting).rejects.toThrow(ProducerClosedError);
    expect(producerNode.streams.producers).toHaveLength(producers.length + 1 - ITEMS_PER_TURN);
    await closed;
    await world.until(() => seen.every(({ length }) => length > 0));
    expect(seen.map(numbersOf)).toEqual(definitions.map(() => [0]));
    expect(seen.flatMap(gapsOf)).toEqual([]);
  }));

/** Counts calls in each turn of the event loop. */
function turnCounter(runtime: Runtime): { readonly counts: number[]; readonly count: () => void } {
  const counts = [0];
  const count = (): void => {
    counts.push((counts.pop() ?? 0) + 1);
    if (counts.at(-1) === 1) runtime.yieldTo(() => counts.push(0));
  };
  return { counts, count };
}

it('a node evaluates its consumers over several turns when a producer appears', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
    const { counts, count } = turnCounter(consumerNode.host.runtime);
    const asked = new Set<number>();
    const Items = stream<Item>('items');
    for (const index of range(0, 4 * ITEMS_PER_TURN)) {
      const subscribeIf = (): boolean => {
        asked.add(index);
        count();
        return false;
      };
      consumerNode.streams.consumer(Items, { subscribeIf });
    }
    await world.sleep(100);
    producerNode.streams.producer(Items);
    await world.until(() => asked.size === 4 * ITEMS_PER_TURN);
    expect(Math.max(...counts)).toBe(ITEMS_PER_TURN);
  }));

it('a loop that sends large datums to many streams lets other events run after 1 MiB', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
    const texts = definitions.map(({ name }) => stream<string>(name));
    const producers = texts.map((definition) => producerNode.streams.producer(definition));
    for (const definition of texts) consumerNode.streams.consumer(definition);
    await Promise.all(producers.map((producer) => producer.when().online().wait()));
    const { counts, count } = turnCounter(producerNode.host.runtime);
    for (const _ of range(0, 10))
      for (const producer of producers) {
        count();
        await producer.send('x'.repeat(4_096));
      }
    expect(Math.max(...counts)).toBeLessThanOrEqual(256);
  }));

it('many producers that send without pause let other events run after 4,096 datums', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
    const producers = definitions.map((definition) => producerNode.streams.producer(definition));
    for (const definition of definitions) readAll(consumerNode.streams.consumer(definition));
    await Promise.all(producers.map((producer) => producer.when().online().wait()));
    const { counts, count } = turnCounter(producerNode.host.runtime);
    await Promise.all(
      producers.map(async (producer) => {
        for (const n of range(0, 200)) {
          count();
          await producer.send({ n });
        }
      }),
    );
    // Each producer may exceed the limit by the datum with which it learns of it.
    expect(Math.max(...counts)).toBeLessThanOrEqual(4_096 + producers.length);
  }));

it.each([1_000, 65_000])(
  'many producers with datums of %i bytes take turns, with about 1 MiB in each turn',
  { tags: 'slow' },
  (bytes) =>
    inWorld({ seed: 1 }, async (world) => {
      const { streams, host } = (await startNodes(world, 'node')).node;
      const producers = range(0, 2_000).map((index) => streams.producer(stream<Item>(`${index}`), ONLINE));
      const { counts, count } = turnCounter(host.runtime);
      const weight = new Uint8Array(bytes);
      await Promise.all(
        producers.map(async (producer) => {
          // All loops begin in the same turn.
          for (const n of [0, 1]) await producer.send({ n, weight });
          for (const n of [2, 3]) {
            count();
            await producer.send({ n, weight });
          }
        }),
      );
      expect(Math.max(...counts) * bytes).toBeLessThan(1_500_000);
    }).then(() => {}),
);

it('a producer that sends from a timer does not wait for the turns of busy ones', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { streams, host } = (await startNodes(world, 'node')).node;
    const [quiet, ...busy] = range(0, 500).map((index) => streams.producer(stream<Item>(`${index}`), ONLINE));
    const flows = busy.map((producer) => flood(producer));
    const waits: number[] = [];
    for (const n of range(0, 10)) {
      await yieldNow(host.runtime);
      const before = sentBy(busy);
      await quiet?.send({ n });
      waits.push(sentBy(busy) - before);
    }
    await Promise.all(flows.map((flow) => flow.stop()));
    // A round of the busy ones has 30,000 datums.
    expect(Math.max(...waits)).toBeLessThan(2_000);
  }));

it.each([
  { producers: 1, workMs: 0, every: 1, blocks: 4 },
  { producers: 1, workMs: 0.3, every: 1, blocks: 1 },
  { producers: 1, workMs: 30, every: 10, blocks: 1 },
  { producers: 2, workMs: 0, every: 1, blocks: 1 },
])(
  'each of $producers busy producers fills $blocks blocks in a turn, with $workMs ms of other work for every $every datums',
  ({ producers, workMs, every, blocks }) =>
    inWorld({ seed: 1 }, async (world) => {
      const { streams, host, transport } = (await startNodes(world, 'node')).node;
      const now = transport.runtime.now.bind(transport.runtime);
      let spentMs = 0;
      Object.assign(transport.runtime, { now: () => now() + spentMs });
      const weight = new Uint8Array(65_536);
      const loops = definitions.slice(0, producers).map(async (definition) => {
        const producer = streams.producer(definition, ONLINE);
        const { counts, count } = turnCounter(host.runtime);
        for (const n of range(0, 60)) {
          count();
          if (n % every === 0) spentMs += workMs;
          await producer.send({ n, weight });
        }
        return Math.max(...counts);
      });
      expect(await Promise.all(loops)).toEqual(loops.map(() => blocks));
    }).then(() => {}),
);

it.each(['send', 'sendMany'])(
  '%s lets other events run after a full block, even if the journal stores it at once',
  (method) =>
    inWorld({ seed: 1 }, async (world) => {
      const { streams, host } = (await startNodes(world, 'node')).node;
      const Items = stream<Item>('items');
      streams.journal(Items, { epoch: '00000000000000aa' as Epoch, next: 0, append: () => undefined });
      const producer = streams.producer(Items);
      const { counts, count } = turnCounter(host.runtime);
      const datum = { n: 0, weight: new Uint8Array(100_000) };
      for (const _ of range(0, 20)) {
        count();
        await (method === 'send' ? producer.send(datum) : producer.sendMany([datum]));
      }
      expect(Math.max(...counts)).toBe(1);
    }).then(() => {}),
);

it('many busy producers whose journals store at once let other events run after 4,096 datums', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { streams, host, transport } = (await startNodes(world, 'node')).node;
    const now = transport.runtime.now.bind(transport.runtime);
    let spentMs = 0;
    Object.assign(transport.runtime, { now: () => now() + spentMs });
    const { counts, count } = turnCounter(host.runtime);
    await Promise.all(
      definitions.map(async (definition) => {
        streams.journal(definition, { epoch: '00000000000000aa' as Epoch, next: 0, append: () => undefined });
        const producer = streams.producer(definition);
        for (const n of range(0, 200)) {
          count();
          spentMs += 0.1;
          await producer.send({ n });
        }
      }),
    );
    expect(Math.max(...counts)).toBeLessThanOrEqual(4_096 + definitions.length);
  }));

it.each(['send', 'sendMany'])(
  'a closing node rejects thousands of waiting calls of %s over several turns',
  async (method) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { streams, host } = (await startNodes(world, 'node')).node;
      const producer = streams.producer(stream<Item>('offline'));
      const { counts, count } = turnCounter(host.runtime);
      for (const n of range(0, 10_000))
        (method === 'send' ? producer.send({ n }) : producer.sendMany([{ n }])).catch(count);
      await streams.close();
      expect(counts.reduce((sum, one) => sum + one)).toBe(10_000);
      expect(Math.max(...counts)).toBeLessThan(300);
    });
  },
);

it('consumers that are closed together end their subscriptions over several turns', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { streams, host } = (await startNodes(world, 'node')).node;
    const Items = stream<Item>('items');
    streams.producer(Items);
    const consumers = range(0, 4 * ITEMS_PER_TURN).map(() => streams.consumer(Items));
    await Promise.all(consumers.map((consumer) => consumer.when().subscribed().wait()));
    const { counts, count } = turnCounter(host.runtime);
    await Promise.all(consumers.map((consumer) => consumer.close().then(count)));
    expect(Math.max(...counts)).toBeLessThanOrEqual(2 * ITEMS_PER_TURN);
  }));

it('producers that are closed together end over several turns', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { streams, host } = (await startNodes(world, 'node')).node;
    const producers = range(0, 4 * ITEMS_PER_TURN).map((index) => streams.producer(stream(`items ${index}`)));
    const { counts, count } = turnCounter(host.runtime);
    await Promise.all(producers.map((producer) => producer.close().then(count)));
    expect(Math.max(...counts)).toBeLessThanOrEqual(2 * ITEMS_PER_TURN);
  }));
