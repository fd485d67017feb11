import { describe, expect, it } from 'vitest';
import { list, map, priorityQueue, set, space } from '../../src/index.ts';
import { inWorld, onNode, startNode } from '../support/cluster.ts';

const Shop = space('shop', {
  stock: map<number>('stock'),
  orders: list<string>('orders'),
});

describe('a space', () => {
  it('changes several collections together, or none', () =>
    onNode(async ({ collections }) => {
      const shop = await collections.open(Shop);
      await shop.stock.set('lamp', 1);
      const changes = shop.orders.changes();
      const writer = shop.stock.entry('lamp')?.writer;
      const order = () =>
        shop.transact((tx) => {
          const left = tx.stock.get('lamp') ?? 0;
          if (left === 0) return false;
          tx.stock.set('lamp', left - 1);
          tx.orders.push('lamp');
          expect([tx.stock.get('lamp'), [...tx.orders]]).toEqual([left - 1, ['lamp']]);
          expect(tx.stock.entry('lamp')?.writer).toBe(writer);
          return true;
        });
      expect((await order()).value).toBe(true);
      expect((await order()).value).toBe(false);
      expect([shop.stock.get('lamp'), [...shop.orders]]).toEqual([0, ['lamp']]);
      expect((await changes.next()).value).toMatchObject({ type: 'insert', after: 'lamp' });
      const rejected = shop.transact((tx) => {
        tx.stock.set('lamp', 9);
        tx.orders.insert(7, 'nowhere');
      });
      await expect(rejected).rejects.toMatchObject({ reason: 'out-of-range', effect: 'notApplied' });
      expect(shop.stock.get('lamp')).toBe(0);
    }));

  it('that is opened as a reader has the reads of its collections, but not the writes', () =>
    onNode(async ({ collections }) => {
      const shop = await collections.open(Shop);
      const copy = await collections.open(Shop, { role: 'reader' });
      await shop.stock.set('lamp', 1);
      expect(copy.stock.get('lamp')).toBe(1);
      // @ts-expect-error: a reader cannot write.
      expect(copy.stock.set).toBeUndefined();
      // @ts-expect-error: a transaction could write.
      expect(copy.transact).toBeUndefined();
    }));

  it('refuses a collection that is of another kind on other nodes', () =>
    inWorld({ seed: 3 }, async (world) => {
      const [a, b] = [await startNode(world, 'a'), await startNode(world, 'b')];
      await a.collections.open(Shop);
      await expect(
        b.collections.open(space('shop', { orders: map('orders', { maxEntries: 5 }) })),
      ).rejects.toThrow(
        '"orders" must be a list, as on other nodes, got map. Use the same kind on all nodes',
      );
      // Both are stored in the same way.
      await expect(b.collections.open(space('shop', { stock: set('stock') }))).rejects.toThrow(
        '"stock" must be a map, as on other nodes, got set',
      );
    }));

  it('creates handles only for the collections that are used', () =>
    onNode(async ({ collections }) => {
      const used: string[] = [];
      const names = Array.from({ length: 1_000 }, (_, index) => `map${index}`);
      const parts = names.map((name) => {
        const { kind, ...definition } = map<number>(name);
        const reads: typeof kind.reads = (source) => {
          used.push(name);
          return kind.reads(source);
        };
        return [name, { ...definition, kind: { ...kind, reads } }] as const;
      });
      const many = await collections.open(space('many', Object.fromEntries(parts)));
      expect(Object.keys(many)).toEqual(expect.arrayContaining(names));
      await many.transact(({ map7 }) => map7?.set('a', 1));
      expect([many['map7']?.get('a'), many['map7']?.size]).toEqual([1, 1]);
      expect(used).toEqual(['map7', 'map7']);
    }));

  it('loses no update and sells nothing twice when all nodes write at once', () =>
    inWorld({ seed: 2 }, async (world) => {
      const nodes = [await startNode(world, 'a'), await startNode(world, 'b'), await startNode(world, 'c')];
      const shops = await Promise.all(nodes.map(({ collections }) => collections.open(Shop)));
      await shops[0]!.stock.set('lamp', 20);
      const buy = async (index: number): Promise<number> => {
        let bought = 0;
        for (let attempt = 0; attempt < 10; attempt++) {
          await shops[index]!.fresh();
          const { value } = await shops[index]!.transact((tx) => {
            const left = tx.stock.get('lamp') ?? 0;
            if (left === 0) return 0;
            tx.stock.set('lamp', left - 1);
            tx.orders.push(`n${index}`);
            return 1;
          });
          bought += value;
        }
        return bought;
      };
      const bought = await Promise.all([buy(0), buy(1), buy(2)]);
      expect(bought.reduce((sum, own) => sum + own)).toBe(20);
      await shops[0]!.fresh();
      expect([shops[0]!.stock.get('lamp'), shops[0]!.orders.size]).toEqual([0, 20]);
    }));

  it('runs a transaction again only when something that it has read has changed', () =>
    onNode(async ({ collections }) => {
      const counts = await collections.open(
        space('counts', { map: map<number>('map'), set: set('set'), queue: priorityQueue('queue') }),
      );
      let runs = 0;
      const read = (key: string) =>
        counts.transact((tx) => {
          runs++;
          tx.map.set('sum', (tx.map.get(key) ?? 0) + tx.set.size + tx.queue.size);
        });
      const [other, sum] = [counts.map.set('other', 1), read('n')];
      await Promise.all([other, sum]);
      expect(runs).toBe(1);
      await Promise.all([counts.set.add('x'), read('n')]);
      expect(runs).toBe(3);
      expect(counts.map.get('sum')).toBe(1);
    }));

  it('refuses a function that waits, and writes after its end', () =>
    onNode(async ({ collections }) => {
      const shop = await collections.open(Shop);
      await expect(shop.transact(async () => {})).rejects.toMatchObject({ code: 'ERR_INVALID_ARGUMENT' });
      await expect(
        shop.transact((tx) => {
          tx.stock.set('x', (() => 1) as never);
        }),
      ).rejects.toMatchObject({ code: 'ERR_VALUE_REFUSED' });
      expect(shop.stock.size).toBe(0);
    }));

  it('holds thousands of collections in one group', () =>
    onNode(async ({ collections }) => {
      const parts = Object.fromEntries(
        Array.from({ length: 3_000 }, (_, room) => [`room${room}`, list<string>(`room${room}`)]),
      );
      const rooms = await collections.open(space('rooms', parts));
      await rooms['room2999']!.push('hello');
      expect([rooms['room2999']!.first(), rooms['room0']!.size]).toEqual(['hello', 0]);
    }));
});
