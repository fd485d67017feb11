import { setLogSink } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import type { World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { type Cursor, LogStorageError, memory } from '../../src/index.ts';
import { copyOf, LogDisk } from '../simulated-disk.ts';
import { startBusyNode } from '../support/busy-node.ts';
import {
  dataIn,
  inWorld,
  type Node,
  range,
  restart,
  startNodes,
  takeData,
  takeErrors,
  takeToMark,
} from '../support/cluster.ts';

const Numbers = stream<number>('numbers');
const Blobs = stream<Uint8Array>('blobs');

async function produce(node: Node, disk: LogDisk, replicas = 1) {
  const retained = await node.store.retain(Numbers, { storage: disk.mount(node.host.runtime), replicas });
  return { retained, producer: node.streams.producer(Numbers) };
}

/** A producer has sent 20 numbers to a mirror. Its backup has the first 10. */
async function withBackup(world: World) {
  const nodes = await startNodes(world, 'mirroring', 'producing', 'reading');
  const mirrorDisk = new LogDisk();
  const storage = mirrorDisk.mount(nodes.mirroring.host.runtime);
  const mirror = await nodes.mirroring.store.retain(Numbers, { storage, mirror: true });
  const disk = new LogDisk();
  const { producer } = await produce(nodes.producing, disk, 2);
  await producer.sendMany(range(0, 10));
  const backup = copyOf(disk);
  await producer.sendMany(range(10, 20));
  return { ...nodes, mirror, mirrorDisk, backup };
}

describe('a producer that starts with an old copy of its log', () => {
  it.each([
    ['has fewer datums than', 5],
    ['has as many datums as', 10],
    ['has more datums than', 15],
  ])('gets no confirmation when it %s the mirror, and both report the copy', async (_, count) => {
    await inWorld({ seed: 1 }, async (world) => {
      const alerts: string[] = [];
      using _sink = { [Symbol.dispose]: setLogSink(({ message }) => alerts.push(message)) };
      const { mirroring, producing, mirror, backup } = await withBackup(world);
      const { retained, producer } = await produce(await restart(producing, mirroring), backup, 2);
      let isConfirmed = false;
      void producer.sendMany(range(100, 100 + count)).then(
        () => {
          isConfirmed = true;
        },
        () => {},
      );
      await world.sleep(120_000);
      expect(isConfirmed).toBe(false);
      expect(mirror.logs[0]?.extent.next).toBe(20);
      expect(retained.why()).toMatchObject({ isOnline: false, text: expect.stringContaining('old copy') });
      expect(mirror.why()).toMatchObject({ isOnline: false, text: expect.stringContaining('old copy') });
      expect(alerts.toSorted()).toEqual([
        expect.stringMatching(/^the log of "numbers" on this node .* old copy/),
        expect.stringMatching(/^the mirror of "numbers" .* old copy/),
      ]);
    });
  });

  it('ends a replay that has read other data at these offsets', () =>
    inWorld({ seed: 2 }, async (world) => {
      using _sink = { [Symbol.dispose]: setLogSink(() => {}) };
      const { mirroring, producing, reading, backup } = await withBackup(world);
      const replay = reading.store.replay(Numbers);
      expect(await takeData(replay, 20)).toEqual(range(0, 20));
      const { producer } = await produce(await restart(producing, mirroring), backup);
      await producer.sendMany(range(100, 115));
      await expect(takeData(replay, 1)).rejects.toThrow('old copy');
      expect(replay.why()).toMatchObject({ isOnline: false, text: expect.stringContaining('old copy') });
    }));

  it('stops a view that has read other data, which prints an alert and is no longer caught up', () =>
    inWorld({ seed: 2 }, async (world) => {
      const alerts: string[] = [];
      using _sink = { [Symbol.dispose]: setLogSink(({ message }) => alerts.push(message)) };
      const { mirroring, producing, reading, backup } = await withBackup(world);
      const counting = { name: 'count', version: 1, initial: () => 0, apply: (count: number) => count + 1 };
      const view = reading.store.view(Numbers, counting);
      await view.when().caughtUp();
      await produce(await restart(producing, mirroring), backup);
      await world.until(() => !view.why().isOnline);
      await expect(view.when().caughtUp().wait()).rejects.toThrow('old copy');
      expect(alerts).toContainEqual(expect.stringMatching(/^the view "count" has stopped: .* old copy/));
      expect(takeErrors()).toMatchObject([{ cause: { code: 'ERR_OFFSET_AHEAD' } }]);
    }));

  it('ends a replay whose saved cursor is after other data at these offsets', () =>
    inWorld({ seed: 2 }, async (world) => {
      using _sink = { [Symbol.dispose]: setLogSink(() => {}) };
      const { mirroring, producing, reading, backup } = await withBackup(world);
      const first = reading.store.replay(Numbers);
      await takeData(first, 15);
      // A replay that reads nothing keeps what its cursor knows about the last datum.
      const second = reading.store.replay(Numbers, { from: first.cursor });
      await world.until(() => second.sources.length === 1);
      const from = JSON.parse(JSON.stringify(second.cursor)) as Cursor;
      await Promise.all([first.close(), second.close()]);
      const { producer } = await produce(await restart(producing, mirroring), backup);
      await producer.sendMany(range(100, 115));
      await expect(takeData(reading.store.replay(Numbers, { from }), 1)).rejects.toThrow('old copy');
    }));
});

it('a cursor whose offset was changed does not make the log count as an old copy', () =>
  inWorld({ seed: 2 }, async (world) => {
    const { reading } = await withBackup(world);
    const replay = reading.store.replay(Numbers);
    await takeData(replay, 15);
    const positions = replay.cursor.positions.map((position) => ({ ...position, next: 5 }));
    const from = { ...replay.cursor, positions };
    expect(await takeData(reading.store.replay(Numbers, { from }), 1)).toEqual([5]);
  }));

describe('the logs of a producer that has restarted without its data', () => {
  it.each([1, 2, 3, 4])('are replayed in their order, with seed %d', async (seed) => {
    await inWorld({ seed }, async (world) => {
      const nodes = await startNodes(world, 'mirroring', 'producing', 'reading');
      const { mirroring, reading } = nodes;
      const mirror = await mirroring.store.retain(Numbers, { storage: memory(), mirror: true });
      let { producing } = nodes;
      for (const start of [0, 1, 2]) {
        if (start > 0) producing = await restart(producing, mirroring);
        const { producer } = await produce(producing, new LogDisk());
        for (const number of range(10 * start, 10 * start + 10)) await producer.send(number);
        await world.until(() => mirror.logs[start]?.extent.next === 10);
      }
      expect(dataIn(await takeToMark(reading.store.replay(Numbers)))).toEqual(range(0, 30));
    });
  });

  it('have the gap at the end of the old one before the replay is caught up', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { mirroring, producing, reading } = await withBackup(world);
      await (await produce(await restart(producing, mirroring), new LogDisk())).producer.send(20);
      await world.sleep(10_000);
      const records = await takeToMark(reading.store.replay(Numbers));
      expect(records.filter(({ type }) => type === 'gap')).toMatchObject([{ from: 20, to: undefined }]);
    }));

  it('let a replay be caught up although a busy node may have more of the old one', () =>
    inWorld({ seed: 1 }, async (world) => {
      using _sink = { [Symbol.dispose]: setLogSink(() => {}) };
      const { mirroring, producing, reading } = await withBackup(world);
      await (await produce(await restart(producing, mirroring), new LogDisk())).producer.send(20);
      const busy = await startBusyNode(world, mirroring, new Set([reading.transport.local.peerId]));
      await busy.store.retain(Numbers, { storage: memory(), mirror: true });
      await world.sleep(10_000);
      const replay = reading.store.replay(Numbers);
      const records = takeToMark(replay);
      await world.until(() => replay.when().caughtUp().isMet, { withinMs: 40_000 });
      expect(dataIn(await records)).toEqual(range(0, 21));
    }));

  it('stay in their order on a slow connection', () =>
    inWorld({ seed: 8 }, async (world) => {
      const nodes = await startNodes(world, 'mirroring', 'producing', 'reading');
      const { mirroring, reading } = nodes;
      const mirror = await mirroring.store.retain(Blobs, { storage: memory(), mirror: true });
      let { producing } = nodes;
      for (const start of range(0, 4)) {
        if (start > 0) producing = await restart(producing, mirroring);
        await producing.store.retain(Blobs, { storage: memory() });
        const producer = producing.streams.producer(Blobs);
        for (const index of range(0, 60))
          await producer.send(new Uint8Array(60_000).fill(60 * start + index));
        await world.until(() => mirror.logs[start]?.extent.next === 60);
      }
      world.faults.slow(mirroring.host, reading.host, { bytesPerSecond: 125_000 });
      const blobs = await takeData(reading.store.replay(Blobs), 240);
      expect(blobs.map(([number]) => number)).toEqual(range(0, 240));
    }));

  it('stay in their order while the mirror restarts', () =>
    inWorld({ seed: 9 }, async (world) => {
      using _sink = { [Symbol.dispose]: setLogSink(() => {}) };
      const { mirroring, producing, reading, mirrorDisk } = await withBackup(world);
      const { producer } = await produce(await restart(producing, reading), new LogDisk());
      await producer.send(20);
      world.faults.slow(mirroring.host, reading.host, { bytesPerSecond: 1_000 });
      const replay = reading.store.replay(Numbers, { minReplicas: 2 });
      const records = takeToMark(replay);
      await world.until(() => replay.sources.length === 2);
      mirroring.host.crash({ mode: 'kill' });
      await world.sleep(5_000);
      world.faults.clear();
      const { store, host } = await restart(mirroring, reading);
      await store.retain(Numbers, { storage: mirrorDisk.mount(host.runtime), mirror: true });
      expect(dataIn(await records)).toEqual(range(0, 21));
    }));

  it('stay in their order in a live replay that has missed the end of the first one', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { mirroring, producing, reading } = await startNodes(world, 'mirroring', 'producing', 'reading');
      const mirror = await mirroring.store.retain(Blobs, { storage: memory(), mirror: true });
      const write = async ({ store, streams }: Node) => {
        await store.retain(Blobs, { storage: memory() });
        const producer = streams.producer(Blobs);
        return (from: number, to: number) =>
          producer.sendMany(range(from, to).map((number) => new Uint8Array(50_000).fill(number)));
      };
      const send = await write(producing);
      const blobs = takeData(reading.store.replay(Blobs), 55);
      await send(0, 10);
      await world.sleep(8_000);
      world.faults.partition([producing.host], [reading.host]);
      await send(10, 50);
      await world.until(() => mirror.logs[0]?.extent.next === 50);
      producing.host.crash({ mode: 'kill' });
      await world.sleep(200);
      world.faults.clear();
      await (await write(await restart(producing, mirroring, reading)))(50, 55);
      expect((await blobs).map(([number]) => number)).toEqual(range(0, 55));
    }));

  it.each(range(1, 11))(
    'stay in their order in a live replay if one is short-lived, with seed %d',
    async (seed) => {
      await inWorld({ seed }, async (world) => {
        const nodes = await startNodes(world, 'mirroring', 'producing', 'reading');
        const { mirroring, reading } = nodes;
        const storage = new LogDisk().mount(mirroring.host.runtime);
        await mirroring.store.retain(Numbers, { storage, mirror: true });
        let { producing } = nodes;
        const numbers = takeData(reading.store.replay(Numbers), 15);
        for (const start of [0, 5, 10]) {
          const { producer } = await produce(producing, new LogDisk(), 2);
          if (start === 0) await world.sleep(1_000);
          for (const number of range(start, start + 5)) await producer.send(number);
          if (start === 10) break;
          producing.host.crash({ mode: 'kill' });
          await world.sleep(100);
          producing = await restart(producing, mirroring, reading);
        }
        expect(await numbers).toEqual(range(0, 15));
      });
    },
  );

  it('wait only briefly for a mirror that the reader cannot reach', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { mirroring, producing, reading } = await withBackup(world);
      const replay = reading.store.replay(Numbers);
      await takeToMark(replay);
      world.faults.partition([mirroring.host], [reading.host]);
      const { producer } = await produce(await restart(producing, reading), new LogDisk());
      await producer.send(20);
      const sinceMs = world.now;
      expect(await takeData(replay, 1)).toEqual([20]);
      expect(world.now - sinceMs).toBeLessThan(2_000);
    }));

  it('do not wait for data that was lost with its producer', () =>
    inWorld({ seed: 1 }, async (world) => {
      const nodes = await startNodes(world, 'producing', 'reading');
      let { producing } = nodes;
      const replay = nodes.reading.store.replay(Blobs, { maxBuffer: 100_000 });
      for (const [start, count] of [1, 100, 1].entries()) {
        if (start > 0) producing = await restart(producing, nodes.reading);
        await producing.store.retain(Blobs, { storage: memory() });
        const blobs = range(0, count).map(() => new Uint8Array(50_000).fill(start));
        await producing.streams.producer(Blobs).sendMany(blobs);
        await world.sleep(3_000);
      }
      const sinceMs = world.now;
      for await (const [start] of replay) if (start === 2) break;
      expect(world.now - sinceMs).toBeLessThan(1_000);
    }));

  it('do not wait for ever for an earlier one whose mirror has left', () =>
    inWorld({ seed: 5 }, async (world) => {
      using _sink = { [Symbol.dispose]: setLogSink(() => {}) };
      const { mirroring, producing, reading } = await withBackup(world);
      const { producer } = await produce(await restart(producing, reading), new LogDisk());
      await producer.send(100);
      world.faults.slow(mirroring.host, reading.host, { bytesPerSecond: 1_000 });
      const replay = reading.store.replay(Numbers, { minReplicas: 2 });
      await world.until(() => replay.sources.some(({ next }) => next === 1));
      mirroring.host.crash({ mode: 'powerLoss' });
      expect(await takeData(replay, 1)).toEqual([100]);
    }));

  it('do not wait for ever for an earlier one that its mirror cannot read', () =>
    inWorld({ seed: 6 }, async (world) => {
      const alerts: string[] = [];
      using _sink = { [Symbol.dispose]: setLogSink(({ message }) => alerts.push(message)) };
      const { mirroring, producing, reading, mirrorDisk, mirror } = await withBackup(world);
      await mirror.close();
      let reads = 0;
      for (const log of mirrorDisk.logs.values())
        log.read = () => {
          reads++;
          throw new LogStorageError('io', 'an I/O error');
        };
      await mirroring.store.retain(Numbers, {
        storage: mirrorDisk.mount(mirroring.host.runtime),
        mirror: true,
      });
      const { producer } = await produce(await restart(producing, reading), new LogDisk());
      await producer.send(100);
      await world.sleep(1_000);
      const sinceMs = world.now;
      expect(await takeData(reading.store.replay(Numbers), 1)).toEqual([100]);
      expect(world.now - sinceMs).toBeLessThan(61_000);
      expect(alerts).toContainEqual(expect.stringContaining('may be out of order'));
      expect(reads).toBeLessThan(100);
    }));

  it('reach a replay that has read an old copy, after a gap instead of the other data in a mirror', () =>
    inWorld({ seed: 7 }, async (world) => {
      using _sink = { [Symbol.dispose]: setLogSink(() => {}) };
      const { mirroring, producing, reading, backup } = await withBackup(world);
      world.faults.partition([mirroring.host], [producing.host, reading.host]);
      const restored = await restart(producing, reading);
      await (await produce(restored, backup)).producer.sendMany(range(100, 105));
      await world.sleep(10_000);
      const replay = reading.store.replay(Numbers);
      expect(await takeData(replay, 15)).toEqual([...range(0, 10), ...range(100, 105)]);
      world.faults.clear();
      await world.until(() => replay.why().facts['answered'] === 2);
      await (await produce(await restart(restored, reading), new LogDisk())).producer.send(200);
      const sinceMs = world.now;
      expect(await takeData(replay, 1)).toEqual([200]);
      expect(world.now - sinceMs).toBeLessThan(10_000);
    }));
});
