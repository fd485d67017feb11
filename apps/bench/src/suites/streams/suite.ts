import { startNats } from '../../peers/nats.ts';
import { type Result, resultOf, roundTripNames, roundTripResults } from '../../result.ts';
import type { Suite, SuiteContext } from '../../suite.ts';
import { pairsWith, takeTurns } from '../../turns.ts';
import { arraysNames, measureArrays } from './arrays.ts';
import { criteriaGrowth, criteriaNames, measureCriteria } from './criteria.ts';
import { crowdNames, measureCrowds } from './crowds.ts';
import { consumersGrowth, measureGrowth } from './growth.ts';
import { laggingNames, measureLagging } from './lagging.ts';
import { LARGE_HEAP_NAME, measureLargeHeap } from './large-heap.ts';
import { manyGrowth, manyNames, measureMany } from './many.ts';
import { costOfRun, openRoundTrips, openSession, type Workload } from './session.ts';
import { type Contender, openAll } from './stage.ts';

const workloads: readonly Workload[] = [
  { name: '1to1-75B', payload: '75B', producers: 1, consumers: 1 },
  { name: '1to8-75B', payload: '75B', producers: 1, consumers: 8 },
  { name: '8to1-75B', payload: '75B', producers: 8, consumers: 1 },
  { name: '1to1-event', payload: 'event', producers: 1, consumers: 1 },
  { name: '1to1-order', payload: 'order', producers: 1, consumers: 1 },
  { name: '1to1-row', payload: 'row', producers: 1, consumers: 1 },
  { name: '1to1-1KiB', payload: '1KiB', producers: 1, consumers: 1 },
  { name: '1to8-1KiB', payload: '1KiB', producers: 1, consumers: 8 },
  { name: '8to1-1KiB', payload: '1KiB', producers: 8, consumers: 1 },
  { name: '1to1-64KiB', payload: '64KiB', producers: 1, consumers: 1 },
  { name: '1to8-64KiB', payload: '64KiB', producers: 1, consumers: 8 },
  { name: '8to1-64KiB', payload: '64KiB', producers: 8, consumers: 1 },
  { name: '1to1-1MiB', payload: '1MiB', producers: 1, consumers: 1 },
  { name: '1to1-10MiB', payload: '10MiB', producers: 1, consumers: 1 },
];

const ROUND_TRIPS = 5_000;
/** Number of round trips until V8 has compiled all code. Before that, compilation delays about one in a hundred. */
const WARM_UP_ROUND_TRIPS = 20_000;

const RTT = 'rtt';

/** A system that mosaik is compared with. Its results have the name of the workload and a suffix. */
interface Comparison {
  readonly suffix: string;
  /** Name of the system in the results for round trips. */
  readonly roundTripsName: string;
  readonly contender: Contender;
  readonly isFor: (workload: string) => boolean;
}

/** Payloads that the Go client can create. */
const GO_PAYLOADS = ['75B', '1KiB', '64KiB', '1MiB', '10MiB'];

const ours: Contender = { system: 'mosaik', name: 'mosaik' };
const nats: Comparison = {
  suffix: '',
  roundTripsName: 'NATS, nats.js, request/reply',
  contender: { system: 'nats', name: 'NATS, nats.js' },
  isFor: () => true,
};
const natsGo: Comparison = {
  suffix: '-nats-go',
  roundTripsName: 'NATS, Go client, request/reply',
  contender: { system: 'nats', name: 'NATS, Go client' },
  isFor: (workload) => workload === RTT || GO_PAYLOADS.some((payload) => workload.endsWith(`-${payload}`)),
};
const bare: Comparison = {
  suffix: '-libp2p',
  roundTripsName: 'plain libp2p stream, round trip',
  contender: { system: 'bare', name: 'plain libp2p stream, same codec' },
  isFor: () => true,
};
/** The layer below mosaik, which only encrypts. It shows the possible maximum for large data. */
const bytes: Comparison = {
  suffix: '-libp2p-bytes',
  roundTripsName: '',
  contender: { system: 'bytes', name: 'plain libp2p stream, only bytes' },
  isFor: (workload) => workload === '1to1-64KiB',
};
const comparisons: readonly Comparison[] = [nats, natsGo, bare, bytes];

const comparisonsOf = (workload: string): Comparison[] => comparisons.filter(({ isFor }) => isFor(workload));
const namesOf = ({ name }: Workload): string[] =>
  comparisonsOf(name).map(({ suffix }) => `streams/${name}${suffix}`);
/** Workload whose CPU time is compared with that of a stream that only encrypts. */
const CPU_WORKLOAD = workloads.find(({ name }) => name === '1to1-64KiB') as Workload;
const CPU_NAME = `streams/${CPU_WORKLOAD.name}-cpu`;
const roundTripNamesOf = ({ suffix }: Comparison): string[] => roundTripNames('streams', suffix);

const growthNames = consumersGrowth.columns.flatMap(({ nameOf }) => consumersGrowth.sizes.map(nameOf));
const roundTripsNames = comparisonsOf(RTT).flatMap(roundTripNamesOf);

/** Results with targets. All others are extras. */
const core: readonly string[] = [
  'streams/1to1-75B',
  'streams/1to1-75B-nats-go',
  'streams/1to8-75B',
  'streams/1to8-75B-nats-go',
  'streams/8to1-75B',
  'streams/8to1-75B-nats-go',
  'streams/1to1-64KiB',
  'streams/1to1-64KiB-nats-go',
  'streams/1to1-64KiB-libp2p',
];

export const streamsSuite: Suite = {
  name: 'streams',
  about:
    'typed streams, compared with core NATS and plain libp2p streams; one process for each producer and consumer',
  results: [
    ...workloads.flatMap(namesOf),
    ...roundTripsNames,
    ...laggingNames,
    CPU_NAME,
    LARGE_HEAP_NAME,
    ...crowdNames,
    ...growthNames,
    ...manyNames,
    ...criteriaNames,
    ...arraysNames,
  ],
  extras: [
    ...workloads.flatMap(namesOf).filter((name) => !core.includes(name)),
    ...roundTripNamesOf(bare),
    ...laggingNames.filter((name) => name.startsWith('streams/stopped') || name.startsWith('streams/beside')),
    CPU_NAME,
    LARGE_HEAP_NAME,
    ...crowdNames,
    ...growthNames,
    ...manyNames,
    ...criteriaNames,
    ...arraysNames,
  ],
  growth: [consumersGrowth, manyGrowth, criteriaGrowth],
  async run(context) {
    await using server = context.peers.nats === undefined ? undefined : await startNats(context.peers.nats);
    const program = context.peers.nats?.client;
    const present = (comparison: Comparison): Contender | undefined => {
      const { contender } = comparison;
      if (contender.system !== 'nats') return contender;
      if (server === undefined) return undefined;
      if (comparison !== natsGo) return { ...contender, address: server.url };
      return program === undefined ? undefined : { ...contender, address: server.url, program };
    };
    for (const workload of workloads)
      await context.measure(namesOf(workload), () => throughput(context, workload, present));
    await context.measure([CPU_NAME], () => cpuTime(context));
    await context.measure([LARGE_HEAP_NAME], () => measureLargeHeap(context, ours));
    await measureArrays(context, server?.url);
    await context.measure(roundTripsNames, () => roundTrips(context, present));
    await context.measure(laggingNames, () => measureLagging(context, ours, present(nats)));
    await measureCrowds(context, ours, [present(nats), present(natsGo)]);
    await context.measure(growthNames, () => measureGrowth(context, ours));
    await context.measure(manyNames, () => measureMany(context));
    await context.measure(criteriaNames, () => measureCriteria(context));
  },
};

type Present = (comparison: Comparison) => Contender | undefined;

async function throughput(context: SuiteContext, workload: Workload, present: Present): Promise<Result[]> {
  const { name, producers, consumers, payload } = workload;
  const nameBeside = ({ suffix }: Comparison): string => `streams/${name}${suffix}`;
  const wanted = comparisonsOf(name).filter((comparison) => context.wants(nameBeside(comparison)));
  context.progress(`streams/${name}: ${producers} × ${payload} to ${consumers}`);
  await using stack = new AsyncDisposableStack();
  const open = async (contender: Contender) => stack.use(await openSession(contender, workload));
  const rounds = await takeTurns(await openAll([ours, ...wanted.map(present)], open), {
    runs: context.runs,
    take: async (session) => (await session.run()).perSecond,
    warmUp: (session) => session.warmUp(),
  });
  return wanted.map((comparison, index) =>
    resultOf(
      { name: nameBeside(comparison), unit: 'datums/s', peerName: comparison.contender.name },
      pairsWith(rounds, index),
    ),
  );
}

/** Measures the CPU time of both processes for each datum. */
async function cpuTime(context: SuiteContext): Promise<Result[]> {
  context.progress(`${CPU_NAME}: CPU time of the producer and the consumer`);
  await using stack = new AsyncDisposableStack();
  const open = async (contender: Contender) => stack.use(await openSession(contender, CPU_WORKLOAD));
  const rounds = await takeTurns(await openAll([ours, bytes.contender], open), {
    runs: context.runs,
    take: async (session) => (await costOfRun(session)).cpuMicros,
    warmUp: (session) => session.warmUp(),
  });
  const about = { name: CPU_NAME, unit: 'µs/datum', peerName: bytes.contender.name, isTime: true };
  return [resultOf(about, pairsWith(rounds, 0))];
}

async function roundTrips(context: SuiteContext, present: Present): Promise<Result[]> {
  const wanted = comparisonsOf(RTT).filter((comparison) => context.wants(...roundTripNamesOf(comparison)));
  context.progress(`streams/rtt: ${ROUND_TRIPS} round trips of 75 bytes`);
  await using stack = new AsyncDisposableStack();
  const open = async (contender: Contender) => stack.use(await openRoundTrips(contender, '75B'));
  const rounds = await takeTurns(await openAll([ours, ...wanted.map(present)], open), {
    runs: context.runs,
    take: (session) => session.roundTrips(ROUND_TRIPS),
    warmUp: (session) => session.roundTrips(WARM_UP_ROUND_TRIPS),
  });
  return wanted.flatMap(({ roundTripsName, suffix }, index) =>
    roundTripResults('streams', roundTripsName, pairsWith(rounds, index), suffix),
  );
}
