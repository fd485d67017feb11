import { GroupOverloadedError } from '@mosaik/groups';
import { setLogSink } from '@mosaik/primitives';
import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk } from '@mosaik/testing';
import { expect, it, vi } from 'vitest';
import { cell, list, lock, map, priorityQueue, set, space } from '../../src/index.ts';
import { CollectionsReplica } from '../../src/replica/replica.ts';
import { inWorld, startNode } from '../support/cluster.ts';

const Shared = space('shared', {
  scores: map<number>('scores'),
  online: set('online'),
  chat: list<string>('chat'),
  jobs: priorityQueue<string>('jobs'),
  lock: lock('lock'),
});

it('writes entries again whose log was discarded, and reports those with other values', () =>
  inWorld({ seed: 61 }, async (world) => {
    const old = await (await startNode(world, 'old')).collections.open(Shared);
    await old.scores.set('ann', 1);
    await old.chat.push('from old');
    await world.sleep(100);
    const { collections, discovery } = await startNode(world, 'young', []);
    const young = await collections.open(Shared);
    await young.scores.setAll([
      ['ann', 2],
      ['bob', 3],
    ]);
    await young.online.add('young', { whileAlive: true });
    await young.chat.pushAll(['from young', 'gone', 'again']);
    await young.chat.delete(1);
    await young.jobs.put('job', 5, 'work');
    await young.lock.acquire();
    const changes = young.scores.changes();

    await discovery.dial('sim://old');
    expect([(await changes.next()).value, (await changes.next()).value]).toMatchObject([
      { type: 'reverted' },
      { type: 'delete', key: 'bob', before: 3 },
    ]);
    expect((await changes.next()).value).toMatchObject({ type: 'set', key: 'ann', before: 2, after: 1 });
    expect((await changes.next()).value).toMatchObject({ type: 'set', key: 'bob', after: 3 });
    await world.until(() => old.jobs.size === 1);
    expect([...old.scores]).toEqual([
      ['ann', 1],
      ['bob', 3],
    ]);
    expect([...old.chat]).toEqual(['from old', 'from young', 'again']);
    expect(old.jobs.min()).toMatchObject({ key: 'job', priority: 5, value: 'work' });
    expect([...old.online]).toEqual(['young']);
    expect(young.why().code).toBe('ok');
    await collections.close();
    await world.until(() => old.online.size === 0);
  }));

it('writes more entries again than may be pending at once, in their order, except deleted ones', () =>
  inWorld({ seed: 61 }, async (world) => {
    const old = await (await startNode(world, 'old')).collections.open(Shared);
    await old.scores.set('ann', 1);
    await world.sleep(100);
    const { collections, discovery } = await startNode(world, 'young', []);
    const young = await collections.open(Shared, { consensus: { maxPendingCommands: 10 } });
    const lines = Array.from({ length: 100 }, (_, index) => `line ${index}`);
    await young.chat.pushAll(lines);
    await young.scores.setAll(lines.map((line) => [line, 0]));
    await discovery.dial('sim://old');
    await world.until(() => old.chat.size + old.scores.size > 20, { withinMs: 30_000 });
    await world.sleep(50);
    await young.scores.delete('line 99');
    await world.sleep(5_000);
    expect([...old.chat]).toEqual(lines);
    expect([old.scores.size, old.scores.has('line 99')]).toEqual([100, false]);
  }));

it.each([10, 3_000])(
  'writes %i entries again whose log is discarded right after a restart from disk',
  { tags: 'slow' },
  (count) =>
    inWorld({ seed: 65 }, async (world) => {
      const old = await (await startNode(world, 'old')).collections.open(Shared);
      await old.scores.set('ann', 1);
      await world.sleep(100);
      const { collections, host } = await startNode(world, 'young', []);
      const disk = createDisk(host, { runtime: world.runtime });
      const young = await collections.open(Shared, { storage: simulated(disk), consensus: { founders: 1 } });
      await young.online.add('young', { whileAlive: true });
      for (let index = 0; index < count; index++) await young.chat.push(`line ${index}`);
      await young.scores.set('bob', 2);
      await collections.close();
      host.crash({ mode: 'kill' });
      host.restart();

      const restarted = await startNode(world, 'young', ['sim://old']);
      const again = await restarted.collections.open(Shared, { storage: simulated(disk) });
      await world.until(() => old.scores.has('bob') && old.chat.size === count, { withinMs: 30_000 });
      await again.scores.fresh();
      expect([...again.scores.keys()]).toEqual(['ann', 'bob']);
      expect(again.online.size).toBe(0);
    }),
);

it.each(['another voter', 'its last command before a crash'])(
  'restores no entry after a restart that %s has deleted',
  (by) =>
    inWorld({ seed: 66 }, async (world) => {
      const Scores = map<number>('scores');
      const old = await (await startNode(world, 'old')).collections.open(Scores);
      await old.set('ann', 1);
      await world.sleep(100);
      const { collections, host } = await startNode(world, 'young', []);
      const disk = createDisk(host, { runtime: world.runtime });
      const young = await collections.open(Scores, { storage: simulated(disk), consensus: { founders: 1 } });
      await young.set('bob', 2);
      if (by === 'another voter') {
        const nodes = [
          await startNode(world, 'b', ['sim://young']),
          await startNode(world, 'c', ['sim://young']),
        ];
        const [other] = await Promise.all(nodes.map((node) => node.collections.open(Scores)));
        await world.until(() => young.stats.group.voters.length === 3, { withinMs: 20_000 });
        await collections.close();
        await other?.delete('bob');
        for (const node of nodes) node.host.crash({ mode: 'kill' });
      } else await young.delete('bob');
      host.crash({ mode: 'kill' });
      host.restart();

      const restarted = await startNode(world, 'young', ['sim://old']);
      const again = await restarted.collections.open(Scores, { storage: simulated(disk) });
      await world.until(() => again.has('ann'), { withinMs: 30_000 });
      await world.sleep(5_000);
      expect([...old.keys()]).toEqual(['ann']);
    }),
);

it('writes entries again that a recovery on another node has lost, and restores no deleted ones', () =>
  inWorld({ seed: 62 }, async (world) => {
    const nodes = [await startNode(world, 'a'), await startNode(world, 'b'), await startNode(world, 'c')];
    const Scores = map<number>('scores');
    const [a, b, c] = await Promise.all(nodes.map(({ collections }) => collections.open(Scores)));
    await world.until(() => c!.stats.group.voters.length === 3, { withinMs: 20_000 });
    await a!.setAll([
      ['before', 1],
      ['deleted', 1],
    ]);
    await c!.fresh();
    const cut = world.faults.partition(
      nodes.slice(0, 2).map(({ host }) => host),
      [nodes[2]!.host],
    );
    await a!.set('after', 2);
    await c!.when().offline();
    await c!.recover();
    await c!.delete('deleted');
    cut.heal();
    await world.until(() => c!.has('after'), { withinMs: 60_000 });
    await b!.fresh();
    expect([...b!.keys()]).toEqual(['after', 'before']);
  }));

it('reports an entry of a discarded log that cannot be written again, and writes all later ones', () =>
  inWorld({ seed: 63 }, async (world) => {
    const alerts: string[] = [];
    setLogSink(({ message }) => void alerts.push(message));
    const Scores = map<number>('scores');
    const old = await (await startNode(world, 'old')).collections.open(Scores);
    await old.set('ann', 1);
    await world.sleep(100);
    const { collections, discovery } = await startNode(world, 'young', []);
    const young = await collections.open(Scores);
    // The command that writes an entry again contains its key twice.
    await young.set('a'.repeat(600_000), 1);
    await young.setAll(Array.from({ length: 1_000 }, (_, index) => [`player ${index}`, index]));
    await discovery.dial('sim://old');
    await world.until(() => old.size === 1_001 && alerts.length === 2, { withinMs: 10_000 });
    expect(alerts[1]).toMatch(/"scores" lacks 1 entries of this node .* is over the limit/);
  }));

it('reports the entries of a part that cannot be created again, and writes those of the other parts', () =>
  inWorld({ seed: 64 }, async (world) => {
    const alerts: string[] = [];
    setLogSink(({ message }) => void alerts.push(message));
    const scores = map<number>('scores');
    const old = await (await startNode(world, 'old')).collections.open(space('game', { scores }));
    await old.scores.set('ann', 1);
    await world.sleep(100);
    const { collections, discovery } = await startNode(world, 'young', []);
    const young = await collections.open(space('game', { scores, online: set('online') }));
    await young.scores.set('bob', 2);
    await young.online.add('bob');
    using _ = vi.spyOn(CollectionsReplica.prototype, 'create').mockRejectedValue(new Error('overloaded'));
    await discovery.dial('sim://old');
    await world.until(() => old.scores.has('bob'));
    await world.until(() => alerts.some((text) => text.includes('"game" lacks 1 entries of this node')));
  }));

it('deletes the entries of a part that the surviving space lacks, and creates it although the node is overloaded', () =>
  inWorld({ seed: 64 }, async (world) => {
    const scores = map<number>('scores');
    await (await (await startNode(world, 'old')).collections.open(space('game', { scores }))).scores.set(
      'ann',
      1,
    );
    await world.sleep(100);
    const { collections, discovery } = await startNode(world, 'young', []);
    const young = await collections.open(space('game', { scores, online: set('online') }));
    await young.online.add('bob');
    const changes = young.online.changes();
    using _ = vi
      .spyOn(CollectionsReplica.prototype, 'create')
      .mockRejectedValueOnce(new GroupOverloadedError('full'));
    await discovery.dial('sim://old');
    for (const type of ['reverted', 'delete', 'add'])
      expect((await changes.next()).value).toMatchObject({ type });
  }));

it('a wait for a change ends if another log has changed the collection at the same position', () =>
  inWorld({ seed: 64 }, async (world) => {
    const Mode = cell<string>('mode');
    await (await (await startNode(world, 'old', [])).collections.open(Mode)).set('old');
    await world.sleep(100);
    const { collections, discovery } = await startNode(world, 'young', []);
    const young = await collections.open(Mode);
    await young.set('young');
    await Promise.all([young.when().changed().wait(), discovery.dial('sim://old')]);
    expect(young.get()).toBe('old');
  }));

it('does not repeat a part of a transaction whose log was discarded, but the entries with whileAlive', () =>
  inWorld({ seed: 61 }, async (world) => {
    const alerts: string[] = [];
    setLogSink(({ message }) => void alerts.push(message));
    const old = await (await startNode(world, 'old')).collections.open(Shared);
    await old.scores.set('ann', 10);
    await world.sleep(100);
    const { collections, discovery } = await startNode(world, 'young', []);
    const young = await collections.open(Shared);
    await young.scores.set('ann', 10);
    await young.online.add('young', { whileAlive: true });
    await young.transact(({ scores }) => {
      scores.set('ann', 3);
      scores.set('bob', 7, { forMs: 600_000 });
    });
    await discovery.dial('sim://old');
    await world.until(() => old.online.has('young'));
    await world.sleep(1_000);
    expect([...old.scores]).toEqual([['ann', 10]]);
    expect(alerts.at(-1)).toContain('2 of its entries are lost');
  }));

it('writes entries again after a second reversion, although the node has recovered the collection in between', () =>
  inWorld({ seed: 62 }, async (world) => {
    const Scores = map<number>('scores');
    const open = async (name: string) => {
      const node = await startNode(world, name, []);
      const scores = await node.collections.open(Scores);
      await scores.set(name, 1);
      await world.sleep(100);
      return { ...node, scores };
    };
    const [oldest, old, young] = [await open('oldest'), await open('old'), await open('young')];
    await young.discovery.dial('sim://old');
    await world.until(() => old.scores.has('young') && young.scores.stats.group.voters.length === 2, {
      withinMs: 20_000,
    });
    old.host.crash();
    await young.scores.when().offline();
    await young.scores.recover();
    await young.scores.set('later', 1);
    await young.discovery.dial('sim://oldest');
    await world.until(() => oldest.scores.has('later'), { withinMs: 60_000 });
  }));
