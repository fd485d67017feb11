import { AbortedError } from './errors.ts';
import { type WaitOptions, waitFor } from './runtime/wait.ts';

/** The result that ends an iteration. All iterators share it. */
export const DONE: IteratorReturnResult<void> = Object.freeze({ done: true, value: undefined });

/**
 * Creates an async iterator without a generator, so that an available item costs only one settled promise.
 *
 * Leaving the loop early calls `onReturn`, and the iterator can be used again. When `signal` is aborted the iteration ends, even while it waits.
 */
export function iteratorOf<T>(
  next: () => Promise<IteratorResult<T, void>>,
  { signal, onReturn }: WaitOptions & { readonly onReturn?: () => void } = {},
): AsyncIterableIterator<T, void, void> {
  const self: AsyncIterableIterator<T, void, void> = {
    next:
      signal === undefined
        ? next
        : () => (signal.aborted ? Promise.resolve(DONE) : endedBy(signal, next(), DONE)),
    return: () => {
      onReturn?.();
      return Promise.resolve(DONE);
    },
    [Symbol.asyncIterator]: () => self,
  };
  return self;
}

/**
 * Waits within an iteration. An aborted signal ends an iteration, while a single wait would reject with {@link AbortedError}.
 *
 * @returns the result of `wait`, or `end` when `signal` is aborted first.
 */
async function endedBy<T, End>(
  signal: AbortSignal | undefined,
  wait: Promise<T>,
  end: End,
): Promise<T | End> {
  try {
    return await wait;
  } catch (thrown) {
    if (signal?.aborted && thrown instanceof AbortedError) return end;
    throw thrown;
  }
}

/** Creates a Web Stream that reads an item only when one is requested. Cancelling the stream calls `cancel`. */
export function readableOf<T>(
  iterate: () => AsyncIterator<T, void>,
  cancel: () => Promise<void>,
): ReadableStream<T> {
  return new ReadableStream<T>(
    {
      pull: async (controller) => {
        const { done, value } = await iterate().next();
        if (done === true) controller.close();
        else controller.enqueue(value);
      },
      cancel,
    },
    { highWaterMark: 0 },
  );
}

/** Makes `return()` of a generator call `interrupt` first, which must end its wait. Otherwise `return()` waits behind a pending `next()`. */
export function interruptible<T>(
  generator: AsyncGenerator<T, void, void>,
  interrupt: () => void,
): AsyncGenerator<T, void, void> {
  const finish = generator.return.bind(generator);
  generator.return = (value) => {
    interrupt();
    return finish(value);
  };
  return generator;
}

/** The state of a generator that waits for changes. */
export interface Iteration {
  /** Whether `return()` was called. The generator must then end instead of waiting. */
  isReturned: boolean;
  /** Ends the current wait, see {@link woken}. */
  wake: (() => void) | undefined;
}

/** Creates a generator whose `return()` wakes it. */
export function wakeable<T>(
  generate: (iteration: Iteration) => AsyncGenerator<T, void, void>,
): AsyncGenerator<T, void, void> {
  const iteration: Iteration = { isReturned: false, wake: undefined };
  return interruptible(generate(iteration), () => {
    iteration.isReturned = true;
    iteration.wake?.();
  });
}

/** Resolves when the iteration is woken or `signal` is aborted. */
export function woken(iteration: Iteration, signal: AbortSignal | undefined): Promise<void> {
  const change = waitFor<void>('waiting for a change', signal, (resolve) => {
    iteration.wake = resolve;
    return () => {
      iteration.wake = undefined;
    };
  });
  return endedBy(signal, change, undefined);
}

/** Converts the items of a generator. Passes `return()` on at once. */
export function mapGenerator<T, Result>(
  source: AsyncGenerator<T, void, void>,
  convert: (item: T) => Result,
): AsyncGenerator<Result, void, void> {
  async function* converted(): AsyncGenerator<Result, void, void> {
    for await (const item of source) yield convert(item);
  }
  return interruptible(converted(), () => void source.return());
}
