import type { World } from '@mosaik/testing';
import { describe, expect, it, vi } from 'vitest';
import { inWorld } from '../support/world.ts';
import { describe as describeNodes, isFormed, leaderOf, type Node, startCluster } from './cluster.ts';

const ELECTION_TIMEOUT_MS = 600;
/** A second attempt begins up to three quarters of an election timeout after the first. The rest is for the votes. */
const TRY_WITHIN_MS = 500;
/** Longer than the difference between the delays before the two become candidates: 0.15 to 0.45 of an election timeout. */
const ON_THE_WAY_MS = 185;
const SEEDS = 20;

interface Split {
  readonly term: number;
  /** When the first of the two became a candidate. */
  readonly atMs: number;
}

/** Kills the leader of three members. Messages between the others are so slow that both become candidates and vote for themselves. */
async function splitVote(world: World): Promise<{ split: Split; rest: Node[] }> {
  const consensus = { electionTimeoutMs: ELECTION_TIMEOUT_MS };
  // With this rule, votes are only split if logs or paths differ, which is hard to construct.
  const rules = { raft: { breaksTies: false } };
  const nodes = await startCluster(world, 3, { consensus, rules });
  await world.until(() => isFormed(nodes, 3), { withinMs: 10_000 });
  const leader = leaderOf(nodes) as Node;
  const rest = nodes.filter((node) => node !== leader);
  const [a, b] = rest as [Node, Node];
  const { term: before } = leader.group.stats;
  // The members have not measured the delay yet. Otherwise they would spread their elections further.
  for (const { transport } of rest) vi.spyOn(transport, 'rtt').mockReturnValue(1);
  const slow = world.faults.slow(a.host, b.host, { latencyMs: ON_THE_WAY_MS });
  leader.host.crash({ mode: 'kill' });
  const term = before + 1;
  const hasTerm = ({ group }: Node): boolean => group.stats.term === term;
  await world.until(() => rest.some(hasTerm), { withinMs: 5_000, everyMs: 1 });
  const split = { term, atMs: world.now };
  // Too early for a message about the term of the other member, so it is a candidate as well.
  await world.until(() => rest.every(hasTerm), { withinMs: ON_THE_WAY_MS, everyMs: 1 });
  slow.heal();
  return { split, rest };
}

describe('a split vote', () => {
  // Without `SecondTries` it takes from 590 to 1,053 ms, and in half of the cases more than 750.
  it('is repeated soon, and a leader is elected well before another election timeout', {
    tags: 'slow',
  }, async () => {
    const tookMs: number[] = [];
    for (let seed = 1; seed <= SEEDS; seed++)
      await inWorld({ seed: `split ${seed}` }, async (world) => {
        const { split, rest } = await splitVote(world);
        await world.until(() => leaderOf(rest) !== undefined, { withinMs: 5_000, everyMs: 1 });
        const took = world.now - split.atMs;
        tookMs.push(took);
        const term = leaderOf(rest)?.group.stats.term ?? 0;
        // A second attempt can be split as well, in one of a hundred cases, and another one follows.
        expect(took, describeNodes(rest)).toBeLessThan(TRY_WITHIN_MS * (term - split.term));
      });
    const sorted = tookMs.map(Math.round).sort((x, y) => x - y);
    console.log(`led after ${sorted.join(', ')} ms`);
    // The median of 120 seeds is 294 ms.
    expect(sorted[SEEDS / 2]).toBeLessThan((2 * ELECTION_TIMEOUT_MS) / 3);
  });
});
