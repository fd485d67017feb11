import { type WaitOptions, waitFor } from './runtime/wait.ts';

/**
 * Limits the total weight of tasks that run at the same time, such as the bytes of transfers. Tasks start in the order of their calls, as
 * long as the running ones weigh less than the capacity. A task may therefore weigh more than the capacity.
 */
export class Semaphore {
  readonly #capacity: number;
  readonly #waiting = new Set<() => void>();
  #weight = 0;

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  /** Whether a further task would have to wait. */
  get isFull(): boolean {
    return this.#weight >= this.#capacity;
  }

  /**
   * Resolves when it is the turn of a task. The task must call the returned function once, when it has ended.
   *
   * @throws {AbortedError} when `signal` is aborted first.
   */
  acquire(weight: number, { signal }: WaitOptions = {}): Promise<() => void> {
    return waitFor('waiting for other tasks', signal, (resolve) => {
      const start = (): void => {
        this.#weight += weight;
        resolve(() => this.#release(weight));
      };
      if (this.isFull) this.#waiting.add(start);
      else start();
      return () => void this.#waiting.delete(start);
    });
  }

  #release(weight: number): void {
    this.#weight -= weight;
    for (const start of this.#waiting) {
      if (this.isFull) return;
      start();
    }
  }
}
