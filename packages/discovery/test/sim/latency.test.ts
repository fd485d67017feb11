import type { World, WorldOptions } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { expect, it } from 'vitest';
import { inWorld, isConverged, knowEachOther, type Node, startCluster } from './cluster.ts';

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

it('a node joins although connecting takes longer than the usual time limit of a dial', async () => {
  await inWorld(distant(1, 1_000), async (world) => {
    const nodes = await startCluster(world, 2, {
      detector: { probeIntervalMs: 3_000, probeTimeoutMs: 2_500 },
    });
    await world.until(() => knowEachOther(nodes), { withinMs: 20_000, everyMs: 100 });
  });
});
