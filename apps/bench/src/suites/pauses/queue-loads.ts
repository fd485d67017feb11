import { setImmediate } from 'node:timers/promises';
import { type JobQueue, type Network, queue, space } from 'mosaik';
import { ALONE, type Load, range, sliced } from './load.ts';

const OUTAGE = new Error('the database is down');

/** The loads of job queues, by the names of their results. */
export const queueLoads: Readonly<Record<string, Load>> = {
  'workers-1000': {
    async prepare(node) {
      const jobs = await node.queues.open(queue<number, number>('jobs'), ALONE);
      return async () => {
        await sliced(range(1_000), () => jobs.work(({ data }) => data));
        await runJobs(jobs, 20);
        await node.queues.close();
      };
    },
  },
  'subscribers-1000': {
    async prepare(node) {
      const jobs = await node.queues.open(queue<number, number>('jobs'), ALONE);
      jobs.work(({ data }) => data, { concurrency: 100 });
      const subscribers = range(1_000).map(() => jobs.changes());
      const follow = async (changes: (typeof subscribers)[number]): Promise<void> => {
        let left = 3_000;
        for await (const { type } of changes) if (type === 'completed' && --left === 0) return;
      };
      return () => Promise.all([...subscribers.map(follow), runJobs(jobs, 3)]);
    },
  },
  'start-jobs-20000': {
    async prepare(node) {
      const jobs = await withBacklog(node, 20);
      return () => startWorkers(jobs, 20).started;
    },
  },
  'resume-jobs-20000': {
    async prepare(node) {
      const jobs = await withBacklog(node, 20);
      await jobs.pause();
      const { started } = startWorkers(jobs, 20);
      return () => Promise.all([jobs.resume(), started]);
    },
  },
  'return-jobs-20000': {
    async prepare(node) {
      const { workers, started } = startWorkers(await withBacklog(node, 20), 20);
      await started;
      return () => Promise.all(workers.map((worker) => worker.close()));
    },
  },
  'complete-jobs-10000': endingTogether(() => 1),
  'fail-jobs-10000': endingTogether(() => {
    throw OUTAGE;
  }),
  'drain-transaction-100000': {
    async prepare(node) {
      const shop = await node.collections.open(space('shop', { jobs: queue<number>('jobs') }), ALONE);
      for (const _ of range(100)) await shop.jobs.addAll(range(1_000).map((data) => ({ data })));
      return () => shop.transact(({ jobs }) => void jobs.drain());
    },
  },
  'rate-limits-200': {
    async prepare(node) {
      const jobs = await withBacklog(node, 20, { concurrency: 100, starts: 50, periodMs: 1_000 });
      return () => startWorkers(jobs, 20).started;
    },
  },
};

/** Ends the handlers of 10,000 jobs in one turn. They wait for one event, such as the response of a database. */
function endingTogether(end: () => number): Load {
  return {
    async prepare(node) {
      const jobs = await withBacklog(node, 10);
      const event = Promise.withResolvers<void>();
      const { started } = startWorkers(jobs, 10, () => event.promise.then(end));
      await started;
      return async () => {
        event.resolve();
        while (jobs.counts.active > 0) await setImmediate();
      };
    },
  };
}

/** Opens a queue with waiting jobs. With `perKey`, they have 200 keys. */
async function withBacklog(
  node: Network,
  thousands: number,
  perKey?: { concurrency: number; starts: number; periodMs: number },
): Promise<JobQueue<number, number>> {
  const jobs = await node.queues.open(queue<number, number>('jobs', { perKey }), ALONE);
  for (const _ of range(thousands))
    await jobs.addAll(range(1_000).map((data) => ({ data, key: perKey && `${data % 200}` })));
  return jobs;
}

/** Starts workers for a thousand jobs each. By default, the jobs never finish. */
function startWorkers(
  jobs: JobQueue<number, number>,
  count: number,
  run = () => new Promise<number>(() => {}),
) {
  const { promise: started, resolve } = Promise.withResolvers<void>();
  let left = 1_000 * count;
  const handler = (): Promise<number> => {
    if (--left === 0) resolve();
    return run();
  };
  return {
    started,
    workers: range(count).map(() => jobs.work(handler, { concurrency: 1_000, closeTimeoutMs: 0 })),
  };
}

/** Adds a thousand jobs at a time, and waits for their results. */
async function runJobs(jobs: JobQueue<number, number>, thousands: number): Promise<void> {
  for (const _ of range(thousands)) {
    const added = await jobs.addAll(range(1_000).map((data) => ({ data })));
    await sliced(added, (job) => job.result());
  }
}
