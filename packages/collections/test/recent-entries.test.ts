import { expect, it } from 'vitest';
import { RecentEntries } from '../src/state/recent-entries.ts';
import type { StoredEntry } from '../src/state/records.ts';

it('the cache of recent entries leaves out keys that V8 hashes only by their length', () => {
  const cache = new RecentEntries();
  const keys = [1, 'x'.repeat(16_383), 'x'.repeat(16_384)];
  for (const key of keys) cache.add({ key } as StoredEntry, 0);
  expect(keys.map((key) => cache.get(key) !== undefined)).toEqual([true, true, false]);
});
