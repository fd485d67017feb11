import type { World, WorldOptions } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { expect, it } from 'vitest';
import { inWorld, isConverged, knowEachOther, type Node, startCluster, startNode } from './cluster.ts';

function distant(seed: number, latencyMs: number): WorldOptions {
  return { seed, network: { latencyMs, jitterMs: latencyMs / 10 } };
}

async function startIdleCluster(world: World, count: number): Promise<Node[]> {
  const nodes = await startCluster(world, count);
  await world.until(() => isConverged(nodes), { withinMs: 30_000, everyMs: 200 });
  await world.sleep(20_000 + 2_000 * world.runtime.random());
  return nodes;
}

it.each([80, 150])('all nodes notice a power loss within 5 s at a latency of %d ms', async (latencyMs) => {
  for (let seed = 1; seed <= 10; seed++)
    await inWorld(distant(seed, latencyMs), async (world) => {
      const nodes = await startIdleCluster(world, 5);
      nodes.splice(seed % 5, 1)[0]?.host.crash({ mode: 'powerLoss' });
      await world.until(() => knowEachOther(nodes), { withinMs: 5_000, everyMs: 10 });
    });
});

it('an idle network suspects no node although connecting takes longer than a probe', () =>
  eachSeed({ count: 1, long: 50 }, async (seed) => {
    await inWorld(distant(seed, 150), async (world) => {
      const nodes = await startIdleCluster(world, 20);
      const versions = (): number[] => nodes.map(({ discovery }) => discovery.me.version.update);
      const before = versions();
      await world.sleep(60_000);
      expect(versions()).toEqual(before);
    });
  }));

it('an idle network does not suspect one node whose round trip exceeds the time limit of a probe', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const nodes = await startCluster(world, 5);
    const host = world.host('satellite');
    world.faults.slow(
      host,
      nodes.map((node) => node.host),
      { latencyMs: 600 },
    );
    const satellite = await startNode(host, { bootstrap: ['sim://n0'] });
    await world.sleep(90_000);
    const { update } = satellite.discovery.me.version;
    await world.sleep(60_000);
    expect(satellite.discovery.me.version.update).toBe(update);
    host.crash({ mode: 'powerLoss' });
    await world.until(() => knowEachOther(nodes), { withinMs: 10_000, everyMs: 100 });
  });
});

it('a node joins although connecting takes longer than the usual time limit of a dial', async () => {
  await inWorld(distant(1, 1_000), async (world) => {
    const nodes = await startCluster(world, 2, {
      detector: { probeIntervalMs: 3_000, probeTimeoutMs: 2_500 },
    });
    await world.until(() => knowEachOther(nodes), { withinMs: 20_000, everyMs: 100 });
  });
});
