/** A process with BullMQ: `bullmq.ts INDEX SOCKET`. The first one adds jobs, and the others process them. */
import { Queue, QueueEvents, Worker } from 'bullmq';
import { reportReady } from '../../child.ts';
import { ageOf, CONCURRENCY, type JobData, reportProducer } from './producer.ts';

const [index, path = ''] = process.argv.slice(2);
const connection = { path, maxRetriesPerRequest: null };

async function startProducer(): Promise<void> {
  const queue = new Queue('jobs', { connection, defaultJobOptions: { removeOnComplete: 1_000 } });
  const events = new QueueEvents('jobs', { connection });
  await events.waitUntilReady();
  // One listener for all jobs. `waitUntilFinished` would send a further command for each.
  const waiting = new Map<string, (delayMs: number) => void>();
  events.on('completed', ({ jobId, returnvalue }) => {
    waiting.get(jobId)?.(Number(returnvalue));
    waiting.delete(jobId);
  });
  let count = 0;
  reportProducer('', async (data) => {
    const jobId = `job-${count++}`;
    const { promise, resolve } = Promise.withResolvers<number>();
    waiting.set(jobId, resolve);
    await queue.add('job', data, { jobId });
    return await promise;
  });
}

async function startWorker(): Promise<void> {
  const work = async ({ data }: { readonly data: JobData }) => ageOf(data);
  await new Worker('jobs', work, { connection, concurrency: CONCURRENCY }).waitUntilReady();
  reportReady('');
}

await (index === '0' ? startProducer() : startWorker());
