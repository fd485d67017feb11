/** Number of recent calls whose durations count. */
const RECENT_CALLS = 9;
/** Factor by which a call must be slower than the median. */
const SLOW_FACTOR = 2;

/**
 * The time after which the calls of a caller are hedged. It grows while most calls are slow, because the handlers are then probably
 * overloaded. Hedging each call would add so much load that they never catch up.
 */
export class HedgeDelay {
  /** The option `hedgeAfterMs`. */
  readonly minMs: number;
  readonly #durationsMs = new Float64Array(RECENT_CALLS);
  #next = 0;

  constructor(minMs: number) {
    this.minMs = minMs;
  }

  get ms(): number {
    const medianMs = this.#durationsMs.toSorted()[RECENT_CALLS >> 1] as number;
    return medianMs > this.minMs ? SLOW_FACTOR * medianMs : this.minMs;
  }

  /** Records a call that its first handler has answered. */
  answered(durationMs: number): void {
    this.#durationsMs[this.#next] = durationMs;
    this.#next = (this.#next + 1) % RECENT_CALLS;
  }
}
