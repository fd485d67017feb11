import { describe, expect, it } from 'vitest';
import { TimeSlices } from '../src/runtime/time-slices.ts';
import { manualRuntime } from './manual-runtime.ts';

const STEP_MS = 0.1;

/** Creates slices of 5 ms, with a clock that only work advances. */
function createLoops() {
  const clock = { nowMs: 0 };
  const runtime = Object.assign(manualRuntime(), { now: () => clock.nowMs });
  const slices = new TimeSlices(runtime);
  /** Works until `endMs`, and resolves with the number of its steps. */
  const busy = async (endMs: number): Promise<number> => {
    const time = { ms: 0 };
    let steps = 0;
    for (; clock.nowMs < endMs; steps++) {
      clock.nowMs += STEP_MS;
      await slices.check(time);
    }
    return steps;
  };
  /** Does one step in each turn until `endMs`, and resolves with its longest pause after `fromMs`, or -1 without a step. */
  const quiet = async (fromMs: number, endMs: number): Promise<number> => {
    const time = { ms: 0 };
    let longestMs = -1;
    while (clock.nowMs < endMs) {
      await new Promise<void>((resolve) => runtime.yieldTo(resolve));
      const startMs = clock.nowMs;
      await slices.check(time);
      if (startMs > fromMs) longestMs = Math.max(longestMs, clock.nowMs - startMs);
      clock.nowMs += STEP_MS;
    }
    return longestMs;
  };
  return { runtime, busy, quiet };
}

describe('time slices', () => {
  it('let a quiet loop wait for a few slices, however many loops are busy', async () => {
    const { runtime, busy, quiet } = createLoops();
    for (let count = 0; count < 50; count++) void busy(1_500);
    const longestMs = quiet(500, 1_500);
    await runtime.advance(0);
    expect(await longestMs).toBeGreaterThanOrEqual(0);
    expect(await longestMs).toBeLessThan(16);
  });

  it('find out within a fraction of a slice that a new loop is busy', async () => {
    const { runtime, busy, quiet } = createLoops();
    for (let count = 0; count < 200; count++) void busy(3_000);
    const longestMs = quiet(0, 3_000);
    await runtime.advance(0);
    expect(await longestMs).toBeLessThan(400);
  });

  it('give busy loops similar times beside many quiet ones', async () => {
    const { runtime, busy, quiet } = createLoops();
    for (let count = 0; count < 300; count++) void quiet(0, 1_000);
    const loops = Promise.all(Array.from({ length: 5 }, () => busy(1_000)));
    await runtime.advance(0);
    const steps = await loops;
    expect(Math.min(...steps)).toBeGreaterThan(400);
    expect(Math.max(...steps)).toBeLessThan(2 * Math.min(...steps));
  });
});
