import { takeLongestPauseOfAll } from '../../child.ts';
import { type Result, resultOf } from '../../result.ts';
import type { SuiteContext } from '../../suite.ts';
import { pairsWith, takeTurns } from '../../turns.ts';
import { openSession, type Workload } from './session.ts';
import type { Contender } from './stage.ts';

const WORKLOAD: Workload = { name: '4to1-1KiB', payload: '1KiB', producers: 4, consumers: 1 };
/** Number of objects that take about 1 GB. */
const OBJECTS = 8_000_000;

export const LARGE_HEAP_NAME = 'streams/large-heap';

/** Compares a consumer whose application keeps 1 GB of objects with one that keeps none. Each full garbage collection then takes a second. */
export async function measureLargeHeap(context: SuiteContext, ours: Contender): Promise<Result[]> {
  context.progress(`${LARGE_HEAP_NAME}: ${WORKLOAD.name}, with 1 GB of objects at the consumer`);
  await using large = await openSession(ours, WORKLOAD);
  await using small = await openSession(ours, WORKLOAD);
  await large.fillHeaps(OBJECTS);
  await large.warmUp();
  // Filling the heap and the collection after it do not count as pauses.
  takeLongestPauseOfAll();
  const rounds = await takeTurns([large, small], {
    runs: context.runs,
    take: async (session) => (await session.run()).perSecond,
    warmUp: (session) => session.warmUp(),
  });
  const about = { name: LARGE_HEAP_NAME, unit: 'datums/s', peerName: 'the same without these objects' };
  return [resultOf(about, pairsWith(rounds, 0))];
}
