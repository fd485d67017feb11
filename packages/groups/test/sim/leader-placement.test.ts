/** @module-tag slow */

import type { PeerId } from '@mosaik/primitives';
import type { World } from '@mosaik/testing';
import { eachSeed, isLongSimulation } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, leaderOf, type Node, startNode } from './cluster.ts';

const MINUTE_MS = 60_000;
/** `npm run sim` runs the whole hour, and `npm test` a sample. */
const QUIET_MS = (isLongSimulation ? 60 : 5) * MINUTE_MS;
/** Round trips between regions, in ms. */
const ROUND_TRIP_MS: Readonly<Record<string, number>> = {
  'america europe': 80,
  'america asia': 150,
  'asia europe': 250,
};
const REGIONS = ['europe', 'america', 'asia'] as const;

/** Hosts are named after their region. */
function roundTripMs(from: { readonly name: string }, to: { readonly name: string }): number {
  return ROUND_TRIP_MS[[from.name, to.name].sort().join(' ')] ?? 0;
}

/** Starts a member on each host. Measured round trips vary by a fifth in both directions. */
async function startMembers(world: World, names: readonly string[]): Promise<Node[]> {
  const nodes: Node[] = [];
  for (const name of names) {
    const bootstrap = nodes.length === 0 ? [] : [`sim://${names[0]}`];
    const node = await startNode(world, name, { bootstrap, consensus: { electionTimeoutMs: 2_500 } });
    const exact = node.transport.rtt.bind(node.transport);
    node.transport.rtt = (peer: PeerId) => {
      const rttMs = exact(peer);
      return rttMs && rttMs * (0.8 + 0.4 * world.runtime.random());
    };
    nodes.push(node);
  }
  await world.until(() => isFormed(nodes, names.length), { withinMs: MINUTE_MS });
  return nodes;
}

/** Sends a command from each of these nodes every five seconds. */
async function work(world: World, nodes: readonly Node[], durationMs: number): Promise<void> {
  const endMs = world.now + durationMs;
  for (let value = 0; world.now < endMs; value++) {
    await Promise.all(nodes.map(({ group, host }) => group.execute({ put: host.name, value })));
    await world.sleep(5_000);
  }
}

function changesOf(nodes: readonly Node[]): number {
  return Math.max(...nodes.map(({ group }) => group.stats.leaderChanges));
}

function movesOnce(seed: number): Promise<void> {
  return inWorld(
    { seed, network: (from, to) => ({ latencyMs: roundTripMs(from, to) / 2, jitterMs: 10 }) },
    async (world) => {
      const nodes = await startMembers(world, REGIONS);
      const sender = nodes[seed % 3] as Node;
      const isMoving = leaderOf(nodes) !== sender;
      const before = changesOf(nodes);
      // Six surveys of ten commands each take five and a half minutes. They begin again if noise hides the gain in one (seed 194).
      await work(world, [sender], 12 * MINUTE_MS);
      expect(leaderOf(nodes)?.host.name).toBe(sender.host.name);
      expect(changesOf(nodes) - before).toBe(isMoving ? 1 : 0);
    },
  );
}

describe('the leader of a group whose members are far apart', () => {
  it('moves once to the region from which the commands come', {
    timeout: 600_000,
  }, async () => {
    await eachSeed({ count: 1, long: 200 }, movesOnce);
  });

  it('moves once, also if the first survey has favoured a voter in between', () => movesOnce(1545732389));

  it('stays if all voters are equally far away', async () => {
    await eachSeed({ count: 1, long: 20 }, (seed) =>
      inWorld({ seed, network: { latencyMs: 50, jitterMs: 50 } }, async (world) => {
        const nodes = await startMembers(world, ['n0', 'n1', 'n2']);
        const before = changesOf(nodes);
        await work(world, nodes, QUIET_MS);
        expect(changesOf(nodes)).toBe(before);
      }),
    );
  }, 600_000);
});

it('the voters of a group are in different regions if possible, whatever the order in which members join', async () => {
  await eachSeed({ count: 5, long: 100 }, (seed) =>
    inWorld({ seed }, async (world) => {
      const regions = ['a', 'a', 'a', 'b', 'a', 'c'];
      const nodes: Node[] = [];
      for (const [index, region] of regions.entries()) {
        const bootstrap = index === 0 ? [] : ['sim://n0'];
        const node = await startNode(world, `n${index}`, { bootstrap, consensus: { maxVoters: 3 } });
        node.discovery.addTags(`region:${region}`);
        nodes.push(node);
        await node.group.execute({ put: 'x', value: index });
      }
      const regionsOfVoters = () =>
        leaderOf(nodes)
          ?.group.stats.voters.map((voter) => regions[nodes.findIndex(({ peer }) => voter.startsWith(peer))])
          .sort()
          .join('');
      await world.until(() => regionsOfVoters() === 'abc', { withinMs: MINUTE_MS });
    }),
  );
}, 300_000);
