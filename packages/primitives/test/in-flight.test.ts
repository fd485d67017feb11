import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { InFlightMap, InFlightSet } from '../src/index.ts';

type Entries = Pick<InFlightMap<number, number>, 'set' | 'delete'>;

function churn(map: Entries, count: number): void {
  for (let key = -1; key >= -count; key--) {
    map.set(key, key);
    map.delete(key);
  }
}

function oldBytes(): number {
  return getHeapSpaceStatistics().find(({ space_name }) => space_name === 'old_space')?.space_used_size ?? 0;
}

describe('InFlightMap', () => {
  it('keeps its entries in order while many others are added and deleted', () => {
    const map = new InFlightMap<number, number>();
    for (const key of [3, 1, 2]) {
      map.set(key, 10 * key);
      churn(map, 3_000);
    }
    expect([...map.values()]).toEqual([30, 10, 20]);
    expect([map.size, map.get(1), map.has(-1)]).toEqual([3, 10, false]);
  });

  it('leaves little garbage in the old generation after it was idle', () => {
    setFlagsFromString('--expose-gc');
    const collect = runInNewContext('gc') as () => void;
    const garbageOf = (map: Entries): number => {
      for (let round = 0; round < 3; round++) collect();
      const before = oldBytes();
      churn(map, 20_000);
      return oldBytes() - before;
    };
    // Compiled code is in the old generation, too.
    churn(new InFlightMap(), 20_000);
    expect(garbageOf(new InFlightMap())).toBeLessThan(garbageOf(new Map()) / 3);
  });
});

describe('InFlightSet', () => {
  it('lets an iteration follow any number of changes', () => {
    const set = new InFlightSet<number>();
    for (let item = 0; item < 5_000; item++) set.add(item);
    const seen: number[] = [];
    for (const item of set) {
      seen.push(item);
      if (item !== 0) continue;
      for (let other = 1; other < 5_000; other++) set.delete(other);
      set.add(-1);
    }
    expect(seen).toEqual([0, -1]);
  });
});
