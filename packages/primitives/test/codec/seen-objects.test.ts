import * as fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { SeenObjects } from '../../src/codec/seen-objects.ts';
import { runAtOnce } from '../../src/slices.ts';

const emptyObjects = (length: number): object[] => Array.from({ length }, () => ({}));

it('the check of a state finds a repeated object at once or in the final search, whether it is large or not', async () => {
  const additions = fc.array(fc.tuple(fc.nat(400), fc.boolean()), { maxLength: 40, size: 'max' });
  const objects = emptyObjects(401);
  await fc.assert(
    fc.property(additions, (added) => {
      const seen = new SeenObjects();
      const isAccepted = added.every(([at, isLarge]) =>
        isLarge ? seen.addLarge(objects[at] as object) : seen.add(objects[at] as object, at % 7, 100),
      );
      const isDistinct = new Set(added.map(([at]) => at)).size === added.length;
      expect(isAccepted && runAtOnce(seen.findRepeated()) === undefined).toBe(isDistinct);
    }),
  );
});

it.each([undefined, 1, 100_001])(
  'the check of a state spreads objects with equal content over several sets, and finds a repetition of number %s',
  (repeated) => {
    const objects = emptyObjects(150_000);
    const seen = new SeenObjects();
    for (const object of objects) seen.add(object, 0, 0);
    if (repeated !== undefined) seen.add(objects[repeated] as object, 0, 0);
    const add = vi.spyOn(Set.prototype, 'add');
    const found = runAtOnce(seen.findRepeated());
    const sets = add.mock.contexts as Set<object>[];
    add.mockRestore();
    expect(found).toBe(objects[repeated ?? -1]);
    expect(sets.reduce((largest, { size }) => Math.max(largest, size), 0)).toBeLessThan(objects.length / 2);
  },
);

it.each([0, 1, 2, 3])(
  'the check of a state notices at once if all records refer to one small object, after %d other objects',
  (offset) => {
    const [seen, shared] = [new SeenObjects(), {}];
    const objects = [...emptyObjects(offset), ...emptyObjects(1_000).flatMap((record) => [shared, record])];
    expect(objects.map((object) => seen.add(object, 0, 10))).toContain(false);
  },
);

it('the check of a state notices at once if an object with many values occurs twice', () => {
  const [seen, shared] = [new SeenObjects(), {}];
  expect([shared, shared].map((object) => seen.add(object, 0, 1_024))).toEqual([true, false]);
});
