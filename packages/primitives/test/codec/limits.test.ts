import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { cborCodec, cborEncoder, decodeCbor, EncodeError, encodeCbor } from '../../src/codec/index.ts';

const unlimited = cborEncoder({ maxDepth: 512, maxItems: Number.MAX_SAFE_INTEGER, maxBytes: 2 ** 40 });

function nested(levels: number, inner: unknown): unknown {
  let value = inner;
  for (let level = 0; level < levels; level++) value = level % 2 === 0 ? { child: value } : [value];
  return value;
}

function errorOf(value: unknown, encode: (value: unknown) => unknown = encodeCbor): EncodeError {
  try {
    encode(value);
  } catch (error) {
    expect(error).toBeInstanceOf(EncodeError);
    return error as EncodeError;
  }
  throw new Error('nothing was thrown');
}

function accepts(run: () => unknown): boolean {
  try {
    run();
    return true;
  } catch {
    return false;
  }
}

describe('an encoder with the limits of a decoder', () => {
  // No encoder takes this key, whatever its limits.
  const keys = fc.string().filter((key) => key !== '__proto__');
  const { values } = fc.letrec<{ values: unknown }>((tie) => ({
    values: fc.oneof(
      { depthSize: 'small', withCrossShrink: true },
      fc.oneof(
        fc.constantFrom(null, undefined, true, 1, 2n, 2n ** 70n, 1.5, 'x'.repeat(30), 'ä'.repeat(30)),
        fc.uint8Array({ maxLength: 40 }),
        fc.int16Array({ maxLength: 20 }),
        fc.date(),
      ),
      fc.array(tie('values'), { maxLength: 5 }),
      fc.dictionary(fc.string({ maxLength: 2 }), tie('values'), { maxKeys: 4 }),
      fc.array(fc.tuple(keys, tie('values')), { maxLength: 4 }).map((entries) => new Map(entries)),
      fc.uniqueArray(fc.integer(), { maxLength: 4 }).map((items) => new Set(items)),
    ),
  }));

  it('rejects exactly the values that the decoder rejects', async () => {
    const limits = fc.record({
      maxDepth: fc.integer({ min: 0, max: 4 }),
      maxItems: fc.integer({ min: 1, max: 20 }),
      maxBytes: fc.integer({ min: 1, max: 200 }),
    });
    let refused = 0;
    await fc.assert(
      fc.property(values, limits, (value, limit) => {
        const encoded = unlimited.encode(value);
        const isReadable = accepts(() => decodeCbor(encoded, limit));
        const { encode, encodeInto } = cborEncoder(limit);
        expect(accepts(() => encode(value))).toBe(isReadable);
        expect(accepts(() => encodeInto(value, new Uint8Array(8_192), 5))).toBe(isReadable);
        if (!isReadable) refused++;
      }),
      { numRuns: 2_000 },
    );
    expect(refused).toBeGreaterThan(100);
  });

  it('has the same defaults', () => {
    for (const leaf of [1, new Date(0), Uint8Array.of(1), Float32Array.of(1)]) {
      expect(decodeCbor(encodeCbor(nested(64, leaf)))).toEqual(nested(64, leaf));
      expect(errorOf(nested(65, leaf)).message).toContain('deeper than 64 levels');
      expect(() => decodeCbor(unlimited.encode(nested(65, leaf)))).toThrow('nested deeper than 64');
    }
    expect((decodeCbor(encodeCbor(new Array(999_999).fill(0))) as unknown[]).length).toBe(999_999);
    expect(errorOf(new Array(1_000_000).fill(0)).message).toContain('more than 1000000 items');
    expect(errorOf(new Uint8Array(16 * 1024 * 1024)).message).toContain('at most 16777216 are allowed');
  });

  it('stops before it uses up memory for a value that contains itself twice', () => {
    let value: unknown = 'x'.repeat(1_000);
    for (let level = 0; level < 40; level++) value = [value, value];
    expect(errorOf(value).message).toContain('bytes or more');
  });

  it('applies the limits of each codec in nested calls', () => {
    const narrow = cborCodec<unknown>({ maxDepth: 1 });
    const value = {
      get inner() {
        return [encodeCbor([[[1]]]).length];
      },
    };
    expect(() => narrow.encode(value)).toThrow('deeper than 1 levels');
    expect(encodeCbor(value)).toEqual(encodeCbor({ inner: [4] }));
    expect(accepts(() => encodeCbor([[[1]]]))).toBe(true);
  });
});

describe('the path of an EncodeError', () => {
  const cyclic: Record<string, unknown> = { name: 'x' };
  cyclic['self'] = [cyclic];
  it.each<[string, unknown, (string | number)[]]>([
    ['a function', { trades: [1, { apply: () => 1 }] }, ['trades', 1, 'apply']],
    ['a lone surrogate', { a: new Map([['b', ['\ud800']]]) }, ['a', 'b', 0]],
    [
      'a level too deep',
      { fine: 1, tree: nested(64, 1) },
      ['tree', ...new Array(8).fill([0, 'child']).flat()].slice(0, 16),
    ],
    [
      'the first item of too many',
      { few: [1], many: { list: new Array(1_000_000).fill(0) } },
      ['many', 'list', 999_992],
    ],
    ['too many bytes', [{ a: 1, image: new Uint8Array(17_000_000) }], [0, 'image']],
    ['the part that exceeds the size', [new Uint8Array(9_000_000), new Uint8Array(9_000_000)], [1]],
    ['a value at the top', Symbol('x'), []],
  ])('leads to %s', (_, value, path) => {
    expect(errorOf(value).path).toEqual(path);
  });

  it('is short for a cycle', () => {
    expect(errorOf(cyclic).path).toHaveLength(16);
  });
});

describe('a lossless encoder', () => {
  const { encode } = cborEncoder({ isLossless: true });
  class Money {
    cents = 5;
  }

  it.each<[string, unknown, string]>([
    ['an instance of a class', { price: new Money() }, 'an instance of Money'],
    ['an instance of a subclass of Map', new (class Cart extends Map {})(), 'an instance of Cart'],
    ['a boxed number', [Object(5)], 'an instance of Number'],
    ['an object that inherits fields', Object.create({ a: 1 }), 'an instance of Object'],
    ['an empty slot', { list: [1, 2, 3].concat(new Array(1)) }, 'an empty array slot'],
    ['an ArrayBuffer', new ArrayBuffer(8), 'ArrayBuffer'],
  ])('refuses %s, which arrives as something else', (_, value, message) => {
    expect(errorOf(value, encode).message).toContain(message);
    expect(accepts(() => encodeCbor(value))).toBe(true);
  });

  it('accepts plain objects without a prototype', () => {
    expect(decodeCbor(encode(Object.assign(Object.create(null), { a: 1 })))).toEqual({ a: 1 });
  });
});

describe('a getter that changes its own collection', () => {
  it('is rejected, or has no effect on the encoding', () => {
    const set = new Set<unknown>();
    set.add({
      get grow() {
        return set.add(set.size).size;
      },
    });
    expect(errorOf([set]).message).toContain('changes meanwhile');
    const list: unknown[] = [];
    list.push({
      get grow() {
        return list.push(0);
      },
    });
    expect(decodeCbor(encodeCbor(list))).toEqual([{ grow: 2 }]);
  });
});
