import { eachSeed } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import { addressOf, inWorld, startNode, startNodes } from '../support/cluster.ts';
import { gapsOf, Items, numbersOf, range, readAll, sendItems } from '../support/traffic.ts';

describe('a producer that closes as soon as it has sent', () => {
  it('delivers its data to accepted consumers, even if its end arrives before its answer', async () => {
    await eachSeed({ count: 50, long: 2_000 }, async (seed) => {
      await inWorld({ seed }, async (world) => {
        const { firstProducerNode, consumerNode } = await startNodes(
          world,
          'firstProducerNode',
          'consumerNode',
        );
        const seen = readAll(consumerNode.streams.consumer(Items));
        const secondProducerNode = await startNode(world.host('secondProducerNode'), {
          bootstrap: [addressOf(firstProducerNode.host)],
        });
        world.faults.delaySome({ share: 0.2, byMs: 500 });
        const producer = secondProducerNode.streams.producer(Items);
        await sendItems(producer, 3);
        await producer.close();
        await secondProducerNode.streams.close();
        await secondProducerNode.discovery.close();
        await secondProducerNode.transport.close();
        world.faults.clear();
        await world.sleep(30_000);
        expect(gapsOf(seen)).toEqual([]);
        expect(numbersOf(seen)).toEqual(range(0, 3));
      });
    });
  }, 600_000);
});

describe('a producer that is opened again and again', () => {
  it('does not wait longer each time for a consumer on its node', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { streams } = (await startNodes(world, 'node')).node;
      const consumer = streams.consumer(Items);
      for (let n = 0; n < 20; n++) {
        const sinceMs = world.now;
        await using producer = streams.producer(Items);
        await producer.send({ n });
        expect(await consumer.receive()).toEqual({ n });
        expect(world.now - sinceMs).toBeLessThan(200);
      }
    });
  });
});

it('a consumer lists the producers that have ended without closing as interrupted', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { reader, closing, crashing } = await startNodes(world, 'reader', 'closing', 'crashing');
    const consumer = reader.streams.consumer(Items);
    const producer = closing.streams.producer(Items);
    await Promise.all([sendItems(producer, 3), sendItems(crashing.streams.producer(Items), 3)]);
    await world.sleep(1_000);
    expect(consumer.interrupted).toEqual([]);
    await producer.close();
    crashing.host.crash({ mode: 'kill' });
    await world.until(() => consumer.producers.length === 0);
    expect(consumer.interrupted).toEqual([crashing.transport.local.peerId]);
  });
});
