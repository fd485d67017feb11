import { IndexedQueue, ITEMS_PER_TURN, type Runtime, yieldNow } from '@mosaik/primitives';

/** Time for which all readers together may read before other events run, in ms. */
const READING_MS = 5;

/**
 * Limits the time that the readers of a node, and the application that processes their data, take in a turn of the event loop.
 *
 * Unlike after the pause of a `TurnBudget`, the readers continue one after the other. Otherwise each of thousands would read some data before
 * the first one noticed that the time is over.
 */
export class ReadBudget {
  readonly #runtime: Runtime;
  readonly #paused = new IndexedQueue<() => void>();
  #renewedAtMs: number;
  #isResuming = false;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
    this.#renewedAtMs = runtime.now();
  }

  /** Reads the clock. Returns undefined if time is left, and otherwise a promise that resolves when the caller may continue. */
  check(): Promise<void> | undefined {
    if (this.#hasTime) return undefined;
    const pause = new Promise<void>((resolve) => this.#paused.push(resolve));
    if (!this.#isResuming) void this.#resumeAll();
    return pause;
  }

  get #hasTime(): boolean {
    return this.#runtime.now() - this.#renewedAtMs < READING_MS;
  }

  async #resumeAll(): Promise<void> {
    this.#isResuming = true;
    while (this.#paused.length > 0) {
      // These events all run in the next turn. Each begins when the previous reader has paused again or has no more data.
      const length = Math.min(this.#paused.length, ITEMS_PER_TURN);
      const events = Array.from({ length }, () => yieldNow(this.#runtime));
      for (const event of events) {
        await event;
        const isFirst = event === events[0];
        if (isFirst) this.#renewedAtMs = this.#runtime.now();
        if (isFirst || this.#hasTime) this.#paused.shift()?.();
      }
    }
    this.#isResuming = false;
  }
}
