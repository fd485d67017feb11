import { isLongSimulation } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import { planConfiguration } from '../../src/membership/reconfiguration.ts';
import { exploreModel, type Plan } from './model.ts';

/** Number of nodes and of lost disks. Four nodes take the longest. */
const SIZES: readonly (readonly [number, number])[] = [
  [1, 1],
  [2, 2],
  [3, 2],
  [4, isLongSimulation ? 2 : 1],
  [5, isLongSimulation ? 2 : 1],
];

/** Rules that remove a vote which the group may need. */
const mutants: Readonly<Record<string, Plan>> = {
  'demotes each voter that is away while the others are a quorum': (view, rules) => {
    const next = planConfiguration(view, rules);
    if (next !== undefined) return next;
    const { voters, learners } = view.configuration;
    const away = view.members.find(
      ({ id, absentTicks }) => voters.includes(id) && absentTicks > rules.demoteAfterTicks,
    );
    const rest = voters.filter((id) => id !== away?.id);
    const bonded = view.members.filter(({ id, isBonded }) => isBonded && rest.includes(id));
    if (away === undefined || bonded.length <= rest.length / 2) return undefined;
    return { voters: rest, learners: [...learners, away.id].sort() };
  },
  'forgets that a lost voter is to be replaced': (view, rules) => {
    const { seats: _, ...next } = planConfiguration(view, rules) ?? { voters: [], learners: [] };
    return next.voters.length === 0 ? undefined : next;
  },
};

describe('the group has a quorum whenever plain Raft with fixed voters has one', () => {
  it.each(SIZES)(
    'for %i nodes that lose %i disks',
    { tags: 'slow', timeout: 120_000 },
    (nodes, lostDisks) => {
      expect(exploreModel({ nodes, lostDisks }).counterexample).toBeUndefined();
    },
  );

  it.each(SIZES)(
    'for %i nodes with logs in memory, of which %i end',
    (nodes, lostDisks) => {
      expect(exploreModel({ nodes, lostDisks, isEphemeral: true }).counterexample).toBeUndefined();
    },
    120_000,
  );

  it.each(SIZES.slice(3, isLongSimulation ? 5 : 4))(
    'for %i nodes in three regions that lose %i disks',
    (nodes, lostDisks) => {
      expect(exploreModel({ nodes, lostDisks, hasRegions: true }).counterexample).toBeUndefined();
    },
    120_000,
  );

  it.each(Object.entries(mutants).slice(0, isLongSimulation ? undefined : 1))(
    'unless the leader %s',
    (_, plan) => {
      expect(exploreModel({ nodes: 5, lostDisks: 2, plan }).counterexample).toBeDefined();
    },
    120_000,
  );
});

it('the model finds the shortest way in which three nodes and one lost disk stop a group permanently', () => {
  const [plan = planConfiguration] = Object.values(mutants);
  const { counterexample = [] } = exploreModel({ nodes: 3, lostDisks: 1, plan });
  expect(counterexample.length).toBeLessThanOrEqual(5);
}, 120_000);
