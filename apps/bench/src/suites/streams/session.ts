import { performance } from 'node:perf_hooks';
import type { Child } from '../../child.ts';
import { type PayloadName, payloads } from './payload.ts';
import { type Contender, openStage } from './stage.ts';

/** Payload, and number of producers and consumers. */
export interface Workload {
  readonly name: string;
  readonly payload: PayloadName;
  readonly producers: number;
  readonly consumers: number;
}

/** Processes that run one workload on one system. */
export interface Session extends AsyncDisposable {
  /** Sends data, and waits until all consumers have received it. */
  run(): Promise<Delivery>;
  /** Has to be called before the first run, and again after consumers were added. */
  warmUp(): Promise<void>;
  /** Adds consumers until there are `consumers`, which must be a multiple of `processes`. Default: up to 16 processes. */
  grow(consumers: number, processes?: number): Promise<void>;
  /** Lets each consumer keep a number of small objects, which take about 130 bytes each. */
  fillHeaps(objects: number): Promise<void>;
  /** Returns the CPU time of all processes since they started, in seconds. */
  cpu(): Promise<Cpu>;
}

export interface Delivery {
  /** Number of delivered data, over all consumers. */
  readonly delivered: number;
  readonly perSecond: number;
}

export interface Cpu {
  readonly producers: number;
  readonly consumers: number;
}

/** The rate of a run, and its CPU time for each delivered datum in µs: in all processes, and in the producers. */
export interface RunCost {
  readonly perSecond: number;
  readonly cpuMicros: number;
  readonly producerMicros: number;
}

/** Two processes that measure round trips on one system. */
export interface RoundTripSession extends AsyncDisposable {
  roundTrips(count: number): Promise<number[]>;
}

/** Maximum number and size of the data that each producer sends in the first run. */
const PROBE = 200;
const PROBE_BYTES = 64 * 1024 * 1024;
/** Maximum number of processes with consumers. Further consumers are distributed among them. */
const CONSUMER_PROCESSES_MAX = 16;
/** Duration of later runs. The number of data is estimated from the rate of the previous run. */
const FIRST_SECONDS = 0.3;
const RUN_SECONDS = 1;
/**
 * The warm-up ends when this many runs in a row were not faster than the best one, as V8 has then compiled all code. With nine processes on
 * two cores, each runs for a fifth of the time, so it takes a while until rarely used code is compiled.
 */
const NO_FASTER_RUNS = 3;
const WARM_UP_RUNS_MAX = 20;

export async function openSession(contender: Contender, workload: Workload): Promise<Session> {
  await using stack = new AsyncDisposableStack();
  const stage = stack.use(openStage(contender, workload.payload));
  const consumers = await stage.startAll('consumer', workload.consumers);
  const producers = await stage.startAll('producer', workload.producers);
  await connect(producers, consumers);
  const probe = Math.min(PROBE, Math.ceil(PROBE_BYTES / payloads[workload.payload].bytes));
  let each = probe;
  /** Number of consumers in each of the processes. */
  let perProcess = 1;
  const run = async (): Promise<Delivery> => {
    const startedAt = performance.now();
    const received = consumers.map((child) => child.request('receive', each * producers.length * perProcess));
    const sent = producers.map((child) => child.request('send', each));
    await Promise.all([...sent, ...received]);
    const delivered = each * producers.length * consumers.length * perProcess;
    return { delivered, perSecond: delivered / ((performance.now() - startedAt) / 1000) };
  };
  const owned = stack.move();
  return {
    run,
    async warmUp() {
      const runFor = async (seconds: number): Promise<number> => {
        const { perSecond } = await run();
        each = Math.ceil((perSecond * seconds) / (producers.length * consumers.length * perProcess));
        return perSecond;
      };
      each = probe;
      for (const seconds of [FIRST_SECONDS, RUN_SECONDS]) await runFor(seconds);
      let best = 0;
      let noFaster = 0;
      for (let runs = 0; runs < WARM_UP_RUNS_MAX && noFaster < NO_FASTER_RUNS; runs++) {
        const perSecond = await runFor(RUN_SECONDS);
        noFaster = perSecond > best ? 0 : noFaster + 1;
        best = Math.max(best, perSecond);
      }
    },
    async grow(count, processes = Math.min(count, CONSUMER_PROCESSES_MAX)) {
      consumers.push(...(await stage.startAll('consumer', processes - consumers.length)));
      const more = count / processes - perProcess;
      await Promise.all(consumers.map((child) => child.request('add', more)));
      perProcess += more;
      await Promise.all(producers.map((child) => child.request('connected', count)));
    },
    fillHeaps: async (objects) =>
      void (await Promise.all(consumers.map((child) => child.request('fillHeap', objects)))),
    cpu: async () => ({ producers: await cpuOf(producers), consumers: await cpuOf(consumers) }),
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}

/** Runs a workload once, and measures its CPU time. */
export async function costOfRun(session: Session): Promise<RunCost> {
  const before = await session.cpu();
  const { delivered, perSecond } = await session.run();
  const after = await session.cpu();
  const micros = (seconds: number): number => (seconds * 1_000_000) / delivered;
  const producers = after.producers - before.producers;
  const all = producers + after.consumers - before.consumers;
  return { perSecond, cpuMicros: micros(all), producerMicros: micros(producers) };
}

export async function openRoundTrips(contender: Contender, payload: PayloadName): Promise<RoundTripSession> {
  await using stack = new AsyncDisposableStack();
  const stage = stack.use(openStage(contender, payload));
  const responder = await stage.start('responder');
  const requester = await stage.start('requester');
  await connect([responder], [requester]);
  const owned = stack.move();
  return {
    roundTrips: (count) => requester.request('roundTrips', count) as Promise<number[]>,
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}

/** Waits until every process of each list is connected to all processes of the other list. */
async function connect(ones: readonly Child[], others: readonly Child[]): Promise<void> {
  await Promise.all([
    ...ones.map((child) => child.request('connected', others.length)),
    ...others.map((child) => child.request('connected', ones.length)),
  ]);
}

async function cpuOf(children: readonly Child[]): Promise<number> {
  const seconds = await Promise.all(children.map((child) => child.cpuSeconds()));
  return seconds.reduce((sum, one) => sum + one, 0);
}
