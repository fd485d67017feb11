import { pipelined } from '../../in-flight.ts';
import { startRedis } from '../../peers/redis.ts';
import { resultOf } from '../../result.ts';
import type { Suite, SuiteContext } from '../../suite.ts';
import { inTurns } from '../../turns.ts';
import { type GroupContender, keyOf } from '../groups/contender.ts';
import { startEtcdContender } from '../groups/etcd.ts';
import { type MosaikContender, startMosaikContender } from '../groups/mosaik.ts';
import { largeMapNames, measureLargeMap } from './large-map.ts';
import { largeValuesNames, measureLargeValues } from './large-values.ts';
import { measureReaders, readersNames } from './readers.ts';
import { TEXT } from './text.ts';
import { measureWriteTail, TAIL_RESULT } from './write-tail.ts';

/** Pending writes or reads. */
const IN_FLIGHT = 1_024;
const FIRST_WRITES = 2_000;
/** Duration of a run with writes, estimated from the rate of the run before. */
const RUN_SECONDS = 2;
const LOCAL_READS = 1_000_000;
const REDIS_READS = 100_000;

const WRITE_RESULT = 'collections/durable-writes';
const READ_RESULT = 'collections/reads';

export const collectionsSuite: Suite = {
  name: 'collections',
  about:
    'durable writes to a map compared with etcd, reads compared with Redis, a map with a million entries, and one with many readers',
  results: [WRITE_RESULT, READ_RESULT, TAIL_RESULT, ...largeValuesNames, ...largeMapNames, ...readersNames],
  extras: [TAIL_RESULT, ...largeValuesNames, ...largeMapNames, ...readersNames],
  async run(context) {
    if (context.wants(WRITE_RESULT, READ_RESULT)) await measureSmallMap(context);
    await context.measure([TAIL_RESULT], () => measureWriteTail(context));
    await measureLargeValues(context);
    await context.measure(largeMapNames, () => measureLargeMap(context));
    await context.measure(readersNames, () => measureReaders(context));
  },
};

async function measureSmallMap(context: SuiteContext): Promise<void> {
  context.progress('collections: starts three members');
  const program = new URL('./member.ts', import.meta.url);
  await using ours = await startMosaikContender({ storage: 'sqlite', program });
  await ours.at('leader').pipelined(FIRST_WRITES, IN_FLIGHT);
  await context.measure([WRITE_RESULT], () => measureWrites(context, ours));
  await context.measure([READ_RESULT], () => measureReads(context, ours));
}

async function measureWrites(context: SuiteContext, ours: GroupContender) {
  const { etcd } = context.peers;
  await using peer = etcd === undefined ? undefined : await startEtcdContender(etcd);
  const counts = new Map<GroupContender, number>();
  const take = async (side: GroupContender): Promise<number> => {
    const count = counts.get(side) ?? FIRST_WRITES;
    const rate = await side.at('leader').pipelined(count, IN_FLIGHT);
    context.progress(`${WRITE_RESULT}: ${side.name}, ${count} writes, ${Math.round(rate)} a second`);
    return rate;
  };
  const warmUp = async (side: GroupContender): Promise<void> => {
    // The second run is long enough for V8 to compile the code.
    for (let run = 0; run < 2; run++) counts.set(side, Math.ceil((await take(side)) * RUN_SECONDS));
  };
  const runs = await inTurns({ ours, peer }, { runs: context.runs, take, warmUp });
  return [resultOf({ name: WRITE_RESULT, unit: 'writes/s', peerName: 'etcd, 3 members' }, runs)];
}

async function measureReads(context: SuiteContext, ours: MosaikContender) {
  context.progress(READ_RESULT);
  const { redis } = context.peers;
  await using server = redis === undefined ? undefined : await startRedis(redis);
  if (server !== undefined) await pipelined(1_000, IN_FLIGHT, (index) => server.set(keyOf(index), TEXT));
  const local = async (): Promise<number> =>
    LOCAL_READS / ((await ours.request('reads', LOCAL_READS)) as number);
  const remote =
    server &&
    (async () =>
      REDIS_READS / (await pipelined(REDIS_READS, IN_FLIGHT, (index) => server.get(keyOf(index)))));
  const take = (read: () => Promise<number>) => read();
  const runs = await inTurns({ ours: local, peer: remote }, { runs: context.runs, take, warmUp: take });
  return [resultOf({ name: READ_RESULT, unit: 'reads/s', peerName: 'Redis' }, runs)];
}
