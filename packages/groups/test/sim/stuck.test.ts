import { keyValue } from '@mosaik/state-machine';
import type { World } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { startCluster } from './cluster.ts';

async function packetsPerMinute(world: World): Promise<number> {
  await world.sleep(20_000);
  const before = world.stats.packets;
  await world.sleep(60_000);
  return world.stats.packets - before;
}

it('groups without a quorum send no packets, however many there are', async () => {
  const packetsWith = async (groupCount: number): Promise<number> => {
    let packets = 0;
    await inWorld({ seed: 1 }, async (world) => {
      const nodes = await startCluster(world, 5);
      for (let count = 1; count < groupCount; count++)
        for (const { groups } of nodes) await groups.join({ key: `${count}`, machine: keyValue<number>() });
      await world.sleep(10_000);
      for (const { host } of nodes.slice(2)) host.crash({ mode: 'kill' });
      packets = await packetsPerMinute(world);
      expect(nodes[0]?.group.why().code).toBe('noQuorum');
    });
    return packets;
  };
  expect(await packetsWith(10)).toBeLessThan(1.05 * (await packetsWith(1)));
});
