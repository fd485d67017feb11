import { percentile, type ResultName } from '../../result.ts';
import type { Suite, SuiteContext } from '../../suite.ts';
import { takeTurns } from '../../turns.ts';
import { ARRAYS_NAME, measureArrays } from './arrays.ts';
import type { Consistency, GroupContender, Place } from './contender.ts';
import { crowdGrowth, crowdNames, measureCrowds } from './crowd.ts';
import { largeStateNames, measureLargeStates } from './large-state.ts';
import { measureMembers, membersGrowth, membersNames } from './members.ts';
import { measureRates, rateNames } from './rates.ts';
import { sideNames, sideResults, startSides } from './sides.ts';
import { measureSnapshots, snapshotNames } from './snapshots.ts';

/** Pending commands in pipelined runs. From 256 on, etcd was not faster on the test machine. */
const IN_FLIGHT = 1_024;
const WARM_UP = 5_000;
/** Duration of a pipelined run, estimated from the rate of the warm-up. */
const RUN_SECONDS = 2;
const ONE_AT_A_TIME = 1_000;

const FAILOVER = 'groups/failover-ms';

type Storage = 'memory' | 'sqlite';

interface Measurement {
  readonly about: Omit<ResultName, 'peerName'>;
  readonly storage: Storage;
  readonly take: (contender: GroupContender, pipelined: number) => Promise<number>;
}

const storages = ['memory', 'sqlite'] as const;
const places = ['leader', 'follower'] as const;

const measurements: readonly Measurement[] = [
  ...storages.flatMap((storage) => places.flatMap((place) => writesOf(storage, place))),
  ...storages.flatMap((storage) =>
    (['strong', 'weak'] as const).flatMap((consistency) =>
      places.map((place) => queriesOf(storage, consistency, place)),
    ),
  ),
  {
    about: { name: FAILOVER, unit: 'ms', isTime: true },
    storage: 'sqlite',
    take: (contender) => contender.failover(),
  },
];

/** Results for the leader have no suffix. */
function suffixOf(place: Place): string {
  return place === 'leader' ? '' : `-${place}`;
}

function writesOf(storage: Storage, place: Place): Measurement[] {
  const name = (what: string): string => `groups/${storage}-${what}${suffixOf(place)}`;
  return [
    {
      about: { name: name('pipelined'), unit: 'commands/s' },
      storage,
      take: (contender, count) => contender.at(place).pipelined(count, IN_FLIGHT),
    },
    {
      about: { name: name('p50'), unit: 'ms', isTime: true },
      storage,
      take: async (contender) => median(await contender.at(place).oneAtATime(ONE_AT_A_TIME)),
    },
  ];
}

/** Results for SQLite have no suffix, as a query writes nothing. */
function queriesOf(storage: Storage, consistency: Consistency, place: Place): Measurement {
  const name = `${storage === 'sqlite' ? '' : `${storage}-`}${consistency}-query${suffixOf(place)}`;
  return {
    about: { name: `groups/${name}`, unit: 'ms, p50', isTime: true },
    storage,
    take: async (contender) => median(await contender.at(place).queries(consistency, ONE_AT_A_TIME)),
  };
}

function median(times: readonly number[]): number {
  return percentile(times, 0.5) ?? Number.NaN;
}

/** Extras: commands and queries at a follower, and queries with the other storage and consistency. */
function isExtra(name: string): boolean {
  return name.endsWith('-follower') || name.includes('weak') || name === 'groups/memory-strong-query';
}

/** Results that are measured with their own processes. */
const apart: readonly string[] = [
  ARRAYS_NAME,
  ...membersNames,
  ...crowdNames,
  ...largeStateNames,
  ...snapshotNames,
];

/** Failover depends only on the servers, so it is measured with one client. */
function namesOf({ about: { name } }: Measurement): string[] {
  return name === FAILOVER ? [name] : sideNames(name);
}

export const groupsSuite: Suite = {
  name: 'groups',
  about: 'replicated commands in a group of three processes, compared with etcd',
  results: [...measurements.flatMap(namesOf), ...rateNames, ...apart],
  extras: [...measurements.filter(({ about }) => isExtra(about.name)).flatMap(namesOf), ...apart],
  growth: [membersGrowth, crowdGrowth],
  async run(context) {
    for (const storage of storages) {
      const wanted = measurements.filter(
        (measurement) => measurement.storage === storage && context.wants(...namesOf(measurement)),
      );
      if (wanted.length > 0) await measureOn(context, storage, wanted);
    }
    await context.measure(rateNames, async () => {
      await using stack = new AsyncDisposableStack();
      const sides = await startSides(context, { storage: 'sqlite', names: rateNames }, stack);
      return await measureRates(context, sides);
    });
    await context.measure([ARRAYS_NAME], () => measureArrays(context));
    await context.measure(membersNames, () => measureMembers(context));
    await context.measure(crowdNames, () => measureCrowds(context));
    await measureLargeStates(context);
    await measureSnapshots(context);
  },
};

async function measureOn(
  context: SuiteContext,
  storage: Storage,
  wanted: readonly Measurement[],
): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const all = await startSides(context, { storage, names: wanted.flatMap(namesOf) }, stack);
  const counts = new Map<GroupContender, number>();
  for (const contender of all) if (contender !== undefined) counts.set(contender, await warmUp(contender));
  for (const measurement of wanted) {
    const { about, take } = measurement;
    const names = namesOf(measurement);
    await context.measure(names, async () => {
      context.progress(about.name);
      const sides = all.slice(0, 1 + names.length);
      const rounds = await takeTurns(sides, {
        runs: context.runs,
        take: (contender) => take(contender, counts.get(contender) ?? WARM_UP),
      });
      return sideResults(about, sides, rounds);
    });
  }
}

/** Runs the warm-up. Returns the number of commands for a run. */
async function warmUp(contender: GroupContender): Promise<number> {
  for (const place of places) await contender.at(place).pipelined(WARM_UP, IN_FLIGHT);
  const rate = await contender.at('leader').pipelined(WARM_UP, IN_FLIGHT);
  return Math.ceil(rate * RUN_SECONDS);
}
