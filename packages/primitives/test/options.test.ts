import { describe, expect, it } from 'vitest';
import { InvalidArgumentError } from '../src/errors.ts';
import {
  checkedPredicate,
  checkedSchema,
  requireAtLeast,
  requireInteger,
  requireKnownOptions,
  requirePositive,
  requireWaitOptions,
} from '../src/options.ts';

interface Options {
  readonly acceptIf?: (peer: string) => boolean;
  readonly maxPeers?: number;
  readonly limits?: { readonly rate?: number };
}

const check = (options: object, argument?: string): void =>
  requireKnownOptions<Options>(options, { acceptIf: undefined, maxPeers: 5, limits: { rate: 1 } }, argument);

describe('an unknown option', () => {
  it.each([
    ['a wrong case', { acceptif: () => false }, 'got acceptif. Did you mean acceptIf?'],
    ['a missing letter', { maxPeer: 1 }, 'got maxPeer. Did you mean maxPeers?'],
    ['the name of a method of objects', { toString: 1 }, 'got toString. The options are acceptIf, maxPeers'],
    ['one that belongs to another option', { rate: 1 }, 'got rate. Did you mean limits: { rate }?'],
  ])('is rejected with a remedy: %s', (_, options, message) => {
    expect(() => check(options)).toThrow(InvalidArgumentError);
    expect(() => check(options)).toThrow(message);
  });

  it('is accepted if it is undefined', () => {
    expect(() => check({ maxPeers: 1, maxPeer: undefined })).not.toThrow();
  });
});

it('a signal that is passed instead of options is rejected', () => {
  const { signal } = new AbortController();
  expect(() => requireWaitOptions({ signal })).not.toThrow();
  expect(() => requireWaitOptions(signal as never)).toThrow('The options are signal');
});

it.each([null, 'x', [1]])('options that are %j instead of an object are rejected', (options) => {
  expect(() => check(options as object, 'discovery')).toThrow('discovery must be an object');
});

it.each([
  ['the secret', 'a string'],
  [['the secret'], 'a list'],
])('the error for %j instead of options names only the type, because it may be a key', (options, type) => {
  expect(() => check(options as object, 'options')).toThrow(
    new RegExp(`^options must be an object, got ${type}$`),
  );
});

describe('a number', () => {
  it('in a string is refused, because it would be compared as a number and added as a string', () => {
    const text = '5' as unknown as number;
    for (const check of [
      () => requirePositive('timeoutMs', text),
      () => requireAtLeast('timeoutMs', 1, text),
      () => requireInteger('timeoutMs', 1, text),
    ])
      expect(check).toThrow(/^timeoutMs must be/);
  });

  it('has to be in its range', () => {
    expect(requireInteger('replicas', 1, 5, 5)).toBe(5);
    for (const value of [0, 6, 1.5, Number.NaN])
      expect(() => requireInteger('replicas', 1, value, 5)).toThrow(/must be an integer from 1 to 5/);
    expect(() => requireInteger('count', 0, -1)).toThrow(/must be an integer of at least 0/);
  });
});

describe('a predicate', () => {
  it('returns its result', () => {
    expect(checkedPredicate('acceptIf', (n: number) => n > 1)?.(2)).toBe(true);
    expect(checkedPredicate('acceptIf', undefined)).toBeUndefined();
  });

  it('throws if the result is not a boolean', () => {
    const failing = async () => Promise.reject(new Error('the database is closed'));
    for (const call of [async () => false, failing, () => undefined, () => 1])
      expect(() => checkedPredicate('acceptIf', call as never)?.('peer')).toThrow(
        'acceptIf must return true or false',
      );
  });

  it('must be a function', () => {
    expect(() => checkedPredicate('acceptIf', 'orders' as never)).toThrow('acceptIf must be a function');
  });
});

it('a schema of a library without support for Standard Schema is rejected', () => {
  const schema = { '~standard': { version: 1, vendor: 'test', validate: () => ({ value: 1 }) } } as const;
  expect(checkedSchema('schema', schema)).toBe(schema);
  expect(() => checkedSchema('schema', { parse: () => 1 } as never)).toThrow(
    'schema must be a Standard Schema',
  );
});

it.each([
  ['a controller', new AbortController()],
  ['a number', 5_000],
  ['null', null],
])('the option signal is refused if it is %s', (_, signal) => {
  expect(() => requireWaitOptions({ signal } as never)).toThrow('signal must be an AbortSignal');
});
