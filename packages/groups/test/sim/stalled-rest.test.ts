import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk, type Disk, type World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, leaderOf, type Node, startNode } from './cluster.ts';

const STALL_MS = 120_000;

/** Three voters. The disk of one stalls, and the group rests after a command that this member cannot store. */
async function restingWithStalled(world: World, role: 'leader' | 'follower') {
  const disks = new Map<Node, Disk>();
  for (const name of ['n0', 'n1', 'n2']) {
    const disk = createDisk(world.host(name), { runtime: world.runtime });
    disks.set(await startNode(world, name, { bootstrap: ['sim://n0'], storage: simulated(disk) }), disk);
  }
  const nodes = [...disks.keys()];
  await world.until(() => isFormed(nodes, 3), { withinMs: 10_000 });
  await world.sleep(3_000);
  const stalled = nodes.find((node) => (node === leaderOf(nodes)) === (role === 'leader')) as Node;
  const healthy = nodes.filter((node) => node !== stalled) as [Node, Node];
  disks.get(stalled)?.stall(STALL_MS);
  const endMs = world.now + STALL_MS;
  await healthy[0].group.execute({ put: 'x', value: 1 });
  const untilResting = (): Promise<void> =>
    world.until(() => nodes.every(({ group }) => group.stats.isResting), { withinMs: 10_000 });
  await untilResting();
  return { stalled, healthy, endMs, untilResting };
}

it.each(['leader', 'follower'] as const)(
  'a group rests while the disk of its first %s stalls, and that member can vote again afterwards',
  (role) =>
    eachSeed({ count: 2, long: 50 }, (seed) =>
      inWorld({ seed }, async (world) => {
        const { stalled, healthy, endMs, untilResting } = await restingWithStalled(world, role);
        const { packets } = world.stats;
        await world.sleep(20_000);
        expect((world.stats.packets - packets) / 20 / 3).toBeLessThan(5);
        await healthy[1].group.execute({ put: 'x', value: 2 });
        await untilResting();
        await world.sleep(endMs + 1_000 - world.now);
        expect(stalled.group.stats.log.applied).toBe(healthy[0].group.stats.log.applied);
        leaderOf(healthy)?.host.crash();
        expect((await stalled.group.execute({ put: 'x', value: 3 })).result.before).toBe(2);
      }),
    ),
);

it('a resting follower with a stalled disk applies new commands, and executes its own', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { stalled, healthy, untilResting } = await restingWithStalled(world, 'follower');
    for (let value = 0; value < 400; value++) await healthy[0].group.execute({ put: 'x', value });
    await untilResting();
    expect(stalled.group.stats.log.applied).toBe(healthy[0].group.stats.log.applied);
    const sinceMs = world.now;
    expect((await stalled.group.execute({ put: 'x', value: 0 })).result.before).toBe(399);
    expect(world.now - sinceMs).toBeLessThan(500);
  }));

it('a group that rests with a stalled follower and loses its leader continues when the disk responds', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { stalled, healthy, endMs } = await restingWithStalled(world, 'follower');
    leaderOf(healthy)?.host.crash();
    await world.sleep(endMs - world.now);
    expect((await stalled.group.execute({ put: 'x', value: 2 })).result.before).toBe(1);
    expect(world.now - endMs).toBeLessThan(10_000);
  }));
