import { expect, it } from 'vitest';
import { hashOf } from '../src/state/place-cache.ts';

it('numbers that differ only in their fractions have different hashes', () => {
  const latitudes = Array.from({ length: 1_000 }, (_, index) => 48 + index / 1e6);
  expect(new Set(latitudes.map(hashOf)).size).toBe(1_000);
});
