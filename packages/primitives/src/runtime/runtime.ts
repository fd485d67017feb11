/** A scheduled timer. Cancelling it again, or after it has fired, has no effect. */
export interface Timer {
  cancel(): void;
}

/** Options of {@link Runtime.setTimer}. */
export interface TimerOptions {
  /**
   * Whether the timer runs as soon as it is due. Otherwise it may wait for later turns of the event loop, behind many other timers. Use it
   * where a delay is unsafe, such as for the end of a lease. Default false.
   */
  readonly isUrgent?: boolean | undefined;
}

/**
 * Source of time and randomness for all of mosaik.
 *
 * All mosaik code takes its clock, timers and random numbers from here. The simulator can therefore run a whole system in virtual time from
 * one seed. Only the system implementation uses the real clock and random numbers.
 */
export interface Runtime {
  /** Returns the monotonic clock in ms, with fractions. Its origin is arbitrary, and its rate may differ slightly from real time. */
  now(): number;
  /** Returns the wall clock in ms since the Unix epoch. It may jump in both directions. */
  wallNow(): number;
  /**
   * Calls `callback` once after at least `delayMs`, and never synchronously.
   *
   * @param delayMs 0 or more. Delays that exceed the platform's maximum are split by the implementation.
   */
  setTimer(delayMs: number, callback: () => void, options?: TimerOptions): Timer;
  /** Calls `callback` after all events that are ready now. Long-running work uses it to let other events run. */
  yieldTo(callback: () => void, options?: YieldOptions): void;
  /** Returns a uniform random number in [0, 1). Use it for jitter and sampling, not for secrets. */
  random(): number;
  /** Returns `count` random bytes. In the system implementation they are cryptographically secure. */
  randomBytes(count: number): Uint8Array;
}

/** Options of {@link Runtime.yieldTo}. */
export interface YieldOptions {
  /**
   * Whether the callback may wait for further turns of the event loop, behind other paced callbacks. Set it for work that any number of objects can do
   * at the same time. While the event loop is busy, the callback may also run in the current turn, before events that are ready.
   */
  readonly isPaced?: boolean | undefined;
  /** Whether a paced callback runs in the next turn at the latest. Set it for sending and receiving. Default false. */
  readonly isUrgent?: boolean | undefined;
}
