import { InvalidArgumentError } from '@mosaik/primitives';

/**
 * Refuses all handles of a space on this node while the function of a transaction runs. Their reads would not become conditions, which loses updates.
 * Their writes would be repeated with each run of the function.
 */
export class TransactionGuard {
  #isRunning = false;
  #violation: InvalidArgumentError | undefined;

  /** Runs the function of a transaction. @throws {InvalidArgumentError} when it has used a handle, even if it ignored that error. */
  run<Value>(change: () => Value): Value {
    this.#isRunning = true;
    try {
      const value = change();
      if (this.#violation !== undefined) throw this.#violation;
      return value;
    } finally {
      this.#isRunning = false;
      this.#violation = undefined;
    }
  }

  /** @throws {InvalidArgumentError} while the function of a transaction runs. */
  requireOutside(): void {
    if (!this.#isRunning) return;
    this.#violation ??= new InvalidArgumentError(
      'change',
      'must use the collections of its transaction',
      'a function that uses the space itself',
      { remedy: 'Use its parameter, as in space.transact((tx) => tx.stock.get(key))' },
    );
    throw this.#violation;
  }
}
