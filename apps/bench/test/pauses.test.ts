import { expect, it, onTestFinished, vi } from 'vitest';
import { withOwnPauses } from '../src/child.ts';
import { stopWatchingPauses, takePauses, watchPauses } from '../src/pauses.ts';

it('counts a pause that begins right after a reading, before any timer has run', () => {
  let nowMs = performance.now();
  using _clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  watchPauses();
  onTestFinished(stopWatchingPauses);
  takePauses();
  nowMs += 205;
  expect(takePauses().pauseMs).toBeCloseTo(200);
  expect(takePauses().pauseMs).toBe(0);
});

it('leaves no timer after measuring the pauses of the main process, because simulations run there', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  await withOwnPauses(async () => expect(vi.getTimerCount()).toBe(1));
  expect(vi.getTimerCount()).toBe(0);
});
