import { takeLongestPauseOfAll } from '../../child.ts';
import type { Growth } from '../../growth.ts';
import { type Result, resultOf } from '../../result.ts';
import type { SuiteContext } from '../../suite.ts';
import { costOfRun, openSession, type RunCost } from './session.ts';
import type { Contender } from './stage.ts';

/** Up to 16 consumers have a process each. Further ones are distributed among 16 processes. */
const CONSUMERS = [1, 2, 4, 8, 16, 96, 512];

const nameOf = (consumers: number): string => `streams/growth-consumers-${consumers}`;

export const consumersGrowth: Growth = {
  title: 'streams: consumers of one producer, datums of 75 bytes',
  sizes: CONSUMERS,
  columns: [
    { title: 'delivered/s to all consumers', nameOf },
    { title: 'µs of CPU per delivered datum', nameOf: (consumers) => `${nameOf(consumers)}-cpu` },
    { title: 'µs of CPU in the producer', nameOf: (consumers) => `${nameOf(consumers)}-producer-cpu` },
  ],
};

/** Measures one producer with one consumer, and then with each requested number of them. CPU time is compared with that of one consumer, so 1 means linear growth. */
export async function measureGrowth(context: SuiteContext, ours: Contender): Promise<Result[]> {
  const workload = { name: 'growth', payload: '75B', producers: 1, consumers: 1 } as const;
  await using session = await openSession(ours, workload);
  const isWanted = (consumers: number): boolean =>
    context.wants(...consumersGrowth.columns.map((column) => column.nameOf(consumers)));
  const sizes = CONSUMERS.filter((consumers) => consumers === 1 || isWanted(consumers));
  const results: Result[] = [];
  let alone: RunCost[] | undefined;
  for (const consumers of sizes) {
    context.progress(`${nameOf(consumers)}: 75 bytes to ${consumers}`);
    await session.grow(consumers);
    await session.warmUp();
    const runs: RunCost[] = [];
    for (let run = 0; run < context.runs; run++) runs.push(await costOfRun(session));
    alone ??= runs;
    const pauses = takeLongestPauseOfAll();
    results.push(...resultsOf(consumers, runs, alone).map((result) => ({ ...result, ...pauses })));
  }
  return results;
}

function resultsOf(consumers: number, runs: readonly RunCost[], alone: readonly RunCost[]): Result[] {
  const beside = (figure: keyof RunCost) =>
    runs.map((run, index) => ({ ours: run[figure], peer: alone[index]?.[figure] }));
  const about = { unit: 'µs/datum', peerName: 'with one consumer', isTime: true };
  const name = nameOf(consumers);
  return [
    resultOf({ name, unit: 'datums/s', peerName: 'with one consumer' }, beside('perSecond')),
    resultOf({ name: `${name}-cpu`, ...about }, beside('cpuMicros')),
    resultOf({ name: `${name}-producer-cpu`, ...about }, beside('producerMicros')),
  ];
}
