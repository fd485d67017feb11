import { IndexedQueue } from '../indexed-queue.ts';
import type { Runtime } from './runtime.ts';

/** Number of timers after which their time is measured. A measurement wakes an idle event loop once more. */
const UNMEASURED_TIMERS = 32;
/** Time that timers may take in one turn of the event loop, in ms, unless other events take longer. */
const TURN_MS = 10;

/**
 * Spreads timers that are due together over several turns of the event loop, in their order. Node runs all of them in one turn, so that
 * 20,000 calls with the same deadline blocked it for up to 900 ms.
 */
export class TimerPacer {
  readonly #runtime: Pick<Runtime, 'now' | 'yieldTo'>;
  readonly #waiting = new IndexedQueue<() => void>();
  #timers = 0;
  #turnEndsAtMs = Number.POSITIVE_INFINITY;

  constructor(runtime: Pick<Runtime, 'now' | 'yieldTo'>) {
    this.#runtime = runtime;
  }

  /** Counts a due timer. Returns a promise if the timer has to wait for a later turn. */
  admit(): Promise<void> | undefined {
    if (++this.#timers === UNMEASURED_TIMERS) this.#beginTurn(TURN_MS);
    if (this.#timers <= UNMEASURED_TIMERS) return undefined;
    if (this.#waiting.length === 0) {
      if (this.#runtime.now() < this.#turnEndsAtMs) return undefined;
      // This does not rely on the callback of `#beginTurn`, which the fake timers of a test may have discarded.
      this.#runtime.yieldTo(() => void this.#admitWaiting(TURN_MS));
    }
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  #beginTurn(durationMs: number): void {
    this.#turnEndsAtMs = this.#runtime.now() + durationMs;
    this.#runtime.yieldTo(() => {
      if (this.#waiting.length === 0) this.#timers = 0;
    });
  }

  async #admitWaiting(durationMs: number): Promise<void> {
    const runtime = this.#runtime;
    this.#beginTurn(durationMs);
    do {
      this.#waiting.shift()?.();
      // The timer runs in a microtask, and its time counts.
      await Promise.resolve();
    } while (this.#waiting.length > 0 && runtime.now() < this.#turnEndsAtMs);
    if (this.#waiting.length === 0) return;
    // Timers get as much time as the other events. Otherwise a heartbeat would wait for seconds in a busy process.
    const pausedAtMs = runtime.now();
    runtime.yieldTo(() => void this.#admitWaiting(Math.max(TURN_MS, runtime.now() - pausedAtMs)));
  }
}
