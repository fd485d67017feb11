import { ITEMS_PER_TURN, type Runtime, yieldNow } from '@mosaik/primitives';

/** Duration of the work after which other events run, in ms. The ticks and each link of a connection have a budget of their own. */
const BUDGET_MS = 5;

/**
 * Lets other events run during recurring work for many groups. Unlike `inTurns`, it limits the time and not the number of items. Otherwise
 * ticks and heartbeats, which take microseconds, would fall behind on a busy event loop and cause elections.
 */
export class TurnBudget {
  readonly #runtime: Runtime;
  readonly #mayWait: () => boolean;
  /** Includes earlier calls, because many small batches may arrive in one turn. */
  #spentMs = 0;

  constructor(runtime: Runtime, mayWait: () => boolean = () => true) {
    this.#runtime = runtime;
    this.#mayWait = mayWait;
  }

  /** Calls `each` for all items, in order. */
  async run<T>(items: readonly T[], each: (item: T) => void): Promise<void> {
    for (let first = 0; first < items.length; first += ITEMS_PER_TURN) {
      if (this.#spentMs >= BUDGET_MS && this.#mayWait()) {
        this.#spentMs = 0;
        await yieldNow(this.#runtime);
      }
      const startMs = this.#runtime.now();
      for (const item of items.slice(first, first + ITEMS_PER_TURN)) each(item);
      // Replicas process their output in a microtask, which is part of the work.
      await Promise.resolve();
      this.#spentMs += this.#runtime.now() - startMs;
    }
  }
}
