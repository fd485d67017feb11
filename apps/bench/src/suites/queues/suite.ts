import { type Child, startChild } from '../../child.ts';
import { createFolder } from '../../peers/folder.ts';
import type { Program } from '../../peers/program.ts';
import { startRedis } from '../../peers/redis.ts';
import { percentile, type Result, type ResultName, resultOf } from '../../result.ts';
import type { Suite, SuiteContext } from '../../suite.ts';
import { takeTurns } from '../../turns.ts';

const MOSAIK = new URL('./mosaik.ts', import.meta.url);
const BULLMQ = new URL('./bullmq.ts', import.meta.url);
const RATE = 'queues/jobs';
const LARGE = 'queues/jobs-64KiB';
const START = 'queues/start-p50';
/** Suffix of the results beside a Redis that syncs only once a second. */
const EVERYSEC = '-everysec';
const JOBS = 10_000;
const IN_FLIGHT = 1_000;
const STARTS = 300;
/** Number of jobs until V8 has compiled most of the code. */
const WARM_UP = 40_000;
/** The same for single jobs. Many jobs at a time share commands, which therefore run too rarely to be compiled. */
const WARM_UP_STARTS = 3_000;
/** A run replaces all completed jobs that the systems keep. */
const LARGE_JOBS = { count: 1_000, inFlight: 32, bytes: 64 * 1024 };
/** Processes of each system. The first one adds jobs, and the others process them. */
const PROCESSES = 3;

/** The processes that add jobs: to mosaik, and to BullMQ on a Redis that syncs each write or once a second. */
type Producers = readonly [ours: Child, always: Child | undefined, everysec: Child | undefined];

export const queuesSuite: Suite = {
  name: 'queues',
  about: 'jobs that two workers process, synced to disk, compared with BullMQ',
  results: [RATE, START, LARGE].flatMap(namesOf),
  async run(context) {
    await using stack = new AsyncDisposableStack();
    const folder = stack.use(await createFolder());
    const ours = await startProcesses(stack, MOSAIK, folder.path);
    const { redis } = context.peers;
    const peer = (appendfsync: string) => redis && startBullMq(stack, redis, appendfsync);
    const producers: Producers = [ours, await peer('always'), await peer('everysec')];
    await context.measure(namesOf(RATE), () => measureRate(context, producers));
    await context.measure(namesOf(START), () => measureStarts(context, producers));
    await context.measure(namesOf(LARGE), () => measureLargeJobs(context, producers));
  },
};

function namesOf(name: string): string[] {
  return [name, `${name}${EVERYSEC}`];
}

async function startBullMq(
  stack: AsyncDisposableStack,
  program: Program,
  appendfsync: string,
): Promise<Child> {
  const server = stack.use(await startRedis(program, { appendonly: 'yes', save: '', appendfsync }));
  return await startProcesses(stack, BULLMQ, server.path);
}

/** Starts the processes of a system. `place` is its folder or socket. Returns the one that adds jobs. */
async function startProcesses(stack: AsyncDisposableStack, module: URL, place: string): Promise<Child> {
  const producer = stack.use(await startChild(module, ['0', place]));
  for (let index = 1; index < PROCESSES; index++)
    stack.use(await startChild(module, [`${index}`, place, producer.ready]));
  return producer;
}

async function measureRate(context: SuiteContext, producers: Producers): Promise<Result[]> {
  context.progress(`${RATE}: ${JOBS} jobs, of which ${IN_FLIGHT} are added at the same time`);
  const rounds = await takeTurns(producers, {
    runs: context.runs,
    take: async (producer) => JOBS / ((await producer.request('jobs', JOBS, IN_FLIGHT)) as number),
    warmUp: (producer) => producer.request('jobs', WARM_UP, IN_FLIGHT),
  });
  return resultsOf({ name: RATE, unit: 'jobs/s' }, rounds);
}

async function measureStarts(context: SuiteContext, producers: Producers): Promise<Result[]> {
  context.progress(`${START}: ${STARTS} jobs, one after the other`);
  const rounds = await takeTurns(producers, {
    runs: context.runs,
    take: async (producer) => percentile((await producer.request('starts', STARTS)) as number[], 0.5),
    warmUp: (producer) => producer.request('starts', WARM_UP_STARTS),
  });
  return resultsOf({ name: START, unit: 'ms', isTime: true }, rounds);
}

async function measureLargeJobs(context: SuiteContext, producers: Producers): Promise<Result[]> {
  const { count, inFlight, bytes } = LARGE_JOBS;
  context.progress(`${LARGE}: ${count} jobs, of which ${inFlight} are added at the same time`);
  const rounds = await takeTurns(producers, {
    runs: context.runs,
    take: async (producer) =>
      count / ((await producer.request('largeJobs', count, inFlight, bytes)) as number),
    warmUp: (producer) => producer.request('largeJobs', 2 * count, inFlight, bytes),
  });
  return resultsOf({ name: LARGE, unit: 'jobs/s' }, rounds);
}

function resultsOf(about: Omit<ResultName, 'peerName'>, rounds: readonly (number | undefined)[][]): Result[] {
  return ['', EVERYSEC].map((suffix, index) =>
    resultOf(
      {
        ...about,
        name: `${about.name}${suffix}`,
        peerName: `BullMQ, appendfsync ${suffix === '' ? 'always' : 'everysec'}`,
      },
      rounds.map(([ours, ...peers]) => ({ ours, peer: peers[index] })),
    ),
  );
}
