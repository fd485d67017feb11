/** @module-tag slow */

import { describe, expect, it } from 'vitest';
import { heapBytesOf } from './heap.ts';

const COPIES = 10_000;
const VECTOR = Array.from({ length: 100 }, (_, index) => index + 0.5);

describe.each(['cbor.decodeCbor(bytes)', 'finish(cbor.decodeCborInSlices(bytes))'])('%s', (decoding) => {
  it.each([
    { what: '100 floats', most: 1_000, value: VECTOR },
    { what: '10 pairs of floats', most: 1_000, value: Array.from({ length: 10 }, () => [1.5, 2.5]) },
    { what: '10 lists of one item', most: 900, value: Array.from({ length: 10 }, () => [true]) },
    { what: '10 names', most: 750, value: Array.from({ length: 10 }, () => 'Grace Brewster Hopper') },
    {
      what: 'a row of 30 fields',
      most: 500,
      value: Object.fromEntries(Array.from({ length: 30 }, (_, index) => [`column${index}`, index])),
    },
  ])('needs less than $most bytes for $what', ({ value, most }) => {
    const setup = `const bytes = cbor.encodeCbor(Array(${COPIES / 2}).fill(JSON.parse('${JSON.stringify(value)}')));`;
    expect(heapBytesOf(setup, `[${decoding}, ${decoding}]`) / COPIES).toBeLessThan(most);
  });
});

it.each(['encodeCbor', 'encodeCanonical', 'requireLossless'])(
  '%s does not make arrays of floats larger',
  (name) => {
    const setup = `globalThis.values = Array.from({ length: ${COPIES} }, () => JSON.parse('[[${VECTOR}]]'));`;
    expect(heapBytesOf(setup, `values.forEach((value) => cbor.${name}(value))`) / COPIES).toBeLessThan(100);
  },
);

it.each([
  { input: 'a single message', bytes: 100, records: 'undefined' },
  { input: 'a large block', bytes: 200_000, records: '[]' },
])('the decoder does not keep $input in memory', ({ bytes, records }) => {
  // The array makes the input visible in the size of the heap.
  const input = `Object.assign(new Uint8Array(${bytes}), { marker: new Array(1_000_000).fill(0) })`;
  const setup = `const decode = () => cbor.cborDecoder()(${input}, 0, 1, ${records});`;
  expect(heapBytesOf(setup, 'decode()')).toBeLessThan(1_000_000);
});
