import { expect, it, onTestFinished, vi } from 'vitest';
import { ProcessMetrics } from '../src/prometheus/process-metrics.ts';

it('the metrics of a process omit its memory while Node cannot read it', () => {
  using metrics = new ProcessMetrics();
  const names = (): string[] => metrics.read().map(({ name }) => name);
  const all = names();
  using _rss = vi.spyOn(process.memoryUsage, 'rss').mockImplementation(() => {
    throw new Error('EMFILE: too many open files, uv_resident_set_memory');
  });
  expect(all.filter((name) => !names().includes(name))).toEqual(['process_resident_memory_bytes']);
});

/** Returns metrics whose event loop the test runs: `turn` lets the next sample be late by a time in ms. */
function withEventLoop() {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  let nowMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const metrics = new ProcessMetrics();
  onTestFinished(() => {
    metrics[Symbol.dispose]();
    clock.mockRestore();
    vi.useRealTimers();
  });
  return {
    turn(lateMs: number): void {
      nowMs += 100 + lateMs;
      vi.advanceTimersByTime(100);
    },
    maxAndP99: () =>
      metrics
        .read()
        .filter(({ name }) => name.startsWith('nodejs_eventloop_lag'))
        .map(({ points }) => points[0]?.value),
  };
}

it('the lag of the event loop includes a pause that begins right after a request', () => {
  const { turn, maxAndP99 } = withEventLoop();
  expect(maxAndP99()).toEqual([0, 0]);
  turn(20_000);
  expect(maxAndP99()).toEqual([20, 20]);
  turn(0);
  expect(maxAndP99()).toEqual([0, 0]);
});

it('the 99th percentile of the lag ignores a single pause among many samples', () => {
  const { turn, maxAndP99 } = withEventLoop();
  for (let sample = 0; sample < 200; sample++) turn(sample === 50 ? 3_000 : sample);
  expect(maxAndP99()).toEqual([3, 0.198]);
});

it('without requests, the lag keeps its maximum, and its percentile covers the last ten minutes', () => {
  const { turn, maxAndP99 } = withEventLoop();
  for (let sample = 0; sample < 7_000; sample++) turn(sample < 1_000 ? 3_000 : 0);
  expect(maxAndP99()).toEqual([3, 0]);
});
