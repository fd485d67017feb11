import type { World } from '@mosaik/testing';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import { addressOf, inWorld, type Node, startNode } from '../support/cluster.ts';
import { Items } from '../support/traffic.ts';

/** With this many consumers, most of them do not exchange probes with the producer. */
const CONSUMERS = 15;
const SEEDS = isLongSimulation ? [1, 2, 3] : [1];

async function idleStream(world: World, ownLinksPerPeer: number) {
  const producerNode = await startNode(world.host('producer'), { ownLinksPerPeer });
  const nodes: Node[] = [];
  const bootstrap = [addressOf(producerNode.host)];
  for (let index = 0; index < CONSUMERS; index++)
    nodes.push(await startNode(world.host(`consumer${index}`), { bootstrap, ownLinksPerPeer }));
  await world.sleep(30_000);
  const producer = producerNode.streams.producer(Items);
  const consumers = nodes.map(({ streams }) => streams.consumer(Items));
  await producer.when().subscribed().minimumOf(CONSUMERS);
  await world.sleep(30_000);
  const isLive = (index: number): boolean =>
    consumers[index]?.producers.some(({ state }) => state === 'live') === true;
  return { producerNode, nodes, producer, isLive };
}

describe.each([0, 4])('idle subscriptions with %d own links per peer', (ownLinks) => {
  it.each(SEEDS)('end within 10 s after the producer has lost power (seed %d)', async (seed) => {
    await inWorld({ seed }, async (world) => {
      const { producerNode, nodes, isLive } = await idleStream(world, ownLinks);
      producerNode.host.crash({ mode: 'powerLoss' });
      await world.sleep(10_000);
      expect(nodes.filter((_, index) => isLive(index))).toHaveLength(0);
    });
  });

  it.each(SEEDS)('end within 10 s after some consumers have lost power (seed %d)', async (seed) => {
    await inWorld({ seed }, async (world) => {
      const { nodes, producer } = await idleStream(world, ownLinks);
      for (const { host } of nodes.slice(-3)) host.crash({ mode: 'powerLoss' });
      await world.sleep(10_000);
      expect(producer.consumers).toHaveLength(CONSUMERS - 3);
    });
  });

  it.each(SEEDS)('end at both sides when data is sent over a blocked path (seed %d)', async (seed) => {
    await inWorld({ seed }, async (world) => {
      const { producerNode, nodes, producer, isLive } = await idleStream(world, ownLinks);
      const connections = nodes.slice(-3).map(({ transport }) => {
        const { peerId } = producerNode.transport.local;
        const before = transport.connections.value.get(peerId);
        return () => transport.connections.value.get(peerId) === before;
      });
      world.faults.partition(
        [producerNode.host],
        nodes.slice(-3).map(({ host }) => host),
      );
      await producer.send({ n: 1 });
      await world.sleep(13_000);
      expect(connections.map((isSame) => isSame())).toEqual([false, false, false]);
      expect(isLive(0)).toBe(true);
    });
  });
});
