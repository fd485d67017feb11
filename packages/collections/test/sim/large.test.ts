/** @module-tag slow */

import { ITEMS_PER_TURN, yieldNow } from '@mosaik/primitives';
import { countPerTurn } from '@mosaik/testing';
import { describe, expect, it, vi } from 'vitest';
import { list, type MapReads, type MapWrites, map, priorityQueue, space } from '../../src/index.ts';
import { OpenGroup } from '../../src/replica/open-group.ts';
import { CONVERTED_PER_SLICE } from '../../src/state/conversion.ts';
import { GroupState } from '../../src/state/group-state.ts';
import { type Lease, leaseKey } from '../../src/state/lease.ts';
import { Leases } from '../../src/state/leases.ts';
import { Page } from '../../src/state/page.ts';
import { createTree } from '../../src/state/tree.ts';
import { inWorld, onNode, startNode } from '../support/cluster.ts';

/** More than the backlog of a subscriber may have. */
const COUNT = 5_000;
const Scores = map<number>('scores');
const entries = Array.from({ length: COUNT }, (_, index) => [`key ${index}`, index] as const);

async function take<T>(items: AsyncIterator<T>, count: number): Promise<T[]> {
  const taken: T[] = [];
  while (taken.length < count) taken.push((await items.next()).value);
  return taken;
}

describe('a large collection', () => {
  it('is cleared without reading its entries, and a subscriber still receives each deletion', () =>
    inWorld({ seed: 1 }, async (world) => {
      const scores = await (await startNode(world, 'node')).collections.open(Scores);
      await scores.setAll(entries);
      const changes = scores.changes();
      using reads = vi.spyOn(Page.prototype, 'entryAt');
      expect(await scores.clear()).toMatchObject({ changed: COUNT });
      expect(reads).not.toHaveBeenCalled();
      await scores.set('later', 1);
      const deleted = await take(changes, COUNT);
      expect(
        new Map(deleted.map((item) => (item.type === 'delete' ? [item.key, item.before] : ['', 0]))),
      ).toEqual(new Map(entries));
      expect(await take(changes, 2)).toMatchObject([
        { type: 'reset', includesAll: false },
        { type: 'set', key: 'later' },
      ]);
    }));

  it('deletes a range of priorities without reading its entries, and a subscriber still receives each deletion', () =>
    inWorld({ seed: 1 }, async (world) => {
      const jobs = await (await startNode(world, 'node')).collections.open(priorityQueue<string>('jobs'));
      const put = (from: number, count: number) =>
        Promise.all(
          Array.from({ length: count }, (_, index) =>
            jobs.put(`key ${from + index}`, from + index, 'x'.repeat(500)),
          ),
        );
      await Promise.all([put(0, 10), put(10 + COUNT, 10)]);
      const { bytes } = jobs.stats;
      await put(10, COUNT);
      const changes = jobs.changes();
      using reads = vi.spyOn(Page.prototype, 'entryAt');
      expect(await jobs.deleteRange({ from: 10, until: 10 + COUNT })).toMatchObject({ changed: COUNT });
      expect(reads.mock.calls.length).toBeLessThan(COUNT / 10);
      expect([jobs.size, jobs.stats.bytes, jobs.has('key 9'), jobs.has('key 10')]).toEqual([
        20,
        bytes,
        true,
        false,
      ]);
      expect(await take(changes, COUNT)).toMatchObject(
        Array.from({ length: COUNT }, (_, index) => ({ type: 'delete', key: `key ${10 + index}` })),
      );
    }));

  it('sends all entries to a subscriber that continues from the middle of a clearing', () =>
    inWorld({ seed: 1 }, async (world) => {
      const numbers = await (await startNode(world, 'node')).collections.open(list<number>('numbers'));
      await numbers.pushAll(entries.map(([, index]) => index));
      const changes = numbers.changes();
      await numbers.clear();
      const [first] = await take(changes, 1);
      const from = first !== undefined && 'version' in first ? first.version : undefined;
      expect(await take(numbers.changes({ from }), 1)).toEqual([{ type: 'reset', includesAll: true }]);
    }));

  it('lets other events run while it looks for the differences that a slow subscriber has missed', () =>
    inWorld({ seed: 1 }, async (world) => {
      const node = await startNode(world, 'node');
      const scores = await node.collections.open(Scores);
      const changes = scores.changes();
      await scores.setAll(entries);
      // The search for deleted entries has to look at each of these.
      await scores.setAll(entries.map(([key]) => [key, -1] as const));
      expect((await take(changes, COUNT + 1)).at(-1)).toMatchObject({ type: 'reset' });
      const difference = changes.next();
      expect(await Promise.race([difference, yieldNow(node.host.runtime).then(() => 'another event')])).toBe(
        'another event',
      );
      expect((await difference).value).toMatchObject({ type: 'set', key: 'key 0', after: -1 });
    }));

  it('is converted over many turns of the event loop, in which reads show each value converted once', () =>
    inWorld({ seed: 1 }, async (world) => {
      const [updated, { collections }] = [
        await startNode(world, 'updated'),
        await startNode(world, 'observed'),
      ];
      const old = await updated.collections.open(Scores);
      await old.setAll(entries);
      const convert = (value: unknown, from: number): string => `${value}/${from}`;
      const read = new Set<string>();
      let scores: (MapReads<string, string> & MapWrites<string, string>) | undefined;
      let [inTurn, mostInTurn, isReading] = [0, 0, false];
      const onNextTurn = (): void => {
        [inTurn, isReading] = [0, true];
        if (scores !== undefined) read.add(`${scores.get('key 0')} ${scores.get('key 999')}`);
        isReading = false;
      };
      const migrate = (value: unknown, from: number): string => {
        if (!isReading && inTurn++ === 0) world.runtime.yieldTo(onNextTurn);
        mostInTurn = Math.max(mostInTurn, inTurn);
        return convert(value, from);
      };
      scores = await collections.open(map<string>('scores', { version: 3, migrate }));
      await old.close();
      await updated.collections.open(map('scores', { version: 3, migrate: convert }));
      await scores.set('later', 'new');
      expect(mostInTurn).toBeLessThan(2 * CONVERTED_PER_SLICE);
      expect([...read, scores.get('key 7'), scores.size]).toEqual(['0/1/2 999/1/2', '7/1/2', COUNT + 1]);
    }));

  it('removes thousands of expired entries soon after they expire, and none before', () =>
    inWorld({ seed: 1 }, async (world) => {
      const scores = await (await startNode(world, 'node')).collections.open(Scores);
      await Promise.all(entries.map(([key, value]) => scores.set(key, value, { forMs: 1_000 })));
      await world.sleep(990);
      expect(scores.size).toBe(COUNT);
      await world.sleep(800);
      expect(scores.size).toBe(0);
    }));

  it('removes thousands of entries that are tied to a handle when it is closed', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { collections } = await startNode(world, 'node');
      const [tied, other] = [await collections.open(Scores), await collections.open(Scores)];
      await Promise.all(
        entries.slice(0, 2_500).map(([key, value]) => tied.set(key, value, { whileAlive: true })),
      );
      await tied.close();
      expect(other.size).toBe(0);
    }));

  it('reads only the leases of a handle when this is closed', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { collections } = await startNode(world, 'node');
      const scores = await collections.open(Scores);
      const [plain, tied] = [await collections.open(Scores), await collections.open(Scores)];
      await Promise.all(entries.map(([key, value]) => scores.set(key, value, { forMs: 60_000 })));
      await scores.set('open', 1, { whileAlive: true });
      using searches = vi.spyOn(Leases.prototype, 'entries');
      await tied.set('tied', 1, { whileAlive: true });
      await plain.close();
      await tied.close();
      expect(searches).not.toHaveBeenCalled();
      expect([scores.has('tied'), scores.size]).toEqual([false, COUNT + 1]);
    }));

  it.each([0, 3, 600])(
    'is cleared without reading its leases, unless others have many (%d each)',
    (count) => {
      const tree = createTree<Lease>();
      const leases = new Leases(undefined, tree);
      for (const [name, size] of [
        ['', count],
        ['a', COUNT],
        ['a\0', count],
      ] as const)
        for (let key = 0; key < size; key++) leases.set(leaseKey({ in: name, key }), { at: key, by: name });
      const before = leases.clone();
      using ranges = vi.spyOn(tree, 'deleteRange');
      leases.deleteAllOf('a');
      expect([...leases.entries()]).toEqual([...before.entries()].filter(([, { by }]) => by !== 'a'));
      expect(before.size).toBe(COUNT + 2 * count);
      expect(ranges).toHaveBeenCalledTimes(count === 600 ? 1 : 0);
    },
  );

  it('removes only the leases of the collection that is cleared', () => {
    const leases = new Leases();
    for (const name of ['a', 'a\0', 'ab', ''])
      for (const key of [1, 'key', [2], { encoded: new Uint8Array(1) }])
        leases.set(leaseKey({ in: name, key }), { at: 1, by: name });
    leases.deleteAllOf('a');
    expect([leases.size, new Set([...leases.entries()].map(([, { by }]) => by))]).toEqual([
      12,
      new Set(['', 'a\0', 'ab']),
    ]);
  });
});

it('a node closes many collections over several turns of the event loop', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { collections, host } = await startNode(world, 'node');
    const names = Array.from({ length: 3 * ITEMS_PER_TURN }, (_, index) => `map ${index}`);
    await Promise.all(names.map((name) => collections.open(map(name))));
    using closes = vi.spyOn(OpenGroup.prototype, 'close');
    const closedInFirstTurn = new Promise((resolve) =>
      host.runtime.yieldTo(() => resolve(closes.mock.calls.length)),
    );
    await collections.close();
    expect([await closedInFirstTurn, closes.mock.calls.length]).toEqual([ITEMS_PER_TURN, names.length]);
  }));

it('many collections that are closed one by one leave their groups over several turns', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { collections, host } = await startNode(world, 'node');
    const names = Array.from({ length: 3 * ITEMS_PER_TURN }, (_, index) => `map ${index}`);
    const handles = await Promise.all(names.map((name) => collections.open(map(name))));
    using closes = vi.spyOn(OpenGroup.prototype, 'close');
    const closedInFirstTurn = new Promise((resolve) =>
      host.runtime.yieldTo(() => resolve(closes.mock.calls.length)),
    );
    await Promise.all(handles.map((handle) => handle.close()));
    expect(await closedInFirstTurn).toBeLessThanOrEqual(ITEMS_PER_TURN);
    expect(closes).toHaveBeenCalledTimes(names.length);
  }));

it('the leases of a large deleted range end later, and do not remove new entries with the same keys', () =>
  inWorld({ seed: 1 }, async (world) => {
    const tasks = await (await startNode(world, 'node')).collections.open(priorityQueue<number>('tasks'));
    await Promise.all(entries.map(([key, value]) => tasks.put(key, value, value, { whileAlive: true })));
    using applied = vi.spyOn(GroupState.prototype, 'apply');
    using reads = vi.spyOn(Page.prototype, 'entryAt');
    expect(await tasks.deleteRange({ from: 1 })).toMatchObject({ changed: COUNT - 1 });
    expect(reads.mock.calls.length).toBeLessThan(COUNT / 10);
    await tasks.put('key 1', 1, 1);
    await tasks.put('key 2', 2, 2, { whileAlive: true });
    const state = applied.mock.contexts[0] as GroupState;
    expect(state.leases.size).toBe(COUNT - 1);
    await world.until(() => state.leases.size === 2, { withinMs: 5_000 });
    expect([...tasks.entries()].map(({ key }) => key)).toEqual(['key 0', 'key 1', 'key 2']);
  }));

describe('many collections', () => {
  const maps = (count: number) => Array.from({ length: count }, (_, index) => map(`map ${index}`));

  it('open over several turns of the event loop', () =>
    onNode(async ({ collections, host }) => {
      const turns = countPerTurn(host.runtime);
      const { acquire } = OpenGroup.prototype;
      using _acquired = vi.spyOn(OpenGroup.prototype, 'acquire').mockImplementation(function (
        this: OpenGroup,
        options,
      ) {
        turns.count();
        return acquire.call(this, options);
      });
      await Promise.all(maps(100).map((definition) => collections.open(definition)));
      expect(turns.max).toBeLessThanOrEqual(ITEMS_PER_TURN);
    }));

  it('do not open after the collections of the node were closed', () =>
    onNode(async ({ collections, groups }) => {
      const opened = Promise.allSettled(maps(100).map((definition) => collections.open(definition)));
      await collections.close();
      using joined = vi.spyOn(groups, 'join');
      expect((await opened).at(-1)).toMatchObject({ reason: { code: 'ERR_CLOSED' } });
      expect(joined).not.toHaveBeenCalled();
    }));

  it('of one space are created by several commands', () =>
    onNode(async ({ collections }) => {
      using applied = vi.spyOn(GroupState.prototype, 'apply');
      await collections.open(space('many', Object.fromEntries(maps(600).map((part) => [part.name, part]))));
      expect(applied.mock.calls.map(([command]) => command.do.length)).toEqual([256, 256, 88]);
    }));
});
