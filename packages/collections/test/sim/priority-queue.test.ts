import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { map, priorityQueue, ValueRefusedError } from '../../src/index.ts';
import { onNode } from '../support/cluster.ts';

describe('a priority queue', () => {
  it('is sorted by priority, the oldest first among equals, from both ends', () =>
    onNode(async ({ collections }) => {
      const jobs = await collections.open(priorityQueue<string>('jobs'));
      await jobs.put('b', 2, 'B');
      await jobs.put('a', 2, 'A');
      await jobs.put('c', 0, 'C');
      await jobs.put('d', 1, 'D');
      const keys = (range?: object) => [...jobs.entries(range)].map(({ key }) => key);
      expect(keys()).toEqual(['c', 'd', 'b', 'a']);
      expect(keys({ reverse: true })).toEqual(['b', 'a', 'd', 'c']);
      expect(keys({ from: 1, until: 2 })).toEqual(['d']);
      expect(keys({ from: 1, reverse: true, limit: 3 })).toEqual(['b', 'a', 'd']);
      expect(jobs.min()).toEqual({ key: 'c', priority: 0, value: 'C' });
      expect(jobs.max()).toEqual({ key: 'b', priority: 2, value: 'B' });
      expect([jobs.get('a'), jobs.priorityOf('a'), jobs.has('x')]).toEqual(['A', 2, false]);
      expect((await jobs.takeMax()).entries).toEqual([{ key: 'b', priority: 2, value: 'B' }]);
      expect((await jobs.takeMin({ count: 5 })).entries.map(({ key }) => key)).toEqual(['c', 'd', 'a']);
      expect((await jobs.takeMin()).entries).toEqual([]);
    }));

  it('changes entries in place, and returns their previous values', () =>
    onNode(async ({ collections }) => {
      const jobs = await collections.open(priorityQueue<string>('jobs'));
      expect(await jobs.put('a', 1, 'A')).toMatchObject({ before: undefined, evicted: [] });
      await jobs.put('b', 2, 'B');
      expect(await jobs.setPriority('b', 0)).toMatchObject({ done: true, before: 'B' });
      expect(jobs.min()?.key).toBe('b');
      expect(await jobs.setValue('x', 'X')).toMatchObject({ done: false, before: undefined });
      expect(await jobs.compareAndSet('a', 'no', 'A2')).toMatchObject({ done: false, before: 'A' });
      expect(await jobs.compareAndSet('a', 'A', 'A2')).toMatchObject({ done: true, before: 'A' });
      expect(await jobs.delete('a')).toMatchObject({ done: true, before: 'A2' });
      await jobs.put('c', 5, 'C');
      expect(await jobs.deleteRange({ from: 1 })).toMatchObject({ changed: 1 });
      expect([...jobs].map(({ key }) => key)).toEqual(['b']);
    }));

  it('rejects or evicts at its limit, perhaps the new entry itself', () =>
    onNode(async ({ collections }) => {
      const strict = await collections.open(priorityQueue<string>('strict', { maxEntries: 1 }));
      await strict.put('a', 1, 'A');
      await expect(strict.put('b', 2, 'B')).rejects.toMatchObject({ reason: 'full' });
      await strict.put('a', 3, 'A');
      const best = await collections.open(
        priorityQueue<string>('best', { maxEntries: 2, whenFull: 'evictMin' }),
      );
      await best.put('a', 1, 'A');
      await best.put('b', 2, 'B');
      expect((await best.put('c', 3, 'C')).evicted).toEqual([{ key: 'a', priority: 1, value: 'A' }]);
      expect((await best.put('d', 0, 'D')).evicted).toEqual([{ key: 'd', priority: 0, value: 'D' }]);
      expect([...best].map(({ key }) => key)).toEqual(['b', 'c']);
    }));
});

it.each([10, 3_000])(
  'a map stores a read entry and a copy of a taken entry of a priority queue, with %d characters',
  (length) =>
    onNode(async ({ collections }) => {
      const jobs = await collections.open(priorityQueue<string>('jobs'));
      const claims = await collections.open(map('claims'));
      const entry = { key: 'a', priority: 1, value: 'x'.repeat(length) };
      await jobs.put(entry.key, entry.priority, entry.value);

      await claims.set('read', jobs.min());
      await claims.set('taken', { ...(await jobs.takeMin()).entries[0] });

      expect([claims.get('read'), claims.get('taken')]).toEqual([entry, entry]);
    }),
);

it('takeMin returns all entries if the schema rejects one, and reading that value throws', () =>
  onNode(async ({ collections }) => {
    let rejected: string | undefined;
    const value = v.custom<string>((text) => text !== rejected);
    const jobs = await collections.open(priorityQueue('jobs', { value }));
    await jobs.put('a', 1, 'A');
    await jobs.put('b', 2, 'B');
    rejected = 'A';

    const [first, second] = (await jobs.takeMin({ count: 2 })).entries;

    expect([first?.key, second?.value]).toEqual(['a', 'B']);
    expect(() => first?.value).toThrow(ValueRefusedError);
  }));
