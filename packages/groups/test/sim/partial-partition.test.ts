import type { Fault, World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, leaderOf, type Node, startCluster, startNode } from './cluster.ts';

const SEEDS = { count: 1, long: 100 };

/** Starts a resting group with three voters and these learners. */
async function startGroup(world: World, learners: number) {
  const nodes = await startCluster(world, 3 + learners, { consensus: { maxVoters: 3 } });
  const isResting = (): boolean => isFormed(nodes, 3) && nodes.every(({ group }) => group.stats.isResting);
  await world.until(isResting, { withinMs: 20_000, everyMs: 100 });
  const inRole = (role: string): Node[] => nodes.filter(({ group }) => group.stats.role === role);
  return { nodes, leader: leaderOf(nodes) as Node, inRole };
}

function cut(world: World, a: Node, b: Node): Fault {
  return world.faults.partition([a.host], [b.host]);
}

async function writeAndRead(world: World, { group }: Node, withinMs: number): Promise<void> {
  const answer = group.execute({ put: 'x', value: 1 }).then(() => group.query({ get: 'x' }, 'strong'));
  let value: number | undefined;
  void answer.then(({ result }) => {
    value = result.entries[0]?.value;
  });
  await world.until(() => value === 1, { withinMs, everyMs: 50 });
}

it.each(['voter', 'learner'])(
  'a %s that is cut off only from its leader writes and reads within 6 s',
  (role) =>
    eachSeed(SEEDS, (seed) =>
      inWorld({ seed }, async (world) => {
        const { leader, inRole } = await startGroup(world, role === 'learner' ? 1 : 0);
        const [member] = inRole(role) as [Node];
        cut(world, leader, member);
        await writeAndRead(world, member, 6_000);
        await writeAndRead(world, leader, 100);
      }),
    ),
);

it('a resting learner that is cut off only from its leader receives later commands without a call of its own', () =>
  eachSeed(SEEDS, (seed) =>
    inWorld({ seed }, async (world) => {
      const { leader, inRole } = await startGroup(world, 1);
      const [learner] = inRole('learner') as [Node];
      cut(world, leader, learner);
      const { index } = await leader.group.execute({ put: 'x', value: 1 });
      await world.until(() => learner.group.stats.log.applied >= index, { withinMs: 70_000, everyMs: 500 });
    }),
  ));

it('a new member that reaches all voters except the leader joins the group', () =>
  eachSeed(SEEDS, (seed) =>
    inWorld({ seed }, async (world) => {
      const { leader, inRole } = await startGroup(world, 0);
      world.faults.partition([leader.host], [world.host('late')]);
      const bootstrap = inRole('voter').map(({ host }) => `sim://${host.name}`);
      await writeAndRead(world, await startNode(world, 'late', { bootstrap }), 8_000);
    }),
  ));

it('leadership stops moving if each voter is cut off from another learner', () =>
  eachSeed(SEEDS, (seed) =>
    inWorld({ seed }, async (world) => {
      const { nodes, leader, inRole } = await startGroup(world, 3);
      const learners = inRole('learner');
      for (const [index, voter] of [leader, ...inRole('voter')].entries())
        cut(world, voter, learners[index] as Node);
      for (const { group } of learners) group.execute({ put: 'x', value: 1 }).catch(() => {});
      await world.sleep(25_000);
      const { term } = leader.group.stats;
      await world.sleep(25_000);
      expect(leader.group.stats.term).toBe(term);
      expect(nodes.filter(({ group }) => group.why().code !== 'ok')).toHaveLength(1);
    }),
  ));

it('a leader stays when a voter is cut off from all members and returns', () =>
  eachSeed(SEEDS, (seed) =>
    inWorld({ seed }, async (world) => {
      const { leader, inRole } = await startGroup(world, 0);
      const [voter] = inRole('voter') as [Node];
      const { term } = leader.group.stats;
      const isolation = world.faults.isolate(voter.host);
      await world.until(() => voter.group.stats.bonds === 0, { everyMs: 100 });
      isolation.heal();
      await writeAndRead(world, voter, 20_000);
      expect(leader.group.stats.term).toBe(term);
    }),
  ));
