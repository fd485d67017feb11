import { createDiscovery } from '@mosaik/discovery';
import { type PeerId, setLogSink, shortId } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import type { World } from '@mosaik/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { memory, StoreCode } from '../../src/index.ts';
import { logProtocol, storeIdOf } from '../../src/wire/protocol.ts';
import { startBusyNode } from '../support/busy-node.ts';
import {
  addressOf,
  dataIn,
  inWorld,
  type Node,
  range,
  startNodes,
  takeData,
  takeToMark,
} from '../support/cluster.ts';

const Numbers = stream<number>('numbers');

/** Starts a replica that always has too many requests, and counts them. */
async function startBusyReplica(world: World, known: Node): Promise<{ requests: number; peer: PeerId }> {
  const transport = world.host('busy').transport();
  const stats = { requests: 0, peer: transport.local.peerId };
  const discovery = await createDiscovery({ transport, bootstrap: [addressOf(known.host)] });
  discovery.advertise({ kind: 'store', id: storeIdOf(Numbers.id) });
  transport.accept(logProtocol, async (link) => {
    await link.receive();
    stats.requests++;
    await link.close(StoreCode.TooMany);
  });
  await world.sleep(1_000);
  return stats;
}

/** Sends the numbers below 100, and retains the last 10. */
async function sendTrimmed({ store, streams }: Node): Promise<void> {
  await store.retain(Numbers, { storage: memory(), retention: { maxItems: 10 } });
  await streams.producer(Numbers).sendMany(range(0, 100));
}

it('a replay that lacks data of two logs keeps its backoff towards a busy replica', () => {
  const network = (a: { name: string }, b: { name: string }) => ({
    latencyMs: [a, b].some(({ name }) => name === 'far') ? 40 : 1,
  });
  return inWorld({ seed: 1, network }, async (world) => {
    const { near, far, readerNode } = await startNodes(world, 'near', 'far', 'readerNode');
    await sendTrimmed(near);
    const busy = await startBusyReplica(world, readerNode);
    readerNode.store.replay(Numbers, { from: { offset: 0 } });
    await world.sleep(40_000);
    await sendTrimmed(far);
    await world.sleep(5_000);
    busy.requests = 0;
    await world.sleep(20_000);
    expect(busy.requests).toBeLessThan(20);
  });
});

it('a replay since a time begins without a busy replica if the producer also has older data', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, readerNode } = await startNodes(world, 'producerNode', 'readerNode');
    await sendTrimmed(producerNode);
    await startBusyReplica(world, readerNode);
    const since = producerNode.discovery.wallNow();
    await producerNode.streams.producer(Numbers).send(100);
    const replay = readerNode.store.replay(Numbers, { from: { since } });
    await world.until(() => replay.sources.length === 1, { withinMs: 60_000 });
    expect(await takeData(replay, 1)).toEqual([100]);
  }));

it('a replay since a time does not begin after a hole in a mirror while the producer is busy', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { readerNode, mirrorNode, cacheNode } = await startNodes(
      world,
      'readerNode',
      'mirrorNode',
      'cacheNode',
    );
    const busyFor = new Set<PeerId>();
    const producerNode = await startBusyNode(world, readerNode, busyFor);
    await producerNode.store.retain(Numbers, { storage: memory() });
    const producer = producerNode.streams.producer(Numbers);
    const options = { storage: memory(), mirror: true };
    const earlier = await mirrorNode.store.retain(Numbers, options);
    await cacheNode.store.retain(Numbers, { storage: memory(), mirror: true, retention: { maxItems: 10 } });
    await producer.sendMany(range(0, 50));
    await world.sleep(10_000);
    await earlier.close();
    const since = producerNode.discovery.wallNow();
    for (const value of range(50, 100)) await Promise.all([producer.send(value), world.sleep(10)]);
    for (const { transport } of [mirrorNode, readerNode]) busyFor.add(transport.local.peerId);
    const mirror = await mirrorNode.store.retain(Numbers, options);
    await world.until(() => mirror.logs[0]?.extent.next === 100, { withinMs: 600_000 });
    const records = takeToMark(readerNode.store.replay(Numbers, { from: { since } }));
    await world.sleep(60_000);
    busyFor.clear();
    expect(dataIn(await records)).toEqual(range(50, 100));
  }));

describe('a replica that is always busy', () => {
  it('is named by the replays that wait for it, and in one alert', () =>
    inWorld({ seed: 1 }, async (world) => {
      const lines: string[] = [];
      onTestFinished(setLogSink(({ message }) => void lines.push(message)));
      const { producerNode, readerNode } = await startNodes(world, 'producerNode', 'readerNode');
      await sendTrimmed(producerNode);
      const name = shortId((await startBusyReplica(world, readerNode)).peer);
      const fromOffset = readerNode.store.replay(Numbers, { from: { offset: 0 } });
      const fromStart = readerNode.store.replay(Numbers);
      await world.sleep(120_000);
      expect(lines).toEqual([expect.stringContaining(name)]);
      for (const text of [fromStart.why().text, fromOffset.sources[0]?.state]) expect(text).toContain(name);
    }));

  it.each([10_000, 100_000])(
    'delays a gap and the start of a replay for maxBusyMs: %i',
    async (maxBusyMs) => {
      await inWorld({ seed: 1 }, async (world) => {
        const { producerNode, readerNode } = await startNodes(world, 'producerNode', 'readerNode');
        await sendTrimmed(producerNode);
        await startBusyReplica(world, readerNode);
        const fromOffset = readerNode.store.replay(Numbers, { from: { offset: 0 }, maxBusyMs });
        const fromStart = readerNode.store.replay(Numbers, { maxBusyMs });
        const records = Promise.all([takeToMark(fromOffset), takeToMark(fromStart)]);
        await world.sleep(maxBusyMs - 1);
        expect([fromOffset.stats.gaps, fromStart.stats.datums]).toEqual([0, 0]);
        await world.until(() => fromOffset.stats.gaps === 1, { withinMs: 10_000 });
        expect((await records).map(dataIn)).toEqual([range(90, 100), range(90, 100)]);
      });
    },
  );

  it('delays a view for its maxBusyMs', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { producerNode, readerNode } = await startNodes(world, 'producerNode', 'readerNode');
      await sendTrimmed(producerNode);
      await startBusyReplica(world, readerNode);
      const count = { name: 'count', version: 1, initial: () => 0, apply: (total: number) => total + 1 };
      const view = readerNode.store.view(Numbers, { ...count, maxBusyMs: 10_000 });
      await world.sleep(9_999);
      expect(view.offset).toBe(0);
      await world.until(() => view.offset === 100, { withinMs: 10_000 });
      expect([view.state, view.stats.gaps]).toEqual([10, 1]);
    }));

  it('does not stop a mirror for ever at data that the producer has removed', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { producerNode, mirrorNode } = await startNodes(world, 'producerNode', 'mirrorNode');
      await sendTrimmed(producerNode);
      const options = { storage: memory(), mirror: true };
      const first = await mirrorNode.store.retain(Numbers, options);
      await world.until(() => first.logs.some(({ extent }) => extent.next === 100));
      await first.close();
      await producerNode.streams.producer(Numbers).sendMany(range(100, 200));
      await startBusyReplica(world, mirrorNode);
      const mirror = await mirrorNode.store.retain(Numbers, options);
      await world.sleep(290_000);
      expect(mirror.stats.gaps).toBe(0);
      await world.until(() => mirror.logs.some(({ extent }) => extent.next === 200), { withinMs: 30_000 });
      expect(mirror.stats.gaps).toBe(1);
    }));
});
