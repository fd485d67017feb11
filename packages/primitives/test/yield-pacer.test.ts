import { describe, expect, it } from 'vitest';
import { YieldPacer } from '../src/runtime/yield-pacer.ts';

/** An event loop whose clock and turns the test controls. */
class PacedLoop {
  nowMs = 0;
  readonly tasks: (() => void)[] = [];
  /** The numbers of the callbacks that have run. */
  readonly done: number[] = [];
  readonly pacer = new YieldPacer({ now: () => this.nowMs, yieldTo: (task) => void this.tasks.push(task) });
  #yielded = 0;

  /** Yields to callbacks that take 1 ms each. */
  work(count: number, then?: () => void): void {
    for (let left = count; left > 0; left--) {
      const number = this.#yielded++;
      this.pacer.yieldTo(() => {
        this.nowMs++;
        this.done.push(number);
        then?.();
      });
    }
  }

  /** Runs a turn in which other events take `otherMs`. Returns the number of callbacks in it. */
  turn(otherMs = 0): number {
    const before = this.done.length;
    this.nowMs += otherMs;
    for (const task of this.tasks.splice(0)) task();
    return this.done.length - before;
  }
}

describe('an urgent callback', () => {
  it('runs once, in the next turn, also behind many paced ones', () => {
    const loop = new PacedLoop();
    let calls = 0;
    loop.work(100);
    loop.pacer.yieldUrgently(() => calls++);
    loop.turn();
    expect(calls).toBe(1);
    while (loop.tasks.length > 0) loop.turn();
    expect(calls).toBe(1);
  });
});

describe('callbacks that yield together', () => {
  it('all run in the next turn if they are short, and leave no task behind', () => {
    const loop = new PacedLoop();
    loop.work(8);
    expect(loop.turn(1_000)).toBe(8);
    expect(loop.tasks).toEqual([]);
  });

  it('take 8 ms of each turn, also after a single long pause', () => {
    const loop = new PacedLoop();
    loop.work(500);
    expect([0, 1, 100, 1, 1].map((otherMs) => loop.turn(otherMs))).toEqual([8, 8, 8, 8, 8]);
  });

  it('run in their order, also if each yields again', () => {
    const loop = new PacedLoop();
    const again = (): void => loop.work(loop.done.length < 500 ? 1 : 0, again);
    loop.work(50, again);
    while (loop.tasks.length > 0) expect(loop.turn()).toBeLessThanOrEqual(16);
    expect(loop.done).toEqual(Array.from({ length: 549 }, (_, number) => number));
  });

  it('get a third of the time while other events keep the event loop busy', () => {
    const loop = new PacedLoop();
    loop.work(2_000);
    while (loop.done.length < 2_000) loop.turn(100);
    expect(loop.nowMs).toBeLessThanOrEqual(3 * 2_000 + 300);
  });

  it('get a third of the time while a task of the application runs between them', () => {
    const loop = new PacedLoop();
    const application = (): void => {
      loop.nowMs += 50;
      loop.tasks.push(application);
    };
    const again = (): void => loop.work(1, again);
    loop.work(1, again);
    loop.tasks.push(application);
    loop.work(500, again);
    while (loop.done.length < 2_000) loop.turn();
    expect(loop.nowMs).toBeLessThanOrEqual(3 * 2_000 + 300);
  });

  it('still run after one of them has thrown', () => {
    const loop = new PacedLoop();
    loop.work(9);
    loop.pacer.yieldTo(() => expect.unreachable());
    loop.work(1);
    const errors: unknown[] = [];
    while (loop.tasks.length > 0)
      try {
        loop.tasks.shift()?.();
      } catch (thrown) {
        errors.push(thrown);
      }
    expect([loop.done.length, errors.length]).toEqual([10, 1]);
  });

  it('still run after a test has discarded the pending tasks of its fake timers', () => {
    const loop = new PacedLoop();
    loop.work(10);
    loop.turn();
    loop.tasks.length = 0;
    loop.work(1);
    while (loop.tasks.length > 0) loop.turn();
    expect(loop.done).toHaveLength(11);
  });
});

describe('a callback that yields again and again', () => {
  function slicesPerTurn(othersMs: readonly number[]): readonly number[] {
    const loop = new PacedLoop();
    const again = (): void => loop.work(1, again);
    again();
    return othersMs.map((otherMs) => loop.turn(otherMs));
  }

  it('runs once in each short turn, also after a single long one', () => {
    expect(slicesPerTurn([0, 1, 100, 1, 1])).toEqual([1, 1, 1, 1, 1]);
  });

  it('gets at most 25 ms of very long turns', () => {
    expect(slicesPerTurn([500, 500, 500])).toEqual([1, 1, 25]);
  });

  it('does not block later ones if fake timers have discarded its tasks in a busy event loop', () => {
    const loop = new PacedLoop();
    for (const otherMs of [20, 20]) {
      loop.work(1);
      loop.turn(otherMs);
    }
    loop.work(1);
    loop.tasks.length = 0;
    loop.work(1);
    while (loop.tasks.length > 0) loop.turn();
    expect(loop.done).toHaveLength(4);
  });

  it('gets half as much time as the other events while they keep the event loop busy', () => {
    expect(slicesPerTurn([20, 20, 20, 20, 6, 0, 0])).toEqual([1, 1, 10, 10, 3, 1, 1]);
  });
});
