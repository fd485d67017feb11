/** Minimum and initial number of attempts in flight. */
const ATTEMPTS_MIN = 16;
/** An attempt has waited behind others if it takes this many times as long as the fastest one. */
const QUEUED_FACTOR = 1.5;
/** Decrease of the limit for each such attempt. A whole window of them halves it. */
const DECREASE = 0.5;

/**
 * Limits the attempts in flight of transactions whose reads keep changing. If thousands of them tried again at once, each would wait behind the
 * others until its reads had changed again, and none would succeed. As in TCP Vegas, the limit grows while it adds no delay.
 */
export class RetryWindow {
  /** Starts the waiting attempts, the oldest first. A started attempt counts as in flight. */
  readonly starts: Set<() => void> = new Set();
  #limit = ATTEMPTS_MIN;
  #inFlight = 0;
  #fastestMs = Number.POSITIVE_INFINITY;

  /** Counts an attempt as in flight if there is room. */
  tryEnter(): boolean {
    if (this.#inFlight >= this.#limit) return false;
    this.#inFlight++;
    return true;
  }

  /** Ends an attempt. `commandMs` is the time until its command was applied, if it has sent one. */
  leave(commandMs?: number): void {
    this.#inFlight--;
    if (commandMs !== undefined) this.#adjust(commandMs);
    for (const start of this.starts) {
      if (!this.tryEnter()) return;
      this.starts.delete(start);
      start();
    }
  }

  #adjust(commandMs: number): void {
    // So few attempts cause no delay. The round trip has become longer if they are slow.
    const isAlone = this.#limit === ATTEMPTS_MIN && this.#inFlight < ATTEMPTS_MIN;
    this.#fastestMs = isAlone ? commandMs : Math.min(this.#fastestMs, commandMs);
    if (commandMs > QUEUED_FACTOR * this.#fastestMs)
      this.#limit = Math.max(ATTEMPTS_MIN, this.#limit - DECREASE);
    else if (this.starts.size > 0) this.#limit++;
  }
}
