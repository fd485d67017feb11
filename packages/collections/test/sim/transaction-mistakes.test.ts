import { expect, it } from 'vitest';
import { map, type Space, space } from '../../src/index.ts';
import { onNode } from '../support/cluster.ts';

const parts = { stock: map<number>('stock') };
const Shop = space('shop', parts);

const uses: Record<string, (shop: Space<typeof parts>) => unknown> = {
  get: ({ stock }) => stock.get('lamp'),
  size: ({ stock }) => stock.size,
  at: ({ stock }) => stock.at(),
  set: ({ stock }) => stock.set('lamp', 5).catch(() => {}),
  update: ({ stock }) => stock.update('lamp', () => 5).catch(() => {}),
  transact: (shop) => shop.transact(({ stock }) => stock.set('lamp', 5)).catch(() => {}),
};

it.each(Object.entries(uses))('a transaction that calls %s on the space itself has no effect', (_, use) =>
  onNode(async ({ collections }) => {
    const shop = await collections.open(Shop);
    const wrong = shop.transact(({ stock }) => {
      stock.set('desk', 1);
      use(shop);
    });
    await expect(wrong).rejects.toThrow('must use the collections of its transaction');
    await shop.transact(({ stock }) => stock.set('chair', 1));
    expect([...shop.stock.keys()]).toEqual(['chair']);
  }),
);

it('a transaction may read an earlier view of its space, and other collections', () =>
  onNode(async ({ collections }) => {
    const shop = await collections.open(Shop);
    const prices = await collections.open(map<number>('prices'));
    const before = shop.stock.at();
    expect(await shop.transact(() => before.size + prices.size)).toMatchObject({ value: 0 });
  }));

it('a generator function is refused as a transaction', () =>
  onNode(async ({ collections }) => {
    const shop = await collections.open(Shop);
    const wrong = shop.transact(function* ({ stock }) {
      yield stock.set('desk', 1);
    });
    await expect(wrong).rejects.toThrow('one that returns a generator');
  }));

it('a transaction that reads through another handle of its space has no effect', () =>
  onNode(async ({ collections }) => {
    const [shop, other] = [await collections.open(Shop), await collections.open(Shop)];
    const wrong = shop.transact(({ stock }) => stock.set('lamp', (other.stock.get('lamp') ?? 0) + 1));
    await expect(wrong).rejects.toThrow('must use the collections of its transaction');
    expect(shop.stock.size).toBe(0);
  }));
