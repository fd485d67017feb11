import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Job } from '../src/state/jobs/job.ts';
import { JobMap } from '../src/state/jobs/job-map.ts';
import { SortedList } from '../src/state/jobs/sorted-list.ts';

interface Change {
  readonly type: 'set' | 'delete' | 'clone';
  readonly numbers: readonly number[];
}

/** Numbers in any order, and in ascending runs, as a queue adds them. */
const numbers = fc.oneof(
  fc.array(fc.nat(300), { maxLength: 300 }),
  fc
    .tuple(fc.nat(100), fc.nat(300))
    .map(([from, count]) => Array.from({ length: count }, (_, at) => from + at)),
);
const changes: fc.Arbitrary<Change[]> = fc.array(
  fc.record({ type: fc.constantFrom('set', 'delete', 'clone'), numbers }),
  { maxLength: 12 },
);

interface EntryStore<Item> {
  clone(): EntryStore<Item>;
  set(item: Item): void;
  delete(item: Item): void;
}

/** Applies changes to a store and to a map. Returns the store and its clones, each with the items that it should have, by their numbers. */
function applyAll<Item, Tested extends EntryStore<Item>>(
  store: Tested,
  given: readonly Change[],
  itemOf: (number: number, version: number) => Item,
): (readonly [Tested, ReadonlyMap<number, Item>])[] {
  const model = new Map<number, Item>();
  const clones: (readonly [Tested, ReadonlyMap<number, Item>])[] = [];
  for (const [version, { type, numbers }] of given.entries()) {
    if (type === 'clone') clones.push([store.clone() as Tested, new Map(model)]);
    else
      for (const number of numbers) {
        const item = itemOf(number, version);
        store[type](item);
        if (type === 'set') model.set(number, item);
        else model.delete(number);
      }
  }
  return [...clones, [store, model]];
}

describe('a sorted list', () => {
  it('has the items of a map in order, also after it was cloned', async () => {
    const check = (given: readonly Change[], by: number): void => {
      const empty = new SortedList<{ by: number; version: number }>((a, b) => a.by - b.by);
      const place = { by, version: 0 };
      for (const [list, model] of applyAll(empty, given, (by, version) => ({ by, version }))) {
        const items = [...model.values()].sort((a, b) => a.by - b.by);
        const after = items.filter((item) => item.by >= by);
        expect([...list.items()]).toEqual(items);
        expect([...list.items(place)]).toEqual(after);
        expect([list.size, list.first(), list.firstFrom(place)]).toEqual([items.length, items[0], after[0]]);
        expect(list.get(place)).toBe(model.get(by));
      }
    };
    await fc.assert(fc.property(changes, fc.nat(300), check));
  });
});

describe('a map of jobs', () => {
  it.each([
    ['different hashes', (number: number) => Math.imul(number, 0x9e3779b9)],
    ['few hashes', (number: number) => number % 3],
  ])('has the same jobs as a map, also after it was cloned, with %s', async (_, hashOf) => {
    const idOf = (number: number): string => 'x'.repeat(number);
    const jobOf = (number: number, order: number): Job =>
      ({ id: idOf(number), hash: hashOf(number), order }) as Job;
    const check = (given: readonly Change[]): void => {
      const empty = new JobMap(({ length }) => hashOf(length));
      for (const [jobs, model] of applyAll(empty, given, jobOf))
        for (let number = 0; number <= 400; number++) expect(jobs.get(idOf(number))).toBe(model.get(number));
    };
    await fc.assert(fc.property(changes, check), { numRuns: 30 });
  });
});
