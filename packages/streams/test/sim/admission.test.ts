import { setLogSink } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import { StreamCode, stream } from '../../src/index.ts';
import { encodeSubscribe } from '../../src/wire/messages.ts';
import { streamProtocol } from '../../src/wire/protocol.ts';
import { inWorld, startNodes } from '../support/cluster.ts';
import { Items, numbersOf, range, readAll, sendItems } from '../support/traffic.ts';

describe('acceptIf', () => {
  it('follows the tags of consumers: refuses, admits, and disconnects with the code', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Items, { acceptIf: (peer) => peer.hasTag('trusted') });
      const consumer = consumerNode.streams.consumer(Items);
      await world.until(() => consumer.producers[0]?.stats.lastError !== undefined);
      expect(consumer.producers[0]).toMatchObject({
        state: 'waiting',
        stats: { lastError: 'not allowed by acceptIf' },
      });
      expect(consumer.why().text).toContain('1 refused this consumer: see acceptIf there');
      expect(producer.why().text).toContain('1 refused by acceptIf of this producer');
      expect(producer.stats.refused).toBeGreaterThan(0);

      consumerNode.discovery.addTags('trusted');
      await producer.when().subscribed();
      expect(producer.why().text).toBe('online: 1 consumer subscribed');
      await sendItems(producer, 10);

      consumerNode.discovery.removeTags('trusted');
      await producer.when().unsubscribed();
      await world.until(() => consumer.producers[0]?.state === 'waiting');
      expect(consumer.producers[0]?.stats.lastError).toBe('not allowed by acceptIf');
      expect(producerNode.transport.metrics.snapshot()['mosaik.streams.refused']).toMatchObject([
        { labels: { code: String(StreamCode.NotAllowed) } },
      ]);
    });
  });

  it('follows the round-trip time', async () => {
    await inWorld({ seed: 2 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Items, { acceptIf: (peer) => peer.rttBelow(50) });
      consumerNode.streams.consumer(Items);
      await producer.when().subscribed();
      const slow = world.faults.slow([producerNode.host], [consumerNode.host], { latencyMs: 100 });
      await world.until(() => producer.consumers.length === 0, { withinMs: 120_000, everyMs: 100 });
      slow.heal();
      await world.until(() => producer.consumers.length === 1, { withinMs: 120_000, everyMs: 100 });
    });
  });

  it('that throws refuses the consumer and is reported once, without an effect on others', async () => {
    const lines: string[] = [];
    using _ = { [Symbol.dispose]: setLogSink(({ message }) => lines.push(message)) };
    await inWorld({ seed: 3 }, async (world) => {
      const { producerNode, firstConsumerNode, secondConsumerNode } = await startNodes(
        world,
        'producerNode',
        'firstConsumerNode',
        'secondConsumerNode',
      );
      const bobs = firstConsumerNode.transport.local.peerId;
      const acceptIf = ({ peer }: { peer: string }): boolean => {
        if (peer === bobs) throw new Error('a bug of the user');
        return true;
      };
      const producer = producerNode.streams.producer(Items, { acceptIf });
      firstConsumerNode.streams.consumer(Items);
      const seen = readAll(secondConsumerNode.streams.consumer(Items));
      await producer.when().subscribed();
      await sendItems(producer, 10);
      await world.sleep(1_000);
      expect(producer.consumers).toHaveLength(1);
      expect(numbersOf(seen)).toEqual(range(0, 10));
    });
    expect(lines).toEqual([expect.stringContaining('acceptIf has thrown: Error: a bug of the user')]);
  });
});

it('an asynchronous acceptIf refuses all consumers', async () => {
  await inWorld({ seed: 5 }, async (world) => {
    const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
    const acceptIf = (async () => true) as never;
    const producer = producerNode.streams.producer(Items, { acceptIf });
    const consumer = consumerNode.streams.consumer(Items);
    await world.until(() => consumer.producers[0]?.stats.lastError === 'not allowed by acceptIf', {
      withinMs: 10_000,
      everyMs: 100,
    });
    expect(producer.consumers).toHaveLength(0);
  });
});

describe('subscribeIf', () => {
  it('follows the tags of producers', async () => {
    await inWorld({ seed: 4 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Items);
      const consumer = consumerNode.streams.consumer(Items, { subscribeIf: (peer) => peer.hasTag('good') });
      await world.until(() => consumer.why().facts['known'] === 1);
      expect(consumer.why().text).toBe(
        'offline: needs at least 1 producer; 1 producer known, 0 subscribed; 1 excluded by subscribeIf of this consumer',
      );
      producerNode.discovery.addTags('good');
      await consumer.when().subscribed();
      const ended = producer.when().unsubscribed();
      producerNode.discovery.removeTags('good');
      await ended;
      await consumer.when().unsubscribed();
      expect(consumer.producers).toEqual([]);
    });
  });

  it('reports a gap even if it caused the interruption itself', async () => {
    await inWorld({ seed: 5 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Items, {
        onlineWhen: (subscribed) => subscribed.minimumOf(0),
      });
      producerNode.discovery.addTags('good');
      const consumer = consumerNode.streams.consumer(Items, {
        subscribeIf: (peer) => peer.hasTag('good'),
        bufferBytes: 256,
      });
      await consumer.when().subscribed();
      // The buffer is full, and a block waits for room in it, when the subscription ends.
      await sendItems(producer, 500);
      await world.sleep(100);
      producerNode.discovery.removeTags('good');
      await consumer.when().unsubscribed();
      await sendItems(producer, 10, 500);
      producerNode.discovery.addTags('good');
      const seen = readAll(consumer);
      await consumer.when().subscribed();
      await sendItems(producer, 10, 510);
      await world.sleep(1_000);
      let next = 0;
      for (const record of seen) {
        expect(record.type === 'gap' ? record.from : record.sequence).toBe(next);
        next = record.type === 'gap' ? (record.to as number) : record.sequence + 1;
      }
      expect(next).toBe(520);
    });
  });
});

describe('capacity', () => {
  it('of a producer is not exceeded; refused consumers are admitted when there is room', async () => {
    await inWorld({ seed: 6 }, async (world) => {
      const { producerNode, firstConsumerNode, secondConsumerNode } = await startNodes(
        world,
        'producerNode',
        'firstConsumerNode',
        'secondConsumerNode',
      );
      const producer = producerNode.streams.producer(Items, { maxConsumers: 1 });
      const first = firstConsumerNode.streams.consumer(Items);
      await first.when().subscribed();
      const second = secondConsumerNode.streams.consumer(Items);
      await world.until(
        () => second.producers[0]?.stats.lastError === 'no capacity: 1 consumer at most, see maxConsumers',
      );
      expect(second.why().text).toContain('1 had no capacity: raise maxConsumers there');
      expect(second.why().facts).toMatchObject({ noCapacity: 1 });
      await first.close();
      await second.when().subscribed();
      expect(producer.consumers).toHaveLength(1);
    });
  });

  it('for one peer is half of maxConsumers', async () => {
    await inWorld({ seed: 7 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Items, { maxConsumers: 80 });
      const consumers = Array.from({ length: 41 }, () => consumerNode.streams.consumer(Items));
      await producer.when().subscribed().minimumOf(40);
      await world.sleep(1_000);
      expect(producer.consumers).toHaveLength(40);
      const refused = consumers.filter(({ producers }) => producers[0]?.state !== 'live');
      expect(refused).toHaveLength(1);
      expect(refused[0]?.producers[0]?.stats.lastError).toBe(
        'no capacity: 40 consumers of one peer at most, half of maxConsumers',
      );
    });
  });
});

describe('criteria', () => {
  it('that are equal are evaluated once per datum for all consumers', async () => {
    await inWorld({ seed: 9 }, async (world) => {
      const { producerNode, firstConsumerNode, secondConsumerNode } = await startNodes(
        world,
        'producerNode',
        'firstConsumerNode',
        'secondConsumerNode',
      );
      const Counted = stream<{ readonly n: number }>('counted', {
        codec: { name: 'none', encode: () => Uint8Array.of(1), decode: () => ({ n: 0 }) },
      });
      const producer = producerNode.streams.producer(Counted);
      const criteria = { n: { $ne: 5 } };
      for (const node of [firstConsumerNode, secondConsumerNode])
        for (let count = 0; count < 10; count++) node.streams.consumer(Counted, { criteria });
      await producer.when().subscribed().minimumOf(20);
      let evaluated = 0;
      const datum = {
        get n() {
          evaluated++;
          return 7;
        },
      };
      await producer.send(datum);
      const once = evaluated;
      firstConsumerNode.streams.consumer(Counted, { criteria: { n: { $ne: 6 } } });
      await producer.when().subscribed().minimumOf(21);
      evaluated = 0;
      await producer.send(datum);
      expect(once).toBeGreaterThan(0);
      expect(evaluated).toBe(2 * once);
    });
  });

  it('of one peer have a budget, without an effect on other peers', async () => {
    await inWorld({ seed: 10 }, async (world) => {
      const { producerNode, firstConsumerNode, secondConsumerNode } = await startNodes(
        world,
        'producerNode',
        'firstConsumerNode',
        'secondConsumerNode',
      );
      const producer = producerNode.streams.producer(Items);
      const costly = (first: number) => ({ $or: Array.from({ length: 127 }, (_, n) => ({ n: first + n })) });
      const greedy = Array.from({ length: 8 }, (_, n) =>
        firstConsumerNode.streams.consumer(Items, { criteria: costly(1_000 * n) }),
      );
      secondConsumerNode.streams.consumer(Items, { criteria: costly(0) });
      await producer.when().subscribed().minimumOf(5);
      await world.sleep(1_000);
      expect(producer.consumers).toHaveLength(4 + 1);
      const refused = greedy.filter(({ producers }) => producers[0]?.state !== 'live');
      expect(refused.map(({ producers }) => producers[0]?.stats.lastError)).toEqual(
        Array(4).fill(expect.stringContaining('criteria of one peer have 512 fields')),
      );
      expect(refused[0]?.why().text).toContain('had no capacity: criteria of one peer have 512 fields');
      await producer.close();
      const larger = producerNode.streams.producer(Items, { maxConsumers: Number.POSITIVE_INFINITY });
      await world.until(() => larger.consumers.length === 9, { withinMs: 30_000 });
      for (let n = 8; n < 70; n++) firstConsumerNode.streams.consumer(Items, { criteria: costly(1_000 * n) });
      await world.sleep(10_000);
      expect(larger.consumers).toHaveLength(64 + 1);
    });
  });

  it('of one peer may have 8,192 values in lists with default options, and the producer alerts once beyond that', async () => {
    const lines: string[] = [];
    using _ = { [Symbol.dispose]: setLogSink(({ message }) => lines.push(message)) };
    await inWorld({ seed: 11 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Items);
      const watch = (first: number) =>
        consumerNode.streams.consumer(Items, {
          criteria: { n: { $in: Array.from({ length: 64 }, (_, n) => first + n) } },
        });
      for (let first = 0; first < 128; first++) watch(first);
      await world.until(() => producer.consumers.length === 128, { withinMs: 5_000 });
      const [equal, further] = [watch(0), watch(128)];
      await equal.when().subscribed();
      await world.until(() => further.why().text.includes('8192 values in lists'), { withinMs: 5_000 });
      await world.until(() => producer.stats.refused > 1, { withinMs: 30_000 });
      expect(lines.filter((line) => line.includes('refuses consumers'))).toHaveLength(1);
    });
  });
});

describe('a stream that is not produced', () => {
  it('is not found, even by a peer that requests it directly', async () => {
    await inWorld({ seed: 8 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await consumerNode.discovery.watch().until((catalog) => catalog.size === 1);
      const link = await consumerNode.transport.open(producerNode.transport.local.peerId, streamProtocol);
      const { id } = stream('nobody produces this');
      await link.sendEncoded(
        encodeSubscribe({ stream: id, criteria: undefined, entry: consumerNode.discovery.signedMe }),
      );
      expect(await link.ended).toMatchObject({
        kind: 'closed',
        by: 'remote',
        code: StreamCode.StreamNotFound,
      });
      const consumer = consumerNode.streams.consumer(Items);
      await world.sleep(1_000);
      expect(consumer.why().text).toBe(
        'offline: needs at least 1 producer; no producer known: start one, or wait until its announcement has arrived',
      );
    });
  });
});
