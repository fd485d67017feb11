import { inspect } from 'node:util';
import { decodeCbor, encodeCbor } from '@mosaik/primitives';
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { cell, leader, list, lock, map, priorityQueue, set, space } from '../../src/index.ts';
import { inWorld, onNode, startNode } from '../support/cluster.ts';

const early = { waitForState: false } as const;

describe('a handle that was opened with waitForState: false', () => {
  it('writes once the collection exists', () =>
    onNode(async ({ collections }) => {
      const map1 = await collections.open(map<number>('m1'), early);
      expect((await map1.set('a', 1)).done).toBe(true);
      const map2 = await collections.open(map<number>('m2'), early);
      expect((await map2.update('a', (n = 0) => n + 1)).value).toBe(1);
      expect((await (await collections.open(set('s'), early)).add('a')).added).toBe(true);
      expect((await (await collections.open(list('l'), early)).push('a')).index).toBe(0);
      await using held = await (await collections.open(lock('k'), early)).acquire();
      expect(held.token).toBeGreaterThan(0);
      const shop = await collections.open(space('shop', { stock: map<number>('stock') }), early);
      expect((await shop.transact(({ stock }) => stock.get('lamp') ?? 'none')).value).toBe('none');
    }));

  it('reports why it was closed when its definition does not fit the collection', () =>
    inWorld({ seed: 16 }, async (world) => {
      const { collections } = await startNode(world, 'node');
      await collections.open(map('m', { maxEntries: 5 }));
      const other = await collections.open(map('m', { maxEntries: 6 }), early);
      const isClosed = (): boolean => {
        try {
          return other.size < 0;
        } catch {
          return true;
        }
      };
      await world.until(isClosed, { withinMs: 1_000 });
      await expect(other.set('a', 1)).rejects.toThrow('the collection is closed: maxEntries must be 5');
    }));
});

describe('the metrics of a node', () => {
  it('have the size of each collection', () =>
    inWorld({ seed: 18 }, async (world) => {
      const { collections, transport } = await startNode(world, 'node');
      const scores = await collections.open(map<number>('scores'));
      await scores.set('ann', 1);
      await world.sleep(2_000);
      const { 'mosaik.collections.entries': entries, 'mosaik.collections.bytes': bytes } =
        transport.metrics.snapshot();
      const labels = { collection: 'scores' };
      expect([entries, bytes]).toMatchObject([
        [{ value: 1, labels }],
        [{ value: scores.stats.bytes, labels }],
      ]);
    }));

  it('replace the series of a closed collection when a metric is full', () =>
    inWorld({ seed: 18 }, async (world) => {
      const { collections, transport } = await startNode(world, 'node');
      await collections.open(map('open'));
      await (await collections.open(map('closed'))).close();
      const gauge = transport.metrics.gauge('mosaik.collections.entries', {
        description: 'Entries of a collection or space',
      });
      for (let index = 0; index < 2_000; index++) gauge.set(1, { other: index });
      const series = transport.metrics.snapshot()['mosaik.collections.entries'];
      expect(series?.flatMap(({ labels }) => labels['collection'] ?? [])).toEqual(['open']);
    }));
});

describe('a definition', () => {
  it('identifies its collection by the key, the name and the kind only, in the same way in all releases', () =>
    onNode(async ({ collections }) => {
      const idOf = async (definition: ReturnType<typeof map>, key = 'secret'): Promise<string> => {
        await using opened = await collections.open(definition, { key });
        return opened.id;
      };
      const text = { name: 'text', encode: (value: unknown) => encodeCbor(`${value}`), decode: decodeCbor };
      const id = await idOf(map('scores'));
      expect(id).toBe('e7c43ec84dea91aaae67cb6b6eca4f193dece7857e16787aaa2ae5b00b8597f0');
      expect(await idOf(map('scores', { value: v.number(), key: v.string() }))).toBe(id);
      expect(await idOf(map('scores', { codec: text, maxEntries: 5, version: 2 }))).toBe(id);
      expect(await idOf(map('scores', { version: 3, migrate: (value, _from) => value }))).toBe(id);
      expect(await idOf(map('points'))).not.toBe(id);
      expect(await idOf(map('scores'), 'another secret')).not.toBe(id);
    }));

  it('cannot have the name of another kind that is open, except for a lock', () =>
    onNode(async ({ collections }) => {
      await collections.open(map('stock'));
      await collections.open(lock('stock'));
      await expect(collections.open(list('stock'))).rejects.toThrow(
        'name must differ from that of the open map, got stock. Rename the list or the map',
      );
      await collections.open(list('stock'), { key: 'another' });
    }));
});

describe('reads and writes', () => {
  it('reject options that do not exist, with a suggestion', () =>
    onNode(async ({ collections }) => {
      const scores = await collections.open(map<number>('scores'));
      const jobs = await collections.open(priorityQueue<string>('jobs'));
      const messages = await collections.open(list<string>('messages'));
      const online = await collections.open(set('online'));
      await jobs.put('a', 1, 'a');
      const wrong = (options: object): never => options as never;
      await expect(collections.open(map('m'), wrong({ founders: 1 }))).rejects.toThrow(
        'Did you mean consensus: { founders }?',
      );
      const calls: Record<string, () => unknown> = {
        prefix: () => scores.entries(wrong({ prefx: 'a' })),
        reverse: () => jobs.entries(wrong({ revers: true })),
        until: () => jobs.deleteRange(wrong({ untill: 0 })),
        count: () => jobs.takeMin(wrong({ cont: 2 })),
        ifAbsent: () => scores.set('a', 1, wrong({ ifabsent: true })),
        ifVersion: () => messages.insert(0, 'a', wrong({ ifversion: scores.version })),
        whileAlive: () => online.add('a', wrong({ whileAlife: true })),
        forMs: () => jobs.put('b', 1, 'b', wrong({ forMS: 5 })),
        signal: () => scores.fresh(wrong({ singal: undefined, signl: 1 })),
      };
      for (const [option, call] of Object.entries(calls))
        await expect((async () => await call())()).rejects.toThrow(`Did you mean ${option}?`);
      expect([scores.size, jobs.size, messages.size, online.size]).toEqual([0, 1, 0, 0]);
    }));
});

describe('waiting for changes', () => {
  it('ends at once if the collection has changed since the given version', () =>
    onNode(async ({ collections }) => {
      const jobs = await collections.open(list<string>('jobs'));
      // Both writes are applied before the first one resolves.
      const [{ value, version }] = await Promise.all([jobs.shift(), jobs.push('late')]);
      expect(value).toBeUndefined();
      await jobs.when().changed(version);
      const next = jobs.when().changed(jobs.version);
      expect(next.isMet).toBe(false);
      await jobs.shift();
      expect(next.isMet).toBe(true);
    }));
});

describe('the signal of open()', () => {
  it('closes the handle when it is aborted later', () =>
    onNode(async ({ collections }) => {
      const [end, other] = [new AbortController(), await collections.open(map('m'))];
      const scores = await collections.open(map('m'), { signal: end.signal });
      await scores.set('a', 1, { whileAlive: true });
      const deleted = other.when().changed();
      end.abort();
      await expect(scores.set('a', 2)).rejects.toThrow('is closed: the signal of open() was aborted');
      await deleted.wait();
      expect(other.size).toBe(0);
    }));

  it('does not close the handle when it is a timeout', () =>
    onNode(async ({ collections }) => {
      const limit = new AbortController();
      const winner = await collections.open(cell('winner'), { signal: limit.signal });
      // The reason of AbortSignal.timeout().
      limit.abort(new DOMException('too late', 'TimeoutError'));
      expect((await winner.set('ann')).done).toBe(true);
      expect(winner.size).toBe(1);
    }));
});

describe('a closed handle', () => {
  it('does not block the process if a loop ignores its errors', () =>
    onNode(async ({ collections, transport }) => {
      const scores = await collections.open(map<number>('scores'));
      const nightly = await collections.open(leader('nightly'));
      await Promise.all([scores.close(), nightly.close()]);
      const calls: (() => Promise<unknown>)[] = [
        () => scores.set('ann', 1),
        () => scores.fresh(),
        () => scores.when().changed().wait(),
        () => scores.when().online().wait(),
        () => scores.changes().next(),
        () => nightly.whileLeading(() => {}),
      ];
      for (const call of calls) {
        let hasFired = false;
        transport.runtime.setTimer(20, () => {
          hasFired = true;
        });
        for (let count = 0; count < 1_000 && !hasFired; count++) await call().catch(() => {});
        expect(hasFired, String(call)).toBe(true);
      }
    }));

  it('refuses reads and writes, while another handle works', () =>
    onNode(async ({ collections }) => {
      const [first, second] = [await collections.open(map('m')), await collections.open(map('m'))];
      await first.set('a', 1);
      const view = first.at();
      await first.close();
      const closed = expect.objectContaining({ code: 'ERR_CLOSED' });
      expect(() => first.get('a')).toThrow(closed);
      expect(() => first.size).toThrow(closed);
      expect(() => first.at()).toThrow(closed);
      await expect(first.set('a', 2)).rejects.toEqual(closed);
      expect([view.get('a'), second.get('a')]).toEqual([1, 1]);
      expect([first.why().code, second.why().code]).toEqual(['closed', 'ok']);
    }));
});

describe('update', () => {
  it('refuses a function that returns nothing, and deletes if it returns its second argument', () =>
    onNode(async ({ collections }) => {
      const items = await collections.open(map<{ n: number }>('items'));
      await items.set('a', { n: 1 });
      const changesInPlace = items.update(
        'a',
        // @ts-expect-error: the function does not return the new value.
        (item) => {
          if (item !== undefined) item.n = 5;
        },
      );
      await expect(changesInPlace).rejects.toThrow('change must return the new value');
      expect(items.get('a')).toEqual({ n: 1 });
      expect((await items.update('a', (_, remove) => remove)).value).toBeUndefined();
      expect(items.has('a')).toBe(false);
    }));
});

describe('why()', () => {
  it('names peers that use the name for another kind of collection', () =>
    inWorld({ seed: 15 }, async (world) => {
      const [a, b] = [await startNode(world, 'a'), await startNode(world, 'b')];
      const one = await a.collections.open(map('things'));
      await b.collections.open(set('things'));
      await world.until(() => one.why().code === 'otherKind', { withinMs: 10_000 });
      expect(one.why().text).toContain('"things" as a map');
      expect(one.why().text).toContain('as a set');
    }));
});

describe('messages', () => {
  it('name the argument at fault and the method to use', () =>
    onNode(async ({ collections }) => {
      const plan = await collections.open(cell<string | undefined>('plan'));
      await expect(plan.set(undefined)).rejects.toThrow('Use clear');
      const jobs = await collections.open(priorityQueue('jobs'));
      await expect(jobs.put('a', Number.NaN, 1)).rejects.toThrow('priority must be');
      await expect(collections.open('jobs' as never)).rejects.toThrow('must be a collection, such as map');
      expect(() => map(undefined as never)).toThrow('name must have');
      expect(() => list('a', { whenFull: 'evictMin' as never })).toThrow('must be reject or dropFirst');
      const opened = collections.open(map('a'), { role: 'observer' as never });
      await expect(opened).rejects.toThrow('role must be writer or reader');
      const small = await collections.open(map('small', { maxBytes: 9 }));
      await expect(small.set('a', 'too long')).rejects.toThrow('can hold 9 bytes (maxBytes)');
      const squares = await collections.open(map<number, number>('squares'));
      await squares.set(2, 4);
      expect(() => squares.get(Number.NaN)).toThrow('key must be');
    }));

  it('show the values of results in console.log', () =>
    onNode(async ({ collections }) => {
      const names = await collections.open(list('names'));
      await names.push('ann');
      expect(inspect(await names.pop())).toContain("value: 'ann'");
    }));
});

describe('a collection that is opened with mustExist', () => {
  it('is written by a node that has no vote, and whose crash changes nothing', () =>
    inWorld({ seed: 17 }, async (world) => {
      const scores = await (await startNode(world, 'program')).collections.open(map<number>('scores'));
      const tool = await startNode(world, 'tool');
      const opened = await tool.collections.open(map<number>('scores'), { mustExist: true });
      expect((await opened.set('ann', 1)).done).toBe(true);
      await world.sleep(5_000);
      tool.host.crash({ mode: 'powerLoss' });
      await world.sleep(10_000);
      expect((await scores.set('bob', 2)).done).toBe(true);
      expect([...scores]).toEqual([
        ['ann', 1],
        ['bob', 2],
      ]);
    }));
});
