import { setLogSink } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Replicas } from '../../src/fetch/replicas.ts';
import { type Cursor, memory } from '../../src/index.ts';
import { dataIn, inWorld, restart, startNodes, takeToMark, takeUntil } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');

it('a replay reports that it ignores a log because it has too many', () =>
  inWorld({ seed: 1 }, async (world) => {
    const alerts: string[] = [];
    setLogSink(({ message }) => void alerts.push(message));
    onTestFinished(() => void setLogSink(undefined));
    const { node } = await startNodes(world, 'node');
    await node.store.retain(Numbers, { storage: memory() });
    await node.streams.producer(Numbers).send(1);
    const positions = Array.from({ length: 12_288 }, (_, index) => ({
      producer: 'ab'.repeat(32),
      log: index.toString(16).padStart(16, '0'),
      next: 1,
    }));
    const from = { version: 1, stream: Numbers.id, positions } as unknown as Cursor;
    const replay = node.store.replay(Numbers, { from });
    await world.until(() => alerts.length > 0, { withinMs: 1_000 });
    expect(alerts).toEqual([expect.stringContaining('limit of 12288 logs')]);
    expect(replay.why().text).toContain('limit of 12288 logs');
  }));

/** Positions in logs of a producer that is offline. */
function positionsOf(count: number, isOver: boolean): Cursor['positions'] {
  const logs = Array.from({ length: count }, (_, index) => index.toString(16).padStart(16, '0'));
  return logs.map((log) => ({ producer: 'ab'.repeat(32), log, next: 0, isOver })) as never;
}

const cursorOf = (positions: Cursor['positions']): Cursor => ({ version: 1, stream: Numbers.id, positions });

it.runIf(isLongSimulation)(
  'a replay that ignores a log is not caught up, and keeps its position in the cursor',
  () =>
    inWorld({ seed: 1 }, async (world) => {
      onTestFinished(setLogSink(() => {}));
      const { node } = await startNodes(world, 'node');
      const storage = memory();
      const positions = positionsOf(4_097, false);
      for (const position of positions.slice(0, -1))
        await (await storage.openMirror({ stream: Numbers.id, ...position })).close();
      await node.store.retain(Numbers, { storage, mirror: true, own: false });
      const replay = node.store.replay(Numbers, { from: cursorOf(positions) });
      const records: unknown[] = [];
      void takeToMark(replay).then((taken) => records.push(...taken));
      await world.until(() => replay.why().facts['caughtUp'] === 4_096, { withinMs: 10_000, everyMs: 500 });
      await world.sleep(100);
      expect(records).toEqual([]);
      expect(replay.cursor.positions).toHaveLength(4_097);
    }),
);

it('a log that has ended makes room for the next log of its producer', () =>
  inWorld({ seed: 1 }, async (world) => {
    onTestFinished(setLogSink(() => {}));
    const { reader, producer } = await startNodes(world, 'reader', 'producer');
    await producer.store.retain(Numbers, { storage: memory() });
    await producer.streams.producer(Numbers).send(1);
    const replay = reader.store.replay(Numbers, { from: cursorOf(positionsOf(12_287, false)) });
    await takeUntil(replay, ({ type }) => type === 'datum');
    const again = await restart(producer, reader);
    await again.store.retain(Numbers, { storage: memory() });
    await again.streams.producer(Numbers).send(2);
    const next = takeUntil(replay, ({ type }) => type === 'datum');
    const records = await Promise.race([next, world.sleep(70_000)]);
    expect(records).toMatchObject([{ type: 'gap', to: undefined }, { datum: 2 }]);
  }));

it('a cursor keeps the newest 4,096 ended logs, and older ones that a replica has, also while it restarts', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const storage = memory();
    const offered = { producer: 'cd'.repeat(32), log: '00'.repeat(8), next: 0, isOver: true } as never;
    await (await storage.openMirror({ stream: Numbers.id, ...(offered as Cursor['positions'][0]) })).close();
    const mirror = await node.store.retain(Numbers, { storage, mirror: true, own: false });
    const ended = positionsOf(9_000, true);
    const replay = node.store.replay(Numbers, { from: cursorOf([offered, ...ended]) });
    expect(dataIn(await takeToMark(replay))).toEqual([]);
    expect(replay.cursor.positions).toEqual([offered, ...ended.slice(-4_096)]);
    await mirror.close();
    await node.store.retain(Numbers, { storage: memory() });
    await node.streams.producer(Numbers).send(1);
    await takeUntil(replay, ({ type }) => type === 'datum');
    expect(replay.cursor.positions.slice(0, -1)).toEqual([offered, ...ended.slice(-4_096)]);
  }));

it('a replay does not list all logs again at the end of each large earlier log of a producer', () =>
  inWorld({ seed: 1 }, async (world) => {
    onTestFinished(setLogSink(() => {}));
    const Pages = stream<Uint8Array>('pages');
    const { reader, mirror, ...nodes } = await startNodes(world, 'reader', 'mirror', 'producer');
    const copy = await mirror.store.retain(Pages, { storage: memory(), mirror: true });
    const count = 12;
    for (let logs = 1; logs <= count; logs++) {
      await using _retained = await nodes.producer.store.retain(Pages, { storage: memory() });
      await using producer = nodes.producer.streams.producer(Pages);
      await producer.send(new Uint8Array(300_000).fill(logs));
      await world.until(() => copy.logs.filter(({ extent }) => extent.next === 1).length === logs);
    }
    await nodes.producer.store.retain(Pages, { storage: memory() });
    await world.sleep(10_000);
    using listings = vi.spyOn(Replicas.prototype, 'refresh');
    const pages = dataIn(await takeToMark(reader.store.replay(Pages)));
    expect(pages.map(([first]) => first)).toEqual(Array.from({ length: count }, (_, index) => index + 1));
    expect(listings.mock.calls.length).toBeLessThan(count / 2);
  }));
