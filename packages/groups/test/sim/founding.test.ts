import { eachSeed } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import { mutants } from './founding/mutants.ts';
import { startedByServiceName } from './founding/service-name.ts';
import { FoundingError, type FoundingResult, runFounding } from './founding/swarm.ts';

/** More seeds than any planted bug needs. */
const MUTANT_SEEDS_MAX = 300;

describe('groups that are founded in any start order', () => {
  it('keep every acknowledged command, and work as soon as the network does', async () => {
    const results: FoundingResult[] = [];
    await eachSeed({ count: 6, long: 10_000 }, async (seed) => {
      results.push(await runFounding(seed));
    });
    const acknowledged = results.reduce((sum, result) => sum + result.acknowledged, 0);
    console.log(`${results.length} seeds: ${acknowledged} commands acknowledged, none lost`);
    expect(acknowledged).toBeGreaterThan(results.length);
  }, 21_600_000);
});

describe('nodes that are started with the name of their service', () => {
  it('found one group, and keep every acknowledged command', async () => {
    await eachSeed({ count: 3, long: 2_000 }, async (seed) => {
      await runFounding(seed, startedByServiceName());
    });
  }, 21_600_000);
});

describe('groups whose first members are killed and restarted during the founding', () => {
  it('keep every acknowledged command', async () => {
    const plan = { kills: 4, isDurable: true, faults: [] };
    await eachSeed({ count: 2, long: 400 }, async (seed) => void (await runFounding(seed, { plan })));
  }, 3_600_000);
});

describe('groups in a network without a state file keep every acknowledged command', () => {
  it.each([
    ['when all members stop, and two that have lost their disks start first', true, 'full stop'],
    ['in memory, when the bootstrap node restarts where it reaches few members', false, 'restart alone'],
  ] as const)(
    '%s',
    async (_, isDurable, fault) => {
      const startsMs = [0, 0, 0, 0, 0];
      const plan = { count: 5, founders: undefined, startsMs, isDurable, hasRecord: false, faults: [fault] };
      await eachSeed({ count: 1, long: 400 }, async (seed) => void (await runFounding(seed, { plan })));
    },
    3_600_000,
  );
});

describe('the simulation notices when', () => {
  it.each([
    ...Object.entries(mutants).map(([name, mutant]) => [name, () => mutant] as const),
    ['the name of a service counts as one node', () => startedByServiceName({ isOneNode: true })] as const,
  ])(
    '%s',
    async (_, createMutant) => {
      const { firstSeed = 1 } = createMutant();
      for (let seed = firstSeed; seed < firstSeed + MUTANT_SEEDS_MAX; seed++) {
        const error: unknown = await runFounding(seed, createMutant()).then(
          () => undefined,
          ({ cause }: Error) => cause,
        );
        if (error instanceof FoundingError && error.promise === 'durability') return;
      }
      expect.unreachable(`not within ${MUTANT_SEEDS_MAX} seeds`);
    },
    600_000,
  );
});
