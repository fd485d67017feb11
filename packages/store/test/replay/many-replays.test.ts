/** @module-tag slow */

import { ITEMS_PER_TURN, type Runtime } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import type { World } from '@mosaik/testing';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { expect, it, vi } from 'vitest';
import { memory } from '../../src/index.ts';
import { LINKS_MAX } from '../../src/serve/reader-account.ts';
import { inWorld, range, startNode, startNodes, takeData, takeToMark } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');
const COUNT = 10 * ITEMS_PER_TURN;

/** Counts calls in each turn of the event loop. */
function turnCounter(runtime: Runtime) {
  const counts = [0];
  const count = (): true => {
    counts.push((counts.pop() ?? 0) + 1);
    if (counts.at(-1) === 1) runtime.yieldTo(() => counts.push(0));
    return true;
  };
  return { count, most: () => Math.max(...counts) };
}

/** Starts a node with many replays of a stream that it then begins to retain. */
async function manyReplays(world: World) {
  const { node } = await startNodes(world, 'node');
  const replays = range(0, COUNT).map(() => node.store.replay(Numbers));
  const requests = turnCounter(node.host.runtime);
  await node.store.retain(Numbers, { storage: memory(), acceptIf: requests.count });
  await Promise.all(replays.map(takeToMark));
  return { node, replays, requests };
}

it('many replays send their requests to a new replica over several turns', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { requests } = await manyReplays(world);
    expect(requests.most()).toBeLessThanOrEqual(2 * ITEMS_PER_TURN);
  }));

it('views that are opened together begin over several turns', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    await node.store.retain(Numbers, { storage: memory() });
    const { count, most } = turnCounter(node.host.runtime);
    const replay = node.store.replay.bind(node.store);
    vi.spyOn(node.store, 'replay').mockImplementation((...args) => count() && replay(...args));
    const options = { version: 1, initial: () => 0, apply: (total: number) => total };
    const views = range(0, COUNT).map((index) => node.store.view(Numbers, { ...options, name: `${index}` }));
    await Promise.all(views.map((view) => view.when().caughtUp()));
    expect(most()).toBeLessThanOrEqual(ITEMS_PER_TURN);
  }));

it('views that make a snapshot together each encode their state in a task of their own', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    await node.store.retain(Numbers, { storage: memory() });
    let reads = 0;
    const state = Object.defineProperty({}, 'reads', { enumerable: true, get: () => ++reads });
    const options = { version: 1, initial: () => ({}), apply: () => state };
    const views = range(0, 3).map((index) => node.store.view(Numbers, { ...options, name: `${index}` }));
    await Promise.all(views.map((view) => view.when().caughtUp()));
    await node.streams.producer(Numbers).send(1);
    await Promise.all(views.map((view) => view.when().reaches(1)));
    const readsInThisTask = new Promise((resolve) => node.host.runtime.yieldTo(() => resolve(reads)));
    await Promise.all(views.map((view) => view.snapshot()));
    expect([await readsInThisTask, reads]).toEqual([0, 3]);
  }));

it('a view that is closed before it has begun is not listed in the catalog', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node, other } = await startNodes(world, 'node', 'other');
    await node.store.retain(Numbers, { storage: memory() });
    const view = node.store.view(Numbers, { name: 'zero', version: 1, initial: () => 0, apply: () => 0 });
    await view.close();
    await world.sleep(5_000);
    expect(other.discovery.catalog.filter((peer) => peer.offers(view.id))).toEqual([]);
  }));

it('many replays receive a new datum over several turns', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node, replays } = await manyReplays(world);
    const { count, most } = turnCounter(node.host.runtime);
    const received = replays.map((replay) => takeData(replay, 1).then(count));
    await node.streams.producer(Numbers).send(1);
    await Promise.all(received);
    expect(most()).toBeLessThanOrEqual(2 * ITEMS_PER_TURN);
  }));

it('replays that are closed together end over several turns, also if the store closes meanwhile', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node, replays } = await manyReplays(world);
    const { count, most } = turnCounter(node.host.runtime);
    await Promise.all([...replays.map((replay) => replay.close().then(count)), node.store.close()]);
    expect(most()).toBeLessThanOrEqual(ITEMS_PER_TURN);
  }));

it('the waiting reads of replays that are closed together end over several turns', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node, replays } = await manyReplays(world);
    const { count, most } = turnCounter(node.host.runtime);
    const reads = replays.map((replay) => replay.records().next().then(count));
    await Promise.all([...reads, ...replays.map((replay) => replay.close())]);
    expect(most()).toBeLessThanOrEqual(ITEMS_PER_TURN);
  }));

it('a replay does not follow a log that was closed while the replica admitted it', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, readerNode } = await startNodes(world, 'producerNode', 'readerNode');
    const storage = memory();
    const retained = await producerNode.store.retain(Numbers, { storage });
    const producer = producerNode.streams.producer(Numbers);
    await producer.send(1);
    // The first request is for the list of logs, and the second one for the data.
    const info = readerNode.discovery.catalog.get(producerNode.transport.local.peerId) as never;
    using _feeds = vi
      .spyOn(producerNode.discovery, 'feed')
      .mockResolvedValueOnce(info)
      .mockImplementationOnce(async () => {
        await retained.close();
        await producerNode.store.retain(Numbers, { storage });
        return info;
      });
    const replay = readerNode.store.replay(Numbers, { from: 'end' });
    await takeToMark(replay);
    await producer.send(2);
    await world.until(() => replay.sources[0]?.next === 2, { withinMs: 10_000 });
  }));

it('as many replays as a replica allows fit on a shared link, and leave room for the entry of their node', {
  timeout: 120_000,
  skip: !isLongSimulation,
}, async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { producerNode } = await startNodes(world, 'producerNode');
    await producerNode.store.retain(Numbers, { storage: memory() });
    const producer = producerNode.streams.producer(Numbers);
    await producer.send(1);
    const options = { bootstrap: ['sim://producerNode'], ownLinksPerPeer: 0 };
    const { store } = await startNode(world.host('readerNode'), options);
    await world.sleep(1_000);
    const replays = range(0, LINKS_MAX).map(() => store.replay(Numbers));
    await Promise.all(replays.map(takeToMark));
    await producer.send(2);
    await world.sleep(4_800);
    for (const _ of range(0, 40)) {
      await world.sleep(50);
      expect(replays.filter((replay) => replay.why().facts['answered'] !== 1).length).toBe(0);
    }
  });
});

it('retaining a stream does not examine the replays and views of other streams', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const options = { name: 'count', version: 1, initial: () => 0, apply: (total: number) => total + 1 };
    using ownEntries = vi.spyOn(node.discovery.watchMe(), 'subscribe');
    const [replay, view] = [node.store.replay(Numbers), node.store.view(Numbers, options)];
    await world.sleep(10_000);
    {
      using streams = vi.spyOn(replay, 'stream', 'get');
      using lookups = vi.spyOn(Object.getPrototypeOf(node.discovery.catalog), 'offering');
      await node.store.retain(stream('other'), { storage: memory() });
      await world.sleep(1_000);
      expect([streams, lookups, ownEntries].map(({ mock }) => mock.calls.length)).toEqual([0, 0, 0]);
    }
    await node.store.retain(Numbers, { storage: memory() });
    await Promise.all([takeToMark(replay), view.when().caughtUp()]);
  }));
