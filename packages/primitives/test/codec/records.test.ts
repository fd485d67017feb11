import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  cborDecoder,
  cborEncoder,
  DecodeError,
  decodeCbor,
  decodeRecords,
  EncodeError,
  encodeCbor,
  encodeRecords,
  RecordDefinitions,
} from '../../src/codec/index.ts';
import { hex } from './hex.ts';

const { encodeInto } = cborEncoder();
const decode = cborDecoder();

interface Encoded {
  readonly items: readonly Uint8Array[];
  readonly definitions: Uint8Array;
}

/** Encodes values that share their definitions, such as the data of a block. */
function encodeAll(values: readonly unknown[], records = new RecordDefinitions()): Encoded {
  const target = new Uint8Array(200_000);
  const items = values.map((value) => target.slice(0, encodeInto(value, target, 0, records)));
  return { items, definitions: encodeRecords(records) };
}

function decodeAll({ items, definitions }: Encoded): unknown[] {
  const records = decodeRecords(definitions);
  return items.map((bytes) => decode(bytes, 0, bytes.length, records));
}

const keys = fc.constantFrom('a', 'b', 'c', '1', 'ä', '', 'constructor', 'a\0b');
const { values } = fc.letrec<{ values: unknown }>((tie) => ({
  values: fc.oneof(
    { depthSize: 'small', withCrossShrink: true },
    fc.oneof(fc.integer(), fc.double({ noNaN: true }), fc.string(), fc.boolean(), fc.constant(undefined)),
    fc.array(tie('values'), { maxLength: 4 }),
    fc.dictionary(keys, tie('values'), { noNullPrototype: true }),
    fc.array(fc.tuple(keys, tie('values')), { maxLength: 3 }).map((entries) => new Map(entries)),
  ),
}));

describe('objects with shared definitions of their keys', () => {
  it('are used in a value that begins with hundreds of different objects', () => {
    const labels = Array.from({ length: 200 }, (_, index) => ({ [`label ${index}`]: 1 }));
    const value = [...labels, { row: 1 }, { row: 2 }, ...labels, { row: 3 }];
    const records = new RecordDefinitions();
    expect(decodeAll(encodeAll([value], records))).toEqual([value]);
    expect(records.defined).toContainEqual(['row']);
  });

  it('are used in a value that repeats a sequence of 65 kinds of objects', () => {
    const records = new RecordDefinitions();
    encodeAll([Array.from({ length: 650 }, (_, index) => ({ [`kind ${index % 65}`]: 1 }))], records);
    expect(records.defined).toHaveLength(24);
  });

  it('are restored with the same keys in the same order', async () => {
    await fc.assert(
      fc.property(fc.array(values, { maxLength: 20 }), (data) => {
        const decoded = decodeAll(encodeAll(data));
        expect(isDeepStrictEqual(decoded, data)).toBe(true);
        expect(JSON.stringify(decoded)).toBe(JSON.stringify(data));
      }),
    );
  });

  it('contain their keys only once, from the second object on', () => {
    const { items, definitions } = encodeAll([1, 2, 3].map((n) => ({ symbol: 'BTC', price: n })));
    expect(items.map(({ length }) => length)).toEqual([encodeCbor({ symbol: 'BTC', price: 1 }).length, 8, 8]);
    expect(definitions).toEqual(encodeCbor([['symbol', 'price']]));
  });

  it('need no definitions if all keys differ', () => {
    const data = Array.from({ length: 200 }, (_, n) => ({ [`key ${n}`]: n }));
    const encoded = encodeAll(data);
    expect(encoded.definitions).toHaveLength(0);
    expect(decodeAll(encoded)).toEqual(data);
  });

  it('have at most 24 definitions, of at most 254 short keys each', () => {
    const wide = (count: number): object =>
      Object.fromEntries(Array.from({ length: count }, (_, n) => [n, n]));
    const counts = [254, ...Array.from({ length: 40 }, (_, n) => n + 2)];
    const shapes = [{}, wide(255), { ['long'.repeat(20)]: 1 }, ...counts.map(wide)];
    const data = [...shapes, ...shapes, ...shapes];
    const encoded = encodeAll(data);
    const records = decodeRecords(encoded.definitions);
    expect(records.map((shape) => shape.keys.length)).toEqual(counts.slice(0, 24));
    expect(decodeAll(encoded)).toEqual(data);
  });

  it('keep strings apart whose characters and bytes have equal codes', () => {
    const data = ['Ã©', 'é', 'Ã©', 'é', 'ab', 'ac', 'ab', ''].map((text) => ({ text, [text]: 1 }));
    expect(decodeAll(encodeAll([...data, ...data]))).toEqual([...data, ...data]);
    for (const datum of [...data, ...data]) expect(decodeCbor(encodeCbor(datum))).toEqual(datum);
  });

  it('have less than 32 KiB of definitions', () => {
    const value = (kind: number): object =>
      Object.fromEntries(Array.from({ length: 22 }, (_, index) => [`${'界'.repeat(60)}${kind}.${index}`, 0]));
    const data = Array.from({ length: 48 }, (_, index) => value(index % 24));
    const encoded = encodeAll(data);
    expect(encoded.definitions.length).toBeGreaterThan(16 * 1024);
    expect(encoded.definitions.length).toBeLessThan(32 * 1024);
    expect(decodeAll(encoded)).toEqual(data);
  });

  it.each([
    ['__proto__', '__proto__'],
    ['with a lone surrogate', '\ud800'],
  ])('are rejected each time if they have a key %s, and the others remain valid', (_, key) => {
    const records = new RecordDefinitions();
    const data = [{ a: 1 }, { a: 2 }];
    const { items } = encodeAll(data, records);
    for (let time = 0; time < 3; time++)
      expect(() => encodeAll([Object.fromEntries([[key, 1]])], records)).toThrow(EncodeError);
    expect(decodeAll({ items, definitions: encodeRecords(records) })).toEqual(data);
  });

  it('depend on no earlier definitions after clear()', () => {
    const records = new RecordDefinitions();
    const data = [{ a: 1 }, { a: 2 }, { b: 3 }, { b: 4 }];
    const first = encodeAll(data, records);
    records.clear();
    expect(encodeAll(data, records)).toEqual(first);
  });
});

describe('malformed records', () => {
  const records = decodeRecords(encodeCbor([['a', 'b'], ['c']]));

  it.each([
    ['an index without a definition', 'c7820201'],
    ['too few values', 'c7820001'],
    ['too many values', 'c78400010203'],
    ['an index that is not an integer', 'c783200102'],
    ['an index in two bytes', 'c78318000102'],
    ['a short length in two bytes', 'c79803000102'],
    ['no length', 'c798'],
    ['a map instead of an array', 'c7a10001'],
    ['no content', 'c7'],
    ['no index', 'c783'],
    ['a missing value', 'c7830001'],
  ])('are rejected: %s', (_, text) => {
    const bytes = hex(text);
    expect(() => decode(bytes, 0, bytes.length, records)).toThrow(DecodeError);
    expect(() => decode(bytes, 0, bytes.length)).toThrow(DecodeError);
  });

  it('count as levels and items like other objects', () => {
    const nested = hex(`${'c78201'.repeat(65)}00`);
    expect(() => decode(nested, 0, nested.length, records)).toThrow('nested deeper than 64');
    const few = cborDecoder({ maxItems: 4 });
    const bytes = hex('c783000102');
    expect(() => few(bytes, 0, bytes.length, records)).toThrow('more than 4 items');
  });

  it.each([
    ['the key __proto__', [['__proto__']]],
    ['keys that are not strings', [[1]]],
    ['more keys than any encoder writes', [new Array(255).fill('a')]],
    ['no list', { a: 1 }],
    ['more definitions than any encoder writes', new Array(25).fill([])],
  ])('are rejected for their definitions: %s', (_, definitions) => {
    const bytes = encodeCbor(JSON.parse(JSON.stringify(definitions)));
    expect(() => decodeRecords(bytes)).toThrow(DecodeError);
  });

  it('cause no other error than DecodeError, whatever bytes change', async () => {
    const change = fc.record({ at: fc.nat(), byte: fc.nat(255) });
    await fc.assert(
      fc.property(
        fc.array(values, { minLength: 2, maxLength: 6 }),
        fc.array(change, { minLength: 1, maxLength: 3 }),
        (data, changes) => {
          const { items, definitions } = encodeAll([...data, ...data]);
          const withChanges = (bytes: Uint8Array): Uint8Array => {
            for (const { at, byte } of changes) if (bytes.length > 0) bytes[at % bytes.length] = byte;
            return bytes;
          };
          for (const encoded of [
            { items: items.map(withChanges), definitions },
            { items, definitions: withChanges(definitions.slice()) },
          ]) {
            try {
              decodeAll(encoded);
            } catch (error) {
              expect(error).toBeInstanceOf(DecodeError);
            }
          }
          expect(Object.prototype).not.toHaveProperty('a');
        },
      ),
      { numRuns: 150 },
    );
  });
});

it('equal definitions are decoded once, and changed ones again although they are in the same memory', () => {
  const bytes = encodeCbor([['first']]).slice();
  const records = decodeRecords(bytes);
  expect(decodeRecords(bytes.slice())).toBe(records);
  bytes.set(encodeCbor([['other']]));
  expect(decodeRecords(bytes).map(({ keys }) => keys)).toEqual([['other']]);
});
