import { AbortedError, TimeoutError, toError } from '../errors.ts';
import { onRejection } from '../thenable.ts';
import { onAbort } from './on-abort.ts';
import type { Runtime, YieldOptions } from './runtime.ts';

/** Options of all functions that wait. */
export interface WaitOptions {
  /** Ends the wait when aborted. The function then rejects with {@link AbortedError}. */
  readonly signal?: AbortSignal | undefined;
}

/** Throws an {@link AbortedError} if `signal` is already aborted. */
export function throwIfAborted(signal: AbortSignal | undefined, what: string): void {
  if (signal?.aborted) throw new AbortedError(`${what} was aborted`, { cause: signal.reason });
}

/**
 * Waits for a result or for the abort of a signal, whichever comes first. `start` begins the wait and returns a function that cleans up.
 *
 * All waits in mosaik use this function, so that none leaves a listener on a long-lived signal.
 */
export function waitFor<T>(
  what: string,
  signal: AbortSignal | undefined,
  start: (resolve: (value: T) => void, reject: (error: Error) => void) => () => void,
): Promise<T> {
  return new Promise<T>((resolve, reject) => {
    if (signal?.aborted) {
      reject(new AbortedError(`${what} was aborted`, { cause: signal.reason }));
      return;
    }
    let settled = false;
    let undo: (() => void) | undefined;
    const settle = (finish: () => void): void => {
      if (settled) return;
      settled = true;
      cancel();
      undo?.();
      finish();
    };
    const cancel = onAbort(signal, () =>
      settle(() => reject(new AbortedError(`${what} was aborted`, { cause: signal?.reason }))),
    );
    undo = start(
      (value) => settle(() => resolve(value)),
      (error) => settle(() => reject(error)),
    );
    // `start` may have settled the promise before it returned `undo`.
    if (settled) undo();
  });
}

/** Resolves after `delayMs`. */
export function sleep(runtime: Runtime, delayMs: number, options: WaitOptions = {}): Promise<void> {
  return waitFor<void>('sleep', options.signal, (resolve) => {
    const timer = runtime.setTimer(delayMs, () => resolve());
    return () => timer.cancel();
  });
}

/** Resolves after all events that are ready now have been handled. */
export function yieldNow(runtime: Runtime, options?: YieldOptions): Promise<void> {
  return new Promise((resolve) => runtime.yieldTo(resolve, options));
}

/** Options for a yield between the slices of long-running work. */
export const PACED: YieldOptions = { isPaced: true };
/** Options for a yield between the slices of work that must keep up with arriving data, also on a busy event loop. */
export const URGENT: YieldOptions = { isPaced: true, isUrgent: true };

/** Waits for `promise` until `signal` is aborted. The work behind the promise continues. */
export function abortable<T>(promise: Promise<T>, what: string, options: WaitOptions = {}): Promise<T> {
  if (options.signal === undefined) return promise;
  // The wait does not begin, so a rejection would be unhandled.
  if (options.signal.aborted) onRejection(promise);
  return waitFor<T>(what, options.signal, (resolve, reject) => {
    promise.then(resolve, (thrown) => reject(toError(thrown)));
    return () => {};
  });
}

/**
 * Runs `work` with a signal that is aborted after `timeoutMs`. Work that ignores the signal continues in the background.
 *
 * @throws {TimeoutError} when the work has not finished within `timeoutMs`.
 */
export async function withTimeout<T>(
  runtime: Runtime,
  { what, timeoutMs, signal }: { what: string; timeoutMs: number; signal?: AbortSignal | undefined },
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  throwIfAborted(signal, what);
  const limit = new AbortController();
  let timeout: TimeoutError | undefined;
  const timer = runtime.setTimer(timeoutMs, () => {
    timeout = new TimeoutError(what, timeoutMs);
    limit.abort(timeout);
  });
  const cancel = onAbort(signal, () => limit.abort(signal?.reason));
  try {
    return await abortable(work(limit.signal), what, { signal: limit.signal });
  } catch (error) {
    // The reason may also be the timeout of another wait, which has aborted `signal`.
    throw timeout !== undefined && limit.signal.reason === timeout ? timeout : error;
  } finally {
    timer.cancel();
    cancel();
  }
}

/** Returns `valueMs` changed randomly by up to `share` in either direction, so that nodes do not act at the same moments. */
export function jitter(runtime: Pick<Runtime, 'random'>, valueMs: number, share = 0.1): number {
  return valueMs * (1 + share * (2 * runtime.random() - 1));
}

/** Returns a uniform random integer in [0, below). */
export function randomInt(runtime: Pick<Runtime, 'random'>, below: number): number {
  return Math.floor(runtime.random() * below);
}

/** Returns up to `count` distinct items in random order, chosen uniformly (partial Fisher–Yates shuffle). */
export function sample<T>(runtime: Pick<Runtime, 'random'>, items: readonly T[], count: number): T[] {
  const pool = [...items];
  const taken = Math.max(0, Math.min(count, pool.length));
  for (let index = 0; index < taken; index++) {
    const other = index + randomInt(runtime, pool.length - index);
    [pool[index], pool[other]] = [pool[other] as T, pool[index] as T];
  }
  return pool.slice(0, taken);
}
