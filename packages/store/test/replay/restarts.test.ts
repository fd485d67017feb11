import { stream } from '@mosaik/streams';
import { expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { inWorld, type Node, restart, startNodes } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');

async function produce({ store, streams }: Node, datum: number): Promise<void> {
  await store.retain(Numbers, { storage: memory() });
  await streams.producer(Numbers).send(datum);
}

it.for([1, 2, 3])('a replay asks a restarted producer at once (seed %i)', async (seed) => {
  await inWorld({ seed }, async (world) => {
    const { reader, producer } = await startNodes(world, 'reader', 'producer');
    await produce(producer, 1);
    const data = reader.store.replay(Numbers)[Symbol.asyncIterator]();
    expect((await data.next()).value).toBe(1);
    producer.host.crash({ mode: 'kill' });
    await world.sleep(700);
    await produce(await restart(producer, reader), 2);
    const sentAt = world.now;
    expect((await data.next()).value).toBe(2);
    expect(world.now - sentAt).toBeLessThan(100);
  });
});
