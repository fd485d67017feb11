import { IndexedQueue } from '../indexed-queue.ts';
import type { Runtime } from './runtime.ts';
import { ITEMS_PER_TURN } from './turn-budget.ts';
import { yieldNow } from './wait.ts';

interface SliceLimits {
  /** Time for which all loops together may run before other events do, in ms. */
  readonly ms: number;
  /** Maximum number of paused loops that continue in one turn, or twice as many as in the previous turn if that is more. */
  readonly resumed: number;
  /** Whether the first work of a later turn begins a new slice. Otherwise it pauses first, which delays it by a turn. Default false. */
  readonly renewsAtOnce?: boolean;
}

/**
 * Shares a turn of the event loop among loops that run code of the application, such as readers of streams. That code runs in promises and cannot
 * be measured, so all time since the last pause counts.
 *
 * Unlike after the pause of a `TurnBudget`, the loops continue one after the other. Otherwise each of thousands would do some work before
 * the first one noticed that the time is over.
 */
export class TimeSlices {
  readonly #runtime: Runtime;
  readonly #limits: SliceLimits;
  readonly #paused = new IndexedQueue<() => void>();
  #renewedAtMs: number;
  #isResuming = false;
  /** Number of renewals whose turn has not ended. Only counted for `renewsAtOnce`. */
  #recentRenewals = 0;

  constructor(runtime: Runtime, limits: SliceLimits = { ms: 5, resumed: ITEMS_PER_TURN }) {
    this.#limits = limits;
    this.#runtime = runtime;
    this.#renewedAtMs = runtime.now();
  }

  /** Reads the clock. Returns undefined if time is left, and otherwise a promise that resolves when the caller may continue. */
  check(): Promise<void> | undefined {
    if (this.#hasTime) return undefined;
    if (this.#limits.renewsAtOnce === true && this.#recentRenewals === 0 && !this.#isResuming) {
      this.#renew();
      return undefined;
    }
    const pause = new Promise<void>((resolve) => this.#paused.push(resolve));
    if (!this.#isResuming) void this.#resumeAll();
    return pause;
  }

  get #hasTime(): boolean {
    return this.#runtime.now() - this.#renewedAtMs < this.#limits.ms;
  }

  #renew(): void {
    this.#renewedAtMs = this.#runtime.now();
    if (this.#limits.renewsAtOnce !== true) return;
    this.#recentRenewals++;
    this.#runtime.yieldTo(() => this.#recentRenewals--);
  }

  async #resumeAll(): Promise<void> {
    this.#isResuming = true;
    for (let resumed = 0; this.#paused.length > 0; ) {
      // These events all run in the next turn. Each begins when the previous loop has paused again or has no more data.
      const length = Math.min(this.#paused.length, Math.max(this.#limits.resumed, 2 * resumed));
      const events = Array.from({ length }, () => yieldNow(this.#runtime));
      resumed = 0;
      for (const event of events) {
        await event;
        if (resumed === 0) this.#renew();
        else if (!this.#hasTime) continue;
        resumed++;
        this.#paused.shift()?.();
      }
    }
    this.#isResuming = false;
  }
}
