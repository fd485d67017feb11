import { describe, expect, it } from 'vitest';
import { list } from '../../src/index.ts';
import { inWorld, onNode, startNode } from '../support/cluster.ts';

describe('a list', () => {
  it('returns elements by index and by id, and the positions of elements', () =>
    onNode(async ({ collections }) => {
      const tasks = await collections.open(list<string>('tasks'));
      const { ids, index } = await tasks.push('b', 'c');
      expect(index).toBe(0);
      expect(await tasks.unshift('a')).toMatchObject({ index: 0 });
      expect([tasks.first(), tasks.get(1), tasks.get(-1), tasks.last(), tasks.get(3)]).toEqual([
        'a',
        'b',
        'c',
        'c',
        undefined,
      ]);
      expect(tasks.slice(1)).toEqual(['b', 'c']);
      expect([tasks.slice(1.5), tasks.slice(Number.NaN, 1)]).toEqual([['b', 'c'], ['a']]);
      expect(tasks.slice(-2, -1)).toEqual(['b']);
      expect(tasks.entry(ids[0]!)).toMatchObject({ index: 1, value: 'b' });
      expect([...tasks.ids()].slice(1)).toEqual(ids);
      expect([tasks.indexOf('c'), tasks.indexOf('x')]).toEqual([2, -1]);
    }));

  it('rejects positions that do not exist before anything changes', () =>
    onNode(async ({ collections }) => {
      const tasks = await collections.open(list<string>('tasks'));
      await tasks.push('a');
      const rejected = { code: 'ERR_COMMAND_REJECTED', reason: 'out-of-range', effect: 'notApplied' };
      await expect(tasks.insert(2, 'x')).rejects.toMatchObject(rejected);
      await expect(tasks.set(1, 'x')).rejects.toMatchObject(rejected);
      await expect(tasks.delete(-2)).rejects.toMatchObject(rejected);
      await expect(tasks.swap(0, 1)).rejects.toMatchObject(rejected);
      expect([...tasks]).toEqual(['a']);
    }));

  it('rejects arguments that are neither an index nor an id', () =>
    onNode(async ({ collections }) => {
      const tasks = await collections.open(list<string>('tasks'));
      await tasks.push('a');
      for (const write of [
        tasks.insert(0.5, 'x'),
        tasks.insertAfter(0 as never, 'x'),
        tasks.set(Number.NaN, 'x'),
        tasks.delete(undefined as never),
        tasks.swap(0, 0.5),
        tasks.truncate(-1),
      ])
        await expect(write).rejects.toMatchObject({ code: 'ERR_INVALID_ARGUMENT' });
      expect([...tasks]).toEqual(['a']);
    }));

  it('changes the element that is meant by an id while others insert', () =>
    onNode(async ({ collections }) => {
      const tasks = await collections.open(list<string>('tasks'));
      const { ids } = await tasks.push('a', 'b');
      const [a, b] = ids as [string, string];
      await tasks.unshift('new');
      expect(await tasks.set(b, 'B')).toMatchObject({ done: true, before: 'b' });
      expect((await tasks.insertAfter(a, 'a+')).id).toBeDefined();
      expect(await tasks.swap(a, b)).toMatchObject({ done: true, before: ['a', 'B'] });
      expect(await tasks.delete(a)).toMatchObject({ done: true, before: 'B' });
      expect(await tasks.delete(a)).toMatchObject({ done: false, before: undefined });
      expect((await tasks.insertAfter(a, 'x')).id).toBeUndefined();
      expect(await tasks.swap(a, b)).toMatchObject({ done: false, before: undefined });
      expect([...tasks]).toEqual(['new', 'a+', 'a']);
    }));

  it('rejects a write by index when the list has changed since the expected version', () =>
    onNode(async ({ collections }) => {
      const tasks = await collections.open(list<string>('tasks'));
      await tasks.push('a', 'b');
      const ifVersion = tasks.version;
      await tasks.set(0, 'A', { ifVersion });
      await expect(tasks.delete(0, { ifVersion })).rejects.toMatchObject({ reason: 'conflict' });
      expect([...tasks]).toEqual(['A', 'b']);
    }));

  it('keeps the last elements with dropFirst', () =>
    onNode(async ({ collections }) => {
      const messages = await collections.open(
        list<number>('messages', { maxEntries: 3, whenFull: 'dropFirst' }),
      );
      await messages.push(1, 2);
      expect(await messages.push(3, 4)).toMatchObject({ index: 1 });
      expect([...messages]).toEqual([2, 3, 4]);
    }));

  it('writes nothing for an empty batch, and returns the current version', () =>
    onNode(async ({ collections }) => {
      const tasks = await collections.open(list<string>('tasks'));
      const { version } = await tasks.push('a');
      expect(await tasks.push()).toMatchObject({ version, ids: [] });
      expect(tasks.version).toBe(version);
    }));

  it('gives each element to one caller', () =>
    inWorld({ seed: 4 }, async (world) => {
      const nodes = [await startNode(world, 'a'), await startNode(world, 'b'), await startNode(world, 'c')];
      const lists = await Promise.all(nodes.map(({ collections }) => collections.open(list<number>('jobs'))));
      await lists[0]!.push(...Array.from({ length: 30 }, (_, job) => job));
      const taken = await Promise.all(
        lists.flatMap((jobs) => Array.from({ length: 12 }, async () => (await jobs.shift()).value)),
      );
      expect(taken.filter((job) => job !== undefined).sort((a, b) => a - b)).toEqual(
        Array.from({ length: 30 }, (_, job) => job),
      );
      expect(taken.filter((job) => job === undefined)).toHaveLength(6);
    }));
});
