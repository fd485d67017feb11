import { setLogSink } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import type { World } from '@mosaik/testing';
import { expect, it, onTestFinished, vi } from 'vitest';
import { memory } from '../../src/index.ts';
import { LINKS_MAX } from '../../src/serve/reader-account.ts';
import { dataIn, inWorld, range, startNode, startNodes, takeData, takeToMark } from '../support/cluster.ts';

vi.mock(import('../../src/serve/reader-account.ts'), async (original) => ({
  ...(await original()),
  LINKS_MAX: 40 as never,
}));

const Numbers = stream<number>('numbers');
const Pairs = stream<number>('pairs');

/** Starts a producer that retains one datum, and a node that reads from it. */
async function startPair(world: World) {
  const nodes = await startNodes(world, 'producerNode', 'readerNode');
  await nodes.producerNode.store.retain(Numbers, { storage: memory() });
  await nodes.producerNode.streams.producer(Numbers).send(1);
  await world.sleep(1_000);
  return nodes;
}

/** Starts a replica with two logs of `Pairs`, so that each replay needs two links for reading and one for the list. */
async function startWithTwoLogs(world: World) {
  const { producerNode, readerNode } = await startPair(world);
  const otherNode = await startNode(world.host('other'), { bootstrap: ['sim://producerNode'] });
  await producerNode.store.retain(Pairs, { storage: memory(), mirror: true, own: true });
  await otherNode.store.retain(Pairs, {
    storage: memory(),
    acceptIf: ({ peer }) => peer === producerNode.discovery.me.peer,
  });
  for (const { streams } of [producerNode, otherNode]) await streams.producer(Pairs).send(1);
  await world.sleep(10_000);
  return { producerNode, readerNode };
}

it('a node can have as many open replays as a replica allows links for lists', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { readerNode } = await startPair(world);
    const replays = range(0, LINKS_MAX).map(() => readerNode.store.replay(Numbers));
    for (const replay of replays) void takeToMark(replay);
    await world.until(() => replays.every(({ stats }) => stats.datums === 1), { withinMs: 10_000 });
  }));

it('replays beyond the link limit of a replica finish when earlier ones are closed', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { readerNode } = await startPair(world);
    const data: number[] = [];
    const read = async (): Promise<void> => {
      await using replay = readerNode.store.replay(Numbers);
      data.push(...dataIn(await takeToMark(replay)));
    };
    for (const _ of range(0, 5 * LINKS_MAX)) void read();
    await world.until(() => data.length === 5 * LINKS_MAX, { withinMs: 10_000 });
  }));

it('a replica answers as many replays as it allows at once if far more begin together on a shared link', () =>
  inWorld({ seed: 1 }, async (world) => {
    await startPair(world);
    const { store } = await startNode(world.host('other'), {
      bootstrap: ['sim://producerNode'],
      ownLinksPerPeer: 0,
    });
    await world.sleep(1_000);
    // This one keeps the shared link open until the node has to send its entry again.
    await takeToMark(store.replay(Numbers));
    await world.sleep(6_000);
    const replays = range(0, 20 * LINKS_MAX).map(() => store.replay(Numbers));
    await world.sleep(5);
    expect(replays.filter((replay) => replay.why().facts['answered'] === 1)).toHaveLength(LINKS_MAX - 1);
  }));

it('replays that may not read further logs from a replica name the limit, and print one alert', () =>
  inWorld({ seed: 1 }, async (world) => {
    const lines: string[] = [];
    onTestFinished(setLogSink(({ message }) => void lines.push(message)));
    const { readerNode } = await startWithTwoLogs(world);
    const replays = range(0, LINKS_MAX / 2 + 1).map(() => readerNode.store.replay(Pairs));
    const finished = Promise.allSettled(replays.map(takeToMark));
    await world.sleep(120_000);
    const limit = `at most ${LINKS_MAX} links that read a log`;
    expect(lines).toEqual([expect.stringContaining(limit)]);
    const waiting = replays.filter((replay) => !replay.why().isOnline);
    expect(waiting).not.toHaveLength(0);
    for (const replay of waiting) expect(replay.why().text).toContain(limit);
    await Promise.all(replays.filter((replay) => !waiting.includes(replay)).map((replay) => replay.close()));
    await finished;
    for (const { stats } of waiting) expect(stats.datums).toBe(2);
  }));

it(
  'as many replays as a replica allows keep their links while their node sends its entry again',
  { tags: 'slow' },
  () =>
    inWorld({ seed: 1 }, async (world) => {
      const { producerNode } = await startPair(world);
      const options = { bootstrap: ['sim://producerNode'], ownLinksPerPeer: 0 };
      const { store } = await startNode(world.host('other'), options);
      const replays = range(0, LINKS_MAX).map(() => store.replay(Numbers));
      await Promise.all(replays.map(takeToMark));
      const producer = producerNode.streams.producer(Numbers);
      for (const value of range(0, 1_200)) {
        await Promise.all([producer.send(value), world.sleep(10)]);
        expect(replays.filter((replay) => replay.why().facts['answered'] !== 1)).toHaveLength(0);
      }
    }),
);

it('replays that may not read further logs from a replica no longer call it busy after it has crashed', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, readerNode } = await startWithTwoLogs(world);
    const emptyNode = await startNode(world.host('empty'), { bootstrap: ['sim://producerNode'] });
    const replays = range(0, LINKS_MAX / 2 + 1).map(() => readerNode.store.replay(Pairs));
    const busy = () => replays.map((replay) => replay.why().text).filter((text) => text.includes('busy'));
    await world.until(() => busy().length > 0, { withinMs: 10_000 });
    producerNode.host.crash();
    await emptyNode.store.retain(Pairs, { storage: memory() });
    await world.sleep(120_000);
    expect(busy()).toEqual([]);
  }));

it('a replay that may not read further logs from a replica reports a gap after maxBusyMs, and continues later', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, readerNode } = await startWithTwoLogs(world);
    const earlier = range(0, LINKS_MAX / 2).map(() => readerNode.store.replay(Pairs));
    await Promise.all(earlier.map(takeToMark));
    const replay = readerNode.store.replay(Pairs, { maxBusyMs: 20_000 });
    const fromEnd = readerNode.store.replay(Pairs, { from: 'end', maxBusyMs: 20_000 });
    const records = Promise.all([takeToMark(replay), takeToMark(fromEnd)]);
    await world.sleep(19_999);
    expect([replay.stats.gaps, fromEnd.why().isOnline]).toEqual([0, false]);
    await world.until(() => replay.why().isOnline && fromEnd.why().isOnline, { withinMs: 15_000 });
    const gap = { type: 'gap', from: 0, to: 1 };
    expect(await records).toMatchObject([[gap, gap, { type: 'caughtUp' }], [{ type: 'caughtUp' }]]);
    await Promise.all(earlier.map((each) => each.close()));
    await world.sleep(10_000);
    await producerNode.streams.producer(Pairs).send(2);
    expect(await takeData(replay, 1)).toEqual([2]);
  }));

it('a replay that may not read from a producer catches up from a mirror after maxBusyMs, without a gap', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, readerNode } = await startWithTwoLogs(world);
    await Promise.all(range(0, LINKS_MAX / 2).map(() => takeToMark(readerNode.store.replay(Pairs))));
    const mirrorNode = await startNode(world.host('mirror'), { bootstrap: ['sim://producerNode'] });
    await mirrorNode.store.retain(Numbers, { storage: memory(), mirror: true });
    const replay = readerNode.store.replay(Numbers, { maxBusyMs: 20_000 });
    const records = takeToMark(replay);
    const producer = producerNode.streams.producer(Numbers);
    for (const value of range(2, 400)) await Promise.all([producer.send(value), world.sleep(100)]);
    expect([replay.why().isOnline, replay.stats.gaps]).toEqual([true, 0]);
    expect(dataIn(await records).slice(0, 100)).toEqual(range(1, 101));
  }));
