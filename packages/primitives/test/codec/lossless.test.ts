import { runInNewContext } from 'node:vm';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  decodeCbor,
  EncodeError,
  encodeCbor,
  requireLossless,
  requireRestorable,
} from '../../src/codec/index.ts';

class Account {
  balance = 0;
}

const shared = { n: 1 };
const cycle: Record<string, unknown> = {};
cycle['self'] = cycle;

function pathOf(check: () => unknown): readonly (string | number)[] | undefined {
  try {
    check();
    return undefined;
  } catch (thrown) {
    expect(thrown).toBeInstanceOf(EncodeError);
    return (thrown as EncodeError).path;
  }
}

/** Values that no receiver would get as they are, with the path of the part at fault. */
const LOSSY: readonly [string, unknown, (string | number)[]][] = [
  ['an instance of a class', { ann: new Account() }, ['ann']],
  ['an instance in a Map', { all: new Map([['ann', new Account()]]) }, ['all', 'ann']],
  ['an instance in a Set', new Set([1, new Account()]), [1]],
  ['an instance of a class that extends Map', [new (class Index extends Map {})()], [0]],
  ['an instance of a class that extends Array', { a: new (class List extends Array {})() }, ['a']],
  ['a function', { a: { run: () => 1 } }, ['a', 'run']],
  ['a symbol', [1, Symbol('x')], [1]],
  ['a symbol as a key', { a: { [Symbol('x')]: 1 } }, ['a', 'Symbol(x)']],
  ['an error', { e: new Error('x') }, ['e']],
  ['a regular expression', { e: /x/ }, ['e']],
  ['a boxed string', { s: new String('x') }, ['s']],
  ['an ArrayBuffer', { b: new ArrayBuffer(1) }, ['b']],
  ['a promise', { p: Promise.resolve() }, ['p']],
  // biome-ignore lint/suspicious/noSparseArray: it is what is tested
  ['an empty slot of an array', { list: [1, , 3] }, ['list', 1]],
  ['the result of a match', 'abc'.match(/b/), ['index']],
  ['the key __proto__', JSON.parse('{"__proto__":1}'), ['__proto__']],
  ['a bigint of 2,049 bits', { n: 1n << 2048n }, ['n']],
];

/** Values that only a state may contain. */
const ILL_FORMED: readonly [string, unknown, (string | number)[]][] = [
  ['half an emoji', { title: '🎉'.slice(0, 1) }, ['title']],
  ['half an emoji in a key', { a: { ['🎉'.slice(0, 1)]: 1 } }, ['a', '\ud83c']],
  ['half an emoji in the key of a Map', new Map([['\ud83c', 1]]), ['\ud83c']],
];

/** Values that a receiver gets well enough, but that differ for a program that continues with them. */
const CHANGED: readonly [string, unknown, (string | number)[]][] = [
  [
    'a getter',
    {
      a: {
        get n() {
          return 1;
        },
      },
    },
    ['a', 'n'],
  ],
  ['a hidden property', Object.defineProperty({}, 'n', { value: 1 }), ['n']],
  ['an object without a prototype', { a: Object.create(null) }, ['a']],
  ['a Buffer', { a: Buffer.from('x') }, ['a']],
  ['an object that occurs twice', { byId: { x: shared }, list: [shared] }, ['list', 0]],
  ['a Map that occurs twice', [shared, new Map(), shared], [2]],
];

describe('requireLossless', () => {
  it.each([...LOSSY, ...ILL_FORMED])('rejects %s, with its path', (_, value, path) => {
    expect(pathOf(() => requireLossless(value))).toEqual(path);
  });

  it.each(CHANGED)('accepts %s', (_, value) => {
    expect(pathOf(() => requireLossless(value))).toBeUndefined();
  });

  it('refuses a cycle', () => {
    expect(() => requireLossless(cycle)).toThrow(/cycle/);
  });
});

describe('requireRestorable', () => {
  it.each([...LOSSY, ...CHANGED])('rejects %s, with its path', (_, state, path) => {
    expect(pathOf(() => requireRestorable(state))).toEqual(path);
  });

  it('refuses a cycle', () => {
    expect(pathOf(() => requireRestorable(cycle))).toEqual(['self']);
  });

  it.each(ILL_FORMED)('accepts %s', (_, state) => {
    expect(pathOf(() => requireRestorable(state))).toBeUndefined();
  });

  it('rejects a frozen Map in two places, which can still change', () => {
    const map = Object.freeze(new Map());
    expect(pathOf(() => requireRestorable([map, map]))).toEqual([1]);
  });

  it.each([
    ['a Map with a property', Object.assign(new Map(), { total: 3 })],
    ['inherited fields', Object.create(Object.assign(Object.create(null), { limit: 5 }))],
  ])('rejects %s, which a snapshot would omit', (_, value) => {
    expect(pathOf(() => requireRestorable({ value }))).toEqual(['value']);
  });

  it('accepts a frozen object in two places, but not a mutable object within it', () => {
    const constant = Object.freeze({ n: 1 });
    expect(requireRestorable([constant, constant])).toBe(5);
    const shallow = Object.freeze({ inner: {} });
    expect(pathOf(() => requireRestorable([shallow, shallow]))).toEqual([1, 'inner']);
  });

  it('accepts plain data, and only values that are restored exactly', async () => {
    const value = fc.anything({
      withBigInt: true,
      withDate: true,
      withMap: true,
      withSet: true,
      withTypedArray: true,
      withNullPrototype: true,
      withSparseArray: true,
      withBoxedValues: true,
      stringUnit: 'binary',
    });
    let taken = 0;
    await fc.assert(
      fc.property(value, (state) => {
        if (pathOf(() => requireRestorable(state)) !== undefined) return;
        taken++;
        expect(decodeCbor(encodeCbor(state))).toStrictEqual(state);
      }),
      { numRuns: 2_000 },
    );
    expect(taken).toBeGreaterThan(500);
  });
});

it('arrays of another realm count as plain data, but subclasses of arrays do not', () => {
  expect(() => requireLossless(runInNewContext('({ a: [{ b: [1] }] })'))).not.toThrow();
  expect(() => requireLossless(new (class Row extends Array {})())).toThrow('an instance of Row');
});
