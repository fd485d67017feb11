import { randomBytes } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import { type Requests, reportReady } from '../../child.ts';
import { pipelined } from '../../in-flight.ts';

/** Number of jobs that a worker processes at a time. */
export const CONCURRENCY = 100;

/** Returns the time in ms, which all processes of this machine share. */
function sharedNow(): number {
  return performance.timeOrigin + performance.now();
}

/** The time at which a job was added. A large job also contains a string. */
export type JobData = number | readonly [addedAtMs: number, text: string];

/** Returns the time since a job was added, in ms. */
export function ageOf(data: JobData): number {
  return sharedNow() - (typeof data === 'number' ? data : data[0]);
}

/** Reports that the process that adds jobs is ready. `run` adds a job, and resolves with its result: the time in ms until it started. */
export function reportProducer(address: string, run: (data: JobData) => Promise<number>): void {
  const requests: Requests = {
    jobs: (count, inFlight) => pipelined(count, inFlight, () => run(sharedNow())),
    largeJobs(count, inFlight, bytes) {
      const text = randomBytes(bytes / 2).toString('hex');
      return pipelined(count, inFlight, () => run([sharedNow(), text]));
    },
    async starts(count) {
      const delays: number[] = [];
      while (delays.length < count) delays.push(await run(sharedNow()));
      return delays;
    },
  };
  reportReady(address, requests);
}
