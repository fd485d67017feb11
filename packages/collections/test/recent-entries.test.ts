/** @module-tag slow */

import { collectGarbage } from '@mosaik/testing/memory';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { CACHES_BYTES_MAX } from '../src/state/cache-account.ts';
import { RecentEntries } from '../src/state/recent-entries.ts';
import type { StoredEntry } from '../src/state/records.ts';

const entryOf = (key: string | number, size = 0, isText = true) => ({ key, size, isText }) as StoredEntry;
const keysOf = (count: number): number[] => Array.from({ length: count }, (_, key) => key);

// The caches of earlier tests would count for the shared limit.
beforeEach(collectGarbage);

function cacheWith(count: number, size: number, isText = true): RecentEntries {
  const cache = new RecentEntries();
  for (const key of keysOf(count)) cache.add(entryOf(key, size, isText), key);
  return cache;
}

/** A cache in a hot function may survive a garbage collection after its test, and would then count for the shared limit. */
function clearedAfterTest(): RecentEntries {
  const cache = new RecentEntries();
  onTestFinished(() => cache.onPageReplaced(CACHES_BYTES_MAX));
  return cache;
}

/** Reads each key several times, because a cache that is too small skips most searches. */
function countIn(cache: RecentEntries, count: number): number {
  return keysOf(count).filter((key) => keysOf(100).some(() => cache.get(key) !== undefined)).length;
}

it('the cache of recent entries leaves out keys that V8 hashes only by their length', () => {
  const cache = new RecentEntries();
  const keys = [1, 'x'.repeat(16_383), 'x'.repeat(16_384)];
  for (const key of keys) cache.add(entryOf(key), 0);
  expect(keys.map((key) => cache.get(key) !== undefined)).toEqual([true, true, false]);
});

it('the caches of all tables share a limit for their strings, and a small one keeps its entries', () => {
  const small = cacheWith(100, 1_000);
  const large = keysOf(30).map(() => cacheWith(100, 50_000));

  const strings = large.reduce((sum, cache) => sum + countIn(cache, 100), 0);
  expect(2 * 50_000 * strings).toBeLessThan(CACHES_BYTES_MAX);
  expect(countIn(small, 100)).toBe(100);
});

it('large values that are not strings take no room in the cache of recent entries', () => {
  expect(countIn(cacheWith(1_000, 1_000_000, false), 1_000)).toBe(1_000);
});

it('the cache of recent entries counts strings that grow when they are written', () => {
  const cache = cacheWith(100, 10);
  for (const key of keysOf(100)) cache.update(key, entryOf(key, 1_000_000));
  expect(2 * 1_000_000 * countIn(cache, 100)).toBeLessThan(CACHES_BYTES_MAX);
});

it('the cache of recent entries is cleared after many pages were replaced, and accepts the same keys again', () => {
  const cache = cacheWith(10, 10);
  cache.onPageReplaced(CACHES_BYTES_MAX / 4);
  expect([countIn(cache, 10), cache.isTooSmall]).toEqual([0, false]);
});

it('deleted entries take no room in the cache of recent entries', () => {
  const cache = cacheWith(10, 10);
  for (const count of keysOf(1_000)) {
    cache.add(entryOf('large', 1_000_000), count);
    cache.delete('large');
  }
  expect([countIn(cache, 10), cache.isTooSmall]).toEqual([10, false]);
});

it('the cache of recent entries keeps finding keys if their strings need slightly more than its memory', () => {
  const [size, rounds] = [10_000, 10];
  const keys = keysOf(Math.round((1.06 * CACHES_BYTES_MAX) / (2 * size)));
  const cache = clearedAfterTest();
  let misses = 0;
  for (const _ of keysOf(rounds))
    for (const key of keys) {
      if (cache.get(key) !== undefined) continue;
      misses++;
      cache.add(entryOf(key, size), key);
    }
  expect(misses).toBeLessThan(0.6 * rounds * keys.length);
});

it('the cache of recent entries soon accepts other keys after large strings have filled it', () => {
  const cache = clearedAfterTest();
  const read = (key: number): boolean => {
    const isFound = cache.get(key) !== undefined;
    if (!isFound) cache.add(entryOf(key, 500_000), key);
    return isFound;
  };
  for (const _ of keysOf(3)) keysOf(80).forEach(read);

  const misses = keysOf(10_000).filter((count) => !read(100 + (count % 20)));

  expect(misses.length).toBeLessThan(2_000);
});

it('a collected cache does not cause another one to be cleared', async () => {
  const size = (0.75 * CACHES_BYTES_MAX) / (2 * 100);
  cacheWith(40, size);
  await collectGarbage();
  expect(countIn(cacheWith(100, size), 100)).toBe(100);
});
