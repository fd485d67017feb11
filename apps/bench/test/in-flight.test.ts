import { performance } from 'node:perf_hooks';
import { expect, it, onTestFinished, vi } from 'vitest';
import { atRate, pipelined } from '../src/in-flight.ts';

it('runs pipelined work once per item, within the limit of concurrent items', async () => {
  const done: number[] = [];
  let underWay = 0;
  let most = 0;
  await pipelined(100, 7, async (index) => {
    most = Math.max(most, ++underWay);
    await Promise.resolve();
    done.push(index);
    underWay--;
  });
  expect(most).toBe(7);
  expect(done.toSorted((a, b) => a - b)).toEqual(Array.from({ length: 100 }, (_, index) => index));
});

it('work at a fixed rate does not wait for earlier work, and its latency counts from when it was due', async () => {
  const stalled = Promise.withResolvers<void>();
  let started = 0;
  const times = await atRate(1_000, 0.02, async () => {
    if (++started === 20) {
      // All calls end at the same time, even if the process is interrupted between them.
      const nowMs = performance.now();
      const clock = vi.spyOn(performance, 'now').mockReturnValue(nowMs);
      onTestFinished(() => clock.mockRestore());
      stalled.resolve();
    }
    await stalled.promise;
  });
  expect(times).toHaveLength(20);
  // The first call was due 19 ms before the last one, which ended all of them.
  expect((times[0] as number) - (times.at(-1) as number)).toBeCloseTo(19);
});
