/** Maximum time that one peer may take from the others at once, in ms. */
export const BURST_MS = 250;

/**
 * The time that one peer may still take from the other consumers of a producer, as a token bucket that is refilled at a share of the elapsed
 * time. So consumers of similar speed are not disconnected for running unevenly. A consumer that is stuck costs the others 250 ms once, and a
 * slow one at most that share of their throughput.
 */
export class TimeAccount {
  /** Returns the further time that the peer may take while it keeps receiving, in ms. */
  readonly overdraftMs: () => number;
  readonly #share: number;
  #leftMs = BURST_MS;
  #isWaiting = false;
  #atMs: number;

  constructor(share: number, nowMs: number, overdraftMs = (): number => 0) {
    this.overdraftMs = overdraftMs;
    this.#share = share;
    this.#atMs = nowMs;
  }

  /** Sets whether the consumer holds up others from now on. */
  setWaiting(isWaiting: boolean, nowMs: number): void {
    this.#settle(nowMs);
    this.#isWaiting = isWaiting;
  }

  /**
   * Remaining waiting time in ms. It is negative after a wait that took longer than intended, as timers may fire late. The excess is
   * charged; otherwise a thousand short waits would add up to more than its share.
   */
  leftMs(nowMs: number): number {
    this.#settle(nowMs);
    return this.#leftMs;
  }

  /** Whether the account equals a new one. Unlike `leftMs`, it does not cut a debt to the current overdraft, which is 0 for a disconnected peer. */
  isFull(nowMs: number): boolean {
    return !this.#isWaiting && this.#leftMs + (nowMs - this.#atMs) * this.#share >= BURST_MS;
  }

  /** Charges time that was spent without waiting. Returns the remaining time in ms. */
  spend(ms: number, nowMs: number): number {
    this.#settle(nowMs);
    this.#leftMs = Math.max(-BURST_MS, this.#leftMs - ms);
    return this.#leftMs;
  }

  #settle(nowMs: number): void {
    const elapsedMs = nowMs - this.#atMs;
    const changed = this.#leftMs + elapsedMs * (this.#isWaiting ? this.#share - 1 : this.#share);
    this.#leftMs = Math.min(BURST_MS, Math.max(-BURST_MS - this.overdraftMs(), changed));
    this.#atMs = nowMs;
  }
}
