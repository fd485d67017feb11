import { setLogSink } from '@mosaik/primitives';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { expect, it } from 'vitest';
import { lock, map } from '../../src/index.ts';
import { inWorld, type Node, startNode } from '../support/cluster.ts';

function openMaps({ collections }: Node, count: number) {
  const definitions = Array.from({ length: count }, (_, index) => map<Uint8Array>(`blobs ${index}`));
  return Promise.all(definitions.map((each) => collections.open(each, { consensus: { founders: 1 } })));
}

it.each([
  { length: 100, bytes: 100_000, bytesPerSecond: 1_000_000 },
  { length: 5, bytes: 1_000_000, bytesPerSecond: 200_000 },
])(
  '$length writes of $bytes bytes to a map do not end a lock that is renewed over the same narrow link',
  ({ length, bytes, bytesPerSecond }) =>
    inWorld({ seed: 1 }, async (world) => {
      const [near, far] = [await startNode(world, 'a'), await startNode(world, 'b')];
      const options = { consensus: { founders: 2 } };
      const open = async ({ collections }: typeof near) => ({
        door: await collections.open(lock('door'), options),
        blobs: await collections.open(map<Uint8Array>('blobs'), options),
      });
      const [{ door, blobs }] = await Promise.all([open(near), open(far)]);
      const held = await door.acquire({ leaseMs: 6_000 });
      world.faults.slow(near.host, far.host, { bytesPerSecond });
      await Promise.all(Array.from({ length }, (_, key) => blobs.set(`${key}`, new Uint8Array(bytes))));
      expect(held.signal.aborted).toBe(false);
    }),
);

it.each([
  ['passes its state on', 500_000, 0],
  ['passes its state on', 150_000, 0],
  ['passes its state on', 50_000, 0],
  ['reports that its state is lost', 5_000, 1],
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
      expect(lines.filter((line) => line.includes('leaves before another writer'))).toHaveLength(alerts);
      if (alerts > 0) return;
      const copy = await opening;
      await copy?.set('last', new Uint8Array(1));
      expect(copy?.size).toBe(51);
    }),
);

it.each([
  { maps: 10, values: 2, bytesPerSecond: 200_000, resetAtMs: undefined },
  { maps: 20, values: 10, bytesPerSecond: 1_000_000, resetAtMs: undefined },
  { maps: 1, values: 100, bytesPerSecond: 1_000_000, resetAtMs: 1_000 },
  { maps: 1, values: 100, bytesPerSecond: 1_000_000, resetAtMs: 4_950 },
])(
  'the only writer in memory passes on $maps maps at $bytesPerSecond B/s, with a reset of the connection at $resetAtMs',
  { tags: 'slow' },
  ({ maps, values, bytesPerSecond, resetAtMs }) =>
    inWorld({ seed: 1 }, async (world) => {
      const [old, next] = [await startNode(world, 'a'), await startNode(world, 'b')];
      const originals = await openMaps(old, maps);
      for (const blobs of originals)
        for (let key = 0; key < values; key++) await blobs.set(`${key}`, new Uint8Array(100_000));
      world.faults.slow(old.host, next.host, { bytesPerSecond, latencyMs: 100 });
      const sinceMs = world.now;
      const opening = openMaps(next, maps);
      await world.sleep(3_000);
      const closing = Promise.all(originals.map((blobs) => blobs.close()));
      if (resetAtMs !== undefined) {
        await world.sleep(resetAtMs);
        const resets = world.faults.loseConnections({ perMinute: 60_000 });
        await world.sleep(10);
        resets.heal();
      }
      await closing;
      const copies = await opening;
      await Promise.all(copies.map((copy) => copy.set('last', new Uint8Array(1))));
      expect(copies.map(({ size }) => size)).toEqual(originals.map(() => values + 1));
      const transferMs = (1_000 * maps * values * 100_000) / bytesPerSecond;
      expect(world.now - sinceMs).toBeLessThan(2 * transferMs);
    }),
);

it.runIf(isLongSimulation)(
  'two writers in memory that close together pass their maps on to two newcomers',
  () =>
    inWorld({ seed: 1, network: { latencyMs: 1, bytesPerSecond: 2_000_000 } }, async (world) => {
      const originals = await openMaps(await startNode(world, 'a'), 20);
      const replicas = await openMaps(await startNode(world, 'b'), 20);
      await world.until(() => replicas.every(({ stats }) => stats.group.voters.length === 2));
      for (const blobs of originals)
        for (let key = 0; key < 10; key++) await blobs.set(`${key}`, new Uint8Array(100_000));
      await world.sleep(2_000);
      const newcomers = [await startNode(world, 'c'), await startNode(world, 'd')];
      const opening = Promise.all(newcomers.map((node) => openMaps(node, 20)));
      await world.sleep(1_000);
      await Promise.all([...originals, ...replicas].map((blobs) => blobs.close()));
      const [copies = []] = await opening;
      await Promise.all(copies.map((copy) => copy.set('last', new Uint8Array(1))));
      expect(copies.map(({ size }) => size)).toEqual(Array(20).fill(11));
    }),
);

it.runIf(isLongSimulation)('a newcomer fetches more maps at once than the queue of a link holds', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [old, next] = [await startNode(world, 'a'), await startNode(world, 'b')];
    for (const blobs of await openMaps(old, 50))
      for (let key = 0; key < 10; key++) await blobs.set(`${key}`, new Uint8Array(100_000));
    await world.sleep(1_000);
    world.faults.slow(old.host, next.host, { bytesPerSecond: 10_000_000 });
    const sinceMs = world.now;
    const copies = await openMaps(next, 50);
    expect(copies.map(({ size }) => size)).toEqual(Array(50).fill(10));
    // The transfer takes 5 s.
    expect(world.now - sinceMs).toBeLessThan(7_000);
  }),
);

it.runIf(isLongSimulation)('an update that always loses against another node causes an alert', () =>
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
  }),
);

it('a newcomer fetches the snapshot of a small map instead of its long history', () =>
  inWorld({ seed: 1 }, async (world) => {
    const Blobs = map<Uint8Array>('blobs');
    const options = { consensus: { founders: 1, snapshotEvery: 1_000 } };
    const blobs = await (await startNode(world, 'a')).collections.open(Blobs, options);
    for (let count = 0; count < 1_100; count++) await blobs.set('key', new Uint8Array(1_000));
    await world.sleep(1_000);
    const { bytes } = world.stats;
    await (await startNode(world, 'b')).collections.open(Blobs, options);
    expect(world.stats.bytes - bytes).toBeLessThan(300_000);
  }));
