import { expect, it } from 'vitest';
import { inWorld, knowEachOther, type Node, startNode } from './cluster.ts';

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
