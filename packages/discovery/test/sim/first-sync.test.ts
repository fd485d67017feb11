/** @module-tag slow */

import { expect, it } from 'vitest';
import { inWorld, knowEachOther, type Node, startCluster, startNode } from './cluster.ts';

/** Returns the number of syncs in which a node has taken part. */
function syncsOf({ transport }: Node): number {
  return (transport.metrics.snapshot()['mosaik.link.ended'] ?? [])
    .filter(({ labels }) => labels['protocol'] === 'discovery/sync')
    .reduce((sum, { value }) => sum + Number(value), 0);
}

it.each([1, 100])(
  'a node that joins syncs once with its bootstrap node at a latency of %i ms',
  async (latencyMs) => {
    await inWorld({ seed: 1, network: { latencyMs, jitterMs: 0 } }, async (world) => {
      const bootstrap = await startNode(world.host('bootstrap'));
      const newcomer = await startNode(world.host('newcomer'), { bootstrap: ['sim://bootstrap'] });
      await world.until(() => knowEachOther([bootstrap, newcomer]));
      await world.sleep(3_000);
      expect(syncsOf(bootstrap)).toBe(1);
    });
  },
);

it('a node that joins receives little more than the signed entries in its syncs', () =>
  inWorld({ seed: 1 }, async (world) => {
    const nodes = await startCluster(world, 40);
    await world.until(() => knowEachOther(nodes));
    const newcomer = await startNode(world.host('newcomer'), { bootstrap: ['sim://n0'] });
    await world.until(() => knowEachOther([newcomer, ...nodes]));
    await world.sleep(1_000);
    const received = newcomer.transport.metrics
      .points('mosaik.link.bytes')
      .find(({ labels }) => labels['protocol'] === 'discovery/sync' && labels['direction'] === 'in');
    const catalogBytes = nodes.reduce((sum, { discovery }) => sum + discovery.signedMe.length, 0);
    expect(Number(received?.value) / catalogBytes).toBeLessThan(1.05);
  }));
