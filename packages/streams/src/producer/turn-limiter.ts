import type { Runtime } from '@mosaik/primitives';

/** Accepting this number of small datums takes a few milliseconds. */
const DATUMS_PER_TURN = 4_096;

/**
 * Limits the data that all producers of a node accept before other events run. Each producer waits for the next turn of the event loop after
 * a full block. Without a common limit, a thousand producers would fill a thousand blocks first, which takes seconds.
 */
export class TurnLimiter {
  readonly #runtime: Pick<Runtime, 'yieldTo'>;
  #datums = 0;
  #nextTurn: Promise<void> | undefined;

  constructor(runtime: Pick<Runtime, 'yieldTo'>) {
    this.#runtime = runtime;
  }

  /** Pending from the moment when the limit is reached until the next turn. */
  get nextTurn(): Promise<void> | undefined {
    return this.#nextTurn;
  }

  /** Counts an accepted datum. Callers that can wait should await the returned promise, which resolves in the next turn. */
  taken(): Promise<void> | undefined {
    if (++this.#datums < DATUMS_PER_TURN) return undefined;
    this.#nextTurn ??= new Promise((resolve) =>
      this.#runtime.yieldTo(() => {
        this.#datums = 0;
        this.#nextTurn = undefined;
        resolve();
      }),
    );
    return this.#nextTurn;
  }
}
