import { type Child, startChild } from '../../child.ts';
import { startNats } from '../../peers/nats.ts';
import { type Result, resultOf, roundTripNames, roundTripResults } from '../../result.ts';
import type { Suite, SuiteContext } from '../../suite.ts';
import { pairsWith, takeTurns } from '../../turns.ts';

const RATE = 'functions/calls-75B';
/** Clients of NATS, with the suffixes of their results. */
const PEERS = [
  { peerName: 'NATS, nats.js, request/reply', suffix: '' },
  { peerName: 'NATS, Go client, request/reply', suffix: '-nats-go' },
] as const;
const rateNames = PEERS.map(({ suffix }) => `${RATE}${suffix}`);
const timeNames = PEERS.flatMap(({ suffix }) => roundTripNames('functions', suffix));

const BACKLOG = 'functions/backlog-80000';
const LARGE = 'functions/calls-1MiB';

const CALLS = 150_000;
const IN_FLIGHT = 1_000;
const BACKLOG_CALLS = 80_000;
const LARGE_CALLS = 400;
const LARGE_IN_FLIGHT = 4;
const ROUND_TRIPS = 5_000;
/** Number of calls until V8 has compiled all code. */
const WARM_UP = 20_000;

export const functionsSuite: Suite = {
  name: 'functions',
  about: 'calls between two processes, compared with NATS request/reply',
  results: [...rateNames, ...timeNames, LARGE, BACKLOG],
  extras: [LARGE, BACKLOG],
  async run(context) {
    const { nats } = context.peers;
    await using stack = new AsyncDisposableStack();
    const startPair = async (start: StartWorker, address = ''): Promise<Child> => {
      const handler = stack.use(await start('handler', address));
      return stack.use(await start('caller', handler.ready));
    };
    const callers: (Child | undefined)[] = [await startPair(startModule('mosaik'))];
    if (nats !== undefined) {
      const { url } = stack.use(await startNats(nats));
      callers.push(await startPair(startModule('nats'), url));
      if (nats.client !== undefined) callers.push(await startPair(startGoClient(nats.client), url));
    }
    await context.measure(rateNames, () => rates(context, callers));
    await context.measure(timeNames, () => roundTrips(context, callers));
    await context.measure([LARGE], () => largeCalls(context, callers.slice(0, 2)));
    await context.measure([BACKLOG], () => backlog(context, callers[0] as Child));
  },
};

type StartWorker = (role: 'handler' | 'caller', address: string) => Promise<Child>;

function startModule(system: string): StartWorker {
  return (role, address) => startChild(new URL('./worker.ts', import.meta.url), [system, role, address]);
}

function startGoClient(program: string): StartWorker {
  const roles = { handler: 'responder', caller: 'requester' } as const;
  return (role, address) => startChild(program, [roles[role], '75B', address]);
}

type Callers = readonly (Child | undefined)[];

async function rates(context: SuiteContext, callers: Callers): Promise<Result[]> {
  context.progress(`${RATE}: ${CALLS} calls, ${IN_FLIGHT} at the same time`);
  const rounds = await takeTurns(callers, {
    runs: context.runs,
    take: async (caller) => CALLS / ((await caller.request('calls', CALLS, IN_FLIGHT)) as number),
    warmUp: (caller) => caller.request('calls', WARM_UP, IN_FLIGHT),
  });
  return PEERS.map(({ peerName, suffix }, index) =>
    resultOf({ name: `${RATE}${suffix}`, unit: 'calls/s', peerName }, pairsWith(rounds, index)),
  );
}

async function largeCalls(context: SuiteContext, callers: Callers): Promise<Result[]> {
  context.progress(`${LARGE}: large requests and responses, ${LARGE_IN_FLIGHT} at the same time`);
  const take = async (caller: Child): Promise<number> =>
    LARGE_CALLS / ((await caller.request('largeCalls', LARGE_CALLS, LARGE_IN_FLIGHT)) as number);
  const rounds = await takeTurns(callers, { runs: context.runs, take, warmUp: take });
  return [resultOf({ name: LARGE, unit: 'calls/s', peerName: PEERS[0].peerName }, pairsWith(rounds, 0))];
}

/** Starts far more calls at once than the handler accepts, and compares that with a program that limits them itself. */
async function backlog(context: SuiteContext, caller: Child): Promise<Result[]> {
  context.progress(`${BACKLOG}: calls that take 20 ms, all at once`);
  const rounds = await takeTurns([BACKLOG_CALLS, IN_FLIGHT], {
    runs: context.runs,
    take: (inFlight) => caller.request('slowCalls', BACKLOG_CALLS, inFlight) as Promise<number>,
    warmUp: () => caller.request('slowCalls', WARM_UP, IN_FLIGHT),
  });
  const about = { name: BACKLOG, unit: 's', peerName: `${IN_FLIGHT} at the same time`, isTime: true };
  return [resultOf(about, pairsWith(rounds, 0))];
}

async function roundTrips(context: SuiteContext, callers: Callers): Promise<Result[]> {
  context.progress(`functions/rtt: ${ROUND_TRIPS} calls, one after the other`);
  const rounds = await takeTurns(callers, {
    runs: context.runs,
    take: (caller) => caller.request('roundTrips', ROUND_TRIPS) as Promise<number[]>,
    warmUp: (caller) => caller.request('roundTrips', WARM_UP),
  });
  return PEERS.flatMap(({ peerName, suffix }, index) =>
    roundTripResults('functions', peerName, pairsWith(rounds, index), suffix),
  );
}
