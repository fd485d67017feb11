import { recoverGroup, writeKey } from '@mosaik/groups';
import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { type LockWrites, lock, map } from '../../src/index.ts';
import { inWorld, startNode } from '../support/cluster.ts';

const Scores = map<number>('scores');
const Gate = lock('gate');

async function nextToken({ acquire }: LockWrites): Promise<number> {
  await using held = await acquire();
  return held.token;
}

it('a collection that has lost most of its disks continues from a surviving log, as the operations guide describes', () =>
  inWorld({ seed: 51 }, async (world) => {
    const names = ['a', 'b', 'c'];
    const disks = names.map((name) => createDisk(world.host(name), { runtime: world.runtime }));
    const open = async (index: number, name = 'log') =>
      await (await startNode(world, names[index]!)).collections.open(Scores, {
        storage: simulated(disks[index]!, { name }),
      });
    const writers = await Promise.all(names.map((_, index) => open(index)));
    const reader = await (await startNode(world, 'reader')).collections.open(Scores, { role: 'reader' });
    await world.until(() => writers[0]!.stats.group.voters.length === 3);
    const { version } = await writers[0]!.set('ann', 1);
    await Promise.all([...writers, reader].map((each) => each.when().reaches(version)));

    // The last write reaches two members, whose disks are then lost.
    const behind = writers.findIndex(({ stats }) => stats.group.role !== 'leader');
    const hosts = names.map((name) => world.hosts.find((host) => host.name === name)!);
    hosts[behind]!.crash();
    const lost = await writers[(behind + 1) % 3]!.set('bob', 2);
    for (const host of hosts) if (host.isUp) host.crash();
    for (const host of hosts) host.restart();

    const from = simulated(disks[behind]!, { name: 'log' });
    await recoverGroup({ from, to: simulated(disks[behind]!, { name: 'new' }), runtime: world.runtime });
    const survivor = await open(behind, 'new');
    expect([...survivor]).toEqual([['ann', 1]]);
    const again = await survivor.set('cleo', 3);
    const other = await open((behind + 1) % 3, 'new');
    for (const each of [other, reader]) {
      await each.when().reaches(again.version);
      expect([...each.keys()]).toEqual(['ann', 'cleo']);
    }
    // A version stands for one state.
    expect(again.version).not.toBe(lost.version);
    await expect(survivor.when().reaches(lost.version).wait()).rejects.toMatchObject({
      code: 'ERR_VERSION_REVERTED',
    });
  }));

it.each(['memory', 'disk'])(
  'a reader with its log in %s continues the collection when all writers are lost',
  (where) =>
    inWorld({ seed: 52 }, async (world) => {
      const key = writeKey('secret of the writers');
      const readKey = key.readKey.reveal();
      const disk = createDisk(world.host('reader'), { runtime: world.runtime });
      const storage = where === 'disk' ? simulated(disk) : undefined;
      const nodes = [
        await startNode(world, 'a'),
        await startNode(world, 'b'),
        await startNode(world, 'reader'),
      ];
      const [a, b] = await Promise.all(
        nodes.slice(0, 2).map(({ collections }) => collections.open(Scores, { key })),
      );
      const reader = await nodes[2]!.collections.open(Scores, {
        key: readKey,
        role: 'reader',
        storage,
        consensus: { mayVote: false },
      });
      const other = await (await startNode(world, 'other')).collections.open(Scores, {
        key: readKey,
        role: 'reader',
      });
      const { version } = await b!.set('ann', 1);
      await Promise.all([reader, other].map((each) => each.when().reaches(version)));
      await expect(reader.recover(key)).rejects.toMatchObject({ code: 'ERR_GROUP_RECOVERY' });
      await expect(reader.recover()).rejects.toThrow('must be the write key of "scores"');
      for (const { host } of nodes.slice(0, 2)) host.crash({ mode: 'powerLoss' });
      await world.until(() => !a!.when().online().isMet || reader.when().offline().isMet);

      const changes = reader.changes();
      await reader.recover(key);
      const writer = await nodes[2]!.collections.open(Scores, { key });
      const again = await writer.set('bob', 2);
      await other.when().reaches(again.version);
      expect([...other]).toEqual([
        ['ann', 1],
        ['bob', 2],
      ]);
      expect([...reader]).toEqual([...other]);
      expect((await changes.next()).value).toEqual({ type: 'reset', includesAll: false });
      expect((await changes.next()).value).toMatchObject({ type: 'set', key: 'bob' });
    }),
);

it('a lock in memory continues with larger tokens when it is recovered, and when it is then founded again', () =>
  inWorld({ seed: 54 }, async (world) => {
    const { collections } = await startNode(world, 'a');
    const survivor = await collections.open(Gate);
    const other = await startNode(world, 'b');
    const first = await nextToken(await other.collections.open(Gate));
    await world.until(() => survivor.stats.group.voters.length === 2);
    other.host.crash({ mode: 'kill' });
    await world.sleep(3_000);
    await survivor.recover();
    const second = await nextToken(survivor);
    await survivor.close();
    await world.sleep(10);
    expect(second).toBeGreaterThan(first);
    expect(await nextToken(await collections.open(Gate))).toBeGreaterThan(second);
  }));

it('a lock that is recovered twice from the same backup repeats no token', () =>
  inWorld({ seed: 55 }, async (world) => {
    const disk = createDisk(world.host('a'), { runtime: world.runtime });
    const { collections } = await startNode(world, 'a');
    let last = 0;
    for (const name of ['backup', 'first', 'second']) {
      const [from, to] = [simulated(disk, { name: 'backup' }), simulated(disk, { name })];
      if (name !== 'backup') await recoverGroup({ from, to, runtime: world.runtime });
      await using gate = await collections.open(Gate, { storage: to, consensus: { founders: 1 } });
      const token = await nextToken(gate);
      expect(token).toBeGreaterThan(last);
      last = token;
      await world.sleep(1_000);
    }
  }));

it('a collection whose recovery is interrupted by a crash is found again, and can be recovered again', async () => {
  let completed = 0;
  for (const afterMs of [...Array.from({ length: 16 }, (_, count) => 8 * count), 5_000])
    await inWorld({ seed: 53 + afterMs }, async (world) => {
      const host = world.host('a');
      const disk = createDisk(host, { runtime: world.runtime, syncMs: 10 });
      const open = async () =>
        await (await startNode(world, 'a')).collections.open(Scores, { storage: simulated(disk) });
      const survivor = await open();
      const storage = simulated(createDisk(world.host('b'), { runtime: world.runtime }));
      const other = await (await startNode(world, 'b')).collections.open(Scores, { storage });
      await world.until(() => survivor.stats.group.voters.length === 2);
      const { version } = await other.set('ann', 1);
      await survivor.when().reaches(version);
      world.hosts.find(({ name }) => name === 'b')!.crash({ mode: 'powerLoss' });
      await world.until(() => !survivor.when().online().isMet);

      let isRecovered = false;
      void survivor.recover().then(() => {
        isRecovered = true;
      });
      await world.sleep(afterMs);
      if (isRecovered) completed++;
      host.crash({ mode: 'powerLoss' });
      host.restart();
      const again = await open();
      await world.sleep(5_000);
      if (!again.when().online().isMet) await again.recover();
      expect([...again]).toEqual([['ann', 1]]);
      await again.set('bob', 2);
    });
  expect(completed).toBe(1);
}, 60_000);

it('writers on disk that close for good give up their votes, so that the last one continues alone', () =>
  inWorld({ seed: 54 }, async (world) => {
    const open = async (name: string) => {
      const { collections, host } = await startNode(world, name);
      const storage = simulated(createDisk(host, { runtime: world.runtime }));
      return await collections.open(Scores, { storage, consensus: { founders: 3 } });
    };
    const [last, ...others] = await Promise.all(['a', 'b', 'c'].map(open));
    await world.until(() => last?.stats.group.voters.length === 3);
    for (const other of others) await other.close({ forGood: true });
    await last?.set('ann', 1);
    expect(last?.stats.group.voters).toHaveLength(1);
  }));

it('a closed collection is offline, and cannot be recovered', () =>
  inWorld({ seed: 1 }, async (world) => {
    const storage = simulated(createDisk(world.host('a'), { runtime: world.runtime }));
    const scores = await (await startNode(world, 'a')).collections.open(Scores, { storage });
    await Promise.all([scores.when().offline().wait(), scores.close()]);
    await expect(scores.recover()).rejects.toMatchObject({ code: 'ERR_CLOSED' });
  }));

it('a collection cannot be recovered after its node has closed its groups', () =>
  inWorld({ seed: 1 }, async (world) => {
    const storage = simulated(createDisk(world.host('a'), { runtime: world.runtime }));
    const { collections, groups } = await startNode(world, 'a');
    const scores = await collections.open(Scores, { storage });
    await groups.close();
    await expect(scores.recover()).rejects.toMatchObject({ code: 'ERR_GROUP_CLOSED' });
  }));

it('a collection cannot be recovered while its member is leaving a working group', () =>
  inWorld({ seed: 1 }, async (world) => {
    const open = async (name: string) => {
      const storage = simulated(createDisk(world.host(name), { runtime: world.runtime }));
      const { collections, groups } = await startNode(world, name);
      return { groups, scores: await collections.open(Scores, { storage }) };
    };
    const [{ groups, scores }] = await Promise.all([open('a'), open('b'), open('c')]);
    await world.until(() => scores.stats.group.voters.length === 3);
    const closed = groups.close();
    await scores.when().offline();
    await expect(scores.recover()).rejects.toMatchObject({ code: 'ERR_GROUP_CLOSED' });
    await closed;
  }));

it('the wait for an offline collection ends when its node closes its groups', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { collections, groups } = await startNode(world, 'a');
    const survivor = await collections.open(Scores);
    const other = await startNode(world, 'b');
    await other.collections.open(Scores);
    await world.until(() => survivor.stats.group.voters.length === 2);
    other.host.crash({ mode: 'kill' });
    await survivor.when().offline();
    const online = expect(survivor.when().online().wait()).rejects.toMatchObject({
      code: 'ERR_GROUP_CLOSED',
    });
    await Promise.all([groups.close(), online]);
  }));
