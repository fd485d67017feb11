import { expect, it, vi } from 'vitest';
import { takePauses, watchPauses } from '../src/pauses.ts';

it('counts a pause that begins right after a reading, before any timer has run', () => {
  let nowMs = performance.now();
  using _clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  watchPauses();
  takePauses();
  nowMs += 205;
  expect(takePauses().pauseMs).toBeCloseTo(200);
  expect(takePauses().pauseMs).toBe(0);
});
