import { expect, it } from 'vitest';
import { lock, map } from '../../src/index.ts';
import { inWorld, startNode } from '../support/cluster.ts';

it('a burst of writes to a map does not end a lock that is renewed over the same narrow link', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [near, far] = [await startNode(world, 'a'), await startNode(world, 'b')];
    const options = { consensus: { founders: 2 } };
    const open = async ({ collections }: typeof near) => ({
      door: await collections.open(lock('door'), options),
      blobs: await collections.open(map<Uint8Array>('blobs'), options),
    });
    const [{ door, blobs }] = await Promise.all([open(near), open(far)]);
    const held = await door.acquire({ leaseMs: 6_000 });
    world.faults.slow(near.host, far.host, { bytesPerSecond: 1_000_000 });
    await Promise.all(Array.from({ length: 100 }, (_, key) => blobs.set(`${key}`, new Uint8Array(100_000))));
    expect(held.signal.aborted).toBe(false);
  }));
