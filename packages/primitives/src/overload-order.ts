/** Score from which a queue counts as overloaded, and its maximum. A wasted turn adds 1. */
const OVERLOADED = 8;
const SCORE_MAX = 12;
/** Score that a useful turn subtracts. So more than two thirds of the turns must be wasted, and single cancellations change nothing. */
const USEFUL = 2;
/** Under overload, one in this number of turns goes to the oldest waiter. */
const OLDEST_EVERY = 16;

/**
 * Decides whether the oldest or the newest waiter of a queue gets a turn. Under lasting overload, each waiter would get it shortly before its
 * deadline, and none would finish ("Fail at Scale", Maurer, ACM Queue, 2015). The deadlines of signals are unknown, so the order follows the
 * outcomes of the oldest waiters.
 */
export class OverloadOrder {
  #score = 0;
  #turns = 0;

  /** Decides about the next turn. */
  takesNewest(): boolean {
    return this.#score >= OVERLOADED && ++this.#turns % OLDEST_EVERY !== 0;
  }

  /** Records the end of a turn that the oldest waiter had got. It `wasWasted` if the waiter gave up during it. */
  oldestEnded(wasWasted: boolean): void {
    this.#score = wasWasted ? Math.min(this.#score + 1, SCORE_MAX) : Math.max(this.#score - USEFUL, 0);
  }

  /** Must be called when no waiter is left. */
  reset(): void {
    this.#score = 0;
  }
}
