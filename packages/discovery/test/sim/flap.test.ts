import { expect, it } from 'vitest';
import { inWorld, knowEachOther, type Node, startCluster } from './cluster.ts';

/** Returns the number of entries whose signatures a node has checked. */
function verifiedBy({ transport }: Node): number {
  const counts = transport.metrics.snapshot()['mosaik.discovery.verified'] ?? [];
  return counts.reduce((sum, { value }) => sum + Number(value), 0);
}

it.each([1, 2])(
  'a node that is cut off for 7 s causes few announcements (seed %i)',
  { tags: 'slow' },
  async (seed) => {
    await inWorld({ seed }, async (world) => {
      const nodes = await startCluster(world, 30);
      await world.sleep(10_000);
      const [witness, flapping] = nodes.slice(6) as [Node, Node];
      const before = verifiedBy(witness);
      const fault = world.faults.isolate(flapping.host);
      await world.sleep(7_000);
      fault.heal();
      await world.sleep(10_000);
      expect(knowEachOther(nodes)).toBe(true);
      // The node itself refutes, and so do the peers that it probed first.
      expect(verifiedBy(witness) - before).toBeLessThanOrEqual(5);
    });
  },
);
