import { stream } from '@mosaik/streams';
import type { World } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { copyOf, LogDisk } from '../simulated-disk.ts';
import { inWorld, type Node, range, restart, startNodes, takeToMark } from '../support/cluster.ts';

const Blobs = stream<Uint8Array>('blobs');
const BLOB_BYTES = 30_000;

/** Retains the stream. Returns a function that sends a number of blobs. */
async function produce(world: World, { store, streams, host }: Node, disk: LogDisk, maxItems: number) {
  await store.retain(Blobs, { storage: disk.mount(host.runtime), retention: { maxItems } });
  const producer = streams.producer(Blobs);
  return async (count: number): Promise<void> => {
    for (const _ of range(0, count))
      await Promise.all([producer.send(new Uint8Array(BLOB_BYTES)), world.sleep(50)]);
    await world.sleep(2_000);
  };
}

/** The mirror that is nearest to the reader has stopped at 50 blobs. */
async function withLaggingMirror(world: World, maxItems: number) {
  const nodes = await startNodes(world, 'reader', 'lagging', 'complete', 'writer');
  const { reader, lagging, complete, writer } = nodes;
  world.faults.slow(reader.host, [complete.host, writer.host], { latencyMs: 20 });
  for (const { store } of [lagging, complete]) await store.retain(Blobs, { storage: memory(), mirror: true });
  const disk = new LogDisk();
  const send = await produce(world, writer, disk, maxItems);
  await send(50);
  world.faults.partition([lagging.host], [writer.host, complete.host]);
  return { ...nodes, disk, send };
}

it('a replay that changes to another mirror does not receive the data of the producer as well', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { reader, writer, send } = await withLaggingMirror(world, 300);
    await send(350);
    await world.sleep(40_000);
    world.faults.slow(reader.host, writer.host, { bytesPerSecond: 500_000 });
    const startMs = world.now;
    expect(await takeToMark(reader.store.replay(Blobs))).toHaveLength(401);
    expect(world.now - startMs).toBeLessThan(6_000);
  }));

it.each([40, 75])(
  'a replay that has read mirrors fails if the producer continues an old copy and retains %i datums',
  async (maxItems) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { reader, writer, disk, send } = await withLaggingMirror(world, maxItems);
      await send(10);
      const backup = copyOf(disk);
      await send(40);
      const sendOthers = await produce(world, await restart(writer, reader), backup, maxItems);
      await sendOthers(70);
      await world.sleep(40_000);
      await expect(takeToMark(reader.store.replay(Blobs))).rejects.toThrow('old copy');
    });
  },
);

/** Sends 200 kB/s for two minutes to a replay whose path to the producer carries 40 kB/s. Returns what it has received, and how late. */
async function readOverSlowPath(world: World, maxItems: number, mirrorLatencyMs: number) {
  const { reader, mirror, writer } = await startNodes(world, 'reader', 'mirror', 'writer');
  const Timed = stream<[number, Uint8Array]>('timed');
  await mirror.store.retain(Timed, { storage: memory(), mirror: true, retention: { maxItems: 600 } });
  await writer.store.retain(Timed, { storage: memory(), retention: { maxItems } });
  const producer = writer.streams.producer(Timed);
  await world.sleep(3_000);
  world.faults.slow(reader.host, writer.host, { bytesPerSecond: 40_000 });
  await using replay = reader.store.replay(Timed);
  const result = { count: 0, maxLagMs: 0 };
  void (async () => {
    for await (const [sentAtMs] of replay) {
      result.count++;
      result.maxLagMs = Math.max(result.maxLagMs, world.now - sentAtMs);
    }
  })();
  await world.sleep(3_000);
  world.faults.slow(mirror.host, writer.host, { latencyMs: mirrorLatencyMs });
  for (const _ of range(0, 2_400))
    await Promise.all([producer.send([world.now, new Uint8Array(10_000)]), world.sleep(50)]);
  await world.sleep(20_000);
  return result;
}

it.each([
  { maxItems: 3, mirrorLatencyMs: 1 },
  { maxItems: 20, mirrorLatencyMs: 1_000 },
  { maxItems: 10_000, mirrorLatencyMs: 1 },
])(
  'a replay with a slow path to a producer that retains $maxItems datums keeps up through a mirror',
  { tags: 'slow' },
  async ({ maxItems, mirrorLatencyMs }) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { count, maxLagMs } = await readOverSlowPath(world, maxItems, mirrorLatencyMs);
      expect(count).toBe(2_400);
      expect(maxLagMs).toBeLessThan(15_000);
    });
  },
);

it('a mirror for which sends wait stays with the producer while its path is slow', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { slow, fast, writer } = await startNodes(world, 'slow', 'fast', 'writer');
    const storageOf = ({ host }: Node) => new LogDisk().mount(host.runtime);
    await writer.store.retain(Blobs, {
      storage: storageOf(writer),
      replicas: 3,
      retention: { maxItems: 200 },
    });
    await fast.store.retain(Blobs, { storage: storageOf(fast), mirror: true });
    const mirror = await slow.store.retain(Blobs, { storage: storageOf(slow), mirror: true });
    const producer = writer.streams.producer(Blobs);
    await producer.send(new Uint8Array(1));
    world.faults.slow(slow.host, fast.host, { bytesPerSecond: 20_000 });
    world.faults.slow(slow.host, writer.host, { bytesPerSecond: 100_000 });
    const startMs = world.now;
    const sends = range(0, 400).map((n) =>
      world.sleep(50 * n).then(() => producer.send(new Uint8Array(10_000))),
    );
    await Promise.all(sends);
    // The path to the producer carries the data in 40 s.
    expect(world.now - startMs).toBeLessThan(45_000);
    expect(mirror.stats).toMatchObject({ datums: 401, gaps: 0 });
  }));
