import { stream } from '@mosaik/streams';
import { expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { dataIn, inWorld, range, startNodes, takeToMark } from '../support/cluster.ts';

const Lines = stream<string>('lines');

it('a closing node lets a mirror read the rest of its log in memory', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { origin, mirror } = await startNodes(world, 'origin', 'mirror');
    await origin.store.retain(Lines, { storage: memory() });
    await mirror.store.retain(Lines, { storage: memory(), mirror: true });
    const producer = origin.streams.producer(Lines);
    await producer.send('first');
    await world.sleep(5_000);
    world.faults.slow(origin.host, mirror.host, { bytesPerSecond: 10_000_000 });
    await producer.sendMany(range(0, 2_000).map((line) => `${line} `.repeat(2_000)));
    await origin.streams.close();
    await origin.store.close();
    await world.sleep(10_000);
    expect(dataIn(await takeToMark(mirror.store.replay(Lines)))).toHaveLength(2_001);
  }));
