import { performance } from 'node:perf_hooks';
import { fileURLToPath } from 'node:url';
import { type Child, startChild } from '../../child.ts';
import { resultOf } from '../../result.ts';
import type { Suite, SuiteContext } from '../../suite.ts';
import { inTurns, pairsWith, takeTurns } from '../../turns.ts';
import { IDLE_MS, type Idle, idleFor, SETTLE_MS } from './idle.ts';
import { publish } from './published.ts';
import { measureRecovery, RECOVERY_NAME } from './recovery.ts';
import { measureServers, SERVER_NAMES } from './servers.ts';

/** Number of other nodes in the network, so that the measured node has neighbours to probe. */
const OTHERS = 4;
/** Number of nodes in a larger network, in which a node is not connected to all others. */
const LARGER = 20;

type System = 'ours' | 'bare' | 'empty';

/** Starts a process with a node that joins the network, or the one at an address. An empty address starts a new one. */
type StartNode = (system: System, address?: string) => Promise<Child>;

const start = { name: 'node/start-ms', unit: 'ms' };
const startCpu = { name: 'node/start-cpu', unit: 'ms of CPU' };
const startCpuEmpty = { ...startCpu, name: 'node/start-cpu-empty', peerName: 'empty Node process' };
const startMany = { ...startCpu, name: `node/start-cpu-${LARGER}` };
const cpu = { name: 'node/idle-cpu', unit: '% of a core' };
const cpuLarger = { ...cpu, name: `node/idle-cpu-${LARGER}` };
const cpuSharing = { ...cpu, name: `node/idle-cpu-${LARGER}-map` };
const rss = { name: 'node/rss', unit: 'MiB' };
const pause = { name: 'node/idle-pause', unit: 'ms' };
const about = { peerName: 'plain libp2p node', isTime: true };

export const nodeSuite: Suite = {
  name: 'node',
  about: `an idle node in a network of ${OTHERS + 1}, compared with a plain libp2p node without connections`,
  results: [
    start.name,
    startCpu.name,
    startCpuEmpty.name,
    startMany.name,
    cpu.name,
    rss.name,
    pause.name,
    cpuLarger.name,
    cpuSharing.name,
    RECOVERY_NAME,
    ...SERVER_NAMES,
  ],
  extras: [startMany.name, cpuLarger.name, cpuSharing.name, RECOVERY_NAME, ...SERVER_NAMES],
  async run(context) {
    await using stack = new AsyncDisposableStack();
    const { program } = stack.use(await publish(new URL('./program.mjs', import.meta.url)));
    // Started without the loader of other children, which would compile TypeScript.
    const starter =
      (...flags: readonly string[]): StartNode =>
      (system, address = bootstrap) =>
        startChild(process.execPath, [fileURLToPath(program), system, address, ...flags]);
    const startNode = starter();
    let bootstrap = '';
    const others: Child[] = [];
    const growTo = async (count: number): Promise<void> => {
      while (others.length < count) {
        const child = stack.use(await startNode('ours'));
        others.push(child);
        bootstrap ||= child.ready;
      }
    };
    const startOurs = (address: string, ...flags: string[]) => starter(...flags)('ours', address);
    await context.measure([RECOVERY_NAME], () => measureRecovery(context, startOurs));
    await measureServers(context, startOurs);
    await growTo(OTHERS);
    await measureStarts(context, starter('watch'));
    await context.measure([cpu.name, rss.name, pause.name], async () => {
      const figures = await measureIdle(context, startNode);
      return [
        resultOf({ ...cpu, ...about }, figures('cpuPercent')),
        resultOf({ ...rss, ...about }, figures('rssMib')),
        resultOf({ ...pause, ...about }, figures('pauseMs')),
      ];
    });
    await context.measure([cpuLarger.name], async () => {
      await growTo(LARGER - 1);
      const figures = await measureIdle(context, startNode);
      return [resultOf({ ...cpuLarger, ...about }, figures('cpuPercent'))];
    });
    await context.measure([cpuSharing.name], async () => {
      await growTo(LARGER - 1);
      for (const child of others) await child.request('share');
      const figures = await measureIdle(context, startNode, { isSharing: true });
      return [resultOf({ ...cpuSharing, ...about }, figures('cpuPercent'))];
    });
  },
};

async function measureStarts(context: SuiteContext, startNode: StartNode): Promise<void> {
  const sides = { ours: 'ours', peer: 'bare' } as const;
  await context.measure([start.name], async () => {
    const take = (system: System): Promise<number> => timeOfStart(startNode, system);
    const runs = await inTurns<System, number>(sides, { runs: context.runs, take, warmUp: take });
    return [resultOf({ ...start, ...about }, runs)];
  });
  await context.measure([startCpu.name, startCpuEmpty.name], async () => {
    const take = (system: System): Promise<number> => cpuOfStart(startNode, system);
    const rounds = await takeTurns<System, number>(['ours', 'bare', 'empty'], {
      runs: context.runs,
      take,
      warmUp: take,
    });
    return [
      resultOf({ ...about, ...startCpu }, pairsWith(rounds, 0)),
      resultOf({ ...about, ...startCpuEmpty }, pairsWith(rounds, 1)),
    ];
  });
  await context.measure([startMany.name], async () => {
    const take = (system: System): Promise<number> => cpuOfManyStarts(startNode, system);
    const runs = await inTurns<System, number>(sides, { runs: context.runs, take, warmUp: take });
    return [resultOf({ ...about, ...startMany }, runs)];
  });
}

/** Returns the time from starting the process until its node is ready. */
async function timeOfStart(startNode: StartNode, system: System): Promise<number> {
  const startedAt = performance.now();
  await using child = await startNode(system);
  const startMs = performance.now() - startedAt;
  // Each reply contains the longest pause.
  await child.request('startCpu');
  return startMs;
}

/** Returns the CPU time from starting the process until its node has joined the network. */
async function cpuOfStart(startNode: StartNode, system: System): Promise<number> {
  await using child = await startNode(system);
  return (await child.request('startCpu')) as number;
}

/** Starts a new network with many processes at once. Returns their average CPU time until each knows all others. */
async function cpuOfManyStarts(startNode: StartNode, system: System): Promise<number> {
  await using stack = new AsyncDisposableStack();
  const first = stack.use(await startNode(system, ''));
  const startOther = async (): Promise<Child> => stack.use(await startNode(system, first.ready));
  const children = [first, ...(await Promise.all(Array.from({ length: LARGER - 1 }, startOther)))];
  const timesOf = () =>
    Promise.all(children.map((child) => child.request('startCpu', LARGER - 1) as Promise<number>));
  await timesOf();
  // Nodes that were ready early have continued to work for the others.
  return (await timesOf()).reduce((sum, ms) => sum + ms) / LARGER;
}

async function measureIdle(context: SuiteContext, startNode: StartNode, { isSharing = false } = {}) {
  await using ours = await startNode('ours');
  if (isSharing) await ours.request('share');
  await using peer = await startNode('bare');
  // Both are measured at the same time, as idle nodes do not disturb each other.
  const idle = (forMs: number) => Promise.all([ours, peer].map((child) => idleFor(child, forMs)));
  await idle(SETTLE_MS);
  const runs: Idle[][] = [];
  for (let run = 0; run < context.runs; run++) runs.push(await idle(IDLE_MS));
  return (field: keyof Idle) =>
    runs.map(([taken, ofPeer]) => ({ ours: taken?.[field], peer: ofPeer?.[field] }));
}
