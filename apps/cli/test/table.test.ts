import { expect, it } from 'vitest';
import { table } from '../src/output/table.ts';

it('a table aligns its columns by their width in a terminal', () => {
  expect(
    table(
      ['NAME', 'ID'],
      [
        ['価格表', '1'],
        ['log', ''],
      ],
    ),
  ).toBe('NAME    ID\n価格表  1\nlog');
});

it('a table formats 200,000 rows', { tags: 'slow' }, () => {
  const rows = Array.from({ length: 200_000 }, (_, index) => [`stream ${index}`, '1']);
  expect(table(['NAME', 'ID'], rows).split('\n')).toHaveLength(200_001);
});
