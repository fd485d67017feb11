import { performance } from 'node:perf_hooks';
import { setTimeout } from 'node:timers/promises';
import type { Child } from '../../child.ts';
import { type Result, type Run, resultOf } from '../../result.ts';
import type { SuiteContext } from '../../suite.ts';
import { IDLE_MS, idleFor, SETTLE_MS } from './idle.ts';

const CLIENTS = 60;
/** Duration of each turn of a busy server. */
const TURN_MS = 40;
/** Long enough for all clients to lose their connections. */
const STALL_MS = 15_000;
const JOIN_LIMIT_MS = 60_000;
const TARGET_PERCENT = 0.5;

const SERVER = `node/idle-cpu-server-${CLIENTS}`;
const RELAY = `node/idle-cpu-relay-${CLIENTS}`;
const JOIN = `node/join-busy-server-${CLIENTS}`;

export const SERVER_NAMES: readonly string[] = [SERVER, RELAY, JOIN];

type StartNode = (bootstrap: string, ...flags: string[]) => Promise<Child>;

/** Measures a node that is the bootstrap node of many clients, and produces a stream for them. It is their relay if they do not listen. */
export async function measureServers(context: SuiteContext, startNode: StartNode): Promise<void> {
  for (const name of SERVER_NAMES)
    await context.measure([name], async () => {
      context.progress(`${name}: starting ${CLIENTS} clients in one process`);
      await using server = await startNode('');
      await server.request('produce');
      await using clients = await startNode(server.ready);
      await clients.request('addClients', CLIENTS, Number(name !== RELAY));
      return [
        await (name === JOIN ? measureJoin(context, server, startNode) : measureIdle(context, server, name)),
      ];
    });
}

async function measureIdle(context: SuiteContext, server: Child, name: string): Promise<Result> {
  const runs: Run[] = [];
  await setTimeout(SETTLE_MS);
  while (runs.length < context.runs)
    runs.push({ ours: (await idleFor(server, IDLE_MS)).cpuPercent, peer: TARGET_PERCENT });
  return resultOf({ name, unit: '% of a core', peerName: 'the target', isTime: true }, runs);
}

/** Measures the time that a new process needs to join a busy server, while all clients reconnect after a stall of that server. */
async function measureJoin(context: SuiteContext, server: Child, startNode: StartNode): Promise<Result> {
  const join = async (): Promise<number> => {
    const startMs = performance.now();
    await using node = await startNode(server.ready, 'watch');
    const late = setTimeout(JOIN_LIMIT_MS, undefined, { ref: false });
    if ((await Promise.race([late, node.request('startCpu', CLIENTS)])) === undefined)
      throw new Error(`the node has not joined within ${JOIN_LIMIT_MS} ms`);
    return performance.now() - startMs;
  };
  const runs: Run[] = [];
  await server.request('blockTurns', TURN_MS);
  const undisturbedMs = await join();
  while (runs.length < context.runs) {
    await setTimeout(STALL_MS);
    server.signal('SIGSTOP');
    await setTimeout(STALL_MS);
    server.signal('SIGCONT');
    runs.push({ ours: await join(), peer: undisturbedMs });
  }
  return resultOf({ name: JOIN, unit: 'ms', peerName: 'without the stall', isTime: true }, runs);
}
