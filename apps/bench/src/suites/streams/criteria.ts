import { startChild, takeLongestPauseOfAll } from '../../child.ts';
import type { Growth } from '../../growth.ts';
import { type Result, resultOf } from '../../result.ts';
import type { SuiteContext } from '../../suite.ts';

const CONSUMERS = [10, 100, 500];
/** Number of datums in a run. As many are sent before, as a warm-up. */
const DATUMS = 100_000;

const nameOf = (consumers: number): string => `streams/growth-criteria-${consumers}`;

export const criteriaGrowth: Growth = {
  title: 'streams: consumers whose criteria have a shared value and a range of their own',
  sizes: CONSUMERS,
  columns: [{ title: 'µs of CPU per datum in the producer', nameOf }],
};

export const criteriaNames: readonly string[] = CONSUMERS.map(nameOf);

/** Measures the producer's CPU time for a datum that matches one consumer, compared with the smallest number of consumers. */
export async function measureCriteria(context: SuiteContext): Promise<Result[]> {
  const about = { unit: 'µs/datum', peerName: `${CONSUMERS[0]} consumers`, isTime: true };
  const results: Result[] = [];
  let fewest: number[] | undefined;
  for (const consumers of CONSUMERS) {
    context.progress(`${nameOf(consumers)}: ${consumers} consumers with criteria`);
    const micros: number[] = [];
    for (let run = 0; run < context.runs; run++) micros.push(await microsPerDatum(consumers));
    fewest ??= micros;
    const runs = micros.map((ours, run) => ({ ours, peer: fewest?.[run] }));
    results.push({ ...resultOf({ ...about, name: nameOf(consumers) }, runs), ...takeLongestPauseOfAll() });
  }
  return results;
}

async function microsPerDatum(consumers: number): Promise<number> {
  const program = new URL('./criteria-node.ts', import.meta.url);
  await using producer = await startChild(program, ['producer', '']);
  await using consumer = await startChild(program, ['consumer', producer.ready]);
  const requestBoth = (what: string, ...numbers: number[]): Promise<unknown> =>
    Promise.all([consumer.request(what, ...numbers), producer.request(what, ...numbers)]);
  await requestBoth('subscribe', consumers);
  await requestBoth('transfer', DATUMS, consumers);
  const before = await producer.cpuSeconds();
  await requestBoth('transfer', DATUMS, consumers);
  return (((await producer.cpuSeconds()) - before) * 1_000_000) / DATUMS;
}
