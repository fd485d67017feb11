import { percentile, type Result, resultOf } from '../../result.ts';
import type { SuiteContext } from '../../suite.ts';
import { inTurns } from '../../turns.ts';
import type { GroupContender } from '../groups/contender.ts';
import { startMosaikContender } from '../groups/mosaik.ts';

const WRITES_PER_SECOND = 20_000;
const RUN_SECONDS = 5;
const TARGET_MS = 25;

export const TAIL_RESULT = 'collections/rate-20000-p99';

/** Measures the latency of single writes to a map in SQLite, which its leader receives at a fixed rate. */
export async function measureWriteTail(context: SuiteContext): Promise<Result[]> {
  context.progress(TAIL_RESULT);
  const program = new URL('./member.ts', import.meta.url);
  await using ours = await startMosaikContender({ storage: 'sqlite', program });
  const take = async (side: GroupContender): Promise<number | undefined> =>
    percentile(await side.at('leader').atRate(WRITES_PER_SECOND, RUN_SECONDS), 0.99);
  const runs = await inTurns({ ours, peer: undefined }, { runs: context.runs, take, warmUp: take });
  return [
    resultOf(
      { name: TAIL_RESULT, unit: 'ms', peerName: 'the target', isTime: true },
      runs.map((run) => ({ ...run, peer: TARGET_MS })),
    ),
  ];
}
