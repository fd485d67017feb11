import type { StandardSchemaV1 } from '@standard-schema/spec';
import { InvalidArgumentError, typeText } from './errors.ts';
import type { WaitOptions } from './runtime/wait.ts';
import { onRejection } from './thenable.ts';

/** An object with a property for each option. A value may be an object with further options, to suggest them. A missing option is a compile error. */
export type AllOptions<Options> = { readonly [Name in keyof Options]-?: unknown };

/**
 * Rejects options that do not exist. Otherwise a misspelt option would have no effect, even if it restricts access.
 *
 * @param known has a property for each option, such as the options with their defaults applied.
 * @param argument names the options in the error.
 * @throws {InvalidArgumentError} when an option does not exist, or `signal` is not an `AbortSignal`. The message contains the most similar name.
 */
export function requireKnownOptions<Options extends object>(
  options: Options,
  known: AllOptions<Options>,
  argument = 'options',
): void {
  requireObject(argument, options);
  // Not `Object.entries`, which takes ten times as long. This loop also visits the properties of an AbortSignal that is passed by mistake.
  for (const name in options) {
    if (name === 'signal') requireSignal(options[name]);
    if (Object.hasOwn(known, name) || options[name] === undefined) continue;
    const names = Object.keys(known);
    const similar = nestedName(name, known) ?? mostSimilar(name, names);
    throw new InvalidArgumentError(argument, 'must only contain options that exist', name, {
      remedy: similar === undefined ? `The options are ${names.join(', ')}` : `Did you mean ${similar}?`,
    });
  }
}

/** Does not use `instanceof`, because the signal may come from another realm, such as a frame. */
function requireSignal(signal: unknown): void {
  if (signal === undefined || typeof (signal as AbortSignal | null)?.aborted === 'boolean') return;
  throw new InvalidArgumentError('signal', 'must be an AbortSignal', signal, {
    remedy: 'Pass the signal of an AbortController, or AbortSignal.timeout(ms)',
  });
}

/** Returns how to pass an option that belongs to another one, such as `consensus: { founders }`. */
function nestedName(name: string, known: object): string | undefined {
  const outer = Object.entries(known).find(
    ([, value]) => typeof value === 'object' && value !== null && Object.hasOwn(value, name),
  );
  return outer && `${outer[0]}: { ${name} }`;
}

const WAIT_OPTIONS: AllOptions<WaitOptions> = { signal: true };

/** Checks the options of a call that only accepts a signal. @throws {InvalidArgumentError} when an option does not exist. */
export function requireWaitOptions(options: WaitOptions | undefined): void {
  if (options !== undefined) requireKnownOptions(options, WAIT_OPTIONS);
}

/** Returns a numeric option. @throws {InvalidArgumentError} unless it is above 0. */
export function requirePositive(name: string, value: number): number {
  if (typeof value === 'number' && value > 0) return value;
  throw new InvalidArgumentError(name, 'must be a number above 0', value);
}

/** Returns a numeric option. @throws {InvalidArgumentError} when it is below `minimum`. */
export function requireAtLeast(name: string, minimum: number, value: number): number {
  if (typeof value === 'number' && value >= minimum) return value;
  throw new InvalidArgumentError(name, `must be a number of at least ${minimum}`, value);
}

/** Returns an integer. @throws {InvalidArgumentError} when it is out of range, or not an integer. */
export function requireInteger(
  name: string,
  minimum: number,
  value: number,
  maximum: number = Number.MAX_SAFE_INTEGER,
): number {
  if (Number.isSafeInteger(value) && value >= minimum && value <= maximum) return value;
  const range =
    maximum === Number.MAX_SAFE_INTEGER ? `of at least ${minimum}` : `from ${minimum} to ${maximum}`;
  throw new InvalidArgumentError(name, `must be an integer ${range}`, value);
}

/** @throws {InvalidArgumentError} unless the value is an object. */
export function requireObject(argument: string, value: unknown): void {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new InvalidArgumentError(argument, 'must be an object', typeText(value));
}

/**
 * Wraps a predicate that the user provided, so that it throws unless it returns a boolean. An asynchronous predicate would otherwise hold for
 * every value, because a promise is truthy.
 *
 * @throws {InvalidArgumentError} when it is not a function.
 */
export function checkedPredicate<T>(
  name: string,
  predicate: ((value: T) => boolean) | undefined,
): ((value: T) => boolean) | undefined {
  if (predicate === undefined) return undefined;
  if (typeof predicate !== 'function')
    throw new InvalidArgumentError(name, 'must be a function that returns a boolean', predicate);
  return (value) => requireBoolean(name, predicate(value));
}

/**
 * Checks options that are switches. A string such as `'false'` from an environment variable would otherwise turn them on.
 *
 * @throws {InvalidArgumentError} when a value is neither a boolean nor undefined.
 */
export function requireSwitches(switches: Readonly<Record<string, unknown>>): void {
  for (const name in switches) {
    const value = switches[name];
    if (value !== undefined && typeof value !== 'boolean')
      throw new InvalidArgumentError(name, 'must be true or false', value);
  }
}

/** Returns the result of a function that the user provided. @throws {InvalidArgumentError} when it is not a boolean. */
export function requireBoolean(name: string, result: unknown): boolean {
  if (typeof result === 'boolean') return result;
  const isPromise = result instanceof Promise;
  onRejection(result);
  throw new InvalidArgumentError(name, 'must return true or false', isPromise ? 'a promise' : result, {
    ...(isPromise ? { remedy: 'It cannot be asynchronous' } : {}),
  });
}

/**
 * Returns a schema that the user provided.
 *
 * @throws {InvalidArgumentError} when it is not a Standard Schema. It would otherwise never validate anything.
 */
export function checkedSchema<Schema extends StandardSchemaV1 | undefined>(
  name: string,
  schema: Schema,
): Schema {
  if (schema === undefined || typeof schema?.['~standard']?.validate === 'function') return schema;
  throw new InvalidArgumentError(name, 'must be a Standard Schema', 'another object', {
    remedy: 'Zod supports it from version 3.24, Valibot from 1.0 and ArkType from 2.0',
  });
}

/** Returns the name with the fewest differences from `wanted`, if at least half of the characters are the same. */
function mostSimilar(wanted: string, names: readonly string[]): string | undefined {
  const ranked = names
    .map((name) => ({ name, distance: editDistance(wanted.toLowerCase(), name.toLowerCase()) }))
    .sort((a, b) => a.distance - b.distance);
  const [best] = ranked;
  return best !== undefined && 2 * best.distance <= wanted.length ? best.name : undefined;
}

/** Number of characters to insert, delete or replace (Levenshtein). */
function editDistance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, index) => index);
  for (const [i, char] of [...a].entries()) {
    const next = [i + 1];
    for (let j = 0; j < b.length; j++) {
      const replaced = (row[j] as number) + (char === b[j] ? 0 : 1);
      next.push(Math.min(replaced, (row[j + 1] as number) + 1, (next[j] as number) + 1));
    }
    row = next;
  }
  return row[b.length] as number;
}
