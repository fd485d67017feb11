import { expect, it } from 'vitest';
import { forgetOldest } from '../src/forget-oldest.ts';

it('forgetOldest takes from the more frequent kind, and skips entries that must stay', () => {
  const entries = new Map(
    Object.entries({ a: 'lost', b: 'live', c: 'ended', d: 'ended', e: 'ended', f: 'lost' }),
  );
  const left = Array.from({ length: 6 }, () => {
    forgetOldest(entries, (state) => (state === 'live' ? undefined : state === 'ended'));
    return [...entries.keys()].join('');
  });
  expect(left).toEqual(['abdef', 'abef', 'bef', 'bf', 'b', 'b']);
});
