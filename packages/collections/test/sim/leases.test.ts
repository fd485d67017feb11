import { setLogSink } from '@mosaik/primitives';
import type { World } from '@mosaik/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type MapWrites, map, priorityQueue, set, space } from '../../src/index.ts';
import { inWorld, type Node, startNode } from '../support/cluster.ts';

const Online = map<string>('online');

type Handle = MapWrites<string, string>;

/** Three nodes that all vote. */
async function startThree(world: World): Promise<readonly [Node, Node, Node]> {
  return [await startNode(world, 'a'), await startNode(world, 'b'), await startNode(world, 'c')];
}

describe('an entry that is tied to its process', () => {
  it('is removed when its handle is closed, and not with another handle', () =>
    inWorld({ seed: 1 }, async (world) => {
      const [a, b] = await startThree(world);
      const [first, second] = [await a.collections.open(Online), await a.collections.open(Online)];
      const watcher = await b.collections.open(Online);
      await first.set('ann', 'here', { whileAlive: true });
      await second.set('bob', 'here', { whileAlive: true });
      await first.set('log', 'stays');
      await watcher.fresh();
      const changes = watcher.changes();
      await first.close();
      expect((await changes.next()).value).toMatchObject({
        type: 'delete',
        key: 'ann',
        reason: 'leaseEnded',
      });
      expect([...watcher.keys()]).toEqual(['bob', 'log']);
      await world.sleep(20_000);
      expect([...watcher.keys()]).toEqual(['bob', 'log']);
    }));

  it('is removed when its handle is closed while the write is in transit', () =>
    inWorld({ seed: 1 }, async (world) => {
      const [a] = await startThree(world);
      const [writer, watcher] = [await a.collections.open(Online), await a.collections.open(Online)];
      await Promise.all([writer.set('ann', 'here', { whileAlive: true }), writer.close()]);
      await watcher.fresh();
      expect([...watcher.keys()]).toEqual([]);
    }));

  it('is removed at once when its node is closed', () =>
    inWorld({ seed: 3 }, async (world) => {
      const [a, b] = await startThree(world);
      const [own, watcher] = [await a.collections.open(Online), await b.collections.open(Online)];
      await own.set('ann', 'here', { whileAlive: true });
      await watcher.fresh();
      await a.collections.close();
      await watcher.fresh();
      expect(watcher.size).toBe(0);
    }));

  it('is removed when the machine loses power, also if it led the group', () =>
    inWorld({ seed: 2 }, async (world) => {
      const nodes = await startThree(world);
      const online = await Promise.all(nodes.map(({ collections }) => collections.open(Online)));
      await world.until(() => online.every(({ stats }) => stats.group.voters.length === 3), {
        withinMs: 20_000,
      });
      for (const [index, own] of online.entries()) await own.set(`n${index}`, 'here', { whileAlive: true });
      const leader = online.findIndex(({ stats }) => stats.group.role === 'leader');
      nodes[leader]!.host.crash({ mode: 'powerLoss' });
      const [other] = online.filter((_, index) => index !== leader);
      await world.until(() => !other!.has(`n${leader}`), { withinMs: 30_000 });
      expect(other!.size).toBe(2);
    }));

  it('outlasts a disconnection that is shorter than graceMs, and is added again after a longer one', () =>
    inWorld({ seed: 6 }, async (world) => {
      const nodes = await startThree(world);
      const [online, , watcher] = await Promise.all(nodes.map(({ collections }) => collections.open(Online)));
      await world.until(() => watcher!.stats.group.voters.length === 3, { withinMs: 20_000 });
      await online!.set('short', 'here', { whileAlive: true });
      await online!.set('long', 'here', { whileAlive: true, graceMs: 120_000 });
      await online!.set('taken', 'here', { whileAlive: true });
      await watcher!.fresh();
      world.faults.isolate(nodes[0].host);
      await world.until(() => watcher!.size === 1, { withinMs: 60_000 });
      await watcher!.set('taken', 'by another');
      await world.sleep(30_000);
      expect([...watcher!]).toEqual([
        ['long', 'here'],
        ['taken', 'by another'],
      ]);
      world.faults.clear();
      await world.until(() => watcher!.has('short'), { withinMs: 60_000 });
      await world.sleep(120_000);
      expect([...watcher!.values()]).toEqual(['here', 'here', 'by another']);
      await online!.close();
      await watcher!.fresh();
      expect([...watcher!.keys()]).toEqual(['taken']);
    }));

  describe.each([
    ['the log', {}],
    ['a snapshot', { retainEntries: 0, retainFetchedEntries: 0, retainBytes: 1, snapshotEvery: 20 }],
  ])('after a disconnection and catching up by %s', (_, consensus) => {
    /** Returns the keys after the owner of two entries was disconnected, and has called `write` meanwhile. */
    async function keysAfter(write: (own: Handle) => Promise<unknown>): Promise<readonly string[]> {
      let keys: string[] = [];
      await inWorld({ seed: 6 }, async (world) => {
        const nodes = await startThree(world);
        const open = (node: Node) => node.collections.open(Online, { consensus });
        const [own, watcher] = await Promise.all([open(nodes[0]), open(nodes[1]), open(nodes[2])]);
        await world.until(() => watcher.stats.group.voters.length === 3, { withinMs: 20_000 });
        for (const key of ['first', 'second']) await own.set(key, 'here', { whileAlive: true });
        await watcher.fresh();
        world.faults.isolate(nodes[0].host);
        await world.until(() => watcher.size === 0, { withinMs: 60_000 });
        for (let count = 0; count < 50; count++) await watcher.delete('other');
        const written = write(own);
        world.faults.clear();
        await Promise.all([written, own.fresh()]);
        await world.sleep(2_000);
        keys = [...watcher.keys()];
      });
      return keys;
    }

    it('is added again', async () => {
      expect(await keysAfter(async () => {})).toEqual(['first', 'second']);
    });

    it('is not added again if its process has deleted it meanwhile', async () => {
      expect(await keysAfter((own) => own.delete('first'))).toEqual(['second']);
    });

    it('is not added again if its process has cleared the collection meanwhile', async () => {
      const replace = (own: Handle) =>
        Promise.all([own.clear(), own.set('second', 'new', { whileAlive: true })]);
      expect(await keysAfter(replace)).toEqual(['second']);
    });
  });

  it('is added again although the node has too many pending commands, unless it is deleted meanwhile', () =>
    inWorld({ seed: 6 }, async (world) => {
      const [a, b] = await startThree(world);
      const watcher = await a.collections.open(Online);
      const own = await b.collections.open(Online, { consensus: { mayVote: false, maxPendingCommands: 5 } });
      const keys = Array.from({ length: 30 }, (_, index) => `key ${10 + index}`);
      for (const key of keys) await own.set(key, 'here', { whileAlive: true });
      const cut = world.faults.isolate(b.host);
      await world.until(() => watcher.size === 0, { withinMs: 60_000 });
      cut.heal();
      await world.until(() => watcher.size >= 10);
      await world.sleep(50);
      await own.delete(keys.pop() as string);
      await world.sleep(5_000);
      expect([...watcher.keys()]).toEqual(keys);
    }));

  it('is removed when the process restarts, unless the new one has written it', () =>
    inWorld({ seed: 3 }, async (world) => {
      const [a, b, c] = await startThree(world);
      const Users = set('users');
      const [users, watcher] = [await a.collections.open(Users), await b.collections.open(Users)];
      await c.collections.open(Users);
      await world.until(() => watcher.stats.group.voters.length === 3, { withinMs: 20_000 });
      await users.add('ann', { whileAlive: true });
      await users.add('bob', { whileAlive: true });
      a.host.crash();
      a.host.restart();
      const again = await (await startNode(world, 'a')).collections.open(Users);
      await again.add('ann', { whileAlive: true });
      await world.until(() => !watcher.has('bob'), { withinMs: 30_000 });
      await world.sleep(20_000);
      expect([...watcher]).toEqual(['ann']);
    }));
});

describe('an entry that is tied to a closed handle', () => {
  const keysOf = (length: number): string[] => Array.from({ length }, (_, index) => `key ${index}`);

  it('is not written by a transaction that was running', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { collections } = await startNode(world, 'node');
      const Chat = space('chat', { online: Online });
      const [closed, chat] = [await collections.open(Chat), await collections.open(Chat)];
      const written = closed.transact(({ online }) => online.set('ann', 'here', { whileAlive: true }));
      await Promise.allSettled([written, closed.close()]);
      await chat.fresh();
      expect(chat.online.size).toBe(0);
      await expect(written).rejects.toThrow('the collection is closed');
    }));

  it('is removed although the node had maxPendingCommands when the handle was closed', () =>
    inWorld({ seed: 1 }, async (world) => {
      const [a] = await startThree(world);
      const open = () => a.collections.open(Online, { consensus: { maxPendingCommands: 10 } });
      const [closed, online] = [await open(), await open()];
      const writes = keysOf(10).map((key) => closed.set(key, 'here', { whileAlive: true }));
      await Promise.all([...writes, closed.close()]);
      expect(online.size).toBe(0);
    }));

  it('is removed after a recovery if the handle was closed without a quorum', () =>
    inWorld({ seed: 1 }, async (world) => {
      const [a, b] = await startThree(world);
      const [closed, online] = [await a.collections.open(Online), await a.collections.open(Online)];
      await b.collections.open(Online);
      await world.until(() => online.stats.group.voters.length === 2, { withinMs: 20_000 });
      await closed.set('ann', 'here', { whileAlive: true });
      b.host.crash({ mode: 'powerLoss' });
      await online.when().offline().wait();
      await closed.close();
      await online.recover();
      await world.until(() => online.size === 0, { withinMs: 1_000 });
    }));

  it('is removed if its handle was closed without a quorum, and the process opens a reader', () =>
    inWorld({ seed: 1 }, async (world) => {
      const [a, b] = [await startNode(world, 'a'), await startNode(world, 'b')];
      const online = await a.collections.open(Online);
      const closed = await b.collections.open(Online, { consensus: { mayVote: false } });
      await closed.set('ann', 'here', { whileAlive: true, graceMs: 300_000 });
      const cut = world.faults.isolate(b.host);
      // The connection ends, so the ending of the lease cannot arrive later.
      await world.sleep(60_000);
      await closed.close();
      const opened = b.collections.open(Online, { role: 'reader' });
      cut.heal();
      await opened;
      await world.until(() => online.size === 0, { withinMs: 60_000 });
    }));

  it('is not written again with the other entries of a discarded log', () =>
    inWorld({ seed: 1 }, async (world) => {
      const old = await (await startNode(world, 'old')).collections.open(Online);
      await old.set('ann', 'stays');
      await world.sleep(100);
      const { collections, discovery } = await startNode(world, 'young', []);
      const [closed, young] = [await collections.open(Online), await collections.open(Online)];
      await closed.set('bob', 'here', { whileAlive: true });
      // So many entries are written again in several steps.
      await young.setAll(keysOf(1_001).map((key) => [key, 'stays']));
      const changes = young.changes();
      void discovery.dial('sim://old');
      expect((await changes.next()).value).toEqual({ type: 'reverted' });
      await closed.close();
      await world.until(() => old.size >= 1_002, { withinMs: 10_000 });
      expect(old.has('bob')).toBe(false);
    }));
});

describe('an entry with a limited life', () => {
  it('is removed after its time, unless it is written again', () =>
    inWorld({ seed: 4 }, async (world) => {
      const [a] = await startThree(world);
      const online = await a.collections.open(Online);
      await online.set('once', 'x', { forMs: 2_000 });
      await online.set('again', 'x', { forMs: 2_000 });
      await online.set('kept', 'x', { forMs: 2_000 });
      await world.sleep(1_500);
      await online.set('again', 'x', { forMs: 2_000 });
      await online.set('kept', 'x');
      await world.sleep(1_000);
      expect([...online.keys()]).toEqual(['again', 'kept']);
      await world.sleep(5_000);
      expect([...online.keys()]).toEqual(['kept']);
    }));

  it('ends once, at about its time, when the leader changes to a machine whose clock is ahead', () =>
    inWorld({ seed: 5 }, async (world) => {
      for (const [index, name] of ['a', 'b', 'c'].entries()) world.host(name, { skewMs: 3_000 * index });
      const nodes = await startThree(world);
      const online = await Promise.all(nodes.map(({ collections }) => collections.open(Online)));
      await world.until(() => online.every(({ stats }) => stats.group.voters.length === 3), {
        withinMs: 20_000,
      });
      const leader = online.findIndex(({ stats }) => stats.group.role === 'leader');
      expect(leader).toBe(0);
      const watcher = online[1]!;
      await watcher.set('x', '1', { forMs: 8_000 });
      const startedAtMs = world.now;
      const changes = watcher.changes();
      nodes[leader]!.host.crash();
      expect((await changes.next()).value).toMatchObject({ type: 'delete', reason: 'leaseEnded' });
      expect(world.now - startedAtMs).toBeGreaterThanOrEqual(8_000);
      expect(world.now - startedAtMs).toBeLessThan(10_000);
      await watcher.set('x', '2');
      await world.sleep(20_000);
      expect(watcher.get('x')).toBe('2');
    }));
});

describe('leases whose keys together exceed maxCommandBytes', () => {
  const keys = Array.from('abcdefghijklmnopqrst', (letter) => letter.repeat(60_000));

  it('end when they have expired', () =>
    inWorld({ seed: 1 }, async (world) => {
      const online = await (await startNode(world, 'node')).collections.open(Online);
      await Promise.all(keys.map((key) => online.set(key, 'here', { forMs: 1_000 })));
      await world.until(() => online.size === 0, { withinMs: 2_000 });
    }));

  it('end when their handle is closed', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { collections } = await startNode(world, 'node');
      const [closed, online] = [await collections.open(Online), await collections.open(Online)];
      await Promise.all(keys.map((key) => closed.set(key, 'here', { whileAlive: true })));
      await closed.close();
      expect(online.size).toBe(0);
    }));
});

it('reports once that a key is too long for the command that ends its lease', () =>
  inWorld({ seed: 1 }, async (world) => {
    const alerts: string[] = [];
    onTestFinished(setLogSink(({ level, message }) => void (level === 'error' && alerts.push(message))));
    const leader = await startNode(world, 'a');
    await (await leader.collections.open(Online, { consensus: { maxCommandBytes: 8_192 } })).set(
      'first',
      'here',
    );
    const online = await (await startNode(world, 'b')).collections.open(Online);
    await online.set('x'.repeat(20_000), 'here', { forMs: 100 });
    await world.sleep(10_000);
    expect(alerts).toEqual([expect.stringContaining('an expired entry cannot be removed')]);
  }));

it('refuses a lease on a key that may be too long for the command that ends it', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { collections } = await startNode(world, 'node');
    const online = await collections.open(Online);
    const names = await collections.open(set('names'));
    const jobs = await collections.open(priorityQueue<string>('jobs'));
    const key = 'é'.repeat(40_000);
    await expect(online.set(key, 'here', { forMs: 1 })).rejects.toThrow('at most 65536 bytes');
    await expect(names.add(key, { whileAlive: true })).rejects.toThrow('at most 65536 bytes');
    await expect(jobs.put(key, 1, 'work', { forMs: 1 })).rejects.toThrow('at most 65536 bytes');
    await online.set(key, 'permanent');
  }));
