import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk, type Disk, type World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, leaderOf, type Node, startCluster, startNode } from './cluster.ts';

const COMMAND_BYTES = 500_000;
const LARGE = { put: 'large', value: 'x'.repeat(COMMAND_BYTES) as never };

/** Waits for three voters. Returns the leader first. */
async function formed(world: World, nodes: readonly Node[]): Promise<[Node, Node, Node]> {
  await world.until(() => isFormed(nodes, 3), { withinMs: 10_000 });
  const leader = leaderOf(nodes) as Node;
  return [leader, ...nodes.filter((node) => node !== leader)] as [Node, Node, Node];
}

describe('a command that takes longer than the wait budget', () => {
  it('crosses the slow link of a follower once', () =>
    inWorld({ seed: 1 }, async (world) => {
      const [leader, follower] = await formed(world, await startCluster(world, 3));
      world.faults.slow(leader.host, follower.host, { bytesPerSecond: 100_000 });
      const before = world.stats.bytes;
      await follower.group.execute(LARGE);
      await world.sleep(20_000);
      // To the leader, and from there to both followers.
      expect(world.stats.bytes - before).toBeLessThan(4 * COMMAND_BYTES);
    }));

  it('is not sent again to a leader that was only silent for a moment', () =>
    inWorld({ seed: 1 }, async (world) => {
      const [leader, follower, other] = await formed(world, await startCluster(world, 3));
      const { leaderChanges } = follower.group.stats;
      world.faults.slow(follower.host, [leader.host, other.host], { bytesPerSecond: 30_000 });
      const before = world.stats.bytes;
      const large = follower.group.execute(LARGE);
      await world.sleep(5_000);
      const silence = world.faults.partition([follower.host], [leader.host]);
      await world.until(() => follower.group.stats.leader === undefined);
      silence.heal();
      await large;
      await follower.group.execute({ put: 'small', value: 1 });
      expect(world.stats.bytes - before).toBeLessThan(4 * COMMAND_BYTES);
      expect(follower.group.stats.leaderChanges).toBe(leaderChanges);
    }));

  it('reaches a new member that needs minutes for it', { tags: 'slow' }, () =>
    inWorld({ seed: 1 }, async (world) => {
      const nodes = await startCluster(world, 3);
      const [leader] = await formed(world, nodes);
      await leader.group.execute(LARGE);
      for (let value = 0; value < 100; value++) await leader.group.execute({ put: 'small', value });
      world.faults.slow(
        world.host('late'),
        nodes.map(({ host }) => host),
        { bytesPerSecond: 8_000 },
      );
      const late = await startNode(world, 'late', { bootstrap: ['sim://n0'] });
      const { applied } = leader.group.stats.log;
      await world.until(() => late.group.stats.log.applied >= applied, { withinMs: 100_000 });
    }),
  );

  it('enters the log once while the disks of a majority are blocked', () =>
    inWorld({ seed: 1 }, async (world) => {
      const nodes: Node[] = [];
      const disks: Disk[] = [];
      for (const name of ['n0', 'n1', 'n2']) {
        const disk = createDisk(world.host(name), { runtime: world.runtime });
        nodes.push(await startNode(world, name, { bootstrap: ['sim://n0'], storage: simulated(disk) }));
        disks.push(disk);
      }
      const [leader] = await formed(world, nodes);
      await leader.group.execute({ put: 'first', value: 1 });
      for (const disk of disks) if (disk.host !== leader.host) disk.stall(10_000);
      const before = world.stats.bytes;
      await leader.group.execute(LARGE);
      expect(world.stats.bytes - before).toBeLessThan(3 * COMMAND_BYTES);
    }));
});

it('a strong query is answered although each of its requests takes longer than the wait budget', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [leader, far, other] = await formed(world, await startCluster(world, 3));
    world.faults.slow(far.host, [leader.host, other.host], { latencyMs: 800 });
    await leader.group.execute({ put: 'x', value: 1 });
    let value: number | undefined;
    void far.group.query({ get: 'x' }, 'strong').then(({ result }) => {
      value = result.entries[0]?.value;
    });
    await world.until(() => value !== undefined, { withinMs: 10_000 });
    expect(value).toBe(1);
  }));

it('commands that arrive independently take one round trip to a distant majority', () =>
  inWorld({ seed: 1, network: { latencyMs: 40, jitterMs: 0 } }, async (world) => {
    const [{ group }] = await formed(world, await startCluster(world, 3));
    await group.execute({ put: 'first', value: 0 });
    const durations: Promise<number>[] = [];
    for (let value = 0; value < 300; value++) {
      const sinceMs = world.runtime.now();
      durations.push(group.execute({ put: 'x', value }).then(() => world.runtime.now() - sinceMs));
      await world.sleep(3);
    }
    expect(Math.max(...(await Promise.all(durations)))).toBeLessThan(100);
  }));
