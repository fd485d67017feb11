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

/** The time for which a loop has run since its last pause. Begin with 0. */
interface LoopTime {
  ms: number;
}

/** Time between two pauses from which on a loop counts as busy, in ms. */
const BUSY_MS = 0.5;

/**
 * Shares a turn of the event loop among loops that run code of the application, such as readers of streams. That code runs in promises and cannot
 * be measured, so all time since the last pause counts.
 *
 * Unlike after the pause of a `TurnBudget`, the loops continue one after the other. Otherwise each of thousands would do some work before
 * the first one noticed that the time is over. Busy loops share one place in this order, so that a quiet one does not wait for a slice of each.
 */
export class TimeSlices {
  readonly #runtime: Runtime;
  readonly #limits: SliceLimits;
  readonly #paused = new IndexedQueue<() => void>();
  /** Invariant: if it is not empty, `#paused` contains `#resumeBusy` once. */
  readonly #busy = new IndexedQueue<() => void>();
  /** The loop that was checked or resumed last, and when. */
  #running: LoopTime | undefined;
  #checkedAtMs = 0;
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
  check(loop?: LoopTime): Promise<void> | undefined {
    this.#measure(loop);
    if (this.#checkedAtMs - this.#renewedAtMs < this.#limits.ms) return undefined;
    if (this.#limits.renewsAtOnce === true && this.#recentRenewals === 0 && !this.#isResuming) {
      this.#renew();
      return undefined;
    }
    const pause = new Promise<void>((resolve) => this.#enqueue(resolve, loop));
    if (!this.#isResuming) void this.#resumeAll();
    return pause;
  }

  #measure(loop: LoopTime | undefined): void {
    const nowMs = this.#runtime.now();
    if (loop !== undefined && loop === this.#running) loop.ms += nowMs - this.#checkedAtMs;
    this.#running = loop;
    this.#checkedAtMs = nowMs;
  }

  #enqueue(resume: () => void, loop: LoopTime = { ms: 0 }): void {
    const isBusy = loop.ms >= BUSY_MS;
    if (isBusy && this.#busy.length === 0) this.#paused.push(this.#resumeBusy);
    (isBusy ? this.#busy : this.#paused).push(() => {
      this.#measure(loop);
      loop.ms = 0;
      resume();
    });
  }

  readonly #resumeBusy = (): void => {
    this.#busy.shift()?.();
    if (this.#busy.length > 0) this.#paused.push(this.#resumeBusy);
  };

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
      const waiting = this.#paused.length + Math.max(0, this.#busy.length - 1);
      const length = Math.min(waiting, Math.max(this.#limits.resumed, 2 * resumed));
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
