import { deriveId, runAtOnce, setLogSink } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import { expect, it, onTestFinished, vi } from 'vitest';
import { memory } from '../../src/index.ts';
import { ViewPositions } from '../../src/view/positions.ts';
import { encodeSaved, isSamePlace, offerOf } from '../../src/view/snapshot.ts';
import { canonicalCodec } from '../../src/view/state-codec.ts';
import type { ViewPosition } from '../../src/wire/snapshots.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');
const sum = { name: 'sum', version: 1, initial: () => 0, apply: (state: number, n: number) => state + n };

/** Positions in ended logs with two datums each. Newer logs have smaller names, so that sorting would reverse them. */
function endedLogs(count: number): ViewPosition[] {
  const logs = Array.from({ length: count }, (_, index) => (count - index).toString(16).padStart(16, '0'));
  return logs.map((log) => ({ producer: 'ab'.repeat(32), log, next: 2, isOver: true })) as never;
}

async function storageWith(positions: readonly ViewPosition[]) {
  const state = runAtOnce(canonicalCodec(sum.initial).encode(0));
  const { head, data } = runAtOnce(offerOf({ positions, state }));
  const storage = memory();
  const saved = runAtOnce(encodeSaved({ version: '1', hash: head.hash, data }));
  await storage.saveSnapshot(deriveId(Numbers.id, 'saved view', sum.name), saved);
  return storage;
}

it('a view keeps the newest 4,096 ended logs, and passes their order and its offset to another node', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node, other } = await startNodes(world, 'node', 'other');
    await node.store.retain(Numbers, { storage: memory() });
    await node.streams.producer(Numbers).send(7);
    const ended = endedLogs(20_000);
    const view = node.store.view(Numbers, { ...sum, storage: await storageWith(ended) });
    await view.when().caughtUp();
    expect(view.cursor.positions).toEqual([...ended.slice(-4_096), expect.objectContaining({ next: 1 })]);
    await world.until(() => other.discovery.catalog.offering(view.id).length > 0);
    const restored = other.store.view(Numbers, sum);
    await restored.when().caughtUp();
    expect(restored.cursor).toEqual(view.cursor);
    expect([view.offset, restored.offset, restored.state, restored.stats.applied]).toEqual([
      40_001, 40_001, 7, 0,
    ]);
  }));

it('a view with a log of a producer that never returns applies other data, and is caught up after 30 s', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    await node.store.retain(Numbers, { storage: memory() });
    await node.streams.producer(Numbers).send(7);
    const storage = await storageWith(endedLogs(1).map((position) => ({ ...position, isOver: false })));
    const view = node.store.view(Numbers, { ...sum, storage });
    await world.sleep(29_000);
    expect([view.state, view.why().text]).toEqual([
      7,
      '1 of 2 logs are not caught up: no peer with the log answers',
    ]);
    await world.sleep(2_000);
    expect(view.when().caughtUp().isMet).toBe(true);
    await view.close();
    const rebuilt = node.store.view(Numbers, { ...sum, version: 2, storage });
    await rebuilt.when().caughtUp();
    expect(rebuilt.cursor.positions).toHaveLength(1);
  }));

it('a running view drops ended logs while its producer restarts, and applies each datum once', () =>
  inWorld({ seed: 1 }, async (world) => {
    onTestFinished(setLogSink(() => {}));
    const { node, producer } = await startNodes(world, 'node', 'producer');
    const view = node.store.view(Numbers, { ...sum, storage: await storageWith(endedLogs(4_096)) });
    for (let restarts = 1; restarts <= 8; restarts++) {
      await using _retained = await producer.store.retain(Numbers, { storage: memory() });
      await using numbers = producer.streams.producer(Numbers);
      await numbers.send(1);
      await view.when().reaches(2 * 4_096 + restarts);
      await world.until(() => view.stats.gaps === restarts - 1);
    }
    expect(view.state).toBe(8);
    // The newest log has not ended, and the two before it are counted at the next end.
    expect(view.cursor.positions.length).toBeLessThanOrEqual(4_096 + 3);
  }));

it('a view covers a cursor whose oldest logs it has dropped, but not one with a recent log that it lacks', () => {
  const ended = endedLogs(4_200);
  const positions = new ViewPositions(ended.slice(0, -1));
  positions.dropEnded({ cursor: { positions: ended.slice(100) } });
  expect(positions.covers(ended.slice(0, -1))).toBe(true);
  expect(positions.covers(ended)).toBe(false);
  expect(positions.covers(ended.slice(-1))).toBe(false);
});

it('a wait for a cursor reads all its logs again only when the one that lags has caught up', () => {
  const running = endedLogs(100).map((position) => ({ ...position, isOver: false }));
  const [first, last] = [running[0]!, running[99]!];
  const positions = new ViewPositions(running);
  const wanted = running.with(99, { ...last, next: 5 });
  const isCovered = ViewPositions.checkOf(wanted);
  using reads = vi.spyOn(wanted, 'find');
  const results = [2, 3, 4, 5].map((next) => {
    positions.set({ ...last, next });
    return isCovered(positions);
  });
  expect([results, reads.mock.calls.length]).toEqual([[false, false, false, true], 2]);
  // A restored state may have less of another log.
  expect(isCovered(new ViewPositions(wanted.with(0, { ...first, next: 1 })))).toBe(false);
});

it('a wait for a cursor ends when the view drops the old log that it waits for', () => {
  const ended = endedLogs(4_200);
  const positions = new ViewPositions(ended);
  const isCovered = ViewPositions.checkOf(ended.with(0, { ...ended[0]!, next: 3 }));
  expect(isCovered(positions)).toBe(false);
  positions.dropEnded({ cursor: { positions: ended.slice(100) } });
  expect(isCovered(positions)).toBe(true);
});

it('snapshots are not compared if only one node has seen the end of a log, which changes the hash', () => {
  const ended = endedLogs(1);
  const running = ended.map((position) => ({ ...position, isOver: false }));
  expect([isSamePlace(ended, ended), isSamePlace(ended, running)]).toEqual([true, false]);
});

it('a view at its limit of logs applies the data of the last producer, and another node restores its snapshot', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node, other } = await startNodes(world, 'node', 'other');
    await node.store.retain(Numbers, { storage: memory() });
    await node.streams.producer(Numbers).send(7);
    const departed = endedLogs(12_287).map(({ log }) => ({
      producer: log.repeat(4),
      log,
      next: 2,
      isOver: false,
    }));
    const storage = await storageWith([...endedLogs(4_096), ...(departed as never[])]);
    const view = node.store.view(Numbers, { ...sum, storage });
    await view.when().caughtUp();
    const restored = other.store.view(Numbers, sum);
    await restored.when().caughtUp();
    expect([restored.state, restored.stats.applied, restored.cursor.positions.length]).toEqual([
      7, 0, 16_384,
    ]);
  }));
