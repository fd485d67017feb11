import { join } from 'node:path';
import { type Child, startChild } from '../../child.ts';
import { createFolder } from '../../peers/folder.ts';
import { type Result, type Run, resultOf } from '../../result.ts';
import type { Suite, SuiteContext } from '../../suite.ts';
import type { Load } from './load.ts';
import { loads } from './loads.ts';

const TARGET_MS = 50;
const MEMBER = new URL('./member.ts', import.meta.url);

const results = Object.keys(loads).map((name) => `pauses/${name}`);

export const pausesSuite: Suite = {
  name: 'pauses',
  about:
    'the longest pause of an event loop with thousands of collections, groups, writes, workers or readers',
  results,
  extras: results,
  async run(context) {
    for (const [name, load] of Object.entries(loads))
      await context.measure([`pauses/${name}`], async () => [await measure(context, name, load)]);
  },
};

/** Each run has new processes, because pauses are longest before V8 has compiled the code. */
async function measure(context: SuiteContext, name: string, { nodes = 1, write }: Load): Promise<Result> {
  await using folder = await createFolder();
  const start = (bootstrap = '') => startChild(MEMBER, [name, join(folder.path, 'log.db'), bootstrap]);
  if (write !== undefined) {
    await using writer = await start();
    await writer.request('write');
    await writer.kill();
  }
  const runs: Run[] = [];
  for (let run = 0; run < context.runs; run++) {
    await using started = new AsyncDisposableStack();
    const members: Child[] = [];
    while (members.length < nodes) members.push(started.use(await start(members[0]?.ready)));
    const pauses = await Promise.all(members.map((member) => member.request('measure')));
    const ours = Math.max(...(pauses as number[]));
    context.progress(`pauses/${name}: ${ours.toFixed(0)} ms`);
    runs.push({ ours, peer: TARGET_MS });
  }
  return resultOf({ name: `pauses/${name}`, unit: 'ms', peerName: 'the target', isTime: true }, runs);
}
