import { createCondition, setLogSink } from '@mosaik/primitives';
import { describe, expect, it, vi } from 'vitest';
import { lock, map, once, space } from '../../src/index.ts';
import { CollectionsReplica } from '../../src/replica/replica.ts';
import type { GroupState } from '../../src/state/group-state.ts';
import { positionOf, versionOf } from '../../src/version.ts';
import { inWorld, onNode, startNode } from '../support/cluster.ts';

const Shop = space('shop', {
  stock: map<number>('stock'),
  prices: map<number>('prices'),
  owner: once<string>('owner'),
  door: lock('door'),
});

function partsOf<Part>(count: number, define: (name: string) => Part): Record<string, Part> {
  return Object.fromEntries(
    Array.from({ length: count }, (_, index) => [`part${index}`, define(`part${index}`)]),
  );
}

/** Counts how often a write makes the node read its state or look up a collection. */
async function readsOf(write: () => Promise<unknown>): Promise<number> {
  using states = vi.spyOn(CollectionsReplica.prototype, 'state', 'get');
  await write();
  using lookups = vi.spyOn((states.mock.results[0]!.value as GroupState).collections, 'get');
  await write();
  return states.mock.calls.length + lookups.mock.calls.length;
}

describe('a write to a space', () => {
  it('does not check the waits of other collections', () =>
    onNode(async ({ collections }) => {
      const parts = partsOf(50, (name) => once(name));
      const large = await collections.open(space('large', parts));
      const write = () => large['part0']!.set(1);
      await write();
      const alone = await readsOf(write);
      for (const name of Object.keys(parts).slice(1)) {
        const when = large[name]!.when();
        const waits = [when.changed().wait(), when.offline().wait(), large[name]!.value()];
        void Promise.allSettled(waits);
      }
      expect(await readsOf(write)).toBe(alone);
    }));

  it('does not examine the holders and waiters of other locks', () =>
    onNode(async ({ collections }) => {
      const parts = partsOf(50, (name) => lock(name));
      const large = await collections.open(space('large', parts));
      const write = async () => (await large['part0']!.acquire()).release();
      const alone = await readsOf(write);
      for (const name of Object.keys(parts).slice(1)) {
        await large[name]!.acquire();
        large[name]!.acquire().catch(() => {});
      }
      await write();
      expect(await readsOf(write)).toBe(alone);
    }));
});

describe('a further handle of a space', () => {
  it('creates a collection and closes without checking the waits of other collections', () =>
    onNode(async ({ collections }) => {
      const parts = partsOf(50, (name) => once(name));
      const large = await collections.open(space('large', parts));
      let count = 0;
      const use = async () => (await collections.open(space('large', { one: map(`new${count++}`) }))).close();
      const alone = await readsOf(use);
      for (const name of Object.keys(parts)) large[name]!.value().catch(() => {});
      expect(await readsOf(use)).toBe(alone);
    }));

  it('closes without checking the waits of other handles for the same collection', () =>
    onNode(async ({ collections }) => {
      const shop = await collections.open(Shop);
      const use = async () => (await collections.open(Shop)).close();
      const alone = await readsOf(use);
      const waits = Array.from({ length: 50 }, () => shop.stock.when().changed().wait());
      expect(await readsOf(use)).toBe(alone);
      await shop.stock.set('tea', 1);
      await Promise.all(waits);
    }));

  it('ends all kinds of its own waits when it closes beside an open one', () =>
    onNode(async ({ collections }) => {
      await using _other = await collections.open(Shop);
      const shop = await collections.open(Shop);
      const { version } = await shop.stock.set('tea', 1);
      const when = shop.stock.when();
      const future = versionOf({ ...positionOf(version), at: 1e9 });
      const waits = [when.changed(), when.reaches(future), shop.owner.value()];
      const ended = Promise.allSettled(waits);
      const offline = when.offline().wait();
      await shop.close();
      await offline;
      expect(await ended).toMatchObject(waits.map(() => ({ reason: { code: 'ERR_CLOSED' } })));
    }));

  it('sends the writes that wait for its new collections in their order', () =>
    onNode(async ({ collections }) => {
      await collections.open(space('shop', { stock: Shop.parts.stock }));
      const parts = { first: map<number>('first'), second: map<number>('second') };
      const { first, second } = await collections.open(space('shop', parts), { waitForState: false });
      await Promise.all([second.set('apple', 1), first.set('apple', 2)]);
      expect(second.entry('apple')!.version < first.entry('apple')!.version).toBe(true);
    }));
});

describe('a wait for one collection of a space', () => {
  it('ends with a transaction that writes to several collections', () =>
    onNode(async ({ collections }) => {
      const shop = await collections.open(Shop);
      const waits = [shop.stock.when().changed().wait(), shop.prices.when().changed().wait()];
      const owner = shop.owner.value();
      await shop.transact((inside) => {
        inside.stock.set('apple', 1);
        inside.prices.set('apple', 2);
        inside.owner.set('first');
      });
      await Promise.all(waits);
      expect(await owner).toBe('first');
    }));

  it('ends when an entry expires', () =>
    onNode(async ({ collections }) => {
      const shop = await collections.open(Shop);
      await shop.prices.set('apple', 1, { forMs: 5_000 });
      await shop.prices.when().changed().wait();
      expect(shop.prices.size).toBe(0);
    }));

  it('ends with a change that the node receives in a snapshot', () =>
    inWorld({ seed: 6 }, async (world) => {
      const consensus = { retainEntries: 0, retainFetchedEntries: 0, retainBytes: 1, snapshotEvery: 10 };
      const [leader, follower] = [await startNode(world, 'leader'), await startNode(world, 'follower')];
      const source = await leader.collections.open(Shop, { consensus });
      const behind = await follower.collections.open(Shop, { consensus: { ...consensus, mayVote: false } });
      const owner = behind.owner.value();
      const cut = world.faults.isolate(follower.host);
      await source.owner.set('first');
      for (let count = 0; count < 30; count++) await source.stock.set('apple', count);
      cut.heal();
      expect(await owner).toBe('first');
    }));

  it('ends when a recovery begins a new log lineage', () =>
    inWorld({ seed: 1 }, async (world) => {
      const nodes = [await startNode(world, 'a'), await startNode(world, 'b'), await startNode(world, 'c')];
      const shop = (await Promise.all(nodes.map(({ collections }) => collections.open(Shop))))[0]!;
      await world.until(() => shop.stock.stats.group.voters.length === 3, { withinMs: 30_000 });
      const changed = Promise.all([shop.stock, shop.prices].map((part) => part.when().changed().wait()));
      const offline = shop.prices.when().offline().wait();
      world.faults.isolate(nodes[0]!.host);
      shop.stock.set('apple', 1).catch(() => {});
      await offline;
      await shop.recover();
      await changed;
    }));

  it('ends although the check of an earlier wait throws', () =>
    onNode(async ({ collections }) => {
      setLogSink(() => {});
      const { stock } = await collections.open(Shop);
      const check = (): boolean => stock.size > 0 && JSON.parse('invalid');
      const failing = createCondition({ description: 'failing', check, subscribe: () => () => {} });
      failing.and(stock.when().changed()).subscribe(() => {});
      const changed = stock.when().changed().wait();
      await stock.set('apple', 1);
      await changed;
    }));

  it('gets a lock after its holder and an earlier waiter have crashed', () =>
    inWorld({ seed: 2 }, async (world) => {
      const survivor = await (await startNode(world, 'survivor')).collections.open(Shop);
      const crashing = await startNode(world, 'crashing');
      const { door } = await crashing.collections.open(Shop, { consensus: { mayVote: false } });
      await door.acquire({ leaseMs: 2_000 });
      door.acquire({ leaseMs: 2_000 }).catch(() => {});
      await world.until(() => survivor.door.size === 2);
      crashing.host.crash();
      await using held = await survivor.door.acquire();
      expect(held.signal.aborted).toBe(false);
    }));
});
