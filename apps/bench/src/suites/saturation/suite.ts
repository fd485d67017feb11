import { startChild } from '../../child.ts';
import { freePorts } from '../../peers/free-ports.ts';
import { type Result, resultOf } from '../../result.ts';
import { SlowPath } from '../../slow-path.ts';
import type { Suite, SuiteContext } from '../../suite.ts';
import { loads, type SaturatingLoad } from './loads.ts';

const MEMBER = new URL('./member.ts', import.meta.url);
const RELAY = new URL('./relay.ts', import.meta.url);
const SECONDS = 40;

const FIGURES = ['rate', 'call-p99', 'write-p99', 'datum-p99', 'failures'] as const;
/** The data that the client receives in kB/s, the latency of its calls, writes and datums in ms, and the number of failures. */
export type Figures = Readonly<Record<(typeof FIGURES)[number], number | undefined>>;

const namesOf = (load: string): string[] => FIGURES.map((figure) => `saturation/${load}-${figure}`);
const results = Object.keys(loads).flatMap(namesOf);

export const saturationSuite: Suite = {
  name: 'saturation',
  about: 'calls, writes, datums and a lock beside bulk data that saturates a slow connection',
  results,
  extras: results,
  async run(context) {
    for (const [name, load] of Object.entries(loads))
      await context.measure(namesOf(name), () => measure(context, name, load));
  },
};

async function measure(context: SuiteContext, name: string, load: SaturatingLoad): Promise<Result[]> {
  const runs: Figures[] = [];
  while (runs.length < context.runs) runs.push(await runOnce(name, load));
  const latency = { unit: 'ms', peerName: 'the idle path', peer: load.rttMs, isTime: true };
  const columns = {
    rate: { unit: 'kB/s', peerName: 'the rate of the path', peer: load.bytesPerSecond / 1_000 },
    'call-p99': latency,
    'write-p99': latency,
    'datum-p99': latency,
    failures: { unit: 'count', peerName: '', peer: undefined, isTime: true },
  };
  return FIGURES.map((figure) =>
    resultOf(
      { ...columns[figure], name: `saturation/${name}-${figure}` },
      runs.map((run) => ({ ours: run[figure], peer: columns[figure].peer })),
    ),
  );
}

async function runOnce(load: string, options: SaturatingLoad): Promise<Figures> {
  using path = new SlowPath(options);
  const addressOf = (port: number): string =>
    `/ip4/127.0.0.1/tcp/${port}${options.hasWebSockets ? '/ws' : ''}`;
  const proxy = addressOf(await path.listen());
  [path.targetPort = 0] = await freePorts(1);
  const target = addressOf(path.targetPort);
  await using relay = options.hasRelay ? await startChild(RELAY, [target, proxy]) : undefined;
  await using server = await startChild(MEMBER, [load, 'server', target, ...(relay ? [] : [proxy])]);
  await using client = await startChild(MEMBER, [load, 'client', proxy]);
  await Promise.all([server.request('prepare'), client.request('prepare')]);
  await client.request('prepareProbes');
  await Promise.all([server.request('run'), client.request('run')]);
  const figures = (await client.request('measure', SECONDS)) as Figures;
  const failures = Number(await server.request('failures')) + Number(await client.request('failures'));
  return { ...figures, failures };
}
