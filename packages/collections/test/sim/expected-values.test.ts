import * as v from 'valibot';
import { expect, it } from 'vitest';
import { cell, list, map, priorityQueue, set, space } from '../../src/index.ts';
import { onNode } from '../support/cluster.ts';

/** Its output has another order of fields than the input below, and a default. */
const Order = v.object({ count: v.number(), at: v.date(), note: v.optional(v.string(), '') });
type Order = v.InferOutput<typeof Order>;
const written = { at: new Date(0), count: 1 } as Order;
const next: Order = { count: 2, at: new Date(1), note: '' };

it('compareAndSet of a map accepts the value that a read has returned through a schema, and no other', () =>
  onNode(async ({ collections }) => {
    const orders = await collections.open(map('orders', { value: Order }));
    await orders.set('a', written);
    const read = orders.get('a');
    expect(await orders.compareAndSet('a', next, next)).toMatchObject({ done: false });
    const racing = [orders.compareAndSet('a', read, next), orders.compareAndSet('a', read, next)];
    expect(await Promise.all(racing)).toMatchObject([{ done: true }, { done: false }]);
  }));

it('compareAndSet of a cell and of a priority queue accepts the value that a read has returned through a schema', () =>
  onNode(async ({ collections }) => {
    const last = await collections.open(cell('last', { value: Order }));
    await last.set(written);
    expect(await last.compareAndSet(last.get(), next)).toMatchObject({ done: true });
    const open = await collections.open(priorityQueue('open', { value: Order }));
    await open.put('a', 1, written);
    expect(await open.compareAndSet('a', open.get('a') as Order, next)).toMatchObject({ done: true });
  }));

it('compareAndSet sees an earlier write that this node has not applied yet', () =>
  onNode(async ({ collections }) => {
    const orders = await collections.open(map('orders', { value: Order }));
    await orders.set('a', written);
    const read = orders.get('a') as Order;
    const [, swapped] = await Promise.all([orders.set('a', read), orders.compareAndSet('a', read, next)]);
    expect(swapped.done).toBe(true);
  }));

it('compareAndSet of a map and of a cell works in a transaction', () =>
  onNode(async ({ collections }) => {
    const shop = await collections.open(
      space('shop', { stock: map<number>('stock'), total: cell<number>('total') }),
    );
    await Promise.all([shop.stock.set('lamp', 1), shop.total.set(1)]);
    await shop.transact(({ stock, total }) => {
      stock.compareAndSet('lamp', 1, 2);
      total.compareAndSet(1, 2);
    });
    expect([shop.stock.get('lamp'), shop.total.get()]).toEqual([2, 2]);
  }));

it('compareAndSet does not overwrite a write that was called after it', () =>
  onNode(async ({ collections }) => {
    const orders = await collections.open(map('orders', { value: Order }));
    await orders.set('a', written);
    await Promise.all([orders.compareAndSet('a', orders.get('a'), next), orders.set('a', written)]);
    expect(orders.get('a')).toMatchObject({ count: 1 });
  }));

it('a list finds the value that a read has returned through a schema', () =>
  onNode(async ({ collections }) => {
    const orders = await collections.open(list('orders', { value: Order }));
    await orders.push(written);
    expect([orders.indexOf(orders.get(0) as Order), orders.indexOf(next)]).toEqual([0, -1]);
  }));

it('a schema checks neither the bounds of a range nor the values of another set', () =>
  onNode(async ({ collections }) => {
    const users = await collections.open(
      map('users', { key: v.pipe(v.string(), v.email()), value: v.number() }),
    );
    await users.set('ann@example.org', 1);
    expect([...users.keys({ from: 'a', until: 'b' })]).toEqual(['ann@example.org']);
    const numbers = await collections.open(set('numbers', { value: v.number() }));
    await numbers.add(1);
    expect([numbers.union(new Set(['a'])), numbers.isSupersetOf(new Set(['a']))]).toEqual([
      new Set([1, 'a']),
      false,
    ]);
  }));
