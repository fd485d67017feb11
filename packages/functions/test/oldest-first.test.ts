import { expect, it } from 'vitest';
import { type Aged, OldestFirst } from '../src/caller/oldest-first.ts';

const itemAt = (startedAtMs: number): Aged => ({ startedAtMs, sequence: 0, index: 0 });

it('the heap returns its items by age and then by arrival, also after removals', () => {
  const heap = new OldestFirst<Aged>();
  const items = Array.from({ length: 500 }, (_, index) => itemAt((index * 37) % 101));
  for (const item of items) heap.add(item);
  const removed = items.filter((_, index) => index % 3 === 0);
  for (const item of [...removed, ...removed]) heap.delete(item);
  const taken: number[] = [];
  for (let { first } = heap; first !== undefined; { first } = heap) {
    taken.push(items.indexOf(first));
    heap.delete(first);
  }
  const kept = items.filter((item) => !removed.includes(item));
  const expected = kept.toSorted((a, b) => a.startedAtMs - b.startedAtMs);
  expect(taken).toEqual(expected.map((item) => items.indexOf(item)));
});

it('the heap makes few comparisons for items that belong in the middle', () => {
  const heap = new OldestFirst<Aged>();
  let reads = 0;
  const add = (atMs: number): void =>
    heap.add({
      ...itemAt(0),
      get startedAtMs() {
        reads++;
        return atMs;
      },
    });
  for (let index = 0; index < 4_000; index++) add(index);
  for (let index = 0; index < 4_000; index++) add(2_000);
  expect(reads).toBeLessThan(8_000 * 40);
});
