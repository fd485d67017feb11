import { InvalidArgumentError } from './errors.ts';
import { requireAtLeast, requireKnownOptions, requirePositive } from './options.ts';
import type { Runtime } from './runtime/runtime.ts';

/** Options of {@link createBackoff}. */
export interface BackoffOptions {
  /** Upper limit of the first delay, in ms. */
  readonly baseMs: number;
  /** Upper limit of all delays, in ms. */
  readonly maxMs: number;
  /** Factor by which the upper limit grows with each attempt. Default 2. */
  readonly factor?: number | undefined;
}

/** Calculates the delays between repeated attempts. */
export interface Backoff {
  /** Number of delays since the last reset. */
  readonly attempts: number;
  /** Returns the delay before the next attempt, in ms. */
  next(): number;
  /** Starts again with the first delay. Call it after a successful attempt. */
  reset(): void;
}

/** Returns the options. @throws {InvalidArgumentError} unless 0 < baseMs <= maxMs and factor >= 1, or when an option does not exist. */
export function checkedBackoff(options: BackoffOptions): BackoffOptions {
  const { baseMs, maxMs, factor = 2 } = options;
  requireKnownOptions(options, { baseMs, maxMs, factor }, 'backoff');
  if (requirePositive('baseMs', baseMs) > requirePositive('maxMs', maxMs))
    throw new InvalidArgumentError('baseMs', `must be at most maxMs (${maxMs})`, baseMs);
  requireAtLeast('factor', 1, factor);
  return options;
}

/**
 * Creates an exponential backoff with full jitter: delay n is uniform in [0, min(maxMs, baseMs × factor^n)).
 *
 * Full jitter spreads the attempts of many nodes that failed at the same moment, with the least total work ("Exponential Backoff And
 * Jitter", AWS Architecture Blog, 2015). A single delay may be close to 0.
 *
 * @throws {InvalidArgumentError} see {@link checkedBackoff}.
 */
export function createBackoff(runtime: Pick<Runtime, 'random'>, options: BackoffOptions): Backoff {
  const { baseMs, maxMs, factor = 2 } = checkedBackoff(options);
  let attempts = 0;
  let ceilingMs = baseMs;
  return {
    get attempts() {
      return attempts;
    },
    next() {
      const delayMs = runtime.random() * ceilingMs;
      attempts += 1;
      ceilingMs = Math.min(maxMs, ceilingMs * factor);
      return delayMs;
    },
    reset() {
      attempts = 0;
      ceilingMs = baseMs;
    },
  };
}
