import { sleep } from '@mosaik/primitives';
import type { SimulatedNetworkOptions, World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import type { Consumer, Producer, ProducerOptions } from '../../src/index.ts';
import { inWorld, type Node, startNodes } from '../support/cluster.ts';
import {
  flood,
  gapsOf,
  type Item,
  Items,
  largest,
  numbersOf,
  paced,
  readAll,
  requireExact,
  type Seen,
  sendItems,
} from '../support/traffic.ts';

const KIB = 1024;
const BUFFER = 1024 * KIB;

/** A megabyte per second, and a tenth of it for hosts whose name begins with `slow`. */
const network: SimulatedNetworkOptions = (from, to) => ({
  bytesPerSecond: [from, to].some(({ name }) => name.startsWith('slow')) ? 100_000 : 1_000_000,
});

async function startProducer(node: Node, options: ProducerOptions<Item> = {}): Promise<Producer<Item>> {
  return node.streams.producer(Items, { bufferBytes: BUFFER, ...options });
}

/** Number of data that a consumer receives in this number of virtual ms. */
async function rateOf(world: World, consumer: Consumer<Item>, durationMs: number): Promise<number> {
  const before = consumer.stats.datums;
  await world.sleep(durationMs);
  return ((consumer.stats.datums - before) / durationMs) * 1_000;
}

/** Rate of the first of some consumers, over half a minute. */
async function rateAmong(names: readonly string[], options: ProducerOptions<Item> = {}): Promise<number> {
  let rate = 0;
  await inWorld({ seed: 1, network }, async (world) => {
    const nodes = await startNodes(world, 'producer', ...names);
    const producer = await startProducer(nodes['producer'] as Node, options);
    const consumers = names.map((name) => (nodes[name] as Node).streams.consumer(Items));
    for (const consumer of consumers) readAll(consumer);
    await producer.when().subscribed().minimumOf(names.length);
    const flow = flood(producer);
    rate = await rateOf(world, consumers[0] as Consumer<Item>, 30_000);
    await flow.stop();
  });
  return rate;
}

describe('a consumer that stalls', () => {
  it('is dropped, returns by itself and receives exactly the gap; others are not affected, and memory stays limited', async () => {
    await inWorld({ seed: 3, network }, async (world) => {
      const { producerNode, firstConsumerNode, secondConsumerNode } = await startNodes(
        world,
        'producerNode',
        'firstConsumerNode',
        'secondConsumerNode',
      );
      const producer = await startProducer(producerNode);
      const [steady, stalling] = [
        firstConsumerNode.streams.consumer(Items),
        secondConsumerNode.streams.consumer(Items),
      ];
      const [seen, seenByStalling] = [readAll(steady), readAll(stalling)];
      await producer.when().subscribed().minimumOf(2);
      const flow = flood(producer);
      const before = await rateOf(world, steady, 10_000);
      const lag = largest(world, () => Math.max(0, ...producer.consumers.map(({ stats }) => stats.lagBytes)));
      secondConsumerNode.host.stall(4_000);
      const during = await rateOf(world, steady, 10_000);
      expect(producer.stats.droppedTooSlow).toBe(1);
      expect(during / before).toBeGreaterThanOrEqual(0.97);
      expect(lag.stop()).toBeLessThanOrEqual(BUFFER + 64 * KIB);
      expect(stalling.when().subscribed().isMet).toBe(true);
      expect(stalling.producers[0]?.stats.lastError).toBe('too slow');
      await flow.stop();
      await world.sleep(5_000);
      expect(gapsOf(seenByStalling)).toHaveLength(1);
      requireExact(seenByStalling);
      expect(numbersOf(seenByStalling).at(-1)).toBe(numbersOf(seen).at(-1));
      expect(gapsOf(seen)).toEqual([]);
      requireExact(seen);
    });
  });
});

describe('a consumer that is slower than the others', () => {
  it('costs them hardly more than a fiftieth, however often it returns', async () => {
    const alone = await rateAmong(['fast']);
    const together = await rateAmong(['fast', 'slow']);
    expect(alone).toBeGreaterThan(900);
    expect(together / alone).toBeGreaterThanOrEqual(0.97);
  });

  it('sets the pace if the producer is configured so, and is not dropped', async () => {
    const together = await rateAmong(['fast', 'slow'], {
      disconnectLagging: false,
      bufferBytes: 64 * KIB,
    });
    expect(together).toBeGreaterThan(70);
    expect(together).toBeLessThan(130);
  });

  it('is not dropped if it is the only one', async () => {
    await inWorld({ seed: 4, network }, async (world) => {
      const { producerNode, slow } = await startNodes(world, 'producerNode', 'slow');
      const producer = await startProducer(producerNode, { bufferBytes: 128 * KIB });
      const consumer = slow.streams.consumer(Items);
      const seen = readAll(consumer);
      await producer.when().subscribed();
      const flow = flood(producer);
      await world.sleep(30_000);
      const sent = await flow.stop();
      await world.sleep(30_000);
      expect(producer.stats.droppedTooSlow).toBe(0);
      expect(numbersOf(seen)).toHaveLength(sent);
      requireExact(seen);
    });
  });
});

describe('many consumers on one node', () => {
  it('are not disconnected for being slower than each other', async () => {
    await inWorld({ seed: 5, network }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = await startProducer(producerNode, { bufferBytes: 128 * KIB });
      const consumers = Array.from({ length: 40 }, () => consumerNode.streams.consumer(Items));
      const seen = consumers.map(readAll);
      await producer.when().subscribed().minimumOf(40);
      const flow = flood(producer);
      await world.sleep(20_000);
      const sent = await flow.stop();
      await world.sleep(20_000);
      expect(producer.stats.droppedTooSlow).toBe(0);
      for (const each of seen) expect(numbersOf(each)).toHaveLength(sent);
    });
  });

  it('are not disconnected if one is a share, which takes its data in large steps', async () => {
    await inWorld({ seed: 5, network }, async (world) => {
      const { producerNode, slowNode } = await startNodes(world, 'producerNode', 'slowNode');
      const producer = await startProducer(producerNode);
      for (const options of [{}, { share: 'workers' }]) readAll(slowNode.streams.consumer(Items, options));
      await producer.when().subscribed().minimumOf(2);
      const flow = flood(producer);
      await world.sleep(120_000);
      await flow.stop();
      expect(producer.stats.droppedTooSlow).toBe(0);
    });
  });

  it.each([
    ['that does not read for about a minute', false, 67_500],
    ['without members until it ends', true, 10_000],
  ])('wait for a share %s', async (_, isClosed, limitMs) => {
    await inWorld({ seed: 5, network }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = await startProducer(producerNode);
      const healthy = consumerNode.streams.consumer(Items);
      const stuck = consumerNode.streams.consumer(Items, { share: 'workers' });
      await producer.when().subscribed().minimumOf(2);
      if (isClosed) await stuck.close();
      const flow = flood(producer);
      let [lastMs, longestMs] = [world.now, 0];
      for await (const { n } of healthy) {
        longestMs = Math.max(longestMs, world.now - lastMs);
        lastMs = world.now;
        if (n === 8_000) break;
      }
      await flow.stop();
      expect(longestMs).toBeLessThan(limitMs);
      expect(healthy.stats.gaps).toBe(0);
    });
  });
});

describe('a producer with a fixed pace', () => {
  it('keeps it, whether a consumer is suspended or not', { tags: 'slow' }, async () => {
    await inWorld({ seed: 9 }, async (world) => {
      const { producerNode, firstConsumerNode, secondConsumerNode } = await startNodes(
        world,
        'producerNode',
        'firstConsumerNode',
        'secondConsumerNode',
      );
      const producer = await startProducer(producerNode);
      const steady = firstConsumerNode.streams.consumer(Items);
      readAll(steady);
      readAll(secondConsumerNode.streams.consumer(Items));
      await producer.when().subscribed().minimumOf(2);
      const flow = paced(world, producer, 2_000);
      const before = await rateOf(world, steady, 10_000);
      secondConsumerNode.host.stall(4_500);
      const during = await rateOf(world, steady, 4_500);
      flow.stop();
      expect(before).toBeGreaterThan(1_990);
      expect(during / before).toBeGreaterThanOrEqual(0.97);
      expect(producer.stats.droppedTooSlow).toBe(1);
    });
  });
});

describe('a consumer that does not read', () => {
  it('is dropped after seven seconds, although it is the only one, and receives the gap when it reads', async () => {
    await inWorld({ seed: 5, network }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = await startProducer(producerNode, { bufferBytes: 128 * KIB });
      const consumer = consumerNode.streams.consumer(Items, { bufferBytes: 16 * KIB });
      await producer.when().subscribed();
      const flow = flood(producer);
      await world.sleep(4_000);
      expect(producer.stats.droppedTooSlow).toBe(0);
      await world.sleep(4_000);
      expect(producer.stats.droppedTooSlow).toBe(1);
      expect(producer.consumers).toEqual([]);
      await world.sleep(60_000);
      await flow.stop();
      const seen = readAll(consumer);
      await producer.when().subscribed();
      await sendItems(producer, 10, 1_000_000);
      await world.sleep(5_000);
      expect(gapsOf(seen)).toHaveLength(1);
      requireExact(seen);
      expect(numbersOf(seen).at(-1)).toBe(1_000_009);
    });
  });

  it('buffers no more than configured, and loses no gap while it has no room for it', async () => {
    await inWorld({ seed: 6 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const consumer = consumerNode.streams.consumer(Items, { bufferBytes: 4 * KIB });
      const held = largest(world, () =>
        consumer.producers.reduce((sum, { stats }) => sum + stats.lagBytes, 0),
      );
      // Each life of the producer leaves unread data, and the buffer stays full.
      for (let life = 0; life < 5; life++) {
        const producer = producerNode.streams.producer(Items);
        const flow = flood(producer);
        await world.sleep(2_000);
        await flow.stop();
        const cut = world.faults.isolate(producerNode.host);
        await world.sleep(15_000);
        cut.heal();
        await producer.close();
        await world.sleep(15_000);
      }
      expect(held.stop()).toBeLessThanOrEqual(4 * KIB);
      const seen = readAll(consumer);
      const last = producerNode.streams.producer(Items);
      await last.when().subscribed();
      await sendItems(last, 10);
      await world.sleep(5_000);
      const epochs = new Set(seen.map(({ epoch }) => epoch));
      // Each known epoch is complete: it ends with a gap, or with its last datum.
      for (const epoch of epochs) requireExact(seen.filter((record) => record.epoch === epoch));
      expect(gapsOf(seen).length).toBeGreaterThan(0);
    });
  });
});

describe('new consumers of equal speed', () => {
  it('do not cause others to be dropped', { tags: 'slow', timeout: 30_000 }, async () => {
    await inWorld({ seed: 7, network: { bytesPerSecond: 4_000_000 } }, async (world) => {
      const names = ['a', 'b', 'c', 'd', 'e', 'f'] as const;
      const nodes = await startNodes(world, 'producer', ...names);
      const producer = nodes.producer.streams.producer(Items);
      const flow = flood(producer, new Uint8Array(50_000));
      const seen: Seen[][] = [];
      for (const name of names) {
        seen.push(readAll(nodes[name].streams.consumer(Items)));
        await world.sleep(1_000);
      }
      await world.sleep(5_000);
      await flow.stop();
      await world.sleep(5_000);
      expect(producer.stats.droppedTooSlow).toBe(0);
      for (const records of seen) {
        expect(gapsOf(records)).toEqual([]);
        requireExact(records);
      }
    });
  });

  it('with criteria that match little do not cause a consumer of everything to be dropped', async () => {
    await inWorld({ seed: 8, network }, async (world) => {
      const { producer: node, all, few } = await startNodes(world, 'producer', 'all', 'few');
      const producer = await startProducer(node);
      const [everything, little] = [
        all.streams.consumer(Items),
        few.streams.consumer(Items, { criteria: { n: 3 } }),
      ];
      const [seen, seenByFew] = [readAll(everything), readAll(little)];
      await producer.when().subscribed().minimumOf(2);
      const flow = flood(producer);
      await world.sleep(20_000);
      await flow.stop();
      await world.sleep(5_000);
      expect(producer.stats.droppedTooSlow).toBe(0);
      expect(numbersOf(seen).length).toBeGreaterThan(19_000);
      expect(gapsOf(seen)).toEqual([]);
      expect(numbersOf(seenByFew)).toEqual([3]);
    });
  }, 30_000);
});

it('a slow consumer loses nothing if its process is suspended together with the producer', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const producer = await startProducer(node);
    const consumer = node.streams.consumer(Items);
    await producer.when().subscribed();
    const flow = flood(producer);
    let gaps = 0;
    const read = async (): Promise<void> => {
      for await (const { type } of consumer.records()) {
        if (type === 'gap') gaps++;
        await sleep(node.host.runtime, 2);
      }
    };
    const reading = read();
    await world.sleep(3_000);
    node.host.stall(12_000);
    await world.sleep(30_000);
    await flow.stop();
    await consumer.close();
    await reading;
    expect(gaps).toBe(0);
  }));
