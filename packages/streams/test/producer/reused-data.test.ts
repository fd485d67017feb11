import { bytesCodec } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { stream } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

it('sends a Buffer as it was at the call, although the send waits and the program reuses it', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const Bytes = stream('bytes', { codec: bytesCodec });
    const producer = node.streams.producer(Bytes);
    const buffer = Buffer.alloc(1);
    const sends = [1, 2].map((n) => producer.send(buffer.fill(n)));
    const consumer = node.streams.consumer(Bytes);
    await Promise.all(sends);
    expect([(await consumer.receive())?.[0], (await consumer.receive())?.[0]]).toEqual([1, 2]);
  });
});

it('applies criteria to an object as it was at the call, although the send waits and the program reuses it', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const Items = stream<{ n: number }>('items');
    const producer = node.streams.producer(Items);
    const item = { n: 0 };
    const sends = [1, 2, 3].map((n) => producer.send(Object.assign(item, { n })));
    const consumer = node.streams.consumer(Items, { criteria: { n: 2 } });
    await Promise.all(sends);
    await world.sleep(1_000);
    expect([consumer.tryReceive(), consumer.tryReceive()]).toEqual([{ n: 2 }, undefined]);
  });
});
