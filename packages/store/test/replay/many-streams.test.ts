import { createDiscovery, EntryRefusedError } from '@mosaik/discovery';
import { stream } from '@mosaik/streams';
import type { World } from '@mosaik/testing';
import { expect, it, vi } from 'vitest';
import { memory, StoreCode } from '../../src/index.ts';
import { MemoryLog } from '../../src/memory/memory-log.ts';
import { REQUESTS_MAX } from '../../src/serve/reader-account.ts';
import { logProtocol, storeIdOf } from '../../src/wire/protocol.ts';
import {
  addressOf,
  dataIn,
  inWorld,
  type Node,
  range,
  startNode,
  startNodes,
  takeToMark,
} from '../support/cluster.ts';

/** Starts a node with retained streams of one datum each, and another one with a view of the sum of each. */
async function manyViews(world: World, count: number) {
  const { producerNode, readerNode } = await startNodes(world, 'producerNode', 'readerNode');
  const definitions = range(0, count).map((index) => stream<number>(`numbers.${index}`));
  for (const definition of definitions) await producerNode.store.retain(definition, { storage: memory() });
  const producers = definitions.map((definition) => producerNode.streams.producer(definition));
  await Promise.all(producers.map((producer) => producer.send(1)));
  const sum = { name: 'sum', version: 1, initial: () => 0, apply: (total: number, n: number) => total + n };
  const views = definitions.map((definition) => readerNode.store.view(definition, sum));
  return { producerNode, readerNode, producers, views };
}

it('a node follows 600 retained streams of one peer within a second', { tags: 'slow' }, () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producers, views } = await manyViews(world, 600);
    await world.until(() => views.every(({ state }) => state === 1), { withinMs: 1_000 });
    await Promise.all(producers.map((producer) => producer.send(2)));
    await world.until(() => views.every(({ state }) => state === 3), { withinMs: 100 });
  }),
);

const Numbers = stream<number>('numbers');

/** Starts a replica that answers each request by closing its link. */
async function startClosingReplica(world: World, known: Node, code: number): Promise<void> {
  const transport = world.host('replica').transport();
  const discovery = await createDiscovery({ transport, bootstrap: [addressOf(known.host)] });
  discovery.advertise({ kind: 'store', id: storeIdOf(Numbers.id) });
  transport.accept(logProtocol, async (link) => {
    await link.receive();
    await link.close(code);
  });
}

it.for([
  ['TooMany', 0],
  ['Timeout', 0],
  ['NotAllowed', 1],
] as const)('a replica that closes links with %s counts as %i refusing replicas', async ([code, refused]) => {
  await inWorld({ seed: 1 }, async (world) => {
    const { readerNode } = await startNodes(world, 'readerNode');
    await startClosingReplica(world, readerNode, StoreCode[code]);
    const replay = readerNode.store.replay(Numbers);
    await world.sleep(3_000);
    expect(replay.why().facts).toMatchObject({ replicas: 1, refused });
  });
});

it('a replay on a shared link reports a refusal, and is served when its node has the required tag', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode } = await startNodes(world, 'producerNode');
    await producerNode.store.retain(Numbers, {
      storage: memory(),
      acceptIf: (peer) => peer.hasTag('reader'),
    });
    await producerNode.streams.producer(Numbers).send(1);
    const bootstrap = [addressOf(producerNode.host)];
    const readerNode = await startNode(world.host('readerNode'), { bootstrap, ownLinksPerPeer: 0 });
    await world.sleep(1_000);
    const replay = readerNode.store.replay(Numbers);
    await world.until(() => replay.why().facts['refused'] === 1, { withinMs: 1_000 });
    readerNode.discovery.addTags('reader');
    expect(dataIn(await takeToMark(replay))).toEqual([1]);
  }));

it(
  'views on a shared link recover from a lost connection without sending the entry of their node for each',
  { tags: 'slow' },
  () =>
    inWorld({ seed: 1 }, async (world) => {
      const { producerNode, readerNode, producers, views } = await manyViews(world, 300);
      await world.until(() => views.every(({ state }) => state === 1));
      await world.sleep(6_000);
      const before = world.stats.bytes;
      await readerNode.transport.disconnect(producerNode.transport.local.peerId);
      await Promise.all(producers.map((producer) => producer.send(2)));
      await world.until(() => views.every(({ state }) => state === 3), { withinMs: 2_000 });
      expect(world.stats.bytes - before).toBeLessThan(
        (views.length / 2) * readerNode.discovery.signedMe.length,
      );
    }),
);

it('short replays at a high rate do not exceed the limits of the replica', { tags: 'slow' }, () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, readerNode } = await startNodes(world, 'producerNode', 'readerNode');
    await producerNode.store.retain(Numbers, { storage: memory() });
    await producerNode.streams.producer(Numbers).send(1);
    await world.sleep(1_000);
    for (const _ of range(0, 1_500)) {
      const startMs = world.now;
      await using replay = readerNode.store.replay(Numbers);
      await takeToMark(replay);
      expect(world.now - startMs).toBeLessThan(50);
    }
  }),
);

/** Starts a producer that retains the last 10 of 100 datums, and a mirror that has all. */
async function startTrimmedProducer(world: World) {
  const nodes = await startNodes(world, 'producerNode', 'mirrorNode', 'readerNode');
  const { producerNode, mirrorNode } = nodes;
  await producerNode.store.retain(Numbers, { storage: memory(), retention: { maxItems: 10 } });
  await mirrorNode.store.retain(Numbers, { storage: memory(), mirror: true });
  await world.sleep(2_000);
  for (const n of range(0, 100)) {
    await producerNode.streams.producer(Numbers).send(n);
    await world.sleep(10);
  }
  await world.sleep(2_000);
  return nodes;
}

it.each([1_000, 100_000])(
  'a replay waits for a mirror that is busy for %i ms instead of reporting a gap',
  async (busyMs) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { mirrorNode, readerNode } = await startTrimmedProducer(world);
      const Other = stream<number>('other');
      await mirrorNode.store.retain(Other, { storage: memory() });
      await world.sleep(1_000);
      const done = world.sleep(busyMs).then(() => 0);
      using _slow = vi.spyOn(MemoryLog.prototype, 'offsetAt').mockImplementation(() => done);
      const others = range(0, REQUESTS_MAX + 50).map(() =>
        readerNode.store.replay(Other, { from: { since: 0 } }),
      );
      await world.sleep(50);
      await Promise.all(others.map((other) => other.close()));
      const replays = ([{ offset: 0 }, 'start'] as const).map((from) =>
        readerNode.store.replay(Numbers, { from }),
      );
      for (const replay of replays) expect(dataIn(await takeToMark(replay))).toEqual(range(0, 100));
    });
  },
);

it('a replay waits for a mirror that answers too slowly instead of reporting a gap', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { mirrorNode, readerNode } = await startTrimmedProducer(world);
    const done = world.sleep(60_000).then(() => Promise.reject(new EntryRefusedError('equal')));
    using _slow = vi.spyOn(mirrorNode.discovery, 'feed').mockImplementation(() => done);
    const records = await takeToMark(readerNode.store.replay(Numbers, { from: { offset: 0 } }));
    expect(dataIn(records)).toEqual(range(0, 100));
  }));

it('a replay waits for a mirror that has no time to verify its entry instead of reporting a gap', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { mirrorNode, readerNode } = await startTrimmedProducer(world);
    const feeds = vi
      .spyOn(mirrorNode.discovery, 'feed')
      .mockRejectedValue(new EntryRefusedError('throttled'));
    const lookUps = vi.spyOn(mirrorNode.discovery.catalog, 'get').mockReturnValue(undefined);
    const records = takeToMark(readerNode.store.replay(Numbers, { from: { offset: 0 } }));
    await world.sleep(1_000);
    for (const spy of [feeds, lookUps]) spy.mockRestore();
    expect(dataIn(await records)).toEqual(range(0, 100));
  }));

it('a replay catches up with a mirror while the producer is always busy', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, readerNode } = await startTrimmedProducer(world);
    const { discovery } = producerNode;
    const { get } = discovery.catalog;
    const reader = readerNode.discovery.me.peer;
    using _feeds = vi.spyOn(discovery, 'feed').mockRejectedValue(new EntryRefusedError('throttled'));
    using _lookUps = vi
      .spyOn(discovery.catalog, 'get')
      .mockImplementation((peer) => (peer === reader ? undefined : get.call(discovery.catalog, peer)));
    const replay = readerNode.store.replay(Numbers, { from: { offset: 0 } });
    const startMs = world.now;
    expect(dataIn(await takeToMark(replay))).toEqual(range(0, 100));
    expect(world.now - startMs).toBeLessThan(60_000);
  }));

it('slow requests for one stream do not delay the replay of another one on the same shared link', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, readerNode } = await startNodes(world, 'producerNode', 'readerNode');
    const Other = stream<number>('other');
    for (const definition of [Numbers, Other])
      await producerNode.store.retain(definition, { storage: memory() });
    await world.sleep(1_000);
    using _slow = vi
      .spyOn(MemoryLog.prototype, 'offsetAt')
      .mockImplementation(() => world.sleep(6_000).then(() => 0));
    for (const _ of range(0, 40)) readerNode.store.replay(Other, { from: { since: 0 } });
    await world.sleep(50);
    const startMs = world.now;
    await takeToMark(readerNode.store.replay(Numbers));
    expect(world.now - startMs).toBeLessThan(100);
  }));

it('a replay continues without a replica that is always busy', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, readerNode } = await startNodes(world, 'producerNode', 'readerNode');
    await producerNode.store.retain(Numbers, { storage: memory() });
    await producerNode.streams.producer(Numbers).send(1);
    await startClosingReplica(world, readerNode, StoreCode.TooMany);
    await world.sleep(1_000);
    const startMs = world.now;
    expect(dataIn(await takeToMark(readerNode.store.replay(Numbers)))).toEqual([1]);
    expect(world.now - startMs).toBeLessThan(60_000);
  }));
