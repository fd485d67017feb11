import { performance } from 'node:perf_hooks';

/** Calls `work` a number of times with at most `inFlight` concurrent calls. Returns the total time in seconds. */
export async function pipelined(
  count: number,
  inFlight: number,
  work: (index: number) => Promise<unknown>,
): Promise<number> {
  let next = 0;
  const lane = async (): Promise<void> => {
    while (next < count) await work(next++);
  };
  const startedAt = performance.now();
  await Promise.all(Array.from({ length: Math.min(inFlight, count) }, lane));
  return (performance.now() - startedAt) / 1000;
}

/** Interval at which calls that are due are made, in ms. */
const DUE_EVERY_MS = 1;

/**
 * Calls `work` at a fixed rate, whether or not earlier calls have ended. Returns the latency of each call in ms, measured from the time at
 * which the call was due. A stall therefore counts for all calls that it delays (no coordinated omission). The latency of a failed call is
 * infinite. No more calls are made when `signal` is aborted.
 */
export async function atRate(
  perSecond: number,
  seconds: number,
  work: (index: number) => Promise<unknown>,
  signal?: AbortSignal,
): Promise<number[]> {
  const count = Math.round(perSecond * seconds);
  // A promise for each call would outlive the young generation of the heap, and cause full garbage collections during the measurement.
  const times = new Float64Array(count);
  const ended = Promise.withResolvers<void>();
  const startedAt = performance.now();
  let [started, pending] = [0, 1];
  const release = (): void => {
    if (--pending === 0) ended.resolve();
  };
  const end = (index: number, atMs: number): void => {
    times[index] = atMs - (startedAt + (index * 1000) / perSecond);
    release();
  };
  while (started < count && signal?.aborted !== true) {
    const due = Math.min(count, ((performance.now() - startedAt) * perSecond) / 1000);
    for (; started < due; pending++) {
      const index = started++;
      void work(index).then(
        () => end(index, performance.now()),
        () => end(index, Number.POSITIVE_INFINITY),
      );
    }
    await new Promise((resolve) => setTimeout(resolve, DUE_EVERY_MS));
  }
  release();
  await ended.promise;
  return [...times.subarray(0, started)];
}

/** Calls `work` a number of times sequentially. Returns the duration of each call in ms. */
export async function oneByOne(count: number, work: (index: number) => Promise<unknown>): Promise<number[]> {
  const times: number[] = [];
  for (let index = 0; index < count; index++) {
    const startedAt = performance.now();
    await work(index);
    times.push(performance.now() - startedAt);
  }
  return times;
}
