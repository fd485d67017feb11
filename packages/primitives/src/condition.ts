import { type Iteration, wakeable, woken } from './async-iterator.ts';
import { ClosedError, toError } from './errors.ts';
import { requireWaitOptions } from './options.ts';
import { onAbort } from './runtime/on-abort.ts';
import { type WaitOptions, waitFor } from './runtime/wait.ts';
import { safeListener } from './safe-listener.ts';
import type { WatchSource } from './watch.ts';

/**
 * A condition that is met or not, and may change.
 *
 * `await condition` resolves as soon as the condition is met, or immediately if it already is. It can be awaited again after the condition
 * was unmet. It rejects when the subject of the condition has ended, such as a closed consumer, because the condition can then no longer be
 * met. Iterating a condition yields its current state and then each change. A slow reader gets only the latest state, and never the same
 * state twice in a row.
 */
export interface Condition extends PromiseLike<void>, AsyncIterable<boolean> {
  /** Whether the condition is met now. */
  readonly isMet: boolean;
  /** Human-readable description, used in logs and by `why()`. */
  readonly description: string;
  /** Why the condition will no longer change. Undefined while it can. */
  readonly ended: Error | undefined;
  /**
   * Resolves when the condition is met.
   *
   * @throws {ClosedError} when the subject of the condition ends first.
   * @throws {AbortedError} when `signal` is aborted first.
   */
  wait(options?: WaitOptions): Promise<void>;
  /** Returns the opposite condition. */
  unmet(): Condition;
  /** Returns a condition that is met while both are. */
  and(other: Condition): Condition;
  /** Returns a condition that is met while at least one of them is. */
  or(other: Condition): Condition;
  /** Yields the current state and each change, until the subject of the condition ends or `signal` is aborted. */
  transitions(options?: WaitOptions): AsyncGenerator<boolean, void, void>;
  /**
   * Calls `listener` synchronously at each change. If it throws, the error is logged, and the subscription continues. Returns a function
   * that ends the subscription.
   */
  subscribe(listener: (isMet: boolean) => void): () => void;
}

/** Options of {@link createCondition}. */
export interface ConditionSource {
  /** Whether the condition is met now. Must be fast and without side effects. */
  readonly check: () => boolean;
  /** Registers a listener for all changes that may affect the result of `check` or `ended`. Returns a function that removes it. */
  readonly subscribe: (listener: () => void) => () => void;
  /** Why the condition will no longer change, once that is so. Without this function, the condition never ends. */
  readonly ended?: (() => Error | undefined) | undefined;
  readonly description: string;
}

/** Creates a condition from a check and a source of changes. */
export function createCondition(source: ConditionSource): Condition {
  return new ConditionNode(source);
}

/** Returns the same condition, which also ends when `signal` is aborted. The reason of the signal must be an error. */
export function conditionEndingWith(condition: Condition, signal: AbortSignal): Condition {
  return createCondition({
    check: () => condition.isMet,
    description: condition.description,
    subscribe: (listener) => endAll([ConditionNode.listen(condition, listener), onAbort(signal, listener)]),
    ended: () => condition.ended ?? (signal.reason as Error | undefined),
  });
}

function endAll(subscriptions: readonly (() => void)[]): () => void {
  return () => {
    for (const end of subscriptions) end();
  };
}

/** Options of {@link watchCondition}. */
export interface WatchConditionSource extends Pick<ConditionSource, 'check' | 'description'> {
  readonly watch: WatchSource<unknown>;
  /** Error message after the watch was closed, such as "the consumer is closed". */
  readonly closed: string;
  /** Returns the error after which the condition will no longer change, although the watch is open. */
  readonly failure?: (() => Error | undefined) | undefined;
}

/** Creates a condition that is checked when a watch changes, and that ends with the watch. */
export function watchCondition({
  watch,
  check,
  description,
  closed,
  failure,
}: WatchConditionSource): Condition {
  return createCondition({
    check,
    description,
    subscribe: (listener) => endAll([watch.subscribe(listener), watch.onClosed(listener)]),
    ended: () => (watch.isClosed ? closedErrorOf(watch, closed) : failure?.()),
  });
}

/** The conditions of a watch share one error, because creating thousands would pause the event loop. */
const closedErrors = new WeakMap<WatchSource<unknown>, ClosedError>();

function closedErrorOf(watch: WatchSource<unknown>, message: string): ClosedError {
  const known = closedErrors.get(watch);
  const error = known?.message === message ? known : new ClosedError(message);
  closedErrors.set(watch, error);
  return error;
}

interface Combination extends Pick<ConditionSource, 'check' | 'ended'> {
  readonly word: string;
}

class ConditionNode implements Condition {
  readonly #source: ConditionSource;

  constructor(source: ConditionSource) {
    this.#source = source;
  }

  /** Like the public `subscribe`, but also reports the end of the condition. */
  static listen(condition: Condition, listener: () => void): () => void {
    return (#source in condition ? condition.#source : condition).subscribe(listener);
  }

  get isMet(): boolean {
    return this.#source.check();
  }

  get description(): string {
    return this.#source.description;
  }

  get ended(): Error | undefined {
    return this.#source.ended?.();
  }

  // biome-ignore lint/suspicious/noThenProperty: a condition is awaitable by contract.
  then<A = void, B = never>(
    // biome-ignore lint/suspicious/noConfusingVoidType: as in the declaration of PromiseLike<void>.
    onMet?: ((value: void) => A | PromiseLike<A>) | null,
    onFailed?: ((reason: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    return this.wait().then(onMet, onFailed);
  }

  wait(options: WaitOptions = {}): Promise<void> {
    return waitFor<void>(`waiting until ${this.description}`, options.signal, (resolve, reject) => {
      requireWaitOptions(options);
      const look = (): boolean => {
        try {
          const isMet = this.isMet;
          const ended = isMet ? undefined : this.ended;
          if (isMet) resolve();
          else if (ended !== undefined) reject(ended);
          return isMet || ended !== undefined;
        } catch (thrown) {
          // Otherwise the error would interrupt the code that reports the change.
          reject(toError(thrown));
          return true;
        }
      };
      return look() ? () => {} : this.#source.subscribe(look);
    });
  }

  unmet(): Condition {
    return new ConditionNode({
      check: () => !this.isMet,
      subscribe: this.#source.subscribe,
      ended: () => this.ended,
      description: `not (${this.description})`,
    });
  }

  and(other: Condition): Condition {
    const ended = (): Error | undefined => {
      const [first, second] = [this.ended, other.ended];
      if (first !== undefined && (second !== undefined || !this.isMet)) return first;
      return other.isMet ? undefined : second;
    };
    return this.#combine(other, { word: 'and', check: () => this.isMet && other.isMet, ended });
  }

  or(other: Condition): Condition {
    const ended = (): Error | undefined => {
      const [first, second] = [this.ended, other.ended];
      if (first !== undefined && (second !== undefined || this.isMet)) return first;
      return other.isMet ? second : undefined;
    };
    return this.#combine(other, { word: 'or', check: () => this.isMet || other.isMet, ended });
  }

  #combine(other: Condition, { word, check, ended }: Combination): Condition {
    return new ConditionNode({
      check,
      subscribe: (listener) => endAll([this, other].map((one) => ConditionNode.listen(one, listener))),
      ended,
      description: `(${this.description} ${word} ${other.description})`,
    });
  }

  subscribe(listener: (isMet: boolean) => void): () => void {
    const notify = safeListener(listener);
    let last = this.isMet;
    let isActive = true;
    const unsubscribe = this.#source.subscribe(() => {
      // Another listener of the same change may have ended this subscription.
      if (!isActive || this.isMet === last) return;
      last = !last;
      notify(last);
    });
    return () => {
      isActive = false;
      unsubscribe();
    };
  }

  transitions(options: WaitOptions = {}): AsyncGenerator<boolean, void, void> {
    return wakeable((iteration) => this.#transitions(iteration, options));
  }

  async *#transitions(iteration: Iteration, options: WaitOptions): AsyncGenerator<boolean, void, void> {
    const unsubscribe = this.#source.subscribe(() => iteration.wake?.());
    try {
      let last: boolean | undefined;
      while (!options.signal?.aborted) {
        const isMet = this.isMet;
        if (isMet !== last) {
          last = isMet;
          yield isMet;
          continue;
        }
        if (this.ended !== undefined || iteration.isReturned) return;
        await woken(iteration, options.signal);
      }
    } finally {
      unsubscribe();
    }
  }

  [Symbol.asyncIterator](): AsyncGenerator<boolean, void, void> {
    return this.transitions();
  }
}
