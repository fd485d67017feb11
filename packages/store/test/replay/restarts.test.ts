import { stream } from '@mosaik/streams';
import type { WorldOptions } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { inWorld, type Node, range, restart, startNodes, takeData } from '../support/cluster.ts';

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

it.for([
  { slow: 'producer', latencyMs: 200, lifeMs: 1_500 },
  { slow: 'mirror', latencyMs: 150, lifeMs: 100 },
])(
  'a live replay keeps the order of logs that last $lifeMs ms, with a slow link to the $slow',
  async ({ slow, latencyMs, lifeMs }) => {
    const network: WorldOptions['network'] = (...ends) => ({
      latencyMs: ends.every(({ name }) => name === 'reader' || name === slow) ? latencyMs : 2,
    });
    for (const seed of range(1, 5))
      await inWorld({ seed, network }, async (world) => {
        const { mirror, reader, ...nodes } = await startNodes(world, 'mirror', 'reader', 'producer');
        let { producer } = nodes;
        await mirror.store.retain(Numbers, { storage: memory(), mirror: true });
        const data = takeData(reader.store.replay(Numbers), 5);
        await produce(producer, 0);
        await world.sleep(8_000);
        for (const datum of range(1, 5)) {
          producer.host.crash({ mode: 'kill' });
          producer = await restart(producer, mirror);
          await produce(producer, datum);
          await world.sleep(lifeMs);
        }
        expect(await data).toEqual(range(0, 5));
      });
  },
);
