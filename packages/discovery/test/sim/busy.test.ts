import { expect, it } from 'vitest';
import { inWorld, isConverged, type Node, startCluster } from './cluster.ts';

it(
  'nodes that change all the time do not delay the change of a quiet node, nor their own last ones',
  { tags: 'slow' },
  () =>
    inWorld({ seed: 1 }, async (world) => {
      // With a tenth of the default limit, 8 busy nodes have the effect of 80.
      const nodes = await startCluster(world, 10, { verificationsPerSecond: 20 });
      await world.until(() => isConverged(nodes), { withinMs: 10_000 });
      const [quiet, , ...busy] = nodes as [Node, Node, ...Node[]];
      const { peer } = quiet.discovery.me;
      for (let second = 0; second < 25; second++) {
        quiet.discovery.addTags(`second-${second}`);
        for (let change = 1; change <= 40; change++) {
          for (const { discovery } of busy) discovery[change % 2 === 0 ? 'removeTags' : 'addTags']('request');
          await world.sleep(25);
        }
        const known = busy.map(({ discovery }) => discovery.catalog.get(peer)?.version.update);
        expect(new Set(known)).toEqual(new Set([quiet.discovery.me.version.update]));
      }
      await world.sleep(600);
      expect(isConverged(nodes)).toBe(true);
    }).then(() => {}),
);
