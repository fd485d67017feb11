import { StorageFailedError } from '@mosaik/raft-log';
import { readRecords, simulated } from '@mosaik/raft-log/simulated';
import { createDisk, type Disk, type World } from '@mosaik/testing';
import { describe, expect, it, vi } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, leaderOf, type Node, startNode } from './cluster.ts';

/** More entries than are missing while the disk works, and fewer than arrive while it is blocked. */
const BEHIND = 10;

/** Nodes with disks that can be blocked. Three of them vote. */
async function startOnDisks(world: World, names = ['n0', 'n1', 'n2']) {
  const disks = names.map((name) => createDisk(world.host(name), { runtime: world.runtime }));
  const storages = disks.map((disk) => simulated(disk));
  const opens = storages.map((storage) => vi.spyOn(storage, 'open'));
  const nodes: Node[] = [];
  for (const [index, storage] of storages.entries()) {
    const bootstrap = index === 0 ? [] : ['sim://n0'];
    const consensus = { demoteBehindEntries: BEHIND };
    nodes.push(await startNode(world, `n${index}`, { bootstrap, storage, consensus }));
  }
  await world.until(() => isFormed(nodes, 3), { withinMs: 10_000 });
  return { nodes, disks, logs: await Promise.all(opens.map(({ mock }) => mock.results[0]?.value)) };
}

async function put(node: Node, count: number): Promise<void> {
  for (let value = 0; value < count; value++) await node.group.execute({ put: 'x', value });
}

function damageEntry(disk: Disk, index: number): void {
  for (const { record, place } of readRecords(disk.read('log') ?? new Uint8Array()).records)
    if (record.kind === 'batch' && record.batch.entries?.some((entry) => entry.index === index))
      disk.damage({ file: 'log', offset: place.to - 3 });
}

describe('a voter that lags', () => {
  it('is replaced by a learner although it answers', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { nodes, disks } = await startOnDisks(world, ['n0', 'n1', 'n2', 'n3']);
      const leader = leaderOf(nodes) as Node;
      const { voters } = leader.group.stats;
      const index = nodes.findIndex(
        ({ group }) => group !== leader.group && voters.includes(group.stats.member as never),
      );
      const slow = nodes[index] as Node;
      const { member } = slow.group.stats;
      disks[index]?.stall(3_000);
      const stalledAtMs = world.now;
      await put(leader, 3 * BEHIND);
      await world.until(() => leader.group.stats.learners.includes(member as never), { withinMs: 1_000 });
      expect(leader.group.stats.voters).toHaveLength(3);
      // Not because of silence: that takes longer, and the member answers.
      expect(world.now - stalledAtMs).toBeLessThan(1_500);
      expect(slow.group.stats.bonds).toBe(3);
    }));

  it('catches up with a new leader without waiting for the failed one', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { nodes } = await startOnDisks(world);
      const leader = leaderOf(nodes) as Node;
      const [successor, lagging] = nodes.filter((node) => node !== leader) as [Node, Node];
      await put(successor, 1);
      world.faults.oneWay(leader.host, lagging.host);
      await put(leader, 100);
      leader.host.crash({ mode: 'powerLoss' });
      await world.until(() => successor.group.stats.role === 'leader', { withinMs: 3_000 });
      const electedAtMs = world.now;
      await put(successor, 1);
      expect(lagging.group.stats.entriesFetched).toBeGreaterThan(0);
      expect(world.now - electedAtMs).toBeLessThan(100);
    }));

  it.each(['damaged', 'failed'])(
    'continues with the previous leader if the new one cannot read the missing entries and reports %s',
    (code) =>
      inWorld({ seed: 1 }, async (world) => {
        const { nodes, disks, logs } = await startOnDisks(world);
        const leader = leaderOf(nodes) as Node;
        const [successor, lagging] = nodes.filter((node) => node !== leader) as [Node, Node];
        await put(successor, 1);
        const cut = world.faults.oneWay(leader.host, lagging.host);
        await put(leader, 100);
        leader.host.crash({ mode: 'powerLoss' });
        cut.heal();
        const index = nodes.indexOf(successor);
        if (code === 'damaged') damageEntry(disks[index] as Disk, 20);
        else vi.spyOn(logs[index], 'read').mockRejectedValue(new StorageFailedError('log', 'io'));
        const written = lagging.group.execute({ put: 'x', value: -1 });
        await world.sleep(20_000);
        expect([successor, lagging].map(({ group }) => group.why().code)).toEqual([code, 'noQuorum']);
        leader.host.restart();
        const storage = simulated(disks[nodes.indexOf(leader)] as Disk);
        await startNode(world, leader.host.name, { bootstrap: [`sim://${lagging.host.name}`], storage });
        const restartedAtMs = world.now;
        expect((await written).result.before).toBe(99);
        expect(world.now - restartedAtMs).toBeLessThan(5_000);
      }),
  );

  it('keeps its vote if no learner can replace it', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { nodes, disks } = await startOnDisks(world);
      const leader = leaderOf(nodes) as Node;
      disks[nodes.findIndex((node) => node !== leader)]?.stall(3_000);
      await put(leader, 3 * BEHIND);
      await world.sleep(2_000);
      expect(leader.group.stats.voters).toHaveLength(3);
    }));

  it('stays a voter while it is within the allowed distance', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { nodes, disks } = await startOnDisks(world);
      const leader = leaderOf(nodes) as Node;
      disks[nodes.findIndex((node) => node !== leader)]?.stall(3_000);
      // Sessions are entries as well.
      await put(leader, BEHIND - 3);
      await world.sleep(2_000);
      expect(leader.group.stats.voters).toHaveLength(3);
    }));
});
