import type { Runtime } from '@mosaik/primitives';

/** Number of parts into which the window is divided. One reading is kept for each. */
const PARTS = 10;
/** Maximum time after a restart until the time since the newest block is trusted. */
const CONFIRMED_AFTER_MS = 3_600_000;

interface RetentionClockOptions {
  readonly runtime: Pick<Runtime, 'now'>;
  readonly wallNow: () => number;
  /** Time for which data is retained, in ms. */
  readonly maxAgeMs: number;
  /** Time of the newest block in the log, or 0 if it is empty. */
  readonly newestMs: number;
}

/**
 * The clock for retention by age. It shows the earliest time that the wall clock has shown during the last `maxAgeMs`, advanced by the
 * monotonic clock. So a block is retained for at least `maxAgeMs`, even if the wall clock jumps.
 */
export class RetentionClock {
  readonly #options: RetentionClockOptions;
  /** For each part of the window: the smallest difference between wall clock and monotonic clock, and the end of the part. */
  readonly #minimums: { readonly untilMs: number; offsetMs: number }[] = [];

  constructor(options: RetentionClockOptions) {
    const { runtime, maxAgeMs, newestMs } = options;
    this.#options = options;
    const nowMs = runtime.now();
    const untilMs = nowMs + Math.min(0, CONFIRMED_AFTER_MS - maxAgeMs);
    if (newestMs !== 0) this.#minimums.push({ untilMs, offsetMs: newestMs - nowMs });
    // The first blocks may be dated by a clock that is corrected before the next reading.
    if (Number.isFinite(maxAgeMs)) this.now();
  }

  /** Reads the clocks. Call it at least once in each tenth of `maxAgeMs`. */
  now(): number {
    const { runtime, wallNow, maxAgeMs } = this.#options;
    const nowMs = runtime.now();
    const offsetMs = wallNow() - nowMs;
    const last = this.#minimums.at(-1);
    if (last === undefined || last.untilMs <= nowMs)
      this.#minimums.push({ untilMs: nowMs + maxAgeMs / PARTS, offsetMs });
    else last.offsetMs = Math.min(last.offsetMs, offsetMs);
    while ((this.#minimums[0]?.untilMs ?? nowMs) <= nowMs - maxAgeMs) this.#minimums.shift();
    return nowMs + Math.min(...this.#minimums.map((low) => low.offsetMs));
  }
}
