import {
  checkedPredicate,
  InvalidArgumentError,
  requireKnownOptions,
  requirePositive,
} from '@mosaik/primitives';
import type { AnyDefinition } from '../definition.ts';
import type { CallerOptions, CallOptions } from './caller.ts';

/** Checks the options of a caller. @throws {InvalidArgumentError} when one does not exist, is invalid or does not fit the function. */
export function callerSettings(options: CallerOptions, definition: AnyDefinition): CallerOptions {
  const { requireIf, ticketRules, timeoutMs, hedgeAfterMs } = options;
  const settings = {
    requireIf: checkedPredicate('requireIf', requireIf),
    ticketRules,
    timeoutMs,
    hedgeAfterMs,
  };
  if (hedgeAfterMs !== undefined) {
    requirePositive('hedgeAfterMs', hedgeAfterMs);
    if (!definition.isIdempotent || definition.stream !== 'none')
      throw new InvalidArgumentError(
        'hedgeAfterMs',
        'must only be set for an idempotent function without streams',
        `"${definition.name}"`,
        { remedy: 'Declare the function with idempotent: true if it may run twice' },
      );
  }
  requireKnownOptions(options, settings);
  return settings;
}

/** Leaves other values than plain objects unchanged, so that the check of the options reports them. */
export function copyOfOptions(options: CallOptions): CallOptions {
  return options?.constructor === Object ? { ...options } : options;
}

/** @throws {InvalidArgumentError} when the value is no source for a stream of requests. */
export function requireIterable(value: unknown): AsyncIterable<unknown> | Iterable<unknown> {
  if (
    typeof value === 'object' &&
    value !== null &&
    (Symbol.asyncIterator in value || Symbol.iterator in value)
  )
    return value as AsyncIterable<unknown> | Iterable<unknown>;
  const got = typeof value === 'function' ? 'a function' : value;
  throw new InvalidArgumentError('requests', 'must be an array, a generator or another iterable object', got);
}
