import type { World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { expect, it, vi } from 'vitest';
import type { ConsensusOptions } from '../../src/index.ts';
import { inWorld } from '../support/world.ts';
import { isFormed, leaderOf, type Node, startCluster, startNode } from './cluster.ts';

/** Returns the share of a minute during which all members rest. */
async function restingShare(world: World, nodes: readonly Node[]): Promise<number> {
  await world.until(() => isFormed(nodes, 3), { withinMs: 30_000, everyMs: 100 });
  await world.sleep(5_000);
  let resting = 0;
  for (let look = 0; look < 600; look++) {
    await world.sleep(100);
    if (nodes.every(({ group }) => group.stats.isResting)) resting++;
  }
  return resting / 600;
}

it('an idle group rests although a round trip takes longer than the interval of its heartbeats', () =>
  inWorld({ seed: 1, network: { latencyMs: 150 } }, async (world) => {
    expect(await restingShare(world, await startCluster(world, 3))).toBeGreaterThan(0.85);
  }));

it('an idle group rests and replaces a failed leader although its members send heartbeats at different intervals', () =>
  inWorld({ seed: 1 }, async (world) => {
    const nodes: Node[] = [];
    for (const [index, heartbeatMs] of [800, 250, 100].entries()) {
      const bootstrap = index === 0 ? [] : ['sim://n0'];
      const consensus = { electionTimeoutMs: 2_500, heartbeatMs };
      nodes.push(await startNode(world, `n${index}`, { bootstrap, consensus }));
    }
    expect(await restingShare(world, nodes)).toBeGreaterThan(0.85);
    const leader = leaderOf(nodes) as Node;
    leader.host.crash({ mode: 'powerLoss' });
    const others = nodes.filter((node) => node !== leader);
    await world.until(() => leaderOf(others) !== undefined, { withinMs: 5_500 });
  }));

it.each([150, 300])(
  'candidates wait for their votes at %i ms of latency, so that few elections replace a killed leader',
  { tags: 'slow' },
  async (latencyMs) => {
    const seeds = 10;
    let elections = 0;
    let tookMs = 0;
    for (let seed = 1; seed <= seeds; seed++)
      await inWorld({ seed, network: { latencyMs } }, async (world) => {
        const nodes = await startCluster(world, 3);
        await world.until(() => isFormed(nodes, 3), { withinMs: 60_000, everyMs: 100 });
        const leader = leaderOf(nodes) as Node;
        const { group } = nodes.find((node) => node !== leader) as Node;
        await group.execute({ put: 'x', value: 1 });
        const { term } = group.stats;
        const sinceMs = world.now;
        leader.host.crash({ mode: 'kill' });
        await group.execute({ put: 'x', value: 2 });
        elections += group.stats.term - term;
        tookMs += world.now - sinceMs;
      });
    expect(elections / seeds).toBeLessThan(2);
    expect(tookMs / seeds).toBeLessThan(28 * latencyMs);
  },
);

it.each([
  { mode: 'kill', roundTrips: 7 },
  { mode: 'powerLoss', roundTrips: 17 },
] as const)(
  'commands continue within $roundTrips long round trips after a leader fails by $mode',
  ({ mode, roundTrips }) =>
    eachSeed({ count: 6, long: 100 }, (seed) =>
      inWorld({ seed, network: { latencyMs: 150 } }, async (world) => {
        const nodes = await startCluster(world, 3);
        await world.until(() => isFormed(nodes, 3), { withinMs: 60_000, everyMs: 100 });
        const leader = leaderOf(nodes) as Node;
        const { group } = nodes.find((node) => node !== leader) as Node;
        await group.execute({ put: 'x', value: 1 });
        const sinceMs = world.now;
        leader.host.crash({ mode });
        await group.execute({ put: 'x', value: 2 });
        expect(world.now - sinceMs).toBeLessThan(roundTrips * 300);
      }),
    ),
);

it('a stall that has inflated the measured round trips does not delay the failover after a kill', () =>
  eachSeed({ count: 3, long: 100 }, (seed) =>
    inWorld({ seed }, async (world) => {
      const nodes = await startCluster(world, 3);
      await world.until(() => isFormed(nodes, 3), { withinMs: 10_000 });
      await world.sleep(1_000);
      const leader = leaderOf(nodes) as Node;
      const { group, transport } = nodes.find((node) => node !== leader) as Node;
      // A real transport reports this after a stall of four seconds, until its next measurement.
      vi.spyOn(transport, 'rtt').mockReturnValue(500);
      await group.execute({ put: 'x', value: 1 });
      await world.sleep(100);
      const sinceMs = world.now;
      leader.host.crash({ mode: 'kill' });
      await group.execute({ put: 'x', value: 2 });
      expect(world.now - sinceMs).toBeLessThan(750);
    }),
  ));

it.each<[string, ConsensusOptions]>([
  ['entries', {}],
  ['a snapshot', { snapshotEvery: 20, retainEntries: 1, retainFetchedEntries: 0, retainBytes: 1 }],
])('a new member that needs %s joins a resting group without waiting for a timer', (_, consensus) =>
  inWorld({ seed: 1 }, async (world) => {
    const nodes = await startCluster(world, 3, { consensus });
    await world.until(() => isFormed(nodes, 3), { withinMs: 30_000 });
    for (let value = 0; value < 50; value++) await nodes[0]?.group.execute({ put: 'x', value });
    await world.until(() => nodes.every(({ group }) => group.stats.isResting));
    const { group } = await startNode(world, 'late', { bootstrap: ['sim://n0'], consensus });
    await world.until(() => group.stats.bonds > 0, { everyMs: 1 });
    const bondedAtMs = world.now;
    await group.execute({ put: 'x', value: 50 });
    expect(world.now - bondedAtMs).toBeLessThan(50);
  }),
);
