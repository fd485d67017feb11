import type { Result } from '../../result.ts';
import type { SuiteContext } from '../../suite.ts';
import { takeTurns } from '../../turns.ts';
import type { GroupContender } from '../groups/contender.ts';
import { sideNames, sideResults, startSides } from '../groups/sides.ts';

const IN_FLIGHT = 32;
/** The writes of a run with 64 KiB overwrite each key once. A few such runs stay below etcd's default limit of 2 GiB for its history. */
const LOADS = [
  { kib: 8, writes: 5_000 },
  { kib: 64, writes: 1_000 },
];

const nameOf = (kib: number): string => `collections/durable-writes-${kib}KiB`;

export const largeValuesNames: readonly string[] = LOADS.flatMap(({ kib }) => sideNames(nameOf(kib)));

/** Overwrites large values in a map in SQLite, and in etcd with both of its clients. */
export async function measureLargeValues(context: SuiteContext): Promise<void> {
  for (const load of LOADS) await context.measure(sideNames(nameOf(load.kib)), () => measure(context, load));
}

async function measure(context: SuiteContext, { kib, writes }: (typeof LOADS)[number]): Promise<Result[]> {
  const name = nameOf(kib);
  context.progress(name);
  await using stack = new AsyncDisposableStack();
  const program = new URL('./member.ts', import.meta.url);
  const sides = await startSides(context, { storage: 'sqlite', program, names: sideNames(name) }, stack);
  const take = (side: GroupContender) => side.at('leader').pipelined(writes, IN_FLIGHT, kib * 1024);
  const warmUp = async (side: GroupContender): Promise<void> => {
    // The first writes create the keys.
    for (let run = 0; run < 2; run++) await take(side);
  };
  const rounds = await takeTurns(sides, { runs: context.runs, take, warmUp });
  return sideResults({ name, unit: 'writes/s' }, sides, rounds);
}
