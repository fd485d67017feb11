import { stream } from '@mosaik/streams';
import type { World } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import {
  addressOf,
  dataIn,
  inWorld,
  type Node,
  range,
  startNode,
  startNodes,
  takeData,
  takeToMark,
} from '../support/cluster.ts';

const Numbers = stream<number>('numbers');
const COUNT = { name: 'count', version: 1, initial: () => 0, apply: (count: number) => count + 1 };

/** Starts a producer that retains 10 of its 100 datums, and nodes with a complete view. Returns a function that starts a further node. */
async function startViews(world: World, count: number) {
  const names = range(0, count).map((index) => `view${index}`);
  const [writer, ...viewers] = Object.values(await startNodes(world, 'writer', ...names)) as [
    Node,
    ...Node[],
  ];
  await writer.store.retain(Numbers, { storage: memory(), retention: { maxItems: 10 } });
  await Promise.all(viewers.map(({ store }) => store.view(Numbers, COUNT).when().caughtUp()));
  const producer = writer.streams.producer(Numbers);
  const send = async (): Promise<void> => {
    for (const index of range(0, 100)) await Promise.all([producer.send(index), world.sleep(200)]);
  };
  await send();
  return {
    viewers,
    send,
    start: () => startNode(world.host('new'), { bootstrap: [addressOf(writer.host)] }),
  };
}

it('a node that has just started and mirrors a stream reads the data of other nodes before it is caught up', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { store } = await (await startViews(world, 1)).start();
    await store.retain(Numbers, { storage: memory(), mirror: true });
    const view = store.view(Numbers, COUNT);
    const [records] = await Promise.all([takeToMark(store.replay(Numbers)), view.when().caughtUp()]);
    expect([view.state, dataIn(records)]).toEqual([100, range(90, 100)]);
  }));

it('a node whose bootstrap node does not answer replays its own log after the first dial', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { seed } = await startNodes(world, 'seed');
    seed.host.crash({ mode: 'powerLoss' });
    const { store, streams } = await startNode(world.host('new'), { bootstrap: [addressOf(seed.host)] });
    const startMs = world.now;
    await store.retain(Numbers, { storage: memory() });
    await streams.producer(Numbers).send(1);
    expect(dataIn(await takeToMark(store.replay(Numbers)))).toEqual([1]);
    expect(world.now - startMs).toBeLessThan(3_500);
  }));

it.each([1, 2, 3])(
  'a new view is complete although most nodes with that view have just failed (seed %d)',
  async (seed) => {
    await inWorld({ seed }, async (world) => {
      const { viewers, start } = await startViews(world, 10);
      for (const { host } of viewers.slice(1)) host.crash({ mode: 'powerLoss' });
      const view = (await start()).store.view(Numbers, COUNT);
      await view.when().caughtUp();
      expect(view.state).toBe(100);
    });
  },
);

it('a new view waits only briefly for a failed node when another one has answered', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { viewers, start } = await startViews(world, 2);
    viewers[0]?.host.crash({ mode: 'powerLoss' });
    const startMs = world.now;
    await (await start()).store.view(Numbers, COUNT).when().caughtUp();
    expect(world.now - startMs).toBeLessThan(1_500);
  }));

it.each(['before', 'after'])(
  'a view that a mirror opens %s an outage is complete, although the retention has ended meanwhile',
  async (moment) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { send, start } = await startViews(world, 1);
      const { store, host } = await start();
      await store.retain(Numbers, { storage: memory(), mirror: true });
      const earlier = moment === 'before' ? store.view(Numbers, COUNT) : undefined;
      await world.sleep(1_000);
      const cut = world.faults.isolate(host);
      await send();
      await world.sleep(60_000);
      cut.heal();
      const view = earlier ?? store.view(Numbers, COUNT);
      await world.sleep(20_000);
      expect([view.state, view.stats.missing]).toEqual([200, 0]);
    });
  },
);

it('a node whose bootstrap node does not answer reads its own data before it leaves the retention', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { seed } = await startNodes(world, 'seed');
    seed.host.crash({ mode: 'powerLoss' });
    const { store, streams } = await startNode(world.host('new'), { bootstrap: [addressOf(seed.host)] });
    await store.retain(Numbers, { storage: memory(), retention: { maxItems: 10 } });
    const view = store.view(Numbers, COUNT);
    const data = takeData(store.replay(Numbers), 50);
    const producer = streams.producer(Numbers);
    for (const index of range(0, 50)) await Promise.all([producer.send(index), world.sleep(100)]);
    expect([view.state, await data]).toEqual([50, range(0, 50)]);
  }));

it('a replay from the end on a producer that has just started skips the old data of other producers', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { store } = await (await startViews(world, 0)).start();
    await store.retain(Numbers, { storage: memory() });
    const replay = store.replay(Numbers, { from: 'end' });
    expect(dataIn(await takeToMark(replay))).toEqual([]);
    expect(replay.sources).toHaveLength(2);
  }));

it('a replay on a producer that has just started begins with the older data of a distant mirror', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { writer, archive } = await startNodes(world, 'writer', 'archive');
    await writer.store.retain(Numbers, { storage: memory(), retention: { maxItems: 10 } });
    await archive.store.retain(Numbers, { storage: memory(), mirror: true });
    const producer = writer.streams.producer(Numbers);
    for (const index of range(0, 100)) await Promise.all([producer.send(index), world.sleep(200)]);
    const host = world.host('new');
    world.faults.slow(host, archive.host, { latencyMs: 20 });
    const { store } = await startNode(host, { bootstrap: [addressOf(writer.host)] });
    await store.retain(Numbers, { storage: memory() });
    expect(dataIn(await takeToMark(store.replay(Numbers)))).toEqual(range(0, 100));
  }));
