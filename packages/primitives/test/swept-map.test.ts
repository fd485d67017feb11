import { expect, it, vi } from 'vitest';
import { SweptMap } from '../src/index.ts';

it('a swept map keeps its needed entries, and at most as many others', () => {
  const isNeeded = vi.fn((value: boolean) => value);
  const map = new SweptMap<number, boolean>(isNeeded);
  for (let key = 0; key < 10_000; key++) map.set(key, key % 20 === 0);
  expect([...map.values()].filter(Boolean)).toHaveLength(500);
  expect(map.size).toBeLessThanOrEqual(1_000);
  expect(isNeeded.mock.calls.length).toBeLessThan(20_000);
});

it('a swept map keeps a new entry, so that its caller can begin to use it', () => {
  const map = new SweptMap<number, boolean>(() => false);
  for (let key = 0; key < 100; key++) expect(map.set(key, false).has(key)).toBe(true);
});
