import { setLogSink } from '@mosaik/primitives';
import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk } from '@mosaik/testing';
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { list, map, once, ValueRefusedError } from '../../src/index.ts';
import { inWorld, onNode, startNode } from '../support/cluster.ts';

const Scores = map<number>('scores');

describe('a collection without a quorum', () => {
  it('acknowledges nothing on a node that is cut off, and applies the write once when it returns', () =>
    inWorld({ seed: 11 }, async (world) => {
      const nodes = [await startNode(world, 'a'), await startNode(world, 'b'), await startNode(world, 'c')];
      const Log = list<string>('log');
      const logs = await Promise.all(nodes.map(({ collections }) => collections.open(Log)));
      await world.until(() => logs.every(({ stats }) => stats.group.voters.length === 3), {
        withinMs: 20_000,
      });
      await logs[0]!.push('before');
      const leader = logs.findIndex(({ stats }) => stats.group.role === 'leader');
      const [alone, other] = [logs[leader]!, logs[(leader + 1) % 3]!];
      world.faults.isolate(nodes[leader]!.host);
      let isDone = false;
      const written = alone.push('alone').finally(() => {
        isDone = true;
      });
      await other.push('meanwhile');
      await world.sleep(3_000);
      expect([isDone, [...alone], alone.why().code]).toEqual([false, ['before'], 'noQuorum']);
      const limit = new AbortController();
      const aborted = alone.pushAll(['given up'], { signal: limit.signal });
      limit.abort();
      await expect(aborted).rejects.toMatchObject({ code: 'ERR_COMMAND_ABORTED', effect: 'notApplied' });
      world.faults.clear();
      await written;
      await other.fresh();
      expect([...other]).toEqual(['before', 'meanwhile', 'alone']);
      expect([...alone]).toEqual([...other]);
    }));

  it('reports the cause when opening it is aborted', () =>
    inWorld({ seed: 12 }, async (world) => {
      const { collections } = await startNode(world, 'reader');
      const opened = collections.open(Scores, { role: 'reader', signal: limitOf(world) });
      await expect(opened).rejects.toMatchObject({
        code: 'ERR_ABORTED',
        message: expect.stringContaining('readers and observers cannot found it'),
      });
      const early = await collections.open(Scores, { role: 'reader', waitForState: false });
      expect([early.version, early.size]).toEqual([undefined, 0]);
      const writer = await (await startNode(world, 'writer')).collections.open(Scores);
      const { version } = await writer.set('ann', 1);
      await early.when().reaches(version);
      expect(early.get('ann')).toBe(1);
    }));

  it('elects its only writer again when that restarts beside readers', () =>
    inWorld({ seed: 13 }, async (world) => {
      const disk = createDisk(world.host('writer'), { runtime: world.runtime });
      const open = async () =>
        await (await startNode(world, 'writer')).collections.open(Scores, { storage: simulated(disk) });
      const writer = await open();
      const readers = await Promise.all(
        ['r1', 'r2', 'r3'].map(async (name) =>
          (await startNode(world, name)).collections.open(Scores, { role: 'reader' }),
        ),
      );
      await writer.set('ann', 1);
      const [host] = world.hosts;
      host!.crash();
      await world.sleep(1_000);
      host!.restart();
      const again = await open();
      const { version } = await again.set('bob', 2);
      for (const reader of readers) {
        await reader.when().reaches(version);
        expect([...reader.keys()]).toEqual(['ann', 'bob']);
      }
    }));

  it('names the remedy when its only writer restarts in memory beside a reader, and opens after it', () =>
    inWorld({ seed: 13 }, async (world) => {
      const alerts: string[] = [];
      setLogSink(({ message }) => void alerts.push(message));
      const { collections, host } = await startNode(world, 'writer');
      await (await collections.open(Scores)).set('ann', 1);
      const reader = await (await startNode(world, 'reader')).collections.open(Scores, { role: 'reader' });
      host.crash();
      host.restart();
      const opened = (await startNode(world, 'writer')).collections.open(Scores);
      await world.until(() => alerts.length > 0, { withinMs: 11_000 });
      expect(alerts).toEqual([expect.stringMatching(/^opening "scores" waits: .* call recover\(\)/)]);
      await reader.recover();
      expect((await opened).get('ann')).toBe(1);
    }));
});

describe('a collection on one node', () => {
  it('reports a value that its schema rejects when it is read, and continues', () =>
    onNode(async ({ collections }) => {
      const Old = map<number | string>('ages');
      const New = map('ages', { value: v.number() });
      const [old, now] = [await collections.open(Old), await collections.open(New)];
      const changes = now.changes();
      await old.set('ann', 'forty');
      await old.set('bob', 41);
      expect(() => now.get('ann')).toThrow(ValueRefusedError);
      expect(now.get('bob')).toBe(41);
      expect((await changes.next()).value).toMatchObject({
        type: 'invalid',
        version: old.entry('ann')?.version,
      });
      expect((await changes.next()).value).toMatchObject({ type: 'set', key: 'bob' });
      expect((await now.set('ann', 40)).done).toBe(true);
    }));

  it('is the same for a second handle, and stays open until the last one is closed', () =>
    onNode(async ({ collections }) => {
      const [first, second] = [await collections.open(Scores), await collections.open(Scores)];
      await first.set('ann', 1);
      expect(second.get('ann')).toBe(1);
      await first.close();
      await expect(first.set('bob', 2)).rejects.toMatchObject({ code: 'ERR_CLOSED' });
      await second.set('bob', 2);
      expect(second.size).toBe(2);
    }));

  it('applies the writes of a handle in the order of the calls', () =>
    onNode(async ({ collections }) => {
      const steps = await collections.open(list<number>('steps'));
      const numbers = Array.from({ length: 50 }, (_, index) => index);
      await Promise.all(numbers.map((number) => steps.push(number)));
      expect([...steps]).toEqual(numbers);
    }));

  it('hands out a value that is set while a program begins to wait for it', () =>
    onNode(async ({ collections }) => {
      const winner = await collections.open(once<string>('winner'));
      const [waited, written] = [winner.value(), winner.set('ann')];
      expect([await waited, (await written).isFirst, await winner.value()]).toEqual(['ann', true, 'ann']);
    }));
});

describe('collections that nothing uses', () => {
  it('send no messages, however many a node has', async () => {
    const packetsWith = async (names: readonly string[]): Promise<number> => {
      let packets = 0;
      await inWorld({ seed: 15 }, async (world) => {
        const nodes = [await startNode(world, 'a'), await startNode(world, 'b')];
        for (const { collections } of nodes)
          for (const name of names) await (await collections.open(map<number>(name))).set(name, 1);
        await world.sleep(5_000);
        const before = world.stats.packets;
        await world.sleep(20_000);
        packets = world.stats.packets - before;
      });
      return packets;
    };
    const [one, many] = [await packetsWith(['a']), await packetsWith([...'abcdefgh'])];
    expect(many).toBeLessThan(one * 1.2);
  });
});

describe('a comparison that fails', () => {
  it('has a version, which a node that receives a snapshot shows too', () =>
    inWorld({ seed: 16 }, async (world) => {
      const consensus = { retainEntries: 0, retainFetchedEntries: 0, retainBytes: 1, snapshotEvery: 20 };
      const writer = await (await startNode(world, 'writer')).collections.open(Scores, { consensus });
      await writer.set('ann', 1);
      for (let index = 0; index < 100; index++) await writer.compareAndSet('ann', 2, 3);
      const { version, done } = await writer.compareAndSet('ann', 2, 3);
      expect([done, writer.version]).toEqual([false, version]);
      const reader = await (await startNode(world, 'reader')).collections.open(Scores, { role: 'reader' });
      expect([reader.stats.group.snapshotsFetched, reader.version]).toEqual([1, version]);
      const next = await writer.set('bob', 1);
      await reader.when().reaches(next.version);
      expect(reader.entry('bob')).toEqual(writer.entry('bob'));
    }));
});

describe('why()', () => {
  it('names peers that have the same collection with another key', () =>
    inWorld({ seed: 14 }, async (world) => {
      const [a, b] = [await startNode(world, 'a'), await startNode(world, 'b')];
      const one = await a.collections.open(Scores, { key: 'one' });
      const two = await b.collections.open(Scores, { key: 'two' });
      await world.until(() => one.why().code !== 'ok' && two.why().code !== 'ok', { withinMs: 10_000 });
      expect(one.why()).toMatchObject({
        code: 'otherGroup',
        text: expect.stringContaining(b.discovery.me.peer.slice(0, 10)),
      });
    }));
});

/** Fires after 10 seconds of virtual time. */
function limitOf(world: {
  readonly runtime: { setTimer(ms: number, run: () => void): unknown };
}): AbortSignal {
  const limit = new AbortController();
  world.runtime.setTimer(10_000, () => limit.abort());
  return limit.signal;
}
