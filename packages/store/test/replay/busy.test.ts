import { createDiscovery } from '@mosaik/discovery';
import { stream } from '@mosaik/streams';
import type { World } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { memory, StoreCode } from '../../src/index.ts';
import { logProtocol, storeIdOf } from '../../src/wire/protocol.ts';
import { addressOf, inWorld, type Node, range, startNodes, takeData } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');

/** Starts a replica that always has too many requests, and counts them. */
async function startBusyReplica(world: World, known: Node): Promise<{ requests: number }> {
  const stats = { requests: 0 };
  const transport = world.host('busy').transport();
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

it('a replay since a time begins without a busy replica if another one also has older data', () =>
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
