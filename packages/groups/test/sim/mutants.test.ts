import type { Rules } from '@mosaik/raft';
import { mutants as coreMutants, type Promised, Violation } from '@mosaik/raft/sim';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import { type Mutant, only } from './swarm/plan.ts';
import { runSwarm } from './swarm/swarm.ts';

/** More seeds than any of them needs. The guarantee is 1,000. */
const SEEDS_MAX = 300;
const BUSY = { clients: 6, faults: 14, hushes: 0, newcomers: 0, preferences: [] };
/** Most of the log is pruned up to a snapshot. */
const SNAPPING = {
  ...BUSY,
  count: 3,
  snapshotEvery: 10,
  retainEntries: 0,
  retainBytes: 1,
  retainFetchedEntries: 0,
};
/** Only events end the idle state. */
const HUSHED = { ...BUSY, hushes: 1, restMs: Number.POSITIVE_INFINITY };
const DARK = {
  ...BUSY,
  count: 3,
  isDurable: true,
  syncMs: 30,
  weights: only({ blackout: 0.5, crash: 0.2, cut: 0.2, transfer: 0.1 }),
};

/** An acknowledged write is missing: on a leader, in a committed entry, or in a read. */
const LOST: readonly Promised[] = ['leader completeness', 'state machine safety', 'linearizability'];

interface Planted extends Mutant {
  /** The violated guarantee. Other failures, such as a blocked group, do not count. */
  readonly breaks: readonly Promised[];
  /** The expected message, if several ones belong to the guarantee. */
  readonly pattern?: RegExp;
  /** Whether only a few percent of the seeds detect it. `npm test` then skips it. Default false. */
  readonly isRare?: boolean;
}

/** A wrong rule of the core, applied to whole nodes. */
function coreRules(name: string): Partial<Rules> {
  const mutant = coreMutants[name];
  if (mutant === undefined) throw new Error(`the core has no mutant "${name}"`);
  return mutant.rules;
}

/** Bugs that the swarm of whole nodes has to detect. Those of the core are also tested with the core alone. */
const mutants: Readonly<Record<string, Planted>> = {
  'a retry is applied again': {
    breaks: ['exactly once'],
    rules: { applier: { appliesOnce: false } },
    // Pending messages are sent again over the next connection.
    plan: { ...BUSY, count: 3, weights: only({ reconnect: 1 }) },
  },
  'a snapshot forgets sessions': {
    isRare: true,
    breaks: ['exactly once'],
    // If sessions are refused where they are unknown, pending commands end and nothing is applied twice. So this second safeguard has to be removed
    // as well.
    rules: { applier: { snapshotHoldsSessions: false, refusesUnknownSessions: false } },
    plan: SNAPPING,
  },
  'a snapshot forgets sessions, which are refused from then on': {
    breaks: ['equal states'],
    rules: { applier: { snapshotHoldsSessions: false } },
    plan: SNAPPING,
  },
  'a strong read is not confirmed': {
    breaks: ['linearizability'],
    rules: { raft: { confirmedRound: (_, sent) => sent } },
    // A leader that was suspended, and gets a query before it knows of its successor.
    plan: { ...BUSY, count: 5, weights: only({ stall: 0.6, cut: 0.2, heal: 0.2 }) },
  },
  'a leader that hears from no quorum goes on': {
    // Reads are confirmed and writes are committed, but clients never get their answers.
    breaks: ['progress'],
    pattern: /a leader that is cut off steps down/,
    rules: { raft: { checksQuorum: false } },
    plan: { ...BUSY, count: 3 },
  },
  'those that can be reached are a quorum': {
    breaks: LOST,
    rules: { raft: coreRules('quorum of the reachable only') },
    plan: {
      ...BUSY,
      count: 4,
      isDurable: true,
      weights: only({ rotate: 0.4, cut: 0.3, transfer: 0.2, crash: 0.1 }),
    },
  },
  'learners count as voters': {
    isRare: true,
    breaks: LOST,
    rules: { raft: coreRules('learners counted') },
    // Three voters, and two learners that remain learners.
    plan: {
      ...BUSY,
      count: 5,
      isDurable: true,
      preferences: ['normal', 'normal', 'normal', 'observer', 'observer'],
      weights: only({ cut: 0.7, heal: 0.3 }),
    },
  },
  'what is in the log counts as stored': {
    breaks: LOST,
    rules: { raft: { stored: (_, last) => last } },
    plan: DARK,
  },
  'a write is acknowledged before it is synced': {
    breaks: LOST,
    syncsFirst: false,
    plan: DARK,
  },
  'a member that has lost its log keeps its name': {
    isRare: true,
    breaks: ['one vote a term', 'election safety'],
    keepsIdentity: true,
    // A vote is given twice if the leader of a term is cut off, a member that voted for it loses its log, and a member that was cut off before
    // becomes a candidate in that term.
    plan: {
      ...BUSY,
      count: 3,
      isDurable: false,
      isCareless: true,
      weights: only({ rotate: 0.4, transfer: 0.2, crash: 0.4 }),
    },
  },
  'a log that was replaced by an earlier copy goes on under its name': {
    breaks: [...LOST, 'one vote a term', 'election safety'],
    rules: {
      raft: coreRules('a restarted follower is not reminded of what it has acknowledged'),
      remindsMembers: false,
    },
    plan: { ...BUSY, count: 3, faults: 1, isDurable: true, weights: only({ splitRollback: 1 }) },
  },
  'a member that rests does not miss its leader': {
    // An idle group has no other guarantee.
    breaks: ['progress'],
    pattern: /a leader that is cut off steps down/,
    rules: { quiescence: { wakesOnSuspicion: false } },
    plan: { ...HUSHED, count: 3 },
  },
};

describe('the swarm detects that', () => {
  // `npm test` finds bugs of the core with the core alone, which is faster.
  const isQuick = ({ isRare, rules }: Planted): boolean => !isRare && rules?.raft === undefined;
  it.each(Object.entries(mutants).filter(([, planted]) => isLongSimulation || isQuick(planted)))(
    '%s',
    async (name, planted) => {
      const { breaks, pattern = /./, isRare: _, ...mutant } = planted;
      const others = new Map<string, number>();
      for (let seed = 1; seed <= SEEDS_MAX; seed++) {
        const violation = await violationOf(seed, mutant);

        if (violation === undefined) continue;
        if (breaks.includes(violation.promised) && pattern.test(violation.message)) {
          console.log(`${name}: noticed with seed ${seed}: ${violation.message.split('\n')[0]}`);
          await expectHarmless(seed, planted);
          return;
        }
        others.set(violation.promised, (others.get(violation.promised) ?? 0) + 1);
      }
      expect.unreachable(
        `${SEEDS_MAX} seeds have not noticed that ${name}, but ${JSON.stringify([...others])}`,
      );
    },
    600_000,
  );
});

/**
 * The violation was caused by the bug, not by the plan: without the bug, the same seed violates nothing. A plan with many lost logs may block or
 * found the group again, but does not violate the guarantee of the bug.
 */
async function expectHarmless(seed: number, { breaks, plan = {} }: Planted): Promise<void> {
  const violation = await violationOf(seed, { plan });
  if (plan.isCareless) expect(breaks).not.toContain(violation?.promised);
  else expect(violation).toBeUndefined();
}

/** The guarantee that a seed violates. A history with too many unknown outcomes proves nothing. */
async function violationOf(seed: number, mutant: Mutant): Promise<Violation | undefined> {
  try {
    await runSwarm(seed, mutant);
    return undefined;
  } catch (thrown) {
    const { cause } = thrown as Error;
    if (cause instanceof Violation) return cause;
    if ((thrown as Error).message.startsWith('not decided')) return undefined;
    throw thrown;
  }
}
