import { simulated } from '@mosaik/raft-log/simulated';
import { keyValue } from '@mosaik/state-machine';
import { createDisk, type World } from '@mosaik/testing';
import { expect, it, vi } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, type Node, startCluster, startNode } from './cluster.ts';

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

it('a failed member is not dialled again, and runs no timer', () =>
  inWorld({ seed: 2 }, async (world) => {
    const nodes = await startCluster(world, 2);
    const disk = createDisk(world.host('full'), { runtime: world.runtime });
    const full = await startNode(world, 'full', { bootstrap: ['sim://n0'], storage: simulated(disk) });
    await world.until(() => isFormed([...nodes, full], 3));
    disk.limit(0);
    await nodes[0]?.group.execute({ put: 'x', value: 1 });
    await world.until(() => full.group.why().code === 'failed');
    await world.sleep(10_000);
    const opens = nodes.map(({ transport }) => vi.spyOn(transport, 'open'));
    const timers = vi.spyOn(full.host.runtime, 'setTimer');
    await world.sleep(60_000);
    const protocols = opens.flatMap(({ mock }) => mock.calls.map(([, { name }]) => name));
    expect(protocols.filter((name) => name.includes('groups'))).toEqual([]);
    expect(timers.mock.calls.length).toBeLessThan(600);
  }));

it('a new member keeps its empty log while a group that has never committed lacks a quorum', () =>
  inWorld({ seed: 3, network: { latencyMs: 20 } }, async (world) => {
    const consensus = { founders: 3 };
    const nodes = await startCluster(world, 3, { consensus });
    const hasVoters = ({ group }: Node): boolean => group.stats.voters.length > 0;
    await world.until(() => nodes.some(hasVoters), { everyMs: 1 });
    const founder = nodes.find(hasVoters) as Node;
    for (const { host } of nodes) if (host !== founder.host) host.crash({ mode: 'kill' });
    const storage = simulated(createDisk(world.host('late'), { runtime: world.runtime }));
    const quarantine = vi.spyOn(storage, 'quarantine');
    await startNode(world, 'late', { bootstrap: [`sim://${founder.host.name}`], storage, consensus });
    await world.sleep(60_000);
    expect(founder.group.stats.log.committed).toBe(0);
    expect(quarantine).not.toHaveBeenCalled();
  }));
