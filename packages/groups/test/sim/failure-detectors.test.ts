import type { World } from '@mosaik/testing';
import { eachSeed, isLongSimulation } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import { safeQuiescenceRules } from '../../src/member/test-overrides.ts';
import { voterTarget } from '../../src/membership/reconfiguration.ts';
import { inWorld, startBase } from '../support/world.ts';
import { isFormed, leaderOf, type Node, startCluster, startNode } from './cluster.ts';

const IDLE_MS = 300_000;

interface IdleGroup {
  readonly nodes: readonly Node[];
  readonly leader: Node;
  /** The voters other than the leader. */
  readonly voters: readonly Node[];
  readonly learners: readonly Node[];
}

async function startIdleGroup(
  world: World,
  count: number,
  restMs = safeQuiescenceRules.restMs,
): Promise<IdleGroup> {
  return untilIdle(world, await startCluster(world, count, { rules: { quiescence: { restMs } } }));
}

/** Starts three members among twenty other nodes. Only events wake the group. */
async function startInLargeNetwork(world: World): Promise<IdleGroup> {
  const nodes = await startCluster(world, 3, { rules: { quiescence: { restMs: Number.POSITIVE_INFINITY } } });
  for (let index = 0; index < 20; index++) await startBase(world.host(`other${index}`), ['sim://n0']);
  return untilIdle(world, nodes);
}

async function untilIdle(world: World, nodes: readonly Node[]): Promise<IdleGroup> {
  await world.until(() => isFormed(nodes, voterTarget(nodes.length, 5)), { withinMs: 30_000, everyMs: 100 });
  await world.sleep(10_000);
  await world.until(() => nodes.every(({ group }) => group.stats.isResting));
  const leader = leaderOf(nodes) as Node;
  const others = nodes.filter((node) => node !== leader);
  const isVoter = ({ group: { stats } }: Node): boolean => stats.voters.some((id) => id === stats.member);
  return { nodes, leader, voters: others.filter(isVoter), learners: others.filter((node) => !isVoter(node)) };
}

function receivedOnBonds({ transport }: Node): number {
  const links = transport.links().filter(({ protocol }) => protocol.includes('/groups/'));
  return links.reduce((sum, { stats }) => sum + stats.receivedMessages, 0);
}

/** Returns the highest number of messages per second that one of the nodes receives on its bonds. */
async function highestRate(world: World, nodes: readonly Node[]): Promise<number> {
  const before = nodes.map(receivedOnBonds);
  await world.sleep(IDLE_MS);
  const received = nodes.map((node, index) => receivedOnBonds(node) - (before[index] as number));
  return (1_000 * Math.max(...received)) / IDLE_MS;
}

describe('the bonds of an idle group', () => {
  it.each(isLongSimulation ? [3, 7, 25] : [3, 7])(
    'carry less than one message in two seconds to any of %d members',
    (count) =>
      inWorld({ seed: count }, async (world) => {
        const { leader, voters, learners } = await startIdleGroup(world, count);
        expect(await highestRate(world, [leader])).toBeLessThan(0.5);
        expect(await highestRate(world, [...voters, ...learners])).toBeLessThan(0.1);
      }),
  );
});

describe('an idle group whose leader loses power', () => {
  it.each(['voters', 'learners'] as const)(
    'executes a command of its %s without waiting for discovery',
    (role) =>
      eachSeed({ count: 5, long: 200 }, (seed) =>
        inWorld({ seed }, async (world) => {
          // Without this rule, only the command can cause an election before the leader's bonds end.
          const nodes = await startCluster(world, 4, { rules: { quiescence: { wakesOnSuspicion: false } } });
          const group = await untilIdle(world, nodes);
          group.leader.host.crash({ mode: 'powerLoss' });
          const sinceMs = world.now;
          await (group[role][0] as Node).group.execute({ put: 'x', value: 1 });
          expect(world.now - sinceMs).toBeLessThan(1_700);
        }),
      ),
  );

  it('elects another one within five seconds, also if other nodes watch the leader', () =>
    eachSeed({ count: 2, long: 100 }, (seed) =>
      inWorld({ seed }, async (world) => {
        const { leader, voters } = await startInLargeNetwork(world);
        leader.host.crash({ mode: 'powerLoss' });
        await world.until(() => leaderOf(voters) !== undefined, { withinMs: 5_000, everyMs: 50 });
      }),
    ));
});

it(
  'an idle leader that is cut off steps down within five seconds, also if it watches other nodes than its followers',
  { tags: 'slow' },
  () =>
    eachSeed({ count: 3, long: 100 }, (seed) =>
      inWorld({ seed }, async (world) => {
        const { leader } = await startInLargeNetwork(world);
        world.faults.isolate(leader.host);
        await world.until(() => leader.group.stats.role !== 'leader', { withinMs: 5_000, everyMs: 50 });
      }),
    ),
);

describe('an idle group with learners', () => {
  it.each(['leader', 'voter', 'learner'] as const)('ends all bonds with a %s that loses power', (role) =>
    inWorld({ seed: role }, async (world) => {
      const { nodes, leader, voters, learners } = await startIdleGroup(world, 9);
      const victim = { leader, voter: voters.at(-1), learner: learners[0] }[role] as Node;
      victim.host.crash({ mode: 'powerLoss' });
      const others = nodes.filter((node) => node !== victim);
      await world.until(() => others.every(({ group }) => group.stats.bonds === 7), { withinMs: 10_000 });
    }),
  );

  it('rests while a learner is away, and removes it after a minute', () =>
    inWorld({ seed: 5 }, async (world) => {
      const { nodes, leader, learners } = await startIdleGroup(world, 7, Number.POSITIVE_INFINITY);
      const [victim] = learners as [Node];
      victim.host.crash({ mode: 'kill' });
      await world.sleep(30_000);
      expect(nodes.every((node) => node === victim || node.group.stats.isResting)).toBe(true);
      await world.sleep(29_000);
      expect(leader.group.stats.learners).toHaveLength(2);
      await world.until(() => leader.group.stats.learners.length === 1, { withinMs: 3_000 });
    }));

  it('reports a new leader to the learners as soon as it is elected', () =>
    inWorld({ seed: 2 }, async (world) => {
      const { leader, voters, learners } = await startIdleGroup(world, 9);
      leader.host.crash({ mode: 'powerLoss' });
      await world.until(() => leaderOf(voters) !== undefined, { withinMs: 5_000 });
      await world.until(() => leaderOf([...voters, ...learners]) !== undefined, { withinMs: 50 });
    }));

  it.each([1, 2, 3, 4, 5])(
    'takes a learner offline that cannot reach any member (seed %d)',
    { tags: 'slow' },
    (seed) =>
      inWorld({ seed }, async (world) => {
        const { nodes, learners } = await startIdleGroup(world, 9);
        const [learner] = learners as [Node];
        const cut = world.faults.isolate(learner.host);
        await world.until(() => learner.group.why().code === 'noQuorum', { withinMs: 7_200 });
        cut.heal();
        await world.until(() => nodes.every(({ group }) => group.stats.bonds === 8), { withinMs: 30_000 });
      }),
  );

  const cases = [1, 2, 3, 4].flatMap((seed) => [0, 1].map((first) => ({ seed, first })));

  it.each(cases)(
    'replaces voter $first in time to survive the next failure (seed $seed)',
    ({ seed, first }) =>
      inWorld({ seed }, async (world) => {
        const { leader, voters } = await startIdleGroup(world, 4);
        voters[first]?.host.crash({ mode: 'powerLoss' });
        // It takes 2.9 to 4.8 s in 200 cases, depending on the phase of the probes.
        await world.sleep(5_000);
        voters[1 - first]?.host.crash({ mode: 'powerLoss' });
        await world.sleep(10_000);
        expect(leader.group.stats.role).toBe('leader');
      }),
  );

  it('does not promote a learner that has failed unnoticed', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { leader, learners } = await startIdleGroup(world, 4);
      const [failed] = learners as [Node];
      const { member } = failed.group.stats;
      failed.host.crash({ mode: 'powerLoss' });
      await world.sleep(1_000);
      await startNode(world, 'newcomer', { bootstrap: [`sim://${leader.host.name}`] });
      await world.sleep(30_000);
      expect(leader.group.stats.voters).not.toContain(member);
    }));
});

describe.each([5, 7])('an idle group of %d members', (count) => {
  it.each([
    [0, 1, 2],
    [1, 2, 3],
    [0, 2, 3],
    [0, 1, 3],
  ])('has a leader that steps down in time without the voters %d, %d and %d', (...lost) =>
    inWorld({ seed: 4 }, async (world) => {
      const { leader, voters } = await startIdleGroup(world, count);
      for (const index of lost) voters[index]?.host.crash({ mode: 'powerLoss' });
      await world.until(() => leader.group.stats.role !== 'leader', { withinMs: 5_000 });
    }),
  );
});

it.each([2, 3])(
  'a member that stalls for four seconds takes over a group of %d in memory whose other members close',
  (count) =>
    eachSeed({ count: 5, long: 100 }, (seed) =>
      inWorld({ seed }, async (world) => {
        const { leader, voters } = await startIdleGroup(world, count);
        const [staying, ...others] = voters as [Node, ...Node[]];
        await staying.group.execute({ put: 'x', value: 1 });
        staying.host.stall(4_000);
        await world.sleep(100);
        await Promise.all([leader, ...others].map((node) => node.close()));
        await world.until(() => staying.group.stats.role === 'leader', { withinMs: 30_000 });
        expect((await staying.group.execute({ put: 'x', value: 2 })).result).toEqual({
          done: true,
          before: 1,
        });
      }),
    ),
);

it('an idle leader that is cut off again soon after an outage steps down within eight seconds', () =>
  eachSeed({ count: 3, long: 100 }, (seed) =>
    inWorld({ seed }, async (world) => {
      const { nodes, leader } = await startIdleGroup(world, 4, Number.POSITIVE_INFINITY);
      // The outage worsens the health of its discovery, which then waits longer for answers.
      const outage = world.faults.isolate(leader.host);
      await world.until(() => leader.discovery.stats.health > 0, { withinMs: 5_000, everyMs: 10 });
      outage.heal();
      await world.sleep(500);
      await world.until(() => nodes.every(({ group }) => group.stats.isResting), {
        withinMs: 10_000,
        everyMs: 10,
      });
      world.faults.isolate(leader.host);
      await world.until(() => leader.group.stats.role !== 'leader', { withinMs: 8_000, everyMs: 50 });
    }),
  ));
