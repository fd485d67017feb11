import { type JobQueue, queue } from 'mosaik';
import { ALONE, type Load, range, sliced } from './load.ts';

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
      const jobs = await node.queues.open(queue<number, number>('jobs'), ALONE);
      for (const _ of range(20)) await jobs.addAll(range(1_000).map((data) => ({ data })));
      const started = Promise.withResolvers<void>();
      let left = 20_000;
      const handler = (): Promise<number> => {
        if (--left === 0) started.resolve();
        return new Promise(() => {});
      };
      return async () => {
        for (const _ of range(20)) jobs.work(handler, { concurrency: 1_000 });
        await started.promise;
      };
    },
  },
};

/** Adds a thousand jobs at a time, and waits for their results. */
async function runJobs(jobs: JobQueue<number, number>, thousands: number): Promise<void> {
  for (const _ of range(thousands)) {
    const added = await jobs.addAll(range(1_000).map((data) => ({ data })));
    await sliced(added, (job) => job.result());
  }
}
