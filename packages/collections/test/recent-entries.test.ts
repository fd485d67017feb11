import { expect, it } from 'vitest';
import { RecentEntries } from '../src/state/recent-entries.ts';
import type { StoredEntry } from '../src/state/records.ts';
import { Table } from '../src/state/table.ts';
import { valuesOf } from '../src/values.ts';

it('the cache of recent entries leaves out long keys', () => {
  const cache = new RecentEntries();
  const keys = [1, 'x'.repeat(512), 'x'.repeat(513)];
  for (const key of keys) cache.add({ key } as StoredEntry, 0);
  expect(keys.map((key) => cache.get(key) !== undefined)).toEqual([true, true, false]);
});

it.each([
  { length: 500, isKept: true },
  { length: 600, isKept: false },
])('an entry keeps its decoded string of $length characters: $isKept', ({ length, isKept }) => {
  const values = valuesOf<string>({});
  const text = 'x'.repeat(length);
  const table = Table.create();
  table.put('key', { value: values.encode(text), at: 1, by: 'writer' });

  expect(values.read(table.get('key') as StoredEntry)).toBe(text);

  expect(table.get('key')).toHaveProperty('decoded', isKept ? text : undefined);
});
