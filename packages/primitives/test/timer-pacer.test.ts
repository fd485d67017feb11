import { describe, expect, it } from 'vitest';
import { TimerPacer } from '../src/runtime/timer-pacer.ts';
import { settle } from './manual-runtime.ts';

/** An event loop whose clock and turns the test controls. */
class PacedLoop {
  nowMs = 0;
  fired = 0;
  readonly yielded: (() => void)[] = [];
  readonly #pacer = new TimerPacer({
    now: () => this.nowMs,
    yieldTo: (callback) => void this.yielded.push(callback),
  });

  /** Makes timers due that take 1 ms each. */
  due(count: number): void {
    const fire = (): void => {
      this.nowMs++;
      this.fired++;
    };
    for (let timer = 0; timer < count; timer++) if (this.#pacer.admit()?.then(fire) === undefined) fire();
  }

  /** Runs a turn in which other events take `otherMs`. Returns the number of timers in it. */
  async turn(otherMs: number): Promise<number> {
    const before = this.fired;
    this.nowMs += otherMs;
    for (const callback of this.yielded.splice(0)) callback();
    await settle();
    return this.fired - before;
  }
}

describe('timers that are due together', () => {
  it('take 10 ms of each turn while there are few other events', async () => {
    const loop = new PacedLoop();
    loop.due(500);
    expect([await loop.turn(100), await loop.turn(1), await loop.turn(1)]).toEqual([10, 10, 10]);
  });

  it('get half of the time while other events keep the event loop busy', async () => {
    const loop = new PacedLoop();
    loop.due(500);
    while (loop.fired < 500) await loop.turn(100);
    expect(loop.nowMs).toBeLessThanOrEqual(2 * 500 + 200);
  });

  it('still run after a test has discarded the pending callbacks of its fake timers', async () => {
    const loop = new PacedLoop();
    loop.due(32);
    loop.yielded.length = 0;
    await loop.turn(100);
    loop.due(1);
    await loop.turn(0);
    expect(loop.fired).toBe(33);
  });
});
