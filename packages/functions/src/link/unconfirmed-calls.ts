import { FunctionTurns, type OfFunction } from './function-turns.ts';

/** Number of calls on a link above which a handler confirms each further one. A handler with default options accepts fewer. */
export const CONFIRMED_ABOVE = 2_048;
/** Limit for the calls of a function. The part above {@link CONFIRMED_ABOVE} is free again after a round trip. */
const UNCONFIRMED_MAX = 2 * CONFIRMED_ABOVE;

interface LimitedCall extends OfFunction {
  /** Starts to send the call. */
  begin(): void;
}

/**
 * Limits the calls of a function on a link for which the handler has sent nothing yet. Further ones wait in their order. A handler that has failed
 * refuses no call. Without a limit, it would receive a whole backlog, and all of these calls would end with an unknown outcome.
 */
export class UnconfirmedCalls {
  #count = 0;
  readonly #waiting = new FunctionTurns<LimitedCall>();
  #isScheduled = false;

  get isFull(): boolean {
    return this.#count >= UNCONFIRMED_MAX || !this.#waiting.isEmpty;
  }

  get isIdle(): boolean {
    return this.#count === 0 && this.#waiting.isEmpty;
  }

  /** Begins a call, at once or when there is room. */
  add(call: LimitedCall): void {
    if (this.isFull) this.#waiting.add(call);
    else this.#begin(call);
  }

  /** Must be called once for each call, when the handler has sent a frame for it or it has ended. */
  delete(call: LimitedCall): void {
    if (!this.#waiting.delete(call)) this.#count--;
    if (this.#waiting.isEmpty || this.#isScheduled) return;
    this.#isScheduled = true;
    // Not at once, because the same signal may be about to abort the waiting calls.
    queueMicrotask(() => this.#beginWaiting());
  }

  #beginWaiting(): void {
    this.#isScheduled = false;
    while (!this.#waiting.isEmpty && this.#count < UNCONFIRMED_MAX)
      this.#begin(this.#waiting.take() as LimitedCall);
  }

  #begin(call: LimitedCall): void {
    this.#count++;
    call.begin();
  }
}
