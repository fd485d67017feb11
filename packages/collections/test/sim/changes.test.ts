import type { Storage } from '@mosaik/groups';
import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { list, type MapChange, map, type Notice, space, type WriteResult } from '../../src/index.ts';
import { inWorld, onNode, startNode } from '../support/cluster.ts';

const Scores = map<number>('scores');
type Item = MapChange<string, number> | Notice;

/** A copy that is kept by changes alone. */
class Copy {
  readonly entries = new Map<string, number>();
  readonly notices: Notice[] = [];

  take(item: Item): void {
    if (item.type === 'set') this.entries.set(item.key, item.after);
    else if (item.type === 'delete') this.entries.delete(item.key);
    else {
      this.notices.push(item);
      if (item.type === 'reset' && item.includesAll) this.entries.clear();
    }
  }

  /** Follows until the copy has `size` entries. */
  async follow(changes: AsyncIterable<Item>, size: number): Promise<void> {
    for await (const item of changes) {
      this.take(item);
      if (this.entries.size === size) return;
    }
  }
}

async function take<T>(items: AsyncIterable<T>, count: number): Promise<T[]> {
  const taken: T[] = [];
  if (count > 0)
    for await (const item of items) {
      taken.push(item);
      if (taken.length === count) break;
    }
  return taken;
}

describe('the changes of a collection', () => {
  it('begin after a version that this node has not reached yet', () =>
    inWorld({ seed: 1 }, async (world) => {
      const [a, b] = [await startNode(world, 'a'), await startNode(world, 'b')];
      const ahead = await a.collections.open(Scores);
      const behind = await b.collections.open(Scores, { consensus: { mayVote: false } });
      world.faults.slow(a.host, b.host, { latencyMs: 100 });
      await ahead.set('ann', 1);
      const { version } = await ahead.set('bob', 2);
      const changes = behind.changes({ from: version });
      expect(behind.size).toBe(0);
      await ahead.set('cleo', 3);
      expect(await take(changes, 1)).toMatchObject([{ key: 'cleo' }]);
    }));

  it('contain the values before and after each write, and end with their signal', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { collections } = await startNode(world, 'node');
      const scores = await collections.open(Scores);
      const end = new AbortController();
      const changes = scores.changes({ signal: end.signal });
      await scores.set('ann', 1);
      const { version } = await scores.set('ann', 2);
      await scores.delete('ann');
      expect((await changes.next()).value).toMatchObject({
        type: 'set',
        key: 'ann',
        before: undefined,
        after: 1,
      });
      expect((await changes.next()).value).toEqual({ type: 'set', key: 'ann', before: 1, after: 2, version });
      expect((await changes.next()).value).toMatchObject({ type: 'delete', before: 2, after: undefined });
      const last = changes.next();
      end.abort();
      expect(await last).toEqual({ done: true, value: undefined });
    }));

  it('go to concurrent calls of next() in the order of the calls', () =>
    onNode(async ({ collections }) => {
      const counts = await collections.open(map<number>('counts'));
      const changes = counts.changes();
      const received = [changes.next(), changes.next(), changes.next()];
      await counts.set('a', 1);
      await counts.setAll([
        ['b', 2],
        ['c', 3],
      ]);
      const values = (await Promise.all(received)).map(({ value }) => value);
      expect(values).toMatchObject([{ key: 'a' }, { key: 'b' }, { key: 'c' }]);
    }));

  it('continue within a transaction, after the last change that was read', () =>
    onNode(async ({ collections }) => {
      const log = await collections.open(list<string>('log'));
      const first = log.changes();
      const { version } = await log.push('one', 'two', 'three');
      await log.push('four');
      const all = await take(first, 4);
      expect(all.map((change) => 'version' in change && change.version === version)).toEqual([
        false,
        false,
        true,
        false,
      ]);
      for (const [index, item] of all.entries()) {
        const from = 'version' in item ? item.version : undefined;
        expect(from !== undefined && log.when().reaches(from).isMet).toBe(true);
        expect(await take(log.changes({ from }), 3 - index)).toEqual(all.slice(index + 1));
      }
    }));

  it('begin again after a reset that was not read completely', { tags: 'slow' }, () =>
    inWorld({ seed: 8 }, async (world) => {
      const { collections } = await startNode(world, 'node');
      const scores = await collections.open(Scores);
      const { version } = await scores.set('b', 1);
      await scores.set('a', 2);
      for (let count = 0; count < 3_000; count++) await scores.set('c', count);
      const [reset, first] = await take(scores.changes({ from: version }), 2);
      expect(reset).toEqual({ type: 'reset', includesAll: true });
      const from = first !== undefined && 'version' in first ? first.version : undefined;
      expect(from).toBeDefined();
      const again = await take(scores.changes({ from }), 4);
      expect(again.map((item) => ('key' in item ? item.key : item.type))).toEqual(['reset', 'a', 'b', 'c']);
    }),
  );

  it('continue without a reset if only another collection of the space has had many changes', () =>
    onNode(async ({ collections }) => {
      const { scores, busy } = await collections.open(space('game', { scores: Scores, busy: map('busy') }));
      const earlier = await scores.set('a', 1);
      const latest = await scores.set('b', 2);
      await busy.setAll(Array.from({ length: 3_000 }, (_, key) => [`${key}`, key]));
      const [missing, current] = [earlier, latest].map(({ version }) => scores.changes({ from: version }));
      await scores.set('c', 3);
      expect(await take(missing!, 1)).toEqual([{ type: 'reset', includesAll: true }]);
      expect(await take(current!, 1)).toMatchObject([{ type: 'set', key: 'c' }]);
    }));

  it('continue after a version', () =>
    inWorld({ seed: 2 }, async (world) => {
      const { collections } = await startNode(world, 'node');
      const scores = await collections.open(Scores);
      const { version } = await scores.set('a', 1);
      await scores.setAll([
        ['b', 2],
        ['c', 3],
      ]);
      const copy = new Copy();
      copy.entries.set('a', 1);
      await copy.follow(scores.changes({ from: version }), 3);
      expect([...copy.entries]).toEqual([...scores]);
      expect(copy.notices).toEqual([]);
    }));

  it('are kept up to a common size for all collections of a process', { tags: 'slow' }, () =>
    onNode(async ({ collections }) => {
      const value = new Uint8Array(500_000);
      // Each collection alone stays below its own limit.
      const write = async (name: string) => {
        const files = await collections.open(map<Uint8Array>(name));
        const writes = await Promise.all(Array.from({ length: 30 }, () => files.set('file', value)));
        return writes.slice(0, -1).map(
          ({ version }) =>
            () =>
              take(files.changes({ from: version }), 1),
        );
      };
      const readers = (await Promise.all([...'abcdef'].map(write))).flat();
      const firsts = await Promise.all(readers.map((read) => read()));
      const kept = firsts.filter(([first]) => first?.type === 'set').length;
      expect(kept * value.length).toBeGreaterThan(48 * 1024 ** 2);
      expect(kept * value.length).toBeLessThan(64 * 1024 ** 2);
    }),
  );

  it('begin with all entries when the version is too old', () =>
    inWorld({ seed: 3 }, async (world) => {
      const { collections } = await startNode(world, 'node');
      const scores = await collections.open(Scores);
      const { version } = await scores.set('gone', 1);
      await scores.delete('gone');
      await scores.setAll(Array.from({ length: 3_000 }, (_, index) => [`k${index}`, index] as const));
      const copy = new Copy();
      copy.entries.set('gone', 1);
      await copy.follow(scores.changes({ from: version }), 3_000);
      expect(copy.notices).toEqual([{ type: 'reset', includesAll: true }]);
      expect([...copy.entries].sort()).toEqual([...scores].sort());
    }));

  it('are the differences for a reader that falls behind', () =>
    inWorld({ seed: 4 }, async (world) => {
      const { collections } = await startNode(world, 'node');
      const scores = await collections.open(Scores);
      await scores.set('first', 0);
      const changes = scores.changes();
      for (let round = 0; round < 3; round++)
        await scores.setAll(Array.from({ length: 3_000 }, (_, index) => [`k${index}`, round] as const));
      await scores.delete('first');
      await scores.set('last', 1);
      const copy = new Copy();
      copy.entries.set('first', 0);
      for await (const item of changes) {
        copy.take(item);
        if (copy.entries.get('last') === 1 && !copy.entries.has('first')) break;
      }
      expect(copy.notices).toEqual([{ type: 'reset', includesAll: false }]);
      expect([...copy.entries].sort()).toEqual([...scores].sort());
    }));
});

describe('a node that restarts', () => {
  it('shows the state on its disk without a quorum, and never an empty collection', () =>
    inWorld({ seed: 5 }, async (world) => {
      const disk = createDisk(world.host('a'), { runtime: world.runtime });
      const open = async () =>
        await (await startNode(world, 'a')).collections.open(Scores, { storage: simulated(disk) });
      const a = await open();
      const storage = simulated(createDisk(world.host('b'), { runtime: world.runtime }));
      const b = await (await startNode(world, 'b')).collections.open(Scores, { storage });
      await a.set('ann', 1);
      await b.set('bob', 2);
      await world.until(() => a.stats.group.voters.length === 2, { withinMs: 10_000 });
      await b.set('cid', 3);
      await a.fresh();
      const [host] = world.hosts;
      host!.crash({ mode: 'powerLoss' });
      world.faults.isolate(host!);
      host!.restart();
      const again = await open();
      expect(again.get('ann')).toBe(1);
      expect(again.why().code).not.toBe('ok');
      world.faults.clear();
      await again.fresh();
      expect([...again]).toEqual([
        ['ann', 1],
        ['bob', 2],
        ['cid', 3],
      ]);
    }));

  it('shows no state before it has applied all entries of a slow disk', () =>
    inWorld({ seed: 6 }, async (world) => {
      const disk = createDisk(world.host('a'), { runtime: world.runtime });
      const open = async (storage: Storage) =>
        await (await startNode(world, 'a')).collections.open(Scores, { storage });
      const scores = await open(simulated(disk));
      await scores.set('ann', 1);
      await scores.set('bob', 2);
      await world.sleep(1_000);
      const [host] = world.hosts;
      for (let restart = 0; restart < 3; restart++) {
        host!.crash();
        host!.restart();
        const again = await open(withSlowReads(simulated(disk), () => world.sleep(5_000)));
        expect(again.size).toBe(2);
      }
    }));
});

function withSlowReads(storage: Storage, wait: () => Promise<void>): Storage {
  const slow = Object.create(storage) as Storage;
  slow.open = async (options) => {
    const log = await storage.open(options);
    const read = log.read.bind(log);
    log.read = async (range) => {
      await wait();
      return await read(range);
    };
    return log;
  };
  slow.quarantine = (reason) => storage.quarantine(reason);
  return slow;
}

it('a signal ends the changes that remain after the collections were closed', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { collections } = await startNode(world, 'node');
    const scores = await collections.open(map<number>('remaining'));
    const aborting = new AbortController();
    const changes = scores.changes({ signal: aborting.signal });
    await Promise.all([scores.set('ann', 1), scores.set('bob', 2)]);
    await collections.close();
    expect((await changes.next()).value).toMatchObject({ key: 'ann' });
    aborting.abort();
    expect((await changes.next()).done).toBe(true);
  }));

describe('the changes of large values', { timeout: 60_000 }, () => {
  const Files = map<Uint8Array>('files');
  const FILE = new Uint8Array(1_000_000);

  it('continue after a recent version, and begin with all entries after one that is 32 MiB old', () =>
    onNode(async ({ collections }) => {
      const files = await collections.open(Files);
      const written: WriteResult[] = [];
      for (let count = 0; count < 36; count++) written.push(await files.set('file', FILE));
      const types: (string | undefined)[] = [];
      for (const { version } of written.slice(0, -1))
        types.push((await take(files.changes({ from: version }), 1))[0]?.type);
      expect(types).toEqual([...Array(17).fill('reset'), ...Array(18).fill('set')]);
    }));

  it(
    'are the differences for a reader that is 64 MiB behind, and complete for one that keeps up',
    { tags: 'slow' },
    () =>
      onNode(async ({ collections }) => {
        const files = await collections.open(Files);
        const [slow, fast] = [files.changes(), files.changes()];
        for (let count = 0; count < 75; count++) {
          await files.set('file', FILE);
          expect((await fast.next()).value?.type).toBe('set');
        }
        expect((await take(slow, 71)).map(({ type }) => type)).toEqual([
          ...Array(69).fill('set'),
          'reset',
          'set',
        ]);
      }),
  );
});

it('changes end without a delay when their signal fires, and with one if it had fired before', () =>
  onNode(async ({ collections, host }) => {
    const scores = await collections.open(Scores);
    const aborting = new AbortController();
    const durationOf = async (next: Promise<unknown>): Promise<number> => {
      const sinceMs = host.runtime.now();
      expect(await next).toEqual({ done: true, value: undefined });
      return host.runtime.now() - sinceMs;
    };
    const changes = scores.changes({ signal: aborting.signal });
    const next = changes.next();
    aborting.abort();
    expect(await durationOf(next)).toBe(0);
    // Loops that ignore the end must let timers fire.
    expect(await durationOf(changes.next())).toBeGreaterThan(0);
    expect(await durationOf(scores.changes({ signal: aborting.signal }).next())).toBeGreaterThan(0);
  }));
