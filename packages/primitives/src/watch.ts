import { type Iteration, wakeable, woken } from './async-iterator.ts';
import { ClosedError, toError } from './errors.ts';
import { type WaitOptions, waitFor } from './runtime/wait.ts';
import { safeListener } from './safe-listener.ts';
import { requireSynchronous } from './thenable.ts';

/** A value that changes over time. It can be read, subscribed to, iterated, or awaited until it meets a condition. */
export interface Watch<T> extends AsyncIterable<T> {
  /** The current value. */
  readonly value: T;
  /**
   * Calls `listener` synchronously at each change, but not for the current value. If it throws, the error is logged, and the subscription
   * continues. Returns a function that ends the subscription.
   */
  subscribe(listener: (value: T) => void): () => void;
  /**
   * Resolves with the first value that satisfies `predicate`, which may be the current one.
   *
   * @throws {ClosedError} when the watch is closed first.
   * @throws what `predicate` throws.
   */
  until(predicate: (value: T) => boolean, options?: WaitOptions): Promise<T>;
  /** Yields the current value and then its changes, until `signal` is aborted. A slow reader gets only the latest value. */
  values(options?: WaitOptions): AsyncGenerator<T, void, void>;
  readonly isClosed: boolean;
  /** Calls `listener` when the watch is closed. Returns a function that removes the listener. */
  onClosed(listener: () => void): () => void;
}

/** A {@link Watch} whose value can be set. */
export interface WatchSource<T> extends Watch<T> {
  /** Sets the value and notifies the listeners, unless it equals the current value (by `Object.is`, or by the watch's `equals`). */
  set(value: T): void;
  /** Replaces the value by `change(value)`. */
  update(change: (value: T) => T): void;
  /** Closes the watch. Iterations end and waits reject, but the value can still be read. */
  close(): void;
}

/** Creates a watch with an initial value. */
export function createWatch<T>(
  initial: T,
  options: { readonly equals?: (a: T, b: T) => boolean } = {},
): WatchSource<T> {
  return new WatchNode(initial, options.equals ?? Object.is);
}

class WatchNode<T> implements WatchSource<T> {
  #value: T;
  readonly #equals: (a: T, b: T) => boolean;
  readonly #listeners = new Set<(value: T) => void>();
  readonly #closers = new Set<() => void>();
  #closed = false;

  constructor(initial: T, equals: (a: T, b: T) => boolean) {
    this.#value = initial;
    this.#equals = equals;
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  get value(): T {
    return this.#value;
  }

  set(value: T): void {
    if (this.#closed) throw new ClosedError('a watch that has ended cannot be set');
    if (this.#equals(value, this.#value)) return;
    this.#value = value;
    this.#notify();
  }

  update(change: (value: T) => T): void {
    this.set(change(this.#value));
  }

  /** Notifies all listeners, even if one of them violates an invariant. Then rethrows the first such error to the caller of `set`. */
  #notify(): void {
    let failure: Error | undefined;
    for (const listener of [...this.#listeners]) {
      if (!this.#listeners.has(listener)) continue;
      try {
        // Reads the current value, because a previous listener may have set a newer one.
        listener(this.#value);
      } catch (thrown) {
        failure ??= toError(thrown);
      }
    }
    if (failure) throw failure;
  }

  subscribe(listener: (value: T) => void): () => void {
    const own = safeListener(listener);
    this.#listeners.add(own);
    return () => void this.#listeners.delete(own);
  }

  onClosed(listener: () => void): () => void {
    const own = safeListener(listener);
    this.#closers.add(own);
    return () => void this.#closers.delete(own);
  }

  until(predicate: (value: T) => boolean, options: WaitOptions = {}): Promise<T> {
    return this.#wait(
      'waiting for a value',
      (value) => requireSynchronous('predicate', predicate(value)),
      options.signal,
    );
  }

  #wait(what: string, predicate: (value: T) => boolean, signal: AbortSignal | undefined): Promise<T> {
    return waitFor<T>(what, signal, (resolve, reject) => {
      if (predicate(this.#value)) {
        resolve(this.#value);
        return () => {};
      }
      const onClosed = (): void => reject(new ClosedError('the watch has ended'));
      if (this.#closed) onClosed();
      const unsubscribe = this.subscribe((value) => {
        try {
          if (predicate(value)) resolve(value);
        } catch (thrown) {
          reject(toError(thrown));
        }
      });
      this.#closers.add(onClosed);
      return () => {
        unsubscribe();
        this.#closers.delete(onClosed);
      };
    });
  }

  values(options: WaitOptions = {}): AsyncGenerator<T, void, void> {
    return wakeable((iteration) => this.#values(iteration, options));
  }

  async *#values(iteration: Iteration, options: WaitOptions): AsyncGenerator<T, void, void> {
    let changed = true;
    const onChange = (): void => {
      changed = true;
      iteration.wake?.();
    };
    const unsubscribe = this.subscribe(onChange);
    const onClosed = (): void => iteration.wake?.();
    this.#closers.add(onClosed);
    try {
      while (!options.signal?.aborted) {
        if (changed) {
          changed = false;
          yield this.#value;
        } else if (this.#closed || iteration.isReturned) {
          return;
        } else {
          await woken(iteration, options.signal);
        }
      }
    } finally {
      unsubscribe();
      this.#closers.delete(onClosed);
    }
  }

  [Symbol.asyncIterator](): AsyncGenerator<T, void, void> {
    return this.values();
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    for (const closer of [...this.#closers]) closer();
    this.#listeners.clear();
  }
}
