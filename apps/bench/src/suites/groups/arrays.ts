import { type Result, resultOf } from '../../result.ts';
import type { SuiteContext } from '../../suite.ts';
import { takeTurns } from '../../turns.ts';
import { startMosaikContender } from './mosaik.ts';

const LENGTH = 1_000;
const ARRAYS = 300;

export const ARRAYS_NAME = 'groups/memory-execute-many';

/** Compares `executeMany`, one call after the other, with the same number of concurrent calls of `execute`. */
export async function measureArrays(context: SuiteContext): Promise<Result[]> {
  context.progress(`${ARRAYS_NAME}: arrays of ${LENGTH} commands`);
  await using group = await startMosaikContender({ storage: 'memory' });
  const inArrays = async () =>
    (ARRAYS * LENGTH) / ((await group.request('arrays', ARRAYS, LENGTH)) as number);
  const oneByOne = () => group.at('leader').pipelined(ARRAYS * LENGTH, LENGTH);
  const take = (run: () => Promise<number>) => run();
  const rounds = await takeTurns([inArrays, oneByOne], { runs: context.runs, take, warmUp: take });
  const about = { name: ARRAYS_NAME, unit: 'commands/s', peerName: `${LENGTH} concurrent calls of execute` };
  return [
    resultOf(
      about,
      rounds.map(([ours, peer]) => ({ ours, peer })),
    ),
  ];
}
