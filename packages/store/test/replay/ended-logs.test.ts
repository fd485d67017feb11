import { setLogSink } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import type { World } from '@mosaik/testing';
import { beforeEach, expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { MemoryLogState } from '../../src/memory/memory-log.ts';
import { LogDisk } from '../simulated-disk.ts';
import {
  dataIn,
  inWorld,
  type Node,
  restart,
  startNodes,
  takeData,
  takeToMark,
  takeUntil,
} from '../support/cluster.ts';

const Numbers = stream<number>('numbers');

beforeEach(() => setLogSink(() => {}));

async function produce(node: Node, disk: LogDisk, data: readonly number[]): Promise<Node> {
  await node.store.retain(Numbers, { storage: disk.mount(node.host.runtime) });
  await node.streams.producer(Numbers).sendMany(data);
  return node;
}

/** A producer sends 1 and 2 to a mirror, and then restarts with an empty disk. */
async function replaceLog(world: World) {
  const nodes = await startNodes(world, 'reader', 'mirror', 'producer');
  const [disk, mirrorDisk] = [new LogDisk(), new LogDisk()];
  const copy = await nodes.mirror.store.retain(Numbers, {
    storage: mirrorDisk.mount(nodes.mirror.host.runtime),
    mirror: true,
  });
  await produce(nodes.producer, disk, [1, 2]);
  await world.until(() => copy.logs[0]?.extent.next === 2);
  const producer = await produce(await restart(nodes.producer, nodes.reader), new LogDisk(), []);
  await world.until(() => copy.logs[0]?.state === 'the log is over', { withinMs: 20_000 });
  await world.sleep(5_000);
  return { ...nodes, producer, disk, copy };
}

it('replays, cursors, views and mirrors continue an ended log when its producer returns to its old disk', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { reader, producer, disk, copy } = await replaceLog(world);
    const sum = {
      name: 'sum',
      version: 1,
      initial: () => 0,
      apply: (state: number, added: number) => state + added,
    };
    const view = reader.store.view(Numbers, sum);
    const replay = reader.store.replay(Numbers);
    await takeUntil(replay, ({ type }) => type === 'gap');
    await world.until(() => view.stats.gaps === 1, { withinMs: 10_000 });
    const { cursor } = replay;

    await produce(await restart(producer, reader), disk, [3, 4]);
    await world.until(() => view.state === 10 && copy.logs[0]?.extent.next === 4, { withinMs: 30_000 });
    expect(await takeData(replay, 2)).toEqual([3, 4]);
    expect(dataIn(await takeToMark(reader.store.replay(Numbers, { from: cursor })))).toEqual([3, 4]);
    expect(dataIn(await takeToMark(reader.store.replay(Numbers, { from: replay.cursor })))).toEqual([]);
  }));

it('a cursor at the end of a replaced log that a mirror has continues with a gap', () =>
  inWorld({ seed: 2 }, async (world) => {
    const { reader } = await replaceLog(world);
    const first = reader.store.replay(Numbers);
    expect(await takeData(first, 2)).toEqual([1, 2]);
    const records = await takeToMark(reader.store.replay(Numbers, { from: first.cursor }));
    expect(records).toMatchObject([{ type: 'gap', from: 2, to: undefined }, { type: 'caughtUp' }]);
  }));

it('a mirror serves a log that was created as an own one in its storage', () =>
  inWorld({ seed: 3 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const storage = memory();
    const own = await node.store.retain(Numbers, { storage });
    await node.streams.producer(Numbers).sendMany([1, 2]);
    await own.close();
    await node.store.retain(Numbers, { storage, mirror: true });
    expect(dataIn(await takeToMark(node.store.replay(Numbers)))).toEqual([1, 2]);
  }));

it('an ended log stays ended when its producer returns to a shorter copy of it', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { reader, producer, disk } = await replaceLog(world);
    const replay = reader.store.replay(Numbers);
    await takeUntil(replay, ({ type }) => type === 'gap');
    const backup = new LogDisk();
    for (const [key, { identity }] of disk.logs) backup.logs.set(key, new MemoryLogState(identity, true));
    const restored = await produce(await restart(producer, reader), backup, []);
    await world.sleep(20_000);
    await produce(await restart(restored, reader), new LogDisk(), [7]);
    expect(await takeData(replay, 1)).toEqual([7]);
  }));

it.each([true, false])(
  'a position that is marked as over continues without duplicates (replaced: %s)',
  async (isReplaced) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { reader, producer } = await startNodes(world, 'reader', 'producer');
      const disk = new LogDisk();
      await produce(producer, disk, [1, 2]);
      const first = reader.store.replay(Numbers);
      await takeData(first, 2);
      const restarted = await restart(producer, reader);
      await produce(isReplaced ? restarted : reader, new LogDisk(), []);
      const positions = first.cursor.positions.map((position) => ({ ...position, isOver: true }));
      const replay = reader.store.replay(Numbers, { from: { ...first.cursor, positions } });
      expect(dataIn(await takeToMark(replay))).toEqual([]);
      await produce(await restart(restarted, reader), disk, [3, 4]);
      expect(await takeData(replay, 2)).toEqual([3, 4]);
    });
  },
);
