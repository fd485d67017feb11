import { expect, it, vi } from 'vitest';
import { set } from '../../src/index.ts';
import { onNode } from '../support/cluster.ts';

const NUMBERS = Array.from({ length: 1_000 }, (_, index) => index);

it('a large set examines only the values of a small one, and returns them in its own order', () =>
  onNode(async ({ collections }) => {
    const large = await collections.open(set<number>('large'));
    await large.addAll(NUMBERS);
    const small = new Set<unknown>([900, 'other', () => {}, 7]);
    const has = vi.spyOn(small, 'has');
    expect([...large.intersection(small)]).toEqual([7, 900]);
    expect(large.isDisjointFrom(small)).toBe(false);
    expect(has).toHaveBeenCalledTimes(3);
    expect(large.isDisjointFrom(new Set([-1]))).toBe(true);
    await large.delete(0);
    await large.add(-0);
    expect(large.isDisjointFrom(new Set([-0]))).toBe(false);
  }));

it('a small set stops at the first value of a large one that it lacks', () =>
  onNode(async ({ collections }) => {
    const small = await collections.open(set<number>('small'));
    await small.addAll([0, 1]);
    const keys = NUMBERS.values();
    expect(small.isSupersetOf({ size: NUMBERS.length, has: () => true, keys: () => keys })).toBe(false);
    expect(keys.next().value).toBe(3);
    expect([...small.intersection(new Set(NUMBERS))]).toEqual([0, 1]);
  }));
