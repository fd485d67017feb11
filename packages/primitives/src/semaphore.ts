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
   * Runs a task when it is its turn, and returns its result.
   *
   * @throws {AbortedError} when `signal` is aborted before the task starts.
   */
  async run<T>(weight: number, task: () => Promise<T>, { signal }: WaitOptions = {}): Promise<T> {
    await waitFor<void>('waiting for other tasks', signal, (resolve) => {
      const start = (): void => {
        this.#weight += weight;
        resolve();
      };
      if (this.isFull) this.#waiting.add(start);
      else start();
      return () => void this.#waiting.delete(start);
    });
    try {
      return await task();
    } finally {
      this.#weight -= weight;
      for (const start of this.#waiting) {
        if (this.isFull) break;
        start();
      }
    }
  }
}
