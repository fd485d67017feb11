import { ITEMS_PER_TURN, type Runtime } from '@mosaik/primitives';

/**
 * Evaluates the consumers of a node one after the other, and a few in each turn of the event loop. Most changes of the catalog concern all
 * of them, and a node may have thousands.
 */
export class EvaluationQueue {
  readonly #runtime: Pick<Runtime, 'yieldTo'>;
  readonly #waiting = new Set<() => void>();
  #isScheduled = false;

  constructor(runtime: Pick<Runtime, 'yieldTo'>) {
    this.#runtime = runtime;
  }

  /** Calls `evaluate` in one of the next turns. Has no effect if it already waits. */
  add(evaluate: () => void): void {
    this.#waiting.add(evaluate);
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#runtime.yieldTo(() => this.#run());
  }

  #run(): void {
    let left = ITEMS_PER_TURN;
    for (const evaluate of this.#waiting) {
      if (left-- === 0) break;
      this.#waiting.delete(evaluate);
      evaluate();
    }
    this.#isScheduled = this.#waiting.size > 0;
    if (this.#isScheduled) this.#runtime.yieldTo(() => this.#run());
  }
}
