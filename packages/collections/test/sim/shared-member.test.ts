import { memory } from '@mosaik/groups';
import { describe, expect, it, vi } from 'vitest';
import { list, lock, map } from '../../src/index.ts';
import { inWorld, onNode, startNode } from '../support/cluster.ts';

const Scores = map<number>('scores');

describe('a second handle of a collection on the same node', () => {
  it('shares the replica, and is refused if its options would have no effect', () =>
    onNode(async ({ collections }) => {
      const acceptIf = (): boolean => true;
      const first = await collections.open(Scores, { acceptIf, consensus: { heartbeatMs: 100 } });
      const second = await collections.open(Scores, {
        acceptIf,
        storage: memory(),
        consensus: { heartbeatMs: 100 },
      });
      await first.set('ann', 1);
      expect(second.get('ann')).toBe(1);
      await expect(collections.open(Scores, { acceptIf: () => false })).rejects.toThrow(
        'acceptIf must be the same for all handles of a collection on a node',
      );
      await expect(collections.open(Scores, { consensus: { heartbeatMs: 50 } })).rejects.toThrow(
        'consensus must be',
      );
      const onDisk = { ...memory(), description: 'a disk' };
      await expect(collections.open(Scores, { storage: onDisk })).rejects.toThrow('storage must be');
      expect(first.get('ann')).toBe(1);
    }));

  it('can write although the first one only reads, which continues to work', () =>
    inWorld({ seed: 21 }, async (world) => {
      const [a, b] = [await startNode(world, 'a'), await startNode(world, 'b')];
      const there = await a.collections.open(Scores);
      await there.set('ann', 1);
      const reader = await b.collections.open(Scores, { role: 'reader' });
      const changes = reader.changes();
      const writer = await b.collections.open(Scores);
      expect([reader.get('ann'), writer.get('ann')]).toEqual([1, 1]);
      await writer.set('bob', 2);
      expect(reader.get('bob')).toBe(2);
      // The replica was loaded again.
      expect((await changes.next()).value).toEqual({ type: 'reset', includesAll: false });
      expect((await changes.next()).value).toMatchObject({ key: 'bob', after: 2 });
      await writer.close();
      await there.set('cleo', 3);
      await reader.fresh();
      expect(reader.size).toBe(3);
    }));
});

describe('changes()', () => {
  it('begins with all entries if the state arrives after the subscription', () =>
    inWorld({ seed: 22 }, async (world) => {
      const scores = await (await startNode(world, 'a')).collections.open(Scores);
      await scores.set('ann', 1);
      const late = await (await startNode(world, 'b')).collections.open(Scores, { waitForState: false });
      const changes = late.changes();
      expect((await changes.next()).value).toEqual({ type: 'reset', includesAll: true });
      expect((await changes.next()).value).toMatchObject({ key: 'ann', after: 1 });
    }));
});

describe('a new version of a definition', () => {
  const names = (version: number) =>
    map<string>('names', { version, migrate: (value, from) => `${value} ${from + 1}` });

  it('does not change the order of the writes that wait for it', () =>
    inWorld({ seed: 23 }, async (world) => {
      const [a, b] = [await startNode(world, 'a'), await startNode(world, 'b')];
      const old = await a.collections.open(names(1));
      await old.set('ann', 'Ann');
      const now = await b.collections.open(names(2));
      const writes = [now.set('bob', 'Bob'), now.delete('bob'), now.set('cleo', 'Cleo')];
      await a.collections.close();
      await Promise.all(writes);
      expect([...now.keys()].sort()).toEqual(['ann', 'cleo']);
    }));

  it('changes the limits when all nodes have it, and until then admits programs with the previous one', () =>
    inWorld({ seed: 24 }, async (world) => {
      const sized = (version: number) => list<number>('sized', { version, maxEntries: version });
      const [a, b] = [await startNode(world, 'a'), await startNode(world, 'b')];
      await (await a.collections.open(sized(1))).push(1);
      const second = await b.collections.open(sized(2));
      await expect(second.push(2)).rejects.toMatchObject({ reason: 'full' });
      await a.collections.close();
      const restarted = await a.collections.open(sized(1));
      expect([...restarted]).toEqual([1]);
      await a.collections.close();
      await a.collections.open(sized(2));
      await world.sleep(5_000);
      await second.push(2);
      await expect(second.push(3)).rejects.toMatchObject({ reason: 'full' });
      const outdated = (await startNode(world, 'c')).collections.open(sized(1));
      await expect(outdated).rejects.toMatchObject({ code: 'ERR_INVALID_ARGUMENT', argument: 'version' });
    }));

  it('does not wait for a tool that was connected briefly', () =>
    inWorld({ seed: 26 }, async (world) => {
      const [a, b] = [await startNode(world, 'a'), await startNode(world, 'b')];
      await (await a.collections.open(names(1))).set('ann', 'Ann');
      const now = await b.collections.open(names(2));
      const tool = await startNode(world, 'tool');
      const opened = await tool.collections.open(map<string>('names'), { mustExist: true });
      expect(opened.get('ann')).toBe('Ann');
      // The next leader only knows that it is a tool if they had a bond.
      await world.until(() => now.stats.group.bonds === 2);
      await tool.collections.close();
      tool.host.crash({ mode: 'kill' });

      await a.collections.close();
      const restarted = await a.collections.open(names(2));
      const startedAtMs = world.now;
      await Promise.all([now.set('bob', 'Bob'), restarted.set('cleo', 'Cleo')]);
      expect(world.now - startedAtMs).toBeLessThan(5_000);
      expect(now.get('ann')).toBe('Ann 2');
    }));

  it('does not wait for a tool without the definition, which then uses the new version', () =>
    inWorld({ seed: 25 }, async (world) => {
      const { collections } = await startNode(world, 'program');
      const storage = memory();
      const second = await collections.open(names(2), { storage });
      await second.set('ann', 'Ann');
      const tool = await startNode(world, 'tool');
      const opened = await tool.collections.open(map<string>('names'), { mustExist: true });
      await opened.set('bob', 'Bob');
      expect([second.get('bob'), opened.get('ann')]).toEqual(['Bob', 'Ann']);
      await second.close();

      const third = await collections.open(names(3), { storage });
      await third.set('cleo', 'Cleo');
      await opened.fresh();
      expect([...opened.values()].sort()).toEqual(['Ann 3', 'Bob 3', 'Cleo']);
    }));
});

describe('a lock', () => {
  it('explains who holds it while processes wait', () =>
    onNode(async ({ collections, transport }) => {
      const door = await collections.open(lock('door'));
      const held = await door.acquire();
      expect(door.why().code).toBe('ok');
      const next = door.acquire();
      await door.when().changed().wait();
      expect(door.why()).toMatchObject({ code: 'held', text: expect.stringContaining('one process waits') });
      expect(door.why().text).toContain(transport.local.peerId.slice(0, 4));
      await held.release();
      await (await next).release();
    }));
});

describe('the waits of a handle', () => {
  it('end when it closes, although another handle keeps the member', () =>
    onNode(async ({ collections }) => {
      const [closing] = [await collections.open(Scores), await collections.open(Scores)];
      const changed = expect(closing.when().changed().wait()).rejects.toMatchObject({ code: 'ERR_CLOSED' });
      await closing.close();
      await changed;
    }));

  it('continue with the member that a recovery starts', () =>
    inWorld({ seed: 1 }, async (world) => {
      const [a, b] = [await startNode(world, 'a'), await startNode(world, 'b')];
      const scores = await a.collections.open(Scores);
      await b.collections.open(Scores);
      await world.until(() => scores.stats.group.voters.length === 2, { withinMs: 20_000 });
      b.host.crash({ mode: 'powerLoss' });
      await scores.when().offline();
      await Promise.all([scores.when().online(), scores.recover()]);
    }));

  it('reject when another handle cannot join the group again', () =>
    inWorld({ seed: 1 }, async (world) => {
      const [a, b] = [await startNode(world, 'a'), await startNode(world, 'b')];
      await a.collections.open(Scores);
      const storage = memory();
      const reader = await b.collections.open(Scores, { role: 'reader', storage });
      const waits = Promise.allSettled([reader.when().changed(), reader.changes().next()]);
      const reason = new Error('the disk has failed');
      vi.spyOn(storage, 'open').mockRejectedValue(reason);
      await expect(b.collections.open(Scores, { storage })).rejects.toBe(reason);
      expect(await waits).toEqual(Array(2).fill({ status: 'rejected', reason }));
    }));
});
