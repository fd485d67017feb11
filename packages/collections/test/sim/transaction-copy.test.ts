import { expect, it } from 'vitest';
import { map, priorityQueue, space } from '../../src/index.ts';
import { inWorld, onNode, startNode } from '../support/cluster.ts';

it('a transaction takes the entry of a priority queue that it has seen as the first one', () =>
  onNode(async ({ collections }) => {
    const work = await collections.open(space('work', { tasks: priorityQueue<string>('tasks') }));
    const { value: seen } = await work.transact(({ tasks }) => {
      for (const key of ['b', 'a']) tasks.put(key, 1, key);
      const first = tasks.min()?.value;
      tasks.takeMin();
      return first;
    });
    expect([seen, work.tasks.min()?.value].sort()).toEqual(['a', 'b']);
  }));

it.each(['update', 'set'])(
  'a transaction that has read its own %s runs again if a full map has room by then',
  (write) =>
    onNode(async ({ collections }) => {
      const shop = await collections.open(space('shop', { stock: map<number>('stock', { maxEntries: 1 }) }));
      await shop.stock.set('desk', 1);
      await Promise.all([
        shop.stock.delete('desk'),
        shop.transact(({ stock }) => {
          // The private copy applies a plain put only when a read needs it.
          if (write === 'set') stock.set('lamp', 1);
          else stock.update('lamp', () => 1);
          stock.update('lamp', (count = 0) => count + 1);
        }),
      ]);
      expect(shop.stock.get('lamp')).toBe(2);
    }),
);

it('the version of an entry that a transaction has written does not cover later writes', () =>
  onNode(async ({ collections }) => {
    const shop = await collections.open(space('shop', { stock: map<number>('stock') }));
    const { value: ifVersion } = await shop.transact(({ stock }) => {
      for (const key of ['desk', 'chair', 'lamp']) stock.set(key, 1);
      return stock.entry('lamp')?.version;
    });
    await shop.stock.set('lamp', 2);
    await expect(shop.stock.set('lamp', 3, { ifVersion })).rejects.toMatchObject({ reason: 'conflict' });
  }));

it('a transaction that compares an entry after takeMin runs again if another entry has become the first', () =>
  onNode(async ({ collections }) => {
    const work = await collections.open(space('work', { tasks: priorityQueue<string>('tasks') }));
    await work.tasks.put('later', 5, 'old');
    await Promise.all([
      work.tasks.put('urgent', 1, 'new'),
      work.transact(({ tasks }) => {
        tasks.takeMin();
        tasks.compareAndSet('later', 'old', 'new');
      }),
    ]);
    expect(work.tasks.get('later')).toBe('new');
  }));

it('a transaction whose write is rejected does not run again for changes that it has not read', () =>
  onNode(async ({ collections }) => {
    const shop = await collections.open(space('shop', { stock: map<number>('stock', { maxEntries: 1 }) }));
    await shop.stock.set('desk', 1);
    let runs = 0;
    const changed = shop.stock.set('desk', 2);
    const full = shop.transact(({ stock }) => {
      runs++;
      stock.compareAndSet('lamp', undefined, 1);
    });
    await Promise.all([changed, expect(full).rejects.toMatchObject({ reason: 'full' })]);
    expect(runs).toBe(1);
  }));

it('a transaction that has read its own write runs again if the limit of a full map is raised by then', () =>
  inWorld({ seed: 1 }, async (world) => {
    const sized = (version: number) =>
      space('shop', { stock: map<number>('stock', { maxEntries: version, version }) });
    const { collections } = await startNode(world, 'a');
    await (await collections.open(sized(1))).stock.set('desk', 1);
    const behind = await startNode(world, 'b');
    const shop = await behind.collections.open(sized(1), { consensus: { mayVote: false } });
    await shop.fresh();
    const cut = world.faults.isolate(behind.host);
    await collections.open(sized(2));
    const written = shop.transact(({ stock }) => {
      stock.set('lamp', 1);
      stock.update('lamp', (count = 0) => count + 1);
    });
    cut.heal();
    await written;
    expect(shop.stock.get('lamp')).toBe(2);
  }));

it('a transaction that has read its own write is rejected if the map stays full', () =>
  onNode(async ({ collections }) => {
    const shop = await collections.open(space('shop', { stock: map<number>('stock', { maxEntries: 1 }) }));
    await shop.stock.set('desk', 1);
    const written = shop.transact(({ stock }) => {
      stock.set('lamp', 1);
      return stock.get('lamp');
    });
    await expect(written).rejects.toMatchObject({ reason: 'full', effect: 'notApplied' });
  }));
