/** @module-tag slow */

import { yieldNow } from '@mosaik/primitives';
import { countPerTurn } from '@mosaik/testing';
import { describe, expect, it, vi } from 'vitest';
import { lock, map, set, space } from '../../src/index.ts';
import { LockClaim } from '../../src/kinds/lock-claim.ts';
import { ChangeSubscription } from '../../src/replica/changes/change-subscription.ts';
import { CollectionsReplica } from '../../src/replica/replica.ts';
import { inWorld, onNode, startNode } from '../support/cluster.ts';

const COUNT = 200;
const Counters = map<number>('counters');
const Bank = space('bank', { accounts: map<number>('accounts') });

function times<T>(count: number, create: (index: number) => T): T[] {
  return Array.from({ length: count }, (_, index) => create(index));
}

describe('many concurrent writes to one key', () => {
  it('run the function of each update at most twice, and keep their order', () =>
    onNode(async ({ collections }) => {
      const counters = await collections.open(Counters);
      const increment = vi.fn((count = 0) => count + 1);
      const results = await Promise.all(times(COUNT, () => counters.update('hits', increment)));
      expect(results.map(({ value }) => value)).toEqual(times(COUNT, (index) => index + 1));
      expect(increment.mock.calls.length).toBeLessThan(2 * COUNT);
    }));

  it('run the function of each transaction at most twice', () =>
    onNode(async ({ collections }) => {
      const bank = await collections.open(Bank);
      let runs = 0;
      const deposit = () =>
        bank.transact(({ accounts }) => {
          runs++;
          accounts.set('shared', (accounts.get('shared') ?? 0) + 1);
        });
      await Promise.all(times(COUNT, deposit));
      expect(bank.accounts.get('shared')).toBe(COUNT);
      expect(runs).toBeLessThan(2 * COUNT);
    }));

  it('do not starve behind a loop that began earlier', () =>
    onNode(async ({ collections }) => {
      const counters = await collections.open(Counters);
      const finished: number[] = [];
      const loop = async (index: number): Promise<void> => {
        for (let round = 0; round < 50; round++) {
          await counters.update('hits', (count = 0) => count + 1);
          finished.push(index);
        }
      };
      await Promise.all(times(4, loop));
      expect(new Set(finished.slice(0, 12)).size).toBe(4);
    }));

  it('continue when one of them throws or is aborted while it waits', () =>
    onNode(async ({ collections }) => {
      const counters = await collections.open(Counters);
      const aborting = new AbortController();
      const increment = (count = 0): number => count + 1;
      const results = await Promise.allSettled([
        counters.update('hits', increment),
        counters.update('hits', (count) => (count === undefined ? 1 : (undefined as never))),
        counters.update('hits', (count = 0) => {
          if (count > 0) aborting.abort();
          return count + 1;
        }),
        counters.update('hits', increment, { signal: aborting.signal }),
        counters.update('hits', increment),
      ]);
      expect(results.map((result) => (result.status === 'rejected' ? result.reason.code : 'done'))).toEqual([
        'done',
        'ERR_INVALID_ARGUMENT',
        'done',
        'ERR_COMMAND_ABORTED',
        'done',
      ]);
      expect(counters.get('hits')).toBe(3);
    }));

  it('lose no update when they come from two nodes', () =>
    inWorld({ seed: 1 }, async (world) => {
      const nodes = [await startNode(world, 'first'), await startNode(world, 'second')];
      const handles = await Promise.all(nodes.map(({ collections }) => collections.open(Counters)));
      const updates = handles.flatMap((counters) =>
        times(COUNT, () => counters.update('hits', (count = 0) => count + 1)),
      );
      const values = (await Promise.all(updates)).map(({ value }) => value);
      expect(new Set(values)).toEqual(new Set(times(2 * COUNT, (index) => index + 1)));
    }));
});

it('many subscribers of a map receive their changes over several turns of the event loop', () =>
  onNode(async ({ collections, host }) => {
    const counters = await collections.open(Counters);
    const turns = countPerTurn(host.runtime);
    const readers = times(100, async () => {
      let received = 0;
      for await (const _ of counters.changes()) {
        turns.count();
        if (++received === COUNT) return;
      }
    });
    await counters.setAll(times(COUNT, (index) => [`key ${index}`, index] as const));
    await Promise.all(readers);
    expect(turns.max).toBeLessThanOrEqual(2 * 2_048);
  }));

it('many subscribers that are far behind catch up over several turns, and lose no changes', () =>
  onNode(async ({ collections, host }) => {
    const counters = await collections.open(Counters);
    const turns = countPerTurn(host.runtime);
    const readers = times(40, async () => {
      let received = 0;
      for await (const { type } of counters.changes()) {
        turns.count();
        if (type === 'reset' || ++received === 10_000) break;
      }
      return received;
    });
    for (let round = 0; round < 5; round++) {
      await counters.setAll(times(2_000, (index) => [`key ${index}`, round] as const));
      await yieldNow(host.runtime);
    }
    expect(await Promise.all(readers)).toEqual(times(40, () => 10_000));
    expect(turns.max).toBeLessThanOrEqual(16_384);
  }));

it('a subscriber is notified once for all changes of a command, and not for those of other collections', () =>
  onNode(async ({ collections }) => {
    const shop = await collections.open(space('shop', { stock: map('stock'), prices: map('prices') }));
    const changes = [shop.stock.changes(), shop.prices.changes()];
    using received = vi.spyOn(ChangeSubscription.prototype, 'receive');
    await shop.stock.setAll(times(COUNT, (index) => [`key ${index}`, index] as const));
    expect(received).toHaveBeenCalledTimes(1);
    expect((await changes[0]?.next())?.value).toMatchObject({ key: 'key 0' });
  }));

it('many waiters get a lock in order, and only the first one examines each change', () =>
  onNode(async ({ collections }) => {
    const door = await collections.open(lock('door'));
    using examined = vi.spyOn(LockClaim.prototype, 'isBehind', 'get');
    const order: number[] = [];
    const aborted = new AbortController();
    const waits = times(COUNT, async (index) => {
      await using _held = await door.acquire(index === 5 ? { signal: aborted.signal } : {});
      order.push(index);
      aborted.abort();
    });
    await Promise.allSettled(waits);
    expect(order).toEqual(times(COUNT, (index) => index).filter((index) => index !== 5));
    expect(examined.mock.calls.length).toBeLessThan(10 * COUNT);
  }));

it('only the first waiter of a lock examines each change, even if each has a handle of its own', () =>
  onNode(async ({ collections }) => {
    const doors = await Promise.all(times(COUNT, () => collections.open(lock('door'))));
    using examined = vi.spyOn(LockClaim.prototype, 'isBehind', 'get');
    const order: number[] = [];
    const waits = doors.map(async (door, index) => {
      await using _held = await door.acquire();
      order.push(index);
      await doors[1]?.close();
    });
    await Promise.allSettled(waits);
    expect(order).toEqual(times(COUNT, (index) => index).filter((index) => index !== 1));
    expect(examined.mock.calls.length).toBeLessThan(10 * COUNT);
  }));

it('many subscribers that read at once lose no changes of a busy writer', () =>
  onNode(async ({ collections, host }) => {
    const counters = await collections.open(Counters);
    const readers = times(20, async () => {
      let received = 0;
      for await (const { type } of counters.changes()) if (type === 'reset' || ++received === 12_000) break;
      return received;
    });
    for (let round = 0; round < 24; round++) {
      await counters.setAll(times(500, (index) => [`key ${index}`, round] as const));
      await yieldNow(host.runtime);
    }
    expect(await Promise.all(readers)).toEqual(times(20, () => 12_000));
  }));

it('transactions that only read the same key do not take turns after it has changed', () =>
  inWorld({ seed: 1 }, async (world) => {
    const nodes = [await startNode(world, 'first'), await startNode(world, 'second')];
    const [bank] = await Promise.all(nodes.map(({ collections }) => collections.open(Bank)));
    await world.sleep(3_000);
    const durationOf = async (write?: Promise<unknown>): Promise<number> => {
      const startMs = world.now;
      const charge = (index: number) =>
        bank?.transact(({ accounts }) => accounts.set(`customer ${index}`, accounts.get('fee') ?? 0));
      await Promise.all([write, ...times(50, charge)]);
      return world.now - startMs;
    };
    const undisturbedMs = await durationOf();
    expect(await durationOf(bank?.accounts.set('fee', 2))).toBeLessThan(5 * undisturbedMs);
  }));

it('an update that waits for its turn rejects when its handle is closed', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [node, other] = [await startNode(world, 'node'), await startNode(world, 'other')];
    const [counters] = await Promise.all([node.collections.open(Counters), other.collections.open(Counters)]);
    const closing = await node.collections.open(Counters);
    await world.sleep(3_000);
    const updates = times(20, () => counters.update('hits', (count = 0) => count + 1).catch(() => {}));
    await updates[2];
    other.host.crash({ mode: 'kill' });
    const waiting = expect(closing.update('hits', () => 0)).rejects.toMatchObject({ code: 'ERR_CLOSED' });
    await Promise.all([closing.close(), waiting]);
  }));

it('loops that write to many maps of a single member let other events run after 128 writes in total', () =>
  onNode(async ({ collections, host }) => {
    const maps = await Promise.all(times(50, (index) => collections.open(map<number>(`map ${index}`))));
    await Promise.all(maps.map((one) => one.set('key', 0)));
    let written = 0;
    const loops = maps.map(async (one) => {
      for (let round = 1; round <= 20; round++, written++) await one.set('key', round);
    });
    await yieldNow(host.runtime);
    expect(written).toBeLessThanOrEqual(128);
    await Promise.all(loops);
  }));

it('a node that closes ends the leases of all its handles together', () =>
  inWorld({ seed: 1 }, async (world) => {
    const Online = set<number>('online');
    const online = await (await startNode(world, 'watcher')).collections.open(Online);
    const { collections } = await startNode(world, 'server');
    const handles = await Promise.all(times(COUNT, () => collections.open(Online)));
    await Promise.all(handles.map((handle, id) => handle.add(id, { whileAlive: true })));
    using executeEach = vi.spyOn(CollectionsReplica.prototype, 'executeEach');
    await collections.close();
    await world.until(() => online.size === 0, { withinMs: 100 });
    expect(executeEach.mock.calls.map(([{ length }]) => length)).toEqual([COUNT]);
  }));
