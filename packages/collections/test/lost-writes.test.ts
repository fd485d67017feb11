import type { Lineage } from '@mosaik/groups';
import { expect, it } from 'vitest';
import { lacksEntry } from '../src/replica/lost-writes.ts';

it('a recovered log lacks entries of other terms and after its end, but no entries that it may have pruned', () => {
  const ends = [
    { index: 2, term: 1 },
    { index: 4, term: 2 },
    { index: 6, term: 0 },
    { index: 8, term: 3 },
  ];
  const kept = { id: '', foundedAtMs: 0, recovery: { root: '', epoch: 2, ends } } as unknown as Lineage;
  const indices = [1, 2, 3, 4, 5, 6, 7, 8, 9];
  expect(indices.filter((index) => lacksEntry(kept, { index, term: 3 }))).toEqual([3, 4, 9]);
});
