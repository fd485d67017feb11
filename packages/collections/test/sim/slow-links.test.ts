import { setLogSink } from '@mosaik/primitives';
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

it.each([
  ['passes its state on', 500_000, 0],
  ['passes its state on', 150_000, 0],
  ['reports that its state is lost', 50_000, 1],
])(
  'the only writer in memory %s if it closes while a newcomer fetches at %d B/s',
  (_, bytesPerSecond, alerts) =>
    inWorld({ seed: 1 }, async (world) => {
      const lines: string[] = [];
      using _sink = { [Symbol.dispose]: setLogSink(({ message }) => lines.push(message)) };
      const Blobs = map<Uint8Array>('blobs');
      const [old, next] = [await startNode(world, 'a'), await startNode(world, 'b')];
      const blobs = await old.collections.open(Blobs, { consensus: { founders: 1 } });
      for (let key = 0; key < 50; key++) await blobs.set(`${key}`, new Uint8Array(100_000));
      world.faults.slow(old.host, next.host, { bytesPerSecond });
      const opening = next.collections.open(Blobs, { consensus: { founders: 1 } }).catch(() => undefined);
      await world.sleep(1_000);
      await blobs.close();
      expect(lines.filter((line) => line.includes('which is lost'))).toHaveLength(alerts);
      if (alerts > 0) return;
      const copy = await opening;
      await copy?.set('last', new Uint8Array(1));
      expect(copy?.size).toBe(51);
    }),
);

it('an update that always loses against another node causes an alert', () =>
  inWorld({ seed: 1 }, async (world) => {
    const lines: string[] = [];
    using _sink = { [Symbol.dispose]: setLogSink(({ message }) => lines.push(message)) };
    const Counts = map<number>('counts');
    const [near, far] = [await startNode(world, 'a'), await startNode(world, 'b')];
    const hot = await near.collections.open(Counts, { consensus: { founders: 1 } });
    const starving = await far.collections.open(Counts, { consensus: { founders: 1 } });
    world.faults.slow(near.host, far.host, { latencyMs: 10 });
    const writes = [hot.set('key', 0), starving.update('key', (count = 0) => count + 1)];
    for (let count = 1; count < 3_000; count++) {
      writes.push(hot.set('key', count));
      await world.sleep(5);
    }
    await Promise.all(writes);
    expect(lines.filter((line) => line.includes('a write to "counts" has had'))).toHaveLength(1);
  }));
