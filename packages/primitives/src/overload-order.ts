/** Number of turns that go to the newest waiters after one was wasted. So at most one in 17 is wasted. */
const TURNS_PER_WASTED = 16;

/**
 * Decides whether the oldest or the newest waiter of a queue gets a turn. Under lasting overload, each waiter would get it shortly before its
 * deadline, and none would finish ("Fail at Scale", Maurer, ACM Queue, 2015). The deadlines of signals are unknown, so the order follows the
 * outcomes. The oldest waiters always get a part of the turns.
 */
export class OverloadOrder {
  #turnsForNewest = 0;

  get prefersNewest(): boolean {
    return this.#turnsForNewest > 0;
  }

  /** Records the end of a turn. It `wasWasted` if the waiter gave up during it. */
  ended(wasWasted: boolean): void {
    this.#turnsForNewest = Math.max(0, this.#turnsForNewest + (wasWasted ? TURNS_PER_WASTED : -1));
  }

  /** Must be called when no waiter is left. */
  reset(): void {
    this.#turnsForNewest = 0;
  }
}
