import { eachSeed, seedsOf } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import { FAULT_KINDS } from './swarm/plan.ts';
import { runSwarm, type SwarmResult } from './swarm/swarm.ts';

const HOW_MANY = { count: 5, long: 1_000 };

type Count = Exclude<keyof SwarmResult, 'faults' | 'trace'>;

describe('a swarm of whole nodes', () => {
  it('loses no command, applies each once, and recovers', async () => {
    const results: SwarmResult[] = [];
    await eachSeed(HOW_MANY, async (seed) => {
      if (process.env['SWARM_VERBOSE']) process.stderr.write(`seed ${seed}\n`);
      // The ticks of the presets `local` and `lan`. With the longer one, a member can wake and rest between two ticks.
      const plan = { tickMs: seed % 2 === 0 ? 100 : 50 };
      results.push(await runSwarm(seed, { plan, rules: { sliceMs: seed % 3 === 0 ? 0 : undefined } }));
    });
    const total = (field: Count): number => results.reduce((sum, result) => sum + result[field], 0);
    console.log(
      `${results.length} seeds: ${total('answered')} of ${total('operations')} operations answered, ` +
        `${total('answeredLate')} of them after they had been given up, ` +
        `${total('leaderChanges')} changes of leader, ${total('pulledSnapshots')} snapshots and ` +
        `${total('pulledEntries')} entries pulled, ${total('rests')} members resting when a fault came, ` +
        `${total('discards')} logs found damaged by running members, ${total('rollbacks')} found to be earlier copies; ` +
        FAULT_KINDS.map((kind) => `${faultsOf(results, kind)} × ${kind}`).join(', '),
    );
    requireVariety(results);
    // One in several dozen seeds, so a sample may have none.
    if (results.length >= 500) expect(total('discards')).toBeGreaterThan(0);
    if (results.length >= 500) expect(total('rollbacks')).toBeGreaterThan(0);
    expect(total('answered')).toBeGreaterThan(total('operations') / 2);
    if (results.length >= 100) expect(total('answeredLate')).toBeGreaterThan(0);
  }, 3_600_000);

  it('loses no command and recovers if the links of a connection overtake each other', async () => {
    await eachSeed(
      { count: 2, long: 200 },
      async (seed) => void (await runSwarm(seed, { linkStallMs: 150 })),
    );
  }, 3_600_000);

  it('loses no command and recovers with many observers', async () => {
    const preferences = Array.from({ length: 11 }, (_, index) => (index < 6 ? 'normal' : 'observer'));
    const plan = { count: preferences.length, newcomers: 0, preferences, retainBytes: 1_000_000 };
    await eachSeed({ count: 1, long: 200 }, async (seed) => void (await runSwarm(seed, { plan })));
  }, 3_600_000);

  it('runs identically with the same seed', async () => {
    const [seed = 1] = seedsOf(HOW_MANY);
    expect(await runSwarm(seed)).toEqual(await runSwarm(seed));
  }, 300_000);
});

/** An event that never happens is not tested. A single seed may lack some. */
function requireVariety(results: readonly SwarmResult[]): void {
  if (results.length < 100) return;
  const rests = results.reduce((sum, result) => sum + result.rests, 0);
  expect(rests).toBeGreaterThan(results.length / 2);
  // Only some of the mutants' plans contain this fault.
  const usual = FAULT_KINDS.filter((kind) => kind !== 'splitRollback');
  for (const kind of usual) expect(faultsOf(results, kind), kind).toBeGreaterThan(0);
}

function faultsOf(results: readonly SwarmResult[], kind: (typeof FAULT_KINDS)[number]): number {
  return results.reduce((sum, { faults }) => sum + faults[kind], 0);
}
