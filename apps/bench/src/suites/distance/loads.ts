import { setTimeout as sleep } from 'node:timers/promises';
import { map, type Network, queue, stream } from 'mosaik';
import { atRate, pipelined } from '../../in-flight.ts';
import { percentile } from '../../result.ts';

/** The round trip between any two nodes, in ms. */
export const RTT_MS = 80;
export const NODES = 3;

/** A load of three nodes. The first node measures it. */
export interface DistantLoad {
  readonly unit: string;
  /** The best result that the round trip allows, if it is known. */
  readonly best?: number;
  /** Runs on the first node, which therefore leads the groups that it opens. Returns the measurement, which runs when all are prepared. */
  prepare(node: Network): Promise<() => Promise<number | undefined>>;
  /** Runs on the other two nodes afterwards. */
  prepareOther(node: Network): Promise<unknown>;
}

const ONE_FOUNDER = { consensus: { founders: 1 } };
const Values = map<string>('values');
const Jobs = queue<number>('jobs');
const Datums = stream<string>('datums');
const TEXT = 'x'.repeat(1_000);

const openValues = (node: Network) => node.collections.open(Values, ONE_FOUNDER);
const openJobs = (node: Network) => node.queues.open(Jobs, ONE_FOUNDER);

async function untilAllVote(votersOf: () => readonly unknown[]): Promise<void> {
  while (votersOf().length < NODES) await sleep(RTT_MS);
}

async function durationOf(work: () => Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  await work();
  return performance.now() - startedAt;
}

/** Independent writes, which do not wait for each other. */
function writes(share: number): DistantLoad {
  return {
    unit: 'ms',
    best: RTT_MS,
    prepareOther: openValues,
    async prepare(node) {
      const values = await openValues(node);
      const write = (seconds: number) => atRate(300, seconds, (index) => values.set(`${index}`, ''));
      return async () => {
        await untilAllVote(() => values.stats.group.voters);
        await write(2);
        return percentile(await write(5), share);
      };
    },
  };
}

/** A backlog whose jobs take 0 to 100 ms, for a worker with a concurrency of 100. */
const unevenJobs: DistantLoad = {
  unit: 'jobs/s',
  prepareOther: openJobs,
  async prepare(node) {
    const [jobs, count] = [await openJobs(node), 5_000];
    await jobs.addAll(Array.from({ length: count }, (_, index) => ({ data: (index * 37) % 101 })));
    return async () => {
      await untilAllVote(() => jobs.stats.group.voters);
      const { promise, resolve } = Promise.withResolvers<void>();
      let done = 0;
      const handle = async ({ data }: { data: number }): Promise<void> => {
        await sleep(data);
        if (++done === count) resolve();
      };
      jobs.work(handle, { concurrency: 100 });
      return (1_000 * count) / (await durationOf(() => promise));
    };
  },
};

/** The time from when 20,000 jobs are due until a worker has started all of them. */
const dueJobs: DistantLoad = {
  unit: 'ms',
  prepareOther: openJobs,
  async prepare(node) {
    const [jobs, count, delayMs] = [await openJobs(node), 20_000, 2_000];
    return async () => {
      await untilAllVote(() => jobs.stats.group.voters);
      const { promise, resolve } = Promise.withResolvers<void>();
      let started = 0;
      jobs.work(() => void (++started === count && resolve()), { concurrency: 5_000 });
      const add = () => jobs.addAll(Array.from({ length: count / 4 }, (_, data) => ({ data, delayMs })));
      return (await durationOf(() => Promise.all([pipelined(4, 4, add), promise]))) - delayMs;
    };
  },
};

/** The time in which a new consumer receives a number of MB from two producers. */
function newStream(megabytes: number): DistantLoad {
  return {
    unit: 'ms',
    async prepareOther(node) {
      const producer = node.streams.producer(Datums);
      void (async () => {
        await producer.when().subscribed();
        for (let sent = 0; sent < megabytes * 500; sent++) await producer.send(TEXT);
      })();
    },
    prepare: async (node) => () =>
      durationOf(async () => {
        let received = 0;
        for await (const _ of node.streams.consumer(Datums)) if (++received === megabytes * 1_000) break;
      }),
  };
}

/** The time to join a map of two members. */
function join(megabytes: number): DistantLoad {
  return {
    unit: 'ms',
    async prepareOther(node) {
      const values = await node.collections.open(Values, { consensus: { founders: 2 } });
      await pipelined(megabytes * 500, 2_000, (index) => values.set(`${node.local.peerId} ${index}`, TEXT));
    },
    prepare: async (node) => () =>
      durationOf(async () => (await node.collections.open(Values, { consensus: { founders: 2 } })).fresh()),
  };
}

/** The loads, by the names of their results. */
export const loads: Readonly<Record<string, DistantLoad>> = {
  'distance/write-p50': writes(0.5),
  'distance/write-p90': writes(0.9),
  'distance/uneven-jobs': unevenJobs,
  'distance/due-jobs': dueJobs,
  'distance/new-stream-20MB': newStream(20),
  'distance/join-5MB': join(5),
  'distance/join-50MB': join(50),
};
