import { describe, expect, it } from 'vitest';
import {
  DecodeError,
  decodeCbor,
  decodeCborInSlices,
  encodeCanonical,
  encodeCanonicalInSlices,
  encodeCbor,
  runAtOnce,
} from '../../src/index.ts';

const COUNT = 5_000;
/** Keys in canonical order: shorter ones first. */
const keys = Array.from({ length: COUNT }, (_, index) => `key ${index}`);
const shuffled = keys.map((_, index) => keys[(index * 1_237) % COUNT] as string);
const objectOf = (names: readonly string[]): object =>
  Object.fromEntries(names.map((name) => [name, [name, { length: name.length }]]));

describe('encodeCanonicalInSlices', () => {
  it('sorts more keys than fit into a slice', () => {
    const bytes = runAtOnce(encodeCanonicalInSlices(objectOf(shuffled)));
    expect(Object.keys(decodeCbor(bytes) as object)).toEqual(keys);
    expect(JSON.stringify(decodeCbor(bytes))).toBe(JSON.stringify(objectOf(keys)));
  });

  it.each([
    ['a nested array', { list: [...keys, ...keys] }],
    ['a nested object', [objectOf(shuffled)]],
    ['a few long strings', ['a', 'b'].map((letter) => letter.repeat(300_000))],
  ])('divides %s', (_, value) => {
    expect([...encodeCanonicalInSlices(value)].length).toBeGreaterThanOrEqual(2);
  });
});

describe('decodeCborInSlices', () => {
  const value = { nested: [objectOf(keys)] };
  const bytes = encodeCanonical(value);

  it('divides nested containers, and is not disturbed by other decodings', () => {
    const decoding = decodeCborInSlices(bytes);
    let slices = 1;
    let step = decoding.next();
    for (; step.done !== true; step = decoding.next(), slices++)
      expect(() => decodeCbor(encodeCbor([[[1]]]), { maxDepth: 2 })).toThrow(DecodeError);
    expect(slices).toBe(Math.ceil(bytes.length / (32 * 1024)));
    expect(JSON.stringify(step.value)).toBe(JSON.stringify(value));
  });

  it.each([
    ['truncated input', bytes.subarray(0, -1), {}],
    ['trailing bytes', Uint8Array.of(0x80, 0), {}],
    ['the key __proto__', Uint8Array.of(0xa1, ...encodeCbor('__proto__'), 0), {}],
    ['too many items in all slices together', bytes, { maxItems: 5 * COUNT }],
    ['too many bytes', bytes, { maxBytes: 100 }],
    ['too deep nesting', bytes, { maxDepth: 4 }],
  ])('rejects %s', (_, input, limits) => {
    expect(() => runAtOnce(decodeCborInSlices(input, limits))).toThrow(DecodeError);
  });
});
