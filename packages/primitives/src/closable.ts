/** Runs an operation at most once, also if a listener starts it again during its synchronous part. `result ??= run()` would run it twice then. */
export class SingleRun {
  #result: Promise<void> | undefined;

  get isStarted(): boolean {
    return this.#result !== undefined;
  }

  /** Calls `run` unless the operation has started. All calls return the same promise. */
  start(run: () => Promise<void>): Promise<void> {
    if (this.#result !== undefined) return this.#result;
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.#result = promise;
    try {
      run().then(resolve, reject);
    } catch (thrown) {
      reject(thrown);
    }
    return promise;
  }
}

/** Base class of objects that are closed once, however often `close` is called, and at the end of `await using`. */
export abstract class Closable implements AsyncDisposable {
  readonly #closing = new SingleRun();

  /** Whether `close` was called. */
  protected get isClosing(): boolean {
    return this.#closing.isStarted;
  }

  close(): Promise<void> {
    return this.#closing.start(() => this.onClose());
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Releases all resources. Called once. */
  protected abstract onClose(): Promise<void>;
}
