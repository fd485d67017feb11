import { PACED, type Runtime, TurnBudget } from '@mosaik/primitives';

/** Number of changes that all subscribers together receive before other events run. */
const CHANGES_PER_TURN = 2_048;
/** Writes do not wait for subscribers. Those that are far behind therefore receive up to this many changes in a turn. */
const CATCH_UP_CHANGES = 8 * CHANGES_PER_TURN;
/** Time after which other events run if the subscribers are slow, in ms. */
const TURN_MS = 15;
/** The same time if a subscriber is about to lose changes. Longer turns slow down the writers, and this stays below the timeouts of groups. */
const URGENT_TURN_MS = 200;

/** A subscriber that waits for a change. */
interface Waiting {
  /** Hands out the changes that were requested, as far as the budget permits. */
  serve(): void;
}

/** Serves subscribers in the order in which they became ready, over as many turns of the event loop as they need. */
export class SubscriberScheduler {
  readonly #runtime: Runtime;
  readonly #budget: TurnBudget;
  readonly #ready = new Set<Waiting>();
  #isRunning = false;
  /** When the first change after the last pause was received. */
  #sinceMs: number | undefined;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
    this.#budget = new TurnBudget(runtime, CHANGES_PER_TURN, PACED);
  }

  /** Whether subscribers have to wait for the next turn. */
  get isPaused(): boolean {
    return this.#budget.pause !== undefined;
  }

  /** Counts a change that a subscriber receives. */
  spend(isFarBehind: boolean, isUrgent: boolean): void {
    const nowMs = this.#runtime.now();
    this.#sinceMs ??= nowMs;
    const cost = isFarBehind ? CHANGES_PER_TURN / CATCH_UP_CHANGES : 1;
    const isLate = nowMs - this.#sinceMs >= (isUrgent ? URGENT_TURN_MS : TURN_MS);
    if (this.#budget.spendItems(isLate ? CHANGES_PER_TURN : cost) !== undefined) this.#sinceMs = undefined;
  }

  /** Calls `serve` later, at a moment when the budget is not used up. */
  add(subscriber: Waiting): void {
    this.#ready.add(subscriber);
    if (!this.#isRunning) void this.#run();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    await Promise.resolve();
    for (const subscriber of this.#ready) {
      while (this.isPaused) await this.#budget.pause;
      this.#ready.delete(subscriber);
      subscriber.serve();
      // Lets earlier subscribers process their changes, so that their time is counted.
      await Promise.resolve();
    }
    this.#isRunning = false;
  }
}
