import { expect, it } from 'vitest';
import { SeenObjects } from '../../src/codec/seen-objects.ts';

it('the check of a state recognises objects beyond the capacity of one Set', () => {
  const seen = new SeenObjects(3);
  const objects = Array.from({ length: 10 }, () => ({}));
  expect(objects.filter((object) => seen.add(object))).toHaveLength(10);
  expect(objects.filter((object) => seen.add(object))).toHaveLength(0);
  expect(seen.size).toBe(10);
});
