import type { World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { map, space } from '../../src/index.ts';
import { inWorld, startNode } from '../support/cluster.ts';

const Shop = space('shop', { prices: map<number>('prices'), orders: map<string>('orders') });

/** Opens a shop whose leader keeps changing a price. Each order of the other node reads that price. */
async function openShop(world: World, changeEveryMs: number) {
  const [near, far] = [await startNode(world, 'near'), await startNode(world, 'far')];
  const { prices } = await near.collections.open(Shop);
  const shop = await far.collections.open(Shop, { consensus: { mayVote: false } });
  const state = { isChanging: true, attempts: 0 };
  void (async () => {
    for (; state.isChanging; await world.sleep(changeEveryMs)) await prices.set('tea', world.now);
  })();
  const order = (count: number, signal?: AbortSignal) =>
    Array.from({ length: count }, (_, index) =>
      shop.transact(
        (parts) => {
          state.attempts++;
          parts.orders.set(`order ${index}`, `${parts.prices.get('tea')}`.padEnd(500));
        },
        { signal },
      ),
    );
  return { shop, state, order };
}

describe('many transactions that read a changing entry', () => {
  it(
    'need few attempts, although their backlog takes longer than the time between changes',
    { tags: 'slow' },
    () =>
      inWorld({ seed: 1, network: { latencyMs: 2, bytesPerSecond: 1_000_000 } }, async (world) => {
        const { shop, state, order } = await openShop(world, 100);
        const orders = Promise.all(order(1_000));
        await world.until(() => shop.orders.size === 1_000, { withinMs: 5_000 });
        await orders;
        state.isChanging = false;
        expect(state.attempts).toBeLessThan(4_000);
      }),
  );

  it('need few round trips to a distant leader once the changes stop', () =>
    inWorld({ seed: 1, network: { latencyMs: 50 } }, async (world) => {
      const { state, order } = await openShop(world, 20);
      const orders = Promise.all(order(1_000));
      await world.until(() => state.attempts > 2_000);
      state.isChanging = false;
      const startMs = world.now;
      await orders;
      expect(world.now - startMs).toBeLessThan(1_200);
    }));

  it('end when they are aborted, and leave room for later ones', () =>
    inWorld({ seed: 1, network: { latencyMs: 50 } }, async (world) => {
      const { state, order } = await openShop(world, 20);
      const aborting = new AbortController();
      const aborted = Promise.allSettled(order(100, aborting.signal));
      const later = Promise.all(order(100));
      await world.until(() => state.attempts > 400);
      aborting.abort();
      for (const result of await aborted)
        expect(result).toMatchObject({ reason: { code: 'ERR_COMMAND_ABORTED' } });
      state.isChanging = false;
      expect(await later).toHaveLength(100);
    }));
});
