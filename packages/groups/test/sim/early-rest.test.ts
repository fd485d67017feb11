import { keyValue, SESSION_LIMITS } from '@mosaik/state-machine';
import type { World } from '@mosaik/testing';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { describe, expect, it, vi } from 'vitest';
import { Acknowledgements } from '../../src/member/integrity/acknowledgements.ts';
import { inWorld } from '../support/world.ts';
import { isFormed, leaderOf, type Node, startCluster } from './cluster.ts';

const isResting = ({ group }: Node): boolean => group.stats.isResting;

/** Starts a group of three, and lets it rest for two seconds. */
async function rested(world: World): Promise<readonly Node[]> {
  const nodes = await startCluster(world, 3, { rules: { quiescence: { restMs: Number.POSITIVE_INFINITY } } });
  await world.until(() => isFormed(nodes, 3) && nodes.every(isResting));
  await world.sleep(2_000);
  return nodes;
}

describe('a group that wakes from a long rest', () => {
  it('rests again soon after a single command of any member', () =>
    inWorld({ seed: 1 }, async (world) => {
      const nodes = await rested(world);
      for (const [value, { group }] of nodes.entries()) {
        await group.execute({ put: 'x', value });
        await world.sleep(150);
        expect(nodes.every(isResting)).toBe(true);
        await world.sleep(2_000);
      }
    }));

  it('reports what each voter has acknowledged before it rests again', () =>
    inWorld({ seed: 4 }, async (world) => {
      const leader = leaderOf(await rested(world)) as Node;
      using received = vi.spyOn(Acknowledgements.prototype, 'received');
      await leader.group.execute({ put: 'x', value: 1 });
      await world.sleep(150);
      // Each of the two followers learns about the two other voters.
      expect(received).toHaveBeenCalledTimes(4);
    }));

  it('rests after each of the first three commands, and stays awake between further ones', () =>
    inWorld({ seed: 2 }, async (world) => {
      const nodes = await rested(world);
      const rests: boolean[] = [];
      for (const value of [1, 2, 3, 4, 5]) {
        await (nodes[0] as Node).group.execute({ put: 'x', value });
        await world.sleep(500);
        rests.push(nodes.some(isResting));
      }
      expect(rests).toEqual([true, true, true, false, false]);
    }));

  it('does not rest while a follower has not acknowledged the command', () =>
    inWorld({ seed: 3 }, async (world) => {
      const nodes = await rested(world);
      const leader = leaderOf(nodes) as Node;
      world.faults.isolate((nodes.find((node) => node !== leader) as Node).host);
      await leader.group.execute({ put: 'x', value: 1 });
      await world.sleep(300);
      expect(isResting(leader)).toBe(false);
    }));
});

it.runIf(isLongSimulation)(
  'an idle follower keeps its session although its group never stays awake for a whole tick',
  () =>
    inWorld({ seed: 1, network: { latencyMs: 1, jitterMs: 0 } }, async (world) => {
      const nodes = await startCluster(world, 3, { tickMs: 100 });
      await world.until(() => isFormed(nodes, 3));
      const leader = leaderOf(nodes) as Node;
      const [sender, idle] = nodes.filter((node) => node !== leader) as [Node, Node];
      await idle.group.execute({ put: 'x', value: 0 });
      // A group with such a short election timeout never rests. The leader's next tick is then always less than `tickMs` away.
      const consensus = { founders: 1, heartbeatMs: 100, electionTimeoutMs: 300 };
      await leader.groups.join({ key: 'awake', machine: keyValue<number>(), consensus });
      // The period is fixed, like that of the renewals of a lock.
      for (let ms = 0; ms < SESSION_LIMITS.idleMs + 60_000; ms += 3_000)
        await Promise.all([sender.group.execute({ put: 'y', value: ms }), world.sleep(3_000)]);
      expect((await idle.group.execute({ put: 'x', value: 1 })).result).toEqual({ done: true, before: 0 });
    }),
);
