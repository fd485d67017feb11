import { type Child, startChild, withoutPauses } from '../../child.ts';
import { freePorts } from '../../peers/free-ports.ts';
import { type Result, resultOf } from '../../result.ts';
import { SlowPath } from '../../slow-path.ts';
import type { Suite, SuiteContext } from '../../suite.ts';
import { type DistantLoad, loads, NODES, RTT_MS } from './loads.ts';

const MEMBER = new URL('./member.ts', import.meta.url);
const PATH = { rttMs: RTT_MS, bytesPerSecond: Number.POSITIVE_INFINITY };

export const distanceSuite: Suite = {
  name: 'distance',
  about: `writes, jobs, new streams and joins of three nodes with a round trip of ${RTT_MS} ms`,
  results: Object.keys(loads),
  extras: Object.keys(loads),
  async run(context) {
    for (const [name, load] of Object.entries(loads))
      await context.measure([name], async () => [await measure(context, name, load)]);
  },
};

async function measure(context: SuiteContext, name: string, { unit, best }: DistantLoad): Promise<Result> {
  const runs: { ours: number | undefined; peer: number | undefined }[] = [];
  while (runs.length < context.runs) {
    const ours = await runOnce(name);
    context.progress(`${name}: ${ours?.toFixed(0)} ${unit}`);
    runs.push({ ours, peer: best });
  }
  const peerName = best === undefined ? '–' : 'one round trip';
  return resultOf({ name, unit, peerName, isTime: unit === 'ms' }, runs);
}

async function runOnce(name: string): Promise<number | undefined> {
  await using started = new AsyncDisposableStack();
  const members: Child[] = [];
  while (members.length < NODES) {
    const path = started.use(new SlowPath(PATH));
    const proxy = `127.0.0.1:${await path.listen()}`;
    [path.targetPort = 0] = await freePorts(1);
    const args = [name, String(path.targetPort), proxy, members[0]?.ready ?? ''];
    members.push(started.use(await startChild(MEMBER, args)));
  }
  const [first, ...others] = members;
  await withoutPauses(async () => {
    await Promise.all(members.map((member) => member.request('meet', NODES - 1)));
    await first?.request('prepare');
    await Promise.all(others.map((member) => member.request('prepareOther')));
    await collectPauses(members);
  });
  const result = (await first?.request('measure')) as number | undefined;
  await collectPauses(others);
  return result;
}

/** A child reports its pauses only with a reply, so this sends a request that has no effect. */
function collectPauses(members: readonly Child[]): Promise<unknown> {
  return Promise.all(members.map((member) => member.cpuSeconds()));
}
