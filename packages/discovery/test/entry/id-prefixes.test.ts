import type { UniqueId } from '@mosaik/primitives';
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex } from '@noble/hashes/utils.js';
import { expect, it } from 'vitest';
import {
  differentPrefixes,
  hasPrefix,
  listPrefixes,
  PREFIX_BYTES,
  prefixesOf,
  withPrefixes,
} from '../../src/entry/id-prefixes.ts';

const EDGES = ['0000000000', '00000000ff', '0000000100', '7fffffffff', '8000000000', 'ffffffffff'];
const ids = [
  ...EDGES.map((prefix) => prefix.padEnd(64, '9a')),
  ...Array.from({ length: 250 }, (_, index) => bytesToHex(sha256(Uint8Array.of(index)))),
] as UniqueId[];

it('a set of prefixes holds the first bytes of its ids in ascending order', () => {
  expect(listPrefixes(prefixesOf(ids))).toEqual(ids.map((id) => id.slice(0, 2 * PREFIX_BYTES)).sort());
});

it.for([0, 1, 3, 100, 256])('%i added prefixes are sorted into a set', (count) => {
  const all = withPrefixes(prefixesOf(ids.slice(count)), prefixesOf(ids.slice(0, count)));
  expect(all).toEqual(prefixesOf(ids));
});

it.for([0, 1, 100, 256])('two sets that share all but %i prefixes each differ in exactly those', (count) => {
  const [a, b] = [prefixesOf(ids.slice(count)), prefixesOf(ids.slice(0, ids.length - count))];
  const different = ids.filter((id) => hasPrefix(a, id) !== hasPrefix(b, id));
  expect(differentPrefixes(a, b)).toEqual(prefixesOf(different));
});

it.for([0, 1])('a set of prefixes with every second id from index %i on contains only those', (first) => {
  const members = ids.filter((_, index) => index % 2 === first);
  const prefixes = prefixesOf(members);
  expect(ids.filter((id) => hasPrefix(prefixes, id))).toEqual(members);
});
