import { describe, expect, it } from 'vitest';
import { MemoryBudget } from '../src/memory-budget.ts';

/** Objects that halve their memory when they shrink. */
function createObjects(budget: MemoryBudget, count: number) {
  const sizes = Array.from({ length: count }, () => 0);
  const set = (index: number, bytes: number): void => {
    sizes[index] = bytes;
    accounts[index]?.set(bytes);
  };
  const accounts = sizes.map((_, index) => budget.open(() => set(index, (sizes[index] as number) / 2)));
  return { sizes, set };
}

describe('a memory budget', () => {
  it('shrinks the largest objects until all fit', () => {
    const { sizes, set } = createObjects(new MemoryBudget(100), 3);
    set(0, 60);
    set(1, 40);
    expect(sizes).toEqual([60, 40, 0]);
    set(2, 36);
    expect(sizes).toEqual([30, 20, 36]);
  });

  it('leaves half of its limit to a busy object, even if many small idle ones have filled it', () => {
    const { sizes, set } = createObjects(new MemoryBudget(1_000), 101);
    for (let index = 1; index <= 100; index++) set(index, 10);
    let largest = 0;
    for (let step = 0; step < 2_000; step++) {
      set(0, (sizes[0] as number) + 1);
      largest = Math.max(largest, sizes[0] as number);
    }
    expect(largest).toBeGreaterThanOrEqual(499);
    expect(sizes.slice(1).reduce((sum, size) => sum + size)).toBeGreaterThan(490);
  });

  it('gives the memory of a closed object to the others', () => {
    const { sizes, set } = createObjects(new MemoryBudget(100), 2);
    set(0, 90);
    set(0, 0);
    set(1, 100);
    expect(sizes).toEqual([0, 100]);
  });

  it('stays above its limit if the largest object cannot shrink', () => {
    let attempts = 0;
    new MemoryBudget(100).open(() => attempts++).set(200);
    expect(attempts).toBe(1);
  });
});
