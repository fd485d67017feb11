import { expect, it } from 'vitest';
import { stream } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Chunks = stream<Uint8Array>('chunks');
const CHUNK = new Uint8Array(50_000);
const COUNT = 100;

it('closing the streams waits until a producer that is already closing has delivered its data', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
    const consumer = consumerNode.streams.consumer(Chunks);
    const producer = producerNode.streams.producer(Chunks);
    await producer.when().subscribed();
    void Array.fromAsync(consumer, () => {});
    for (let count = 0; count < COUNT; count++) await producer.send(CHUNK);
    void producer.close();
    await producerNode.streams.close();
    await producerNode.transport.close();
    await world.sleep(1_000);
    expect(consumer.stats.datums).toBe(COUNT);
  }));
