import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeCbor, encodeCbor, isScalar, scalarBytes } from '../../src/codec/index.ts';

const edges = [0, 24, 2 ** 8, 2 ** 16, 2 ** 32, 2 ** 53].flatMap((edge) =>
  [edge - 1, edge, edge + 1].flatMap((value) => [value, -value]),
);

describe('a scalar', () => {
  it('has the predicted size, and is restored exactly', async () => {
    const scalar = fc.oneof(fc.double(), fc.integer(), fc.maxSafeInteger(), fc.boolean());
    await fc.assert(
      fc.property(fc.oneof(scalar, fc.constantFrom(null, undefined)), (value) => {
        expect(isScalar(value)).toBe(true);
        expect(scalarBytes(value)).toBe(encodeCbor(value).length);
        expect(decodeCbor(encodeCbor(value))).toBe(value);
      }),
      { examples: edges.map((edge): [number] => [edge]), numRuns: 500 },
    );
  });

  it('is not a value whose encoding can fail or change', () => {
    expect(['text', 1n, {}, [], Symbol('symbol'), () => {}].filter(isScalar)).toEqual([]);
  });
});
