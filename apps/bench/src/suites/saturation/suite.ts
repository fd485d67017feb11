import { startChild } from '../../child.ts';
import { freePorts } from '../../peers/free-ports.ts';
import { type Result, resultOf } from '../../result.ts';
import type { Suite, SuiteContext } from '../../suite.ts';
import { type PathOptions, SlowPath } from './slow-path.ts';

const MEMBER = new URL('./member.ts', import.meta.url);
const SECONDS = 20;

interface Load extends PathOptions {
  /** Number of busy streams from the server to the client. */
  readonly streams: number;
  /** Number of busy streams in the other direction. Default 0. */
  readonly streamsBack?: number;
}

const LOADS: Readonly<Record<string, Load>> = {
  '100kB-6': { bytesPerSecond: 100_000, rttMs: 20, streams: 6 },
  '1MB-150': { bytesPerSecond: 1_000_000, rttMs: 20, streams: 150 },
  '1MB-both-ways': { bytesPerSecond: 1_000_000, rttMs: 20, streams: 6, streamsBack: 6 },
  '10MB-distant': { bytesPerSecond: 10_000_000, rttMs: 200, streams: 1 },
};

const FIGURES = ['rate', 'p50', 'p99', 'failures'] as const;
/** The data that the client receives in kB/s, the latency of its calls in ms, and the number of dropped consumers and lost locks. */
export type Figures = Readonly<Record<(typeof FIGURES)[number], number | undefined>>;

const namesOf = (load: string): string[] => FIGURES.map((figure) => `saturation/${load}-${figure}`);
const results = Object.keys(LOADS).flatMap(namesOf);

export const saturationSuite: Suite = {
  name: 'saturation',
  about: 'calls and a lock beside busy streams that saturate a slow connection',
  results,
  extras: results,
  async run(context) {
    for (const [name, load] of Object.entries(LOADS))
      await context.measure(namesOf(name), () => measure(context, name, load));
  },
};

async function measure(context: SuiteContext, name: string, load: Load): Promise<Result[]> {
  const runs: Figures[] = [];
  while (runs.length < context.runs) runs.push(await runOnce(load));
  const latency = { unit: 'ms', peerName: 'the idle path', peer: load.rttMs, isTime: true };
  const columns = {
    rate: { unit: 'kB/s', peerName: 'the rate of the path', peer: load.bytesPerSecond / 1_000 },
    p50: latency,
    p99: latency,
    failures: { unit: 'count', peerName: '', peer: undefined, isTime: true },
  };
  return FIGURES.map((figure) =>
    resultOf(
      { ...columns[figure], name: `saturation/${name}-${figure}` },
      runs.map((run) => ({ ours: run[figure], peer: columns[figure].peer })),
    ),
  );
}

async function runOnce({ streams, streamsBack = 0, ...options }: Load): Promise<Figures> {
  using path = new SlowPath(options);
  const proxy = await path.listen();
  [path.targetPort = 0] = await freePorts(1);
  await using server = await startChild(MEMBER, ['server', proxy, String(path.targetPort)]);
  await using client = await startChild(MEMBER, ['client', proxy]);
  await Promise.all([client.request('consume', streams), server.request('consume', streamsBack)]);
  await Promise.all([server.request('produce', streams), client.request('produce', streamsBack)]);
  await client.request('lock');
  await Promise.all([server.request('send'), client.request('send')]);
  const figures = (await client.request('measure', SECONDS)) as Figures;
  const failures = Number(await server.request('failures')) + Number(await client.request('failures'));
  return { ...figures, failures };
}
