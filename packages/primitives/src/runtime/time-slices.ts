import { IndexedQueue } from '../indexed-queue.ts';
import type { Runtime } from './runtime.ts';
import { ITEMS_PER_TURN } from './turn-budget.ts';
import { yieldNow } from './wait.ts';

interface SliceLimits {
  /** Time for which all loops together may run before other events do, in ms. */
  readonly ms: number;
  /** Maximum number of paused loops that continue in one turn, or twice as many as in an earlier turn of the same backlog if that is more. */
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
 * the first one noticed that the time is over. Quiet and busy loops have a queue each, and both queues get the same time. So a quiet loop does not
 * wait for a slice of each busy one.
 */
export class TimeSlices {
  readonly #runtime: Runtime;
  readonly #limits: SliceLimits;
  readonly #quiet = new IndexedQueue<() => void>();
  readonly #busy = new IndexedQueue<() => void>();
  /** How much longer the quiet loops have run than the busy ones, while both were waiting. */
  #quietLeadMs = 0;
  /** The loop that was checked or resumed last, and when. */
  #running: LoopTime | undefined;
  #checkedAtMs = 0;
  /** Whether a loop from the queue of quiet ones runs while others wait in it. It pauses as soon as it turns out to be busy. */
  #isOnTrial = false;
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
    const isDemoted = this.#isOnTrial && (loop?.ms ?? 0) >= BUSY_MS;
    if (!isDemoted && this.#checkedAtMs - this.#renewedAtMs < this.#limits.ms) return undefined;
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
    (loop.ms < BUSY_MS ? this.#quiet : this.#busy).push(() => {
      this.#measure(loop);
      loop.ms = 0;
      resume();
    });
  }

  get #paused(): number {
    return this.#quiet.length + this.#busy.length;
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
    for (let limit = this.#limits.resumed; this.#paused > 0;)
      limit = Math.max(limit, 2 * (await this.#resumeSome(Math.min(this.#paused, limit))));
    this.#isResuming = false;
  }

  /** Resumes up to `length` loops in a new slice. Returns their number. */
  async #resumeSome(length: number): Promise<number> {
    // These events all run in the next turn. Each begins when the previous loop has paused again or has no more data.
    // A further event measures the last loop. A single loop competes with no other.
    const events = Array.from({ length: length > 1 ? length + 1 : 1 }, () => yieldNow(this.#runtime));
    await events[0];
    this.#renew();
    let resumed = 0;
    do {
      const end = this.#resumeNext();
      await events[++resumed];
      end();
    } while (resumed < length && this.#hasTime);
    return resumed;
  }

  /** Resumes a quiet loop, unless those have had more time. Call the result when the loop has stopped. */
  #resumeNext(): () => void {
    const { ms } = this.#limits;
    const busyBefore = this.#busy.length;
    const isContended = this.#quiet.length > 0 && busyBefore > 0;
    const isQuiet = isContended ? this.#quietLeadMs <= 0 : this.#quiet.length > 0;
    const startMs = this.#runtime.now();
    (isQuiet ? this.#quiet : this.#busy).shift()?.();
    this.#isOnTrial = isQuiet && this.#quiet.length > 0;
    return () => {
      this.#isOnTrial = false;
      // A loop that has turned out to be busy does not count. Otherwise the first of many new ones would get several slices before the last.
      if (this.#busy.length > busyBefore) return;
      // A stall of the process must not keep a queue waiting for as long again.
      const elapsedMs = Math.min(this.#runtime.now() - startMs, ms);
      this.#quietLeadMs = isContended ? this.#quietLeadMs + (isQuiet ? elapsedMs : -elapsedMs) : 0;
    };
  }
}
