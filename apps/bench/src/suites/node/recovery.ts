import { performance } from 'node:perf_hooks';
import { setTimeout } from 'node:timers/promises';
import type { Child } from '../../child.ts';
import { type Result, type Run, resultOf } from '../../result.ts';
import type { SuiteContext } from '../../suite.ts';

const NODES = 60;
const STALL_MS = 4_000;
const SAMPLE_MS = 2_000;
/** Number of cores below which all nodes together count as calm. */
const CALM_CORES = 1;
const LIMIT_MS = 120_000;

export const RECOVERY_NAME: string = `node/recovery-${NODES}`;

/** Stops a third of an idle network for a few seconds. Measures the time after that until all catalogs are complete and the nodes are calm. */
export async function measureRecovery(
  context: SuiteContext,
  startNode: (bootstrap: string, ...flags: string[]) => Promise<Child>,
): Promise<Result[]> {
  const nodes: Child[] = [];
  const runs: Run[] = [];
  await using stack = new AsyncDisposableStack();
  // Nodes that end one after the other would cause rumours.
  stack.defer(async () => void (await Promise.all(nodes.map((node) => node.kill()))));
  while (nodes.length < NODES - 1) nodes.push(await startNode(nodes[0]?.ready ?? ''));
  // This node reports its pauses, so it is never stopped.
  const observer = await startNode(nodes[0]?.ready ?? '', 'watch');
  nodes.push(observer);
  await msUntilCalm(nodes);
  for (let run = 0; run < context.runs; run++) {
    context.progress(`${RECOVERY_NAME}: a third of ${NODES} processes stop for ${STALL_MS} ms`);
    const stalled = nodes.filter((node, index) => node !== observer && index % 3 === run % 3);
    for (const node of stalled) node.signal('SIGSTOP');
    await setTimeout(STALL_MS);
    for (const node of stalled) node.signal('SIGCONT');
    runs.push({ ours: await msUntilCalm(nodes), peer: STALL_MS });
    // The nodes forget the false alarms of this run.
    await setTimeout(20_000);
  }
  return [resultOf({ name: RECOVERY_NAME, unit: 'ms', peerName: 'the stall', isTime: true }, runs)];
}

/** @throws {Error} when the network does not become calm in time. */
async function msUntilCalm(nodes: readonly Child[]): Promise<number> {
  const startMs = performance.now();
  const late = setTimeout(LIMIT_MS, undefined, { ref: false });
  const sample = async () => {
    // A node answers when its catalog is complete.
    const answers = Promise.all(nodes.map((node) => node.request('startCpu', NODES - 1) as Promise<number>));
    const times = await Promise.race([late, answers]);
    if (times === undefined) throw new Error(`the network has not recovered within ${LIMIT_MS} ms`);
    return { cpuMs: times.reduce((sum, ms) => sum + ms), atMs: performance.now() };
  };
  for (let before = await sample(); ;) {
    await setTimeout(SAMPLE_MS);
    const after = await sample();
    if (after.cpuMs - before.cpuMs < CALM_CORES * (after.atMs - before.atMs)) return before.atMs - startMs;
    before = after;
  }
}
