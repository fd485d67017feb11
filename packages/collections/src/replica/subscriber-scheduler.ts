import { PACED, type Runtime, TurnBudget } from '@mosaik/primitives';

/** Number of changes that all subscribers together receive before other events run. */
const CHANGES_PER_TURN = 2_048;
/** Writes do not wait for subscribers. Those that are far behind therefore receive up to this many changes in a turn, for up to 10 ms. */
const CATCH_UP_CHANGES = 8 * CHANGES_PER_TURN;
const CATCH_UP_MS = 10;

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
  /** When the first subscriber that is far behind received a change after the last pause. */
  #catchUpSinceMs: number | undefined;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
    this.#budget = new TurnBudget(runtime, CHANGES_PER_TURN, PACED);
  }

  /** Whether subscribers have to wait for the next turn. */
  get isPaused(): boolean {
    return this.#budget.pause !== undefined;
  }

  /** Counts a change that a subscriber receives. */
  spend(isFarBehind: boolean): void {
    let cost = 1;
    if (isFarBehind) {
      const nowMs = this.#runtime.now();
      this.#catchUpSinceMs ??= nowMs;
      cost =
        nowMs - this.#catchUpSinceMs < CATCH_UP_MS ? CHANGES_PER_TURN / CATCH_UP_CHANGES : CHANGES_PER_TURN;
    }
    if (this.#budget.spendItems(cost) !== undefined) this.#catchUpSinceMs = undefined;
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
    }
    this.#isRunning = false;
  }
}
