import { performance } from 'node:perf_hooks';
import { type Child, startChild } from '../../child.ts';
import { createFolder } from '../../peers/folder.ts';
import { type Result, resultOf } from '../../result.ts';
import type { Suite, SuiteContext } from '../../suite.ts';

const MEMBER = new URL('./member.ts', import.meta.url);

interface Load {
  /** The request of `member.ts`. */
  readonly what: string;
  /** A request that precedes it, and is not measured. */
  readonly preparation?: string;
  readonly count: number;
  readonly nodes: number;
  /** Whether earlier processes have run the load with the same files. */
  readonly isRestart?: boolean;
}

const loads: Readonly<Record<string, Load>> = {
  'in-order/streams-1000': { what: 'streams', count: 1_000, nodes: 2 },
  'in-order/streams-3000': { what: 'streams', count: 3_000, nodes: 2 },
  'in-order/functions-1000': { what: 'functions', count: 1_000, nodes: 2 },
  'in-order/maps-50': { what: 'maps', count: 50, nodes: 3 },
  'in-order/maps-50-restart': { what: 'maps', count: 50, nodes: 3, isRestart: true },
  'in-order/close-maps-50': { what: 'close', preparation: 'openInMemory', count: 50, nodes: 3 },
};

export const inOrderSuite: Suite = {
  name: 'in-order',
  about:
    'the time for a program that opens and uses streams, functions or maps one after the other, or closes maps in memory',
  results: Object.keys(loads),
  extras: Object.keys(loads),
  async run(context) {
    for (const [name, load] of Object.entries(loads))
      await context.measure([name], async () => [await measure(context, name, load)]);
  },
};

async function measure(context: SuiteContext, name: string, load: Load): Promise<Result> {
  const runs: { ours: number; peer: undefined }[] = [];
  for (let run = 0; run < context.runs; run++) {
    await using folder = await createFolder();
    if (load.isRestart === true) await runOnce(folder.path, load);
    const ours = await runOnce(folder.path, load);
    context.progress(`${name}: ${ours.toFixed(0)} ms`);
    runs.push({ ours, peer: undefined });
  }
  return resultOf({ name, unit: 'ms', peerName: '–', isTime: true }, runs);
}

/** Returns the time from when all nodes know each other until all have finished, in ms. */
async function runOnce(folder: string, { what, preparation, count, nodes }: Load): Promise<number> {
  await using started = new AsyncDisposableStack();
  const members: Child[] = [];
  while (members.length < nodes)
    members.push(
      started.use(await startChild(MEMBER, [folder, `${members.length}`, members[0]?.ready ?? ''])),
    );
  await Promise.all(members.map((member) => member.request('meet', nodes - 1)));
  if (preparation !== undefined)
    await Promise.all(members.map((member) => member.request(preparation, count)));
  const startedAt = performance.now();
  await Promise.all(members.map((member) => member.request(what, count)));
  return performance.now() - startedAt;
}
