import { expect, it } from 'vitest';
import { inWorld, knowEachOther, startCluster } from './cluster.ts';

it.each([1, 2, 3])(
  'a third of the nodes that lose their power together are removed within 6 s (seed %d)',
  async (seed) => {
    await inWorld({ seed }, async (world) => {
      const nodes = await startCluster(world, 24);
      await world.until(() => knowEachOther(nodes), { withinMs: 10_000, everyMs: 100 });
      await world.sleep(15_000);
      for (const { host } of nodes.splice(16)) host.crash({ mode: 'powerLoss' });
      await world.sleep(6_000);
      expect(nodes.map(({ discovery }) => discovery.catalog.size)).toEqual(nodes.map(() => 15));
    });
  },
);
