import { eachSeed, isLongSimulation } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import type { GroupsTestOptions } from '../../src/options.ts';
import { type Promised, runUpgrade, UpgradeError, type UpgradeResult } from './upgrade/swarm.ts';

/** More seeds than any planted bug needs. */
const MUTANT_SEEDS_MAX = 40;

describe('a rolling upgrade of a state machine under load', () => {
  it('loses no command, and applies each by the same version on all members', async () => {
    const results: UpgradeResult[] = [];
    await eachSeed({ count: 1, long: 10_000 }, async (seed) => {
      // The run of seed 1 takes three times as long as the next two together.
      results.push(await runUpgrade(seed + 1, { sliceMs: seed % 2 === 0 ? 0 : undefined }));
    });
    const total = (field: keyof UpgradeResult): number =>
      results.reduce((sum, result) => sum + result[field], 0);
    console.log(
      `${results.length} seeds: ${total('acknowledged')} commands acknowledged, none lost; ` +
        `${total('before')} applied before the switches, ${total('refused')} refused before them, ${total('after')} acknowledged after them`,
    );
    expect(total('after')).toBeGreaterThan(0);
    if (results.length >= 25) expect(total('refused')).toBeGreaterThan(0);
  }, 21_600_000);
});

interface Planted {
  readonly rules: GroupsTestOptions['rules'];
  readonly breaks: readonly Promised[];
}

const mutants: Readonly<Record<string, Planted>> = {
  'a group is switched without asking all members': {
    rules: { asksBeforeSwitch: false },
    breaks: ['availability'],
  },
  'the new version begins with an empty state': {
    rules: { applier: { migratesState: false } },
    breaks: ['durability'],
  },
  'a group that is switched twice migrates twice': {
    rules: { applier: { migratesOnce: false } },
    breaks: ['availability'],
  },
  'a command is applied by another version than it was encoded for': {
    rules: { applier: { matchesVersions: false } },
    breaks: ['one version at a time'],
  },
  'a snapshot does not say which version its state is of': {
    rules: { applier: { snapshotHoldsVersion: false } },
    breaks: ['availability', 'equal states', 'durability'],
  },
  'a new program applies earlier entries by its new rules': {
    rules: { applier: { keepsEarlierVersions: false } },
    breaks: ['equal states', 'durability', 'one version at a time'],
  },
};

// Only in `npm run sim`, because some bugs need many seeds.
describe.runIf(isLongSimulation)('the simulation notices when', () => {
  it.each(Object.entries(mutants))(
    '%s',
    async (_, { rules, breaks }) => {
      const others: string[] = [];
      for (let seed = 1; seed <= MUTANT_SEEDS_MAX; seed++) {
        const error: unknown = await runUpgrade(seed, rules).then(
          () => undefined,
          ({ cause }: Error) => cause,
        );
        if (error instanceof UpgradeError && breaks.includes(error.promised)) return;
        if (error !== undefined) others.push(`${error}`.slice(0, 200));
      }
      expect.unreachable(`not within ${MUTANT_SEEDS_MAX} seeds, but ${others.join('\n')}`);
    },
    600_000,
  );
});
