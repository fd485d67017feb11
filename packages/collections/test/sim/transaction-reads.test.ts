import type { World } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { map, space } from '../../src/index.ts';
import { inWorld, startNode } from '../support/cluster.ts';

const Shop = space('shop', { stock: map<number>('stock') });

/** Starts the only voter, and another member. */
async function startShops(world: World) {
  const [first, second] = [await startNode(world, 'first'), await startNode(world, 'second')];
  const leader = await first.collections.open(Shop);
  const follower = await second.collections.open(Shop, { consensus: { mayVote: false } });
  return { leader, follower, host: second.host };
}

/** Takes one lamp from the stock, with `transact` or `update`. Rejects if none is left. */
function sell(shop: Awaited<ReturnType<typeof startShops>>['follower'], write: string): Promise<unknown> {
  const sold = (left = 0): number => {
    if (left === 0) throw new Error('sold out');
    return left - 1;
  };
  return write === 'update'
    ? shop.stock.update('lamp', sold)
    : shop.transact(({ stock }) => stock.set('lamp', sold(stock.get('lamp'))));
}

it('a transaction without writes sees a write that another node has just had acknowledged', () =>
  inWorld({ seed: 1, network: { latencyMs: 25 } }, async (world) => {
    const { leader, follower } = await startShops(world);
    await leader.stock.set('lamp', 5);
    expect(follower.stock.get('lamp')).toBeUndefined();
    expect((await follower.transact(({ stock }) => stock.get('lamp'))).value).toBe(5);
  }));

it.each(['transact', 'update'])('%s throws the error of its function only for the current value', (write) =>
  inWorld({ seed: 1, network: { latencyMs: 25 } }, async (world) => {
    const { leader, follower } = await startShops(world);
    await leader.stock.set('lamp', 1);
    await sell(follower, write);
    await expect(sell(follower, write)).rejects.toThrow('sold out');
  }),
);

it('a transaction without writes runs at most twice beside a busy writer', () =>
  inWorld({ seed: 1, network: { latencyMs: 25 } }, async (world) => {
    const { leader, follower } = await startShops(world);
    const writing = (async () => {
      for (let count = 0; count < 200; count++)
        await Promise.all([leader.stock.set('lamp', count), world.sleep(5)]);
    })();
    let runs = 0;
    await follower.transact(({ stock }) => [runs++, stock.get('lamp')]);
    expect(runs).toBe(2);
    await writing;
  }));

it('transactions delete the entries of their process that are being added again after an outage', () =>
  inWorld({ seed: 1, network: { latencyMs: 25 } }, async (world) => {
    const { leader, follower, host } = await startShops(world);
    const keys = Array.from({ length: 200 }, (_, index) => `claim ${index}`);
    await Promise.all(keys.map((key) => follower.stock.set(key, 1, { whileAlive: true })));
    const cut = world.faults.isolate(host);
    await world.until(() => leader.stock.size === 0, { withinMs: 60_000 });
    cut.heal();
    await Promise.all(
      keys.map(async (key, index) => {
        await world.sleep(25 * index);
        await follower.transact(({ stock }) => {
          if (stock.has(key)) stock.delete(key);
        });
      }),
    );
    await world.sleep(5_000);
    expect([...leader.stock.keys()]).toEqual([]);
  }));

it.each(['transact', 'update'])(
  'calls of %s that wait for a key are all answered soon after it is sold out',
  (write) =>
    inWorld({ seed: 1, network: { latencyMs: 25 } }, async (world) => {
      const { leader, follower } = await startShops(world);
      await leader.stock.set('lamp', 20);
      await follower.fresh();
      const calls: Promise<unknown>[] = [];
      while (follower.stock.get('lamp') !== 0) {
        calls.push(sell(follower, write).catch(() => {}));
        await world.sleep(2);
      }
      const soldOutAtMs = world.now;
      await Promise.all(calls);
      expect(world.now - soldOutAtMs).toBeLessThan(300);
    }),
);

it('calls that write nothing are not overtaken by later calls of their node', () =>
  inWorld({ seed: 1, network: { latencyMs: 25 } }, async (world) => {
    const { follower } = await startShops(world);
    await Promise.all([
      follower.transact(({ stock }) => {
        if (stock.has('chair')) stock.delete('chair');
      }),
      follower.stock.set('chair', 1),
      expect(sell(follower, 'update')).rejects.toThrow('sold out'),
      follower.stock.set('lamp', 10),
    ]);
    expect([...follower.stock]).toEqual([
      ['chair', 1],
      ['lamp', 10],
    ]);
  }));

it('a transaction without writes that reads many entries sees an acknowledged write', () =>
  inWorld({ seed: 1, network: { latencyMs: 25 } }, async (world) => {
    const { leader, follower } = await startShops(world);
    await leader.stock.set('999', 5);
    const keys = Array.from({ length: 1_000 }, (_, index) => `${index}`);
    const { value } = await follower.transact(({ stock }) => keys.filter((key) => stock.has(key)));
    expect(value).toEqual(['999']);
  }));

it('a transaction that reads many entries is not overtaken by a later write of its node', () =>
  inWorld({ seed: 1, network: { latencyMs: 25 } }, async (world) => {
    const { follower } = await startShops(world);
    await Promise.all([
      follower.transact(({ stock }) => {
        for (let index = 0; index < 1_000; index++) if (stock.has(`${index}`)) stock.delete(`${index}`);
      }),
      follower.stock.set('0', 1),
    ]);
    expect(follower.stock.get('0')).toBe(1);
  }));

it('a function that makes an invalid call with outdated data runs again on the current data', () =>
  inWorld({ seed: 1, network: { latencyMs: 25 } }, async (world) => {
    const { leader, follower } = await startShops(world);
    await leader.stock.set('lamp', 5);
    await Promise.all([
      follower.transact(({ stock }) => stock.set('copy', stock.get('lamp') as number)),
      follower.stock.update('lamp', (count) => count as number),
    ]);
    expect(follower.stock.get('copy')).toBe(5);
  }));
