import { memory } from '@mosaik/groups';
import { setLogSink } from '@mosaik/primitives';
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { list, map, set, space, ValueRefusedError } from '../../src/index.ts';
import { inWorld, type Node, startNode } from '../support/cluster.ts';

const Old = map<string>('users');
const User = v.object({ name: v.string(), isAdmin: v.boolean() });
const New = map('users', {
  value: User,
  version: 2,
  migrate: (name) => ({ name, isAdmin: name === 'ann' }),
});
const [ann, bob] = [
  { name: 'ann', isAdmin: true },
  { name: 'bob', isAdmin: false },
];

describe('a new version of a definition', () => {
  it('converts the stored values when the last node has it, and can be read before', () =>
    inWorld({ seed: 41 }, async (world) => {
      const [a, b] = [await startNode(world, 'a'), await startNode(world, 'b')];
      const old = await a.collections.open(Old);
      await old.set('ann', 'ann');
      const now = await b.collections.open(New);
      expect([now.get('ann'), now.at().get('ann')]).toEqual([ann, ann]);
      const changes = now.changes();
      const writing = now.set('cleo', { name: 'cleo', isAdmin: true });
      await old.set('bob', 'bob');
      expect((await changes.next()).value).toMatchObject({ key: 'bob', after: bob });
      expect([old.get('bob'), now.has('cleo')]).toEqual(['bob', false]);

      await a.collections.close();
      const again = await a.collections.open(New);
      const { version } = await writing;
      await again.when().reaches(version);
      expect([...again.values()]).toEqual([ann, bob, { name: 'cleo', isAdmin: true }]);
      expect((await again.compareAndSet('bob', bob, ann)).done).toBe(true);
      await again.close();
      await expect(a.collections.open(Old)).rejects.toMatchObject({ code: 'ERR_INVALID_ARGUMENT' });
    }));

  it('reports once that writes wait for a process with the earlier version', () =>
    inWorld({ seed: 41 }, async (world) => {
      const alerts: string[] = [];
      setLogSink(({ message }) => void alerts.push(message));
      const old = await (await startNode(world, 'old')).collections.open(Old);
      const users = await (await startNode(world, 'new')).collections.open(New);
      await world.sleep(20_000);
      expect([users.why().code, alerts]).toEqual(['ok', []]);
      const writes = [users.set('ann', ann), users.set('bob', bob)];
      await world.sleep(20_000);
      expect(users.why().code).toBe('version');
      expect(alerts).toEqual([
        expect.stringMatching(
          /"users" wait .* version 2 of the definition: [0-9a-f]+\. Remedy: upgrade or close/,
        ),
      ]);
      await old.close();
      await Promise.all(writes);
      expect(users.why().code).toBe('ok');
    }));

  it('converts step by step', () =>
    inWorld({ seed: 42 }, async (world) => {
      const { collections } = await startNode(world, 'a');
      const versions = [1, 2, 3].map((version) =>
        list<string>('steps', { version, migrate: (value, from) => `${value}, ${from + 1}` }),
      );
      const storage = memory();
      for (const [index, Steps] of versions.entries()) {
        await using steps = await collections.open(Steps, { storage });
        await steps.push(`new ${index + 1}`);
      }
      await using steps = await collections.open(versions[2]!, { storage });
      expect([...steps]).toEqual(['new 1, 2, 3', 'new 2, 3', 'new 3']);
    }));

  it('waits for entries that cannot be converted, which can be deleted meanwhile', () =>
    inWorld({ seed: 43 }, async (world) => {
      const { collections } = await startNode(world, 'a');
      const storage = memory();
      const old = await collections.open(map<number | string>('prices'), { storage });
      await old.setAll([
        ['apple', 1],
        ['lamp', 'sold out'],
        ['pear', 2],
      ]);
      await old.close();
      const migrate = (price: unknown) => {
        if (typeof price !== 'number') throw new TypeError(`${price} is not a price`);
        return { cents: 100 * price };
      };
      const prices = await collections.open(map('prices', { version: 2, migrate }), { storage });
      await world.until(() => prices.why().code === 'migration');
      expect(prices.why().text).toContain('the value of the key "lamp" cannot be converted from version 1');
      expect(prices.get('apple')).toEqual({ cents: 100 });
      expect(() => prices.get('lamp')).toThrow(ValueRefusedError);
      expect(() => prices.get('lamp')).toThrow('the key "lamp" of "prices": ');
      expect([...prices.keys()]).toEqual(['apple', 'lamp', 'pear']);
      expect([...prices.entries({ from: 'm' })]).toEqual([['pear', { cents: 200 }]]);
      for (const iterate of [() => [...prices], () => [...prices.values()]]) {
        expect(iterate).toThrow(ValueRefusedError);
        expect(iterate).toThrow(
          'the key "lamp" of "prices": a stored value cannot be read: sold out is not a price. Read the other entries with keys() and get()',
        );
      }
      const written = prices.set('plum', { cents: 5 });
      expect((await prices.delete('lamp')).done).toBe(true);
      await written;
      expect([...prices.values()]).toEqual([{ cents: 100 }, { cents: 200 }, { cents: 5 }]);
    }));

  it('converts the values of a set, whose leases continue', () =>
    inWorld({ seed: 45 }, async (world) => {
      const [a, b] = [await startNode(world, 'a'), await startNode(world, 'b')];
      const old = await a.collections.open(set('online'));
      await old.add('cleo', { forMs: 60_000 });
      await old.add('ann');
      const Online = set<{ name: string }>('online', { version: 2, migrate: (name) => ({ name }) });
      const online = await b.collections.open(Online);
      expect([[...online], online.has({ name: 'ann' }), online.has({ name: 'bob' })]).toEqual([
        [{ name: 'ann' }, { name: 'cleo' }],
        true,
        false,
      ]);
      const changes = online.changes();
      await old.add('bob');
      expect((await changes.next()).value).toMatchObject({ type: 'add', value: { name: 'bob' } });
      const deleted = online.delete({ name: 'ann' });
      await a.collections.close();
      expect((await deleted).deleted).toBe(true);
      expect(online.size).toBe(2);
      await world.until(() => online.size === 1, { withinMs: 70_000 });
      expect([...online]).toEqual([{ name: 'bob' }]);
    }));

  it('converts a set once for all reads until it changes, while nodes have the earlier version', () =>
    inWorld({ seed: 45 }, async (world) => {
      const [a, b] = [await startNode(world, 'a'), await startNode(world, 'b')];
      const old = await a.collections.open(set('online'));
      await old.addAll(['ann', 'bob']);
      let conversions = 0;
      const migrate = (name: unknown): string => {
        conversions++;
        return `${name}!`;
      };
      const online = await b.collections.open(set('online', { version: 2, migrate }));
      expect([online.size, online.has('ann!'), online.has('bob!'), conversions]).toEqual([2, true, true, 2]);
      await online.when().reaches((await old.delete('ann')).version);
      expect([...online]).toEqual(['bob!']);
    }));

  it('reports a value of a set that migrate cannot convert', () =>
    inWorld({ seed: 46 }, async (world) => {
      const [a, b] = [await startNode(world, 'a'), await startNode(world, 'b')];
      const old = await a.collections.open(set('online'));
      await old.add('ann');
      const migrate = (name: unknown) => {
        throw new TypeError(`${name} has no id`);
      };
      const online = await b.collections.open(set('online', { version: 2, migrate }));
      expect(() => [...online]).toThrow(ValueRefusedError);
      expect(() => online.has('bob')).toThrow(
        'the key "ann" cannot be converted from version 1: ann has no id',
      );
      const changes = online.changes();
      await old.add('bob');
      expect((await changes.next()).value).toMatchObject({
        type: 'invalid',
        error: { code: 'ERR_VALUE_REFUSED' },
      });
    }));

  it.each(['delete', 'deleteAll', 'clear'] as const)(
    'continues after %s has removed a value of a set that migrate cannot convert',
    (method) =>
      inWorld({ seed: 47 }, async (world) => {
        const { collections } = await startNode(world, 'a');
        const storage = memory();
        const old = await collections.open(set('online'), { storage });
        await old.addAll(['', 'ann', 'bob']);
        await old.close();
        const migrate = (name: unknown): string => {
          if (name === '') throw new TypeError('a name is missing');
          return `@${name}`;
        };
        const online = await collections.open(set('online', { version: 2, migrate }), { storage });
        await world.until(() => online.why().code === 'migration');
        // Only the converted set can tell whether it contains these values.
        const waiting = [online.delete('@ann'), online.delete('bob')];
        await (method === 'delete'
          ? online.delete('')
          : method === 'clear'
            ? online.clear()
            : online.deleteAll(['']));
        const deleted = (await Promise.all(waiting)).map((result) => result.deleted);
        expect(deleted).toEqual([method !== 'clear', false]);
        expect([...online]).toEqual(method === 'clear' ? [] : ['@bob']);
      }),
  );

  it('converts the collections of a space together', () =>
    inWorld({ seed: 44 }, async (world) => {
      const [a, b] = [await startNode(world, 'a'), await startNode(world, 'b')];
      const [stock, orders] = [map<number>('stock'), list<string>('orders')];
      const old = await a.collections.open(space('shop', { stock, orders }));
      await old.transact((tx) => {
        tx.stock.set('lamp', 3);
        tx.orders.push('lamp');
      });
      const Stock = map<{ count: number }>('stock', { version: 2, migrate: (count) => ({ count }) });
      expect(() => space('shop', { stock: Stock, orders })).toThrow('must have the same version');
      const Shop = space('shop', { stock: Stock, orders: list<string>('orders', { version: 2 }) });
      const shop = await b.collections.open(Shop);
      expect(shop.stock.get('lamp')).toEqual({ count: 3 });
      const ordered = shop.transact((tx) => {
        tx.stock.set('lamp', { count: (tx.stock.get('lamp')?.count ?? 0) - 1 });
      });
      await old.stock.set('lamp', 2);
      await a.collections.close();
      await ordered;
      expect([shop.stock.get('lamp'), [...shop.orders]]).toEqual([{ count: 1 }, ['lamp']]);
    }));
});

it('a new part of a space does not raise the version of the other parts before their migration', () =>
  inWorld({ seed: 44 }, async (world) => {
    const [a, b, c] = [await startNode(world, 'a'), await startNode(world, 'b'), await startNode(world, 'c')];
    const OldShop = space('shop', { users: Old });
    await (await a.collections.open(OldShop)).users.set('ann', 'ann');
    await b.collections.open(space('shop', { users: New, orders: list<string>('orders', { version: 2 }) }));
    expect((await c.collections.open(OldShop)).users.get('ann')).toBe('ann');
  }));

it('a member that misses the switch never shows an empty collection while it restores a snapshot', () =>
  inWorld({ seed: 45 }, async (world) => {
    const nodes = [await startNode(world, 'a'), await startNode(world, 'b'), await startNode(world, 'c')];
    const [a, b, c] = nodes as [Node, Node, Node];
    const old = await a.collections.open(Old);
    await old.setAll(Array.from({ length: 5_000 }, (_, index) => [`user ${index}`, 'x'.repeat(100)]));
    const users = await b.collections.open(New);
    const reader = await c.collections.open(New, { role: 'reader' });
    const lagging = await (await startNode(world, 'd')).collections.open(New);
    await world.until(() => users.stats.group.voters.length === 3);
    const sizes = new Set<number>();
    const cut = world.faults.isolate(c.host);
    await a.collections.close();
    const { version } = await lagging.set('ann', ann);
    await world.sleep(30_000);
    cut.heal();
    await world.until(() => sizes.add(reader.size) && reader.when().reaches(version).isMet, {
      withinMs: 120_000,
    });
    expect([...sizes]).toEqual([5_000, 5_001]);
  }));

it('a write with converted values never enters a group that has the earlier version', () =>
  inWorld({ seed: 46 }, async (world) => {
    const old = await (await startNode(world, 'old')).collections.open(Old);
    await old.set('ann', 'ann');
    await world.sleep(100);
    const { collections, discovery } = await startNode(world, 'young', []);
    const young = await collections.open(New);
    void discovery.dial('sim://old');
    for (let index = 0; index < 2_000; index++) {
      young.set(`user ${index}`, bob).catch(() => {});
      await world.sleep(1);
    }
    await world.sleep(10_000);
    expect([young.get('ann'), [...old.keys()]]).toEqual([ann, ['ann']]);
  }));
