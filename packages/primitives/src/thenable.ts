import { InvalidArgumentError } from './errors.ts';

/** Whether `await` would wait for a value. */
export function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as PromiseLike<unknown> | null | undefined)?.then === 'function';
}

/**
 * Handles the rejection of `result` if it is a promise. An unhandled rejection would end the process. Ignores other thenables, because
 * calling `then` may start their work.
 */
export function onRejection(result: unknown, report?: (thrown: unknown) => void): void {
  if (result instanceof Promise) void observe(result, report);
}

/** Uses `await`, because the determinism guard refuses `then`. */
async function observe(promise: Promise<unknown>, report?: (thrown: unknown) => void): Promise<void> {
  try {
    await promise;
  } catch (thrown) {
    report?.(thrown);
  }
}

/** Returns the result of a function that the user provided. @throws {InvalidArgumentError} when it is a promise. */
export function requireSynchronous<T>(name: string, result: T): T {
  if (!isThenable(result)) return result;
  onRejection(result);
  throw new InvalidArgumentError(name, 'must be a synchronous function', 'one that returns a promise');
}

/**
 * Returns the result of a function that the user provided for its effects.
 *
 * @throws {InvalidArgumentError} when it is a promise, or a generator, whose body has not run yet.
 */
export function requireFinished<T>(name: string, result: T): T {
  const tag = (result as Partial<Record<symbol, unknown>> | undefined)?.[Symbol.toStringTag];
  if (tag !== 'Generator' && tag !== 'AsyncGenerator') return requireSynchronous(name, result);
  throw new InvalidArgumentError(name, 'must be a plain function', 'one that returns a generator');
}
