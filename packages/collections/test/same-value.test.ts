import { decodeCbor, encodeCanonical, encodeCbor, equalBytes } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { sameValueAs } from '../src/state/same-value.ts';

const SIMPLE = [0, -0, 1, 1n, 2 ** 40, 2n ** 40n, 1.5, Number.NaN, '', '1', true, null, undefined];
const OBJECTS = [[], {}, new Map(), new Set(), new Date(0), Uint8Array.of(1), Uint8Array.of(2)];

const containersOf = (value: unknown): unknown[] => [
  [value],
  [value, 1n],
  [value, 1],
  { a: value, b: 1 },
  { b: 1, a: value },
  { constructor: value },
  new Map([['constructor', value]]),
];

function canonicalOf(encoded: Uint8Array): string | undefined {
  try {
    return encodeCanonical(decodeCbor(encoded)).join();
  } catch {
    return undefined;
  }
}

it('values are the same exactly if their bytes or their canonical encodings are equal', () => {
  const values = [...SIMPLE, ...OBJECTS].flatMap((value) => [value, ...containersOf(value)]);
  // Other codecs may write indefinite lengths, repeated keys, or bytes that are not CBOR.
  const foreign = [[0x9f, 1, 0xff], [0xbf, 0xff], [0xa2, 0x60, 1, 0x60, 0xf7], [0x81], []];
  const all = [...values.map(encodeCbor), ...foreign.map((bytes) => Uint8Array.from(bytes))];
  const canonical = all.map(canonicalOf);
  for (const [index, wanted] of all.entries()) {
    const isEqual = (other: Uint8Array, at: number): boolean =>
      equalBytes(other, wanted) || (canonical[at] !== undefined && canonical[at] === canonical[index]);
    expect(all.filter(sameValueAs(wanted))).toEqual(all.filter(isEqual));
  }
});
