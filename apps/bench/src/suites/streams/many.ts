import { performance } from 'node:perf_hooks';
import { startChild, takeLongestPauseOfAll } from '../../child.ts';
import type { Growth } from '../../growth.ts';
import { type Result, resultOf } from '../../result.ts';
import type { SuiteContext } from '../../suite.ts';

const STREAMS = [100, 1_000, 3_000];
/** Number of datums for the rate, over all streams. As many are sent before, as a warm-up. */
const DATUMS = 500_000;

const nameOf = (streams: number): string => `streams/growth-streams-${streams}`;

export const manyGrowth: Growth = {
  title: 'streams: number of streams between two nodes',
  sizes: STREAMS,
  columns: [
    { title: 'ms until all are subscribed', nameOf },
    { title: 'µs of CPU per stream, both nodes', nameOf: (streams) => `${nameOf(streams)}-cpu` },
    { title: 'datums/s over all', nameOf: (streams) => `${nameOf(streams)}-rate` },
    { title: 'datums/s of 1 KiB, a loop for each', nameOf: (streams) => `${nameOf(streams)}-flood` },
  ],
};

export const manyNames: readonly string[] = STREAMS.flatMap((streams) =>
  manyGrowth.columns.map((column) => column.nameOf(streams)),
);

interface Figures {
  readonly elapsedMs: number;
  readonly cpuMicros: number;
  readonly perSecond: number;
  readonly floodPerSecond: number;
}

/** Measures how long it takes until many new streams between two nodes are subscribed, and their rate, compared with the smallest number. */
export async function measureMany(context: SuiteContext): Promise<Result[]> {
  const results: Result[] = [];
  let fewest: Figures[] | undefined;
  for (const streams of STREAMS) {
    context.progress(`${nameOf(streams)}: ${streams} streams between two nodes`);
    const runs: Figures[] = [];
    for (let run = 0; run < context.runs; run++) runs.push(await subscribeAll(streams));
    fewest ??= runs;
    const pauses = takeLongestPauseOfAll();
    results.push(...resultsOf(streams, runs, fewest).map((result) => ({ ...result, ...pauses })));
  }
  return results;
}

function resultsOf(streams: number, runs: readonly Figures[], fewest: readonly Figures[]): Result[] {
  const about = { peerName: `${STREAMS[0]} streams`, isTime: true };
  const beside = (figure: keyof Figures) =>
    runs.map((run, place) => ({ ours: run[figure], peer: fewest[place]?.[figure] }));
  return [
    resultOf({ ...about, name: nameOf(streams), unit: 'ms' }, beside('elapsedMs')),
    resultOf({ ...about, name: `${nameOf(streams)}-cpu`, unit: 'µs/stream' }, beside('cpuMicros')),
    resultOf(
      { peerName: about.peerName, name: `${nameOf(streams)}-rate`, unit: 'datums/s' },
      beside('perSecond'),
    ),
    resultOf(
      { peerName: about.peerName, name: `${nameOf(streams)}-flood`, unit: 'datums/s' },
      beside('floodPerSecond'),
    ),
  ];
}

async function subscribeAll(streams: number): Promise<Figures> {
  const program = new URL('./many-node.ts', import.meta.url);
  await using producer = await startChild(program, ['producer', '']);
  await using consumer = await startChild(program, ['consumer', producer.ready]);
  const nodes = [producer, consumer];
  const cpuSeconds = async (): Promise<number> =>
    (await Promise.all(nodes.map((node) => node.cpuSeconds()))).reduce((sum, each) => sum + each, 0);
  await Promise.all(nodes.map((node) => node.request('meet')));
  const before = await cpuSeconds();
  const startedAt = performance.now();
  await Promise.all(nodes.map((node) => node.request('subscribe', streams)));
  const elapsedMs = performance.now() - startedAt;
  const cpuMicros = (((await cpuSeconds()) - before) * 1_000_000) / streams;
  const rate = async (method: 'send' | 'flood'): Promise<number> => {
    const sentAt = performance.now();
    await Promise.all([consumer.request('receive', DATUMS), producer.request(method, DATUMS)]);
    return (DATUMS * 1_000) / (performance.now() - sentAt);
  };
  await rate('send');
  return { elapsedMs, cpuMicros, perSecond: await rate('send'), floodPerSecond: await rate('flood') };
}
