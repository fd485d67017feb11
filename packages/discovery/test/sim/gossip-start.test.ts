import { eachSeed } from '@mosaik/testing/seeds';
import { expect, it } from 'vitest';
import { inWorld, isConverged, knowEachOther, startCluster, startNode } from './cluster.ts';

it('a change that a node makes while it joins is known to all nodes within a second', () =>
  eachSeed({ count: 25, long: 2_000 }, async (seed) => {
    await inWorld({ seed }, async (world) => {
      const { runtime } = world;
      const nodes = await startCluster(world, 1 + (seed % 5));
      await world.until(() => knowEachOther(nodes), { withinMs: 10_000 });
      // Until then, the regular comparisons of the catalogs could hide a lost announcement.
      await world.sleep(1_000 + runtime.random() * 10_000);
      const newcomer = await startNode(world.host('newcomer'), { bootstrap: ['sim://n0'] });
      await world.sleep(runtime.random() * 50);
      newcomer.discovery.addTags('changed');
      await world.sleep(1);
      await world.until(() => isConverged([newcomer, ...nodes]), { withinMs: 1_000 });
    });
  }));

it('a newcomer does not receive its own entry from its bootstrap node', () =>
  inWorld({ seed: 1 }, async (world) => {
    const seed = await startNode(world.host('n0'));
    const newcomer = await startNode(world.host('newcomer'), { bootstrap: ['sim://n0'] });
    await world.until(() => isConverged([seed, newcomer]), { withinMs: 1_000 });
    await world.sleep(1_000);
    const gossip = [seed, newcomer]
      .flatMap(({ transport }) => transport.metrics.points('mosaik.link.bytes'))
      .filter(({ labels }) => labels['protocol'] === 'discovery/gossip' && labels['direction'] === 'in');
    expect(gossip.map(({ value }) => value).filter((bytes) => bytes > 0)).toEqual([]);
  }));
