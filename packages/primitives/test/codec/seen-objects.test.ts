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
        isLarge ? seen.addLarge(objects[at] as object) : seen.add(objects[at] as object, at % 7),
      );
      const isDistinct = new Set(added.map(([at]) => at)).size === added.length;
      expect(isAccepted && !runAtOnce(seen.hasRepetition())).toBe(isDistinct);
    }),
  );
});

it.each([undefined, 1, 100_001])(
  'the check of a state spreads objects with equal content over several sets, and finds a repetition of number %s',
  (repeated) => {
    const objects = emptyObjects(150_000);
    const seen = new SeenObjects();
    for (const object of objects) seen.add(object, 0);
    if (repeated !== undefined) seen.add(objects[repeated] as object, 0);
    const add = vi.spyOn(Set.prototype, 'add');
    const isRepeated = runAtOnce(seen.hasRepetition());
    const sets = add.mock.contexts as Set<object>[];
    add.mockRestore();
    expect(isRepeated).toBe(repeated !== undefined);
    expect(sets.reduce((largest, { size }) => Math.max(largest, size), 0)).toBeLessThan(objects.length / 2);
  },
);

it('the check of a state notices at once if many references lead to one object', () => {
  const [seen, shared] = [new SeenObjects(), {}];
  expect(Array.from({ length: 100 }, () => seen.add(shared, 0))).toContain(false);
});

it('the check of a state notices at once if a large byte array occurs twice', () => {
  const [seen, bytes] = [new SeenObjects(), new Uint8Array(100_000)];
  expect([{}, bytes, bytes].map((object) => seen.add(object, 0))).toEqual([true, true, false]);
});
