import type { Runtime, YieldOptions } from './runtime.ts';
import { yieldNow } from './wait.ts';

/** Number of items after which other events may run. The work for one stream or group takes up to half a millisecond. */
export const ITEMS_PER_TURN = 32;
/** Duration of work after which other events run, in ms. */
const TURN_MS = 5;

/**
 * Limits recurring work to 5 ms and to a number of items. Then a pause begins, in which other events run, and the budget is renewed.
 *
 * Limit the items if their work cannot be measured, for example because it continues in promises. Do not limit items that take
 * microseconds and must keep up on a busy event loop, such as ticks and heartbeats.
 */
export class TurnBudget {
  readonly #runtime: Runtime;
  readonly #maxItems: number;
  readonly #yieldOptions: YieldOptions | undefined;
  #items = 0;
  #spentMs = 0;
  #pause: Promise<void> | undefined;
  #renewal: Promise<void> | undefined;
  #lastAdmission: Promise<void> = Promise.resolve();

  /** @param yieldOptions Pass `PACED` if a node can have any number of such budgets. */
  constructor(runtime: Runtime, maxItems: number = Number.POSITIVE_INFINITY, yieldOptions?: YieldOptions) {
    this.#yieldOptions = yieldOptions;
    this.#runtime = runtime;
    this.#maxItems = maxItems;
  }

  /** Pending from the moment when the budget is used up until the next turn of the event loop. Otherwise undefined. */
  get pause(): Promise<void> | undefined {
    return this.#pause;
  }

  /** Counts items, and returns {@link pause}. */
  spendItems(count = 1): Promise<void> | undefined {
    this.#items += count;
    return this.#items < this.#maxItems ? this.#pause : this.#beginPause();
  }

  /**
   * Like {@link spendItems} for one item, but begins to count again in each turn. A steady flow below the limit then never pauses, which would cost it
   * a whole turn of a busy event loop.
   */
  spendInTurn(): Promise<void> | undefined {
    this.#renewal ??= yieldNow(this.#runtime).then(() => {
      this.#renewal = undefined;
      this.#items = 0;
    });
    return this.spendItems();
  }

  /** Counts the duration of work, and returns {@link pause}. */
  spendMs(durationMs: number): Promise<void> | undefined {
    this.#spentMs += durationMs;
    return this.#spentMs < TURN_MS ? this.#pause : this.#beginPause();
  }

  /** Runs synchronous work, and counts its duration. */
  measure<T>(work: () => T): T {
    const startMs = this.#runtime.now();
    try {
      return work();
    } finally {
      void this.spendMs(this.#runtime.now() - startMs);
    }
  }

  /** Resolves when the caller may handle one item. Concurrent callers are admitted in order, and do not all continue after one pause. */
  admit(): Promise<void> {
    this.#lastAdmission = this.#lastAdmission.then(() => this.spendItems());
    return this.#lastAdmission;
  }

  /**
   * Calls `each` for all items in order, and pauses between them while `mayPause` returns true. Unless a pause is pending, the first
   * calls are synchronous. Concurrent callers share the limit of items, and take turns.
   */
  async forEach<T>(items: readonly T[], each: (item: T) => void, mayPause?: () => boolean): Promise<void> {
    const count = Math.min(this.#maxItems, ITEMS_PER_TURN);
    for (let first = 0; first < items.length; first += count) {
      while (this.#pause !== undefined && mayPause?.() !== false) await this.#pause;
      const startMs = this.#runtime.now();
      const slice = items.slice(first, first + count);
      for (const item of slice) each(item);
      void this.spendItems(slice.length);
      // Replicas process their output in a microtask, which is part of the work.
      await Promise.resolve();
      void this.spendMs(this.#runtime.now() - startMs);
    }
  }

  #beginPause(): Promise<void> {
    this.#pause ??= yieldNow(this.#runtime, this.#yieldOptions).then(() => {
      this.#items = 0;
      this.#spentMs = 0;
      this.#pause = undefined;
    });
    return this.#pause;
  }
}

/**
 * Calls `each` for `perTurn` items in each turn of the event loop. The first calls are synchronous. If `each` returns
 * promises, they run concurrently, and the result waits for them as `Promise.all` does.
 */
export async function inTurns<T>(
  runtime: Runtime,
  items: Iterable<T>,
  each: (item: T) => unknown,
  { perTurn = ITEMS_PER_TURN }: { readonly perTurn?: number } = {},
): Promise<void> {
  const results: Promise<unknown>[] = [];
  await new TurnBudget(runtime, perTurn).forEach([...items], (item) => {
    const result = Promise.resolve(each(item));
    // A rejection is reported after the last call. Until then it must not count as unhandled.
    result.catch(() => {});
    results.push(result);
  });
  await Promise.all(results);
}
