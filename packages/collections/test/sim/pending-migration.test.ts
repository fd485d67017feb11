import { memory } from '@mosaik/groups';
import type { World } from '@mosaik/testing';
import * as v from 'valibot';
import { expect, it } from 'vitest';
import { list, map, priorityQueue, set, space } from '../../src/index.ts';
import { inWorld, startNode } from '../support/cluster.ts';

const Counted = v.object({ count: v.number() });
const SECOND = { value: Counted, version: 2, migrate: (count: unknown) => ({ count }) };
const First = space('shop', {
  stock: map<number>('stock'),
  sales: list<number>('sales'),
  tasks: priorityQueue<number>('tasks'),
});
const Second = space('shop', {
  stock: map('stock', SECOND),
  sales: list('sales', SECOND),
  tasks: priorityQueue('tasks', SECOND),
});
const COUNTS = [{ count: 1 }, { count: 2 }];

/** Opens the second version beside a node with the first one. `migrate` closes that node's space, and waits for the migration. */
async function beforeMigration(world: World) {
  const old = await (await startNode(world, 'old')).collections.open(First);
  for (const count of [1, 2])
    await Promise.all([
      old.stock.set(`item ${count}`, count),
      old.sales.push(count),
      old.tasks.put(`task ${count}`, count, count),
    ]);
  const shop = await (await startNode(world, 'new')).collections.open(Second);
  await shop.fresh();
  const migrate = async (): Promise<void> => {
    await old.close();
    await shop.stock.set('new', { count: 0 });
  };
  return { shop, migrate };
}

it('iterations that begin before a migration return converted values after it', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { shop, migrate } = await beforeMigration(world);
    const iterations = [
      shop.stock.values(),
      shop.sales[Symbol.iterator](),
      shop.tasks.entries().map(({ value }) => value),
    ];
    const first = iterations.map((values) => values.next().value);
    await migrate();
    expect(iterations.map((values, index) => [first[index], values.next().value])).toEqual([
      COUNTS,
      COUNTS,
      COUNTS,
    ]);
  }));

it('values that were taken before a migration are converted when they are read after it', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { shop, migrate } = await beforeMigration(world);
    const swapped = await shop.sales.swap(0, 1);
    const [popped, taken] = [await shop.sales.pop(), await shop.tasks.takeMin({ count: 2 })];
    await migrate();
    expect([swapped.before, taken.entries.map(({ value }) => value)]).toEqual([COUNTS, COUNTS]);
    expect(popped.value).toEqual({ count: 1 });
  }));

it('a transaction that waits for a migration ends when its handle closes beside another one', () =>
  inWorld({ seed: 1 }, async (world) => {
    await (await startNode(world, 'old')).collections.open(First);
    const { collections } = await startNode(world, 'new');
    await collections.open(Second);
    const shop = await collections.open(Second);
    const written = shop.transact((tx) => void tx.stock.set('tea', { count: 1 }));
    const ended = expect(written).rejects.toMatchObject({ code: 'ERR_CLOSED' });
    await world.sleep(1_000);
    await shop.close();
    await ended;
  }));

it('transactions that compare values or read their own writes wait for a migration', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { shop, migrate } = await beforeMigration(world);
    const transactions = Promise.all([
      shop.transact(({ stock }) => stock.compareAndSet('item 1', { count: 1 }, { count: 5 })),
      shop.transact(({ stock }) => {
        stock.set('item 3', { count: 3 });
        return stock.get('item 3');
      }),
    ]);
    await world.sleep(1_000);
    await Promise.all([migrate(), transactions]);
    expect([shop.stock.get('item 1'), shop.stock.get('item 3')]).toEqual([{ count: 5 }, { count: 3 }]);
  }));

it('a transaction that empties a set in a loop waits for a migration', () =>
  inWorld({ seed: 1 }, async (world) => {
    const old = await (await startNode(world, 'old')).collections.open(
      space('users', { ids: set<number>('ids') }),
    );
    await old.ids.addAll([1, 2, 3]);
    const ids = set<number>('ids', { version: 2, migrate: (id) => id });
    const users = await (await startNode(world, 'new')).collections.open(space('users', { ids }));
    let rounds = 0;
    const emptied = users.transact((tx) => {
      while (tx.ids.size > 0 && ++rounds < 100) tx.ids.delete(tx.ids.values().next().value as number);
    });
    await Promise.all([old.close(), emptied]);
    expect(users.ids.size).toBe(0);
    expect(rounds).toBeLessThan(10);
  }));

it('a value that was taken before a migration is converted if the result arrives after it', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { collections } = await startNode(world, 'leader');
    const storage = memory();
    const old = await collections.open(First, { storage });
    await old.sales.push(1);
    const behind = await startNode(world, 'behind');
    const shop = await behind.collections.open(Second, { consensus: { mayVote: false } });
    await shop.fresh();
    const popped = shop.sales.pop();
    await world.until(() => old.sales.size === 0);
    const cut = world.faults.isolate(behind.host);
    await old.close();
    await (await collections.open(Second, { storage })).stock.set('new', { count: 0 });
    cut.heal();
    expect((await popped).value).toEqual({ count: 1 });
  }));

it('a deletion of a converted value of a set never enters a group that has the earlier version', () =>
  inWorld({ seed: 46 }, async (world) => {
    const old = await (await startNode(world, 'old')).collections.open(set<number>('ids'));
    await old.add(1);
    await world.sleep(100);
    const { collections, discovery } = await startNode(world, 'young', []);
    const young = await collections.open(set<number>('ids', { version: 2, migrate: (id) => Number(id) + 1 }));
    void discovery.dial('sim://old');
    for (let index = 0; index < 500; index++) {
      young.delete(1).catch(() => {});
      await world.sleep(1);
    }
    await world.sleep(10_000);
    expect([[...old], [...young]]).toEqual([[1], [2]]);
  }));
