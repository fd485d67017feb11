import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { AbortedError, InvalidArgumentError, TimeoutError } from '../src/errors.ts';
import {
  abortable,
  jitter,
  PACED,
  randomInt,
  sample,
  sleep,
  systemRuntime,
  withTimeout,
  yieldNow,
} from '../src/runtime/index.ts';
import { manualRuntime } from './manual-runtime.ts';

/** Blocks the event loop. */
function workFor(durationMs: number): void {
  const endMs = performance.now() + durationMs;
  while (performance.now() < endMs);
}

describe('the system runtime', () => {
  it('has a monotonic clock and a wall clock', async () => {
    const before = systemRuntime.now();
    await sleep(systemRuntime, 2);
    expect(systemRuntime.now()).toBeGreaterThan(before);
    expect(Math.abs(systemRuntime.wallNow() - Date.now())).toBeLessThan(1000);
  });

  it('fires timers later, never synchronously, and not after they were cancelled', async () => {
    const fired: string[] = [];
    systemRuntime.setTimer(0, () => fired.push('kept'));
    systemRuntime.setTimer(0, () => fired.push('cancelled')).cancel();
    expect(fired).toEqual([]);
    await sleep(systemRuntime, 5);
    expect(fired).toEqual(['kept']);
  });

  it('supports delays beyond the 32 bits of the platform, instead of firing at once', async () => {
    let fired = false;
    const timer = systemRuntime.setTimer(2 ** 33, () => {
      fired = true;
    });
    await sleep(systemRuntime, 5);
    timer.cancel();
    expect(fired).toBe(false);
  });

  it('runs other events between timers that are due together, and keeps their order', async () => {
    const fired: number[] = [];
    const last = Promise.withResolvers<void>();
    const firedBeforeEvent = Promise.withResolvers<number>();
    const timers = Array.from({ length: 200 }, (_, index) =>
      systemRuntime.setTimer(0, () => {
        fired.push(index);
        if (index >= 100 && index < 103) workFor(11);
        if (index === 199) last.resolve();
        if (index !== 99) return;
        setImmediate(() => {
          timers[198]?.cancel();
          firedBeforeEvent.resolve(fired.length);
        });
      }),
    );
    workFor(2);

    await last.promise;

    expect(await firedBeforeEvent.promise).toBeLessThan(199);
    expect(fired).toEqual([...timers.keys()].filter((index) => index !== 198));
  });

  it('runs an urgent timer in the turn in which it is due, although earlier timers wait', async () => {
    let fired = 0;
    const work = (): void => {
      fired++;
      if (fired >= 100 && fired < 103) workFor(11);
    };
    const timers = Array.from({ length: 200 }, () => sleep(systemRuntime, 0).then(work));
    const firedBeforeUrgent = new Promise((resolve) => {
      systemRuntime.setTimer(0, () => resolve(fired), { isUrgent: true });
    });
    workFor(2);

    expect(await firedBeforeUrgent).toBeLessThanOrEqual(100);
    await Promise.all(timers);
  });

  it('reports the error of a timer as uncaught, also if the timer had to wait for a later turn', () => {
    const program = `
      import { systemRuntime } from '${new URL('../src/runtime/system.ts', import.meta.url)}';
      process.on('uncaughtException', (error, origin) => console.log(origin, error.message));
      const workFor = (durationMs) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, durationMs);
      for (let index = 0; index < 100; index++) systemRuntime.setTimer(0, () => index === 90 && workFor(11));
      systemRuntime.setTimer(0, () => { throw new Error('late'); });
      workFor(2);`;
    const output = execFileSync(process.execPath, ['--input-type=module', '--eval', program]);
    expect(String(output)).toBe('uncaughtException late\n');
  });

  it('refuses an invalid delay', () => {
    expect(() => systemRuntime.setTimer(Number.NaN, () => {})).toThrow(InvalidArgumentError);
    expect(() => systemRuntime.setTimer(-1, () => {})).toThrow(InvalidArgumentError);
  });

  it('returns any number of random bytes', () => {
    expect(systemRuntime.randomBytes(0)).toHaveLength(0);
    const many = systemRuntime.randomBytes(200_000);
    expect(new Set(many.subarray(100_000)).size).toBe(256);
  });

  it('runs other events between paced callbacks whose promises take long', async () => {
    let done = 0;
    const work = async (): Promise<void> => {
      await yieldNow(systemRuntime, PACED);
      workFor(9);
      done++;
    };
    const works = Array.from({ length: 10 }, work);
    await yieldNow(systemRuntime);
    const doneBeforeEvent = done;
    await Promise.all(works);
    expect(doneBeforeEvent).toBeLessThanOrEqual(1);
  });

  it('yields to events that are ready', async () => {
    const order: string[] = [];
    const yielded = yieldNow(systemRuntime).then(() => order.push('yielded'));
    await Promise.resolve();
    order.push('microtask');
    await yielded;
    expect(order).toEqual(['microtask', 'yielded']);
  });
});

describe('waiting', () => {
  it('ends when its signal is aborted, and leaves no timer', async () => {
    const runtime = manualRuntime();
    const abort = new AbortController();
    const sleeping = sleep(runtime, 1000, { signal: abort.signal });
    abort.abort();
    await expect(sleeping).rejects.toBeInstanceOf(AbortedError);
    expect(runtime.pendingTimers).toBe(0);
    await expect(sleep(runtime, 1, { signal: abort.signal })).rejects.toBeInstanceOf(AbortedError);
  });

  it('can have a timeout, which aborts the work', async () => {
    const runtime = manualRuntime();
    let isNotified = false;
    const never = withTimeout(runtime, { what: 'work', timeoutMs: 50 }, (signal) => {
      signal.addEventListener('abort', () => {
        isNotified = true;
      });
      return new Promise<void>(() => {});
    });
    const outcome = expect(never).rejects.toBeInstanceOf(TimeoutError);
    await runtime.advance(50);
    await outcome;
    expect(isNotified).toBe(true);
  });

  it('forwards results, errors and an outer abort', async () => {
    const runtime = manualRuntime();
    const options = { what: 'work', timeoutMs: 50 };
    expect(await withTimeout(runtime, options, async () => 7)).toBe(7);
    await expect(withTimeout(runtime, options, () => Promise.reject(new Error('own')))).rejects.toThrow(
      'own',
    );
    const abort = new AbortController();
    const waiting = withTimeout(runtime, { ...options, signal: abort.signal }, () => new Promise(() => {}));
    abort.abort();
    await expect(waiting).rejects.toBeInstanceOf(AbortedError);
    expect(runtime.pendingTimers).toBe(0);
  });
});

describe('random numbers', () => {
  it('are within their limits', () => {
    expect(jitter({ random: () => 0 }, 100, 0.1)).toBeCloseTo(90);
    expect(jitter({ random: () => 1 - 1e-9 }, 100, 0.1)).toBeCloseTo(110);
    expect(randomInt({ random: () => 1 - 1e-9 }, 10)).toBe(9);
  });

  it('can select without repetition', () => {
    const items = Array.from({ length: 20 }, (_, index) => index);
    const taken = sample(systemRuntime, items, 10);
    expect(new Set(taken).size).toBe(10);
    expect(sample(systemRuntime, items, 100).toSorted((a, b) => a - b)).toEqual(items);
    expect(sample(systemRuntime, [], 3)).toEqual([]);
    expect(sample(systemRuntime, items, -1)).toEqual([]);
  });
});

it('a wait with an aborted signal handles the rejection of its promise', async () => {
  const work = Promise.reject(new Error('too late'));
  await expect(abortable(work, 'work', { signal: AbortSignal.abort() })).rejects.toBeInstanceOf(AbortedError);
  // The test run fails if an unhandled rejection is reported at the end of this turn.
  await yieldNow(systemRuntime);
});
