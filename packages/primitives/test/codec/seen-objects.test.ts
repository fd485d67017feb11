import * as fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { SeenObjects } from '../../src/codec/seen-objects.ts';

it('the check of a state recognises objects beyond the capacity of one Set', () => {
  const seen = new SeenObjects(3, 2);
  const objects = Array.from({ length: 10 }, () => ({}));
  expect(objects.filter((object) => seen.add(object))).toHaveLength(10);
  expect(objects.filter((object) => seen.add(object))).toHaveLength(0);
  expect(seen.size).toBe(10);
});

it('the check of a state recognises each repeated object, whether it was added as a large one or not', async () => {
  const value = fc.anything({
    maxDepth: 3,
    withDate: true,
    withMap: true,
    withSet: true,
    withTypedArray: true,
  });
  const object = value.map((any) => (typeof any === 'object' && any !== null ? any : [any]));
  const additions = fc.array(fc.tuple(fc.nat(), fc.boolean()), { size: 'medium' });
  await fc.assert(
    fc.property(fc.array(object, { minLength: 1, size: 'medium' }), additions, (objects, added) => {
      const [seen, model] = [new SeenObjects(3, 4), new Set<object>()];
      for (const [at, isLarge] of added) {
        const one = objects[at % objects.length] as object;
        expect(isLarge ? seen.addLarge(one) : seen.add(one)).toBe(!model.has(one));
        model.add(one);
      }
      expect(seen.size).toBe(model.size);
    }),
  );
});

it.each<[string, (index: number) => object]>([
  ['records with an id', (id) => ({ kind: 'order', id })],
  ['records with a name', (index) => ({ name: `customer ${index}` })],
  ['lists of records', (id) => [{ id }]],
  ['dates', (index) => new Date(1_800_000_000_000 + 1_000 * index)],
])('the check of a state spreads %s over many small sets', (_, create) => {
  const objects = Array.from({ length: 50_000 }, (_, index) => create(index));
  const seen = new SeenObjects();
  const add = vi.spyOn(Set.prototype, 'add');
  for (const object of objects) seen.add(object);
  const sets = add.mock.contexts as Set<object>[];
  add.mockRestore();
  expect(sets.reduce((largest, { size }) => Math.max(largest, size), 0)).toBeLessThan(objects.length / 10);
});
