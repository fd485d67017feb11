import { groupId } from '@mosaik/primitives';
import type { Storage } from '@mosaik/raft-log';
import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk, type Disk, type World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { openLog } from '../../src/member/incarnation/log-recovery.ts';
import type { ConsensusOptions } from '../../src/options.ts';
import { inspectSurvivor, recoverGroup } from '../../src/recovery.ts';
import { inWorld } from '../support/world.ts';
import { isFormed, leaderOf, type Node, startNode } from './cluster.ts';

const NAMES = ['n0', 'n1', 'n2'];

/** Three members with disks, and a command in their logs. */
async function startThree(world: World, consensus: ConsensusOptions = {}) {
  const disks = NAMES.map((name) => createDisk(world.host(name), { runtime: world.runtime }));
  const start = (index: number, storage: Storage): Promise<Node> =>
    startNode(world, NAMES[index] as string, {
      bootstrap: NAMES.map((name) => `sim://${name}`),
      storage,
      consensus,
    });
  const nodes = await Promise.all(disks.map((disk, index) => start(index, simulated(disk))));
  await world.until(() => isFormed(nodes, 3), { withinMs: 20_000 });
  await nodes[0]?.group.execute({ put: 'x', value: 1 });
  return { disks, nodes, start };
}

/** Writes the log for the next epoch beside the old one. */
async function recover(world: World, disk: Disk): Promise<Storage> {
  const to = simulated(disk, { name: 'recovered' });
  await recoverGroup({ from: simulated(disk), to, runtime: world.runtime });
  return to;
}

/** The same storage, whose logs fail after some writes. */
function failingAfter(writes: number, storage: Storage): Storage {
  return {
    ...storage,
    description: storage.description,
    durability: storage.durability,
    open: async (options) => {
      const log = await storage.open(options);
      let left = writes;
      const append = log.append.bind(log);
      log.append = async (batch) => {
        if (left-- === 0) throw new Error('interrupted');
        await append(batch);
      };
      return log;
    },
  };
}

async function valueAt({ group }: Node, key: string): Promise<number | undefined> {
  return (await group.query({ get: key }, 'strong')).result.entries[0]?.value;
}

describe('a group that has lost a majority of its logs', () => {
  it('is restarted from a surviving log with all its content, and others join again', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { disks, nodes, start } = await startThree(world);
      const { last, epoch, voters } = await (async () => {
        for (const { host } of nodes) host.crash({ mode: 'kill' });
        for (const { host } of nodes) host.restart();
        return await inspectSurvivor({ from: simulated(disks[0] as Disk), runtime: world.runtime });
      })();
      expect(epoch).toBe(0);
      expect(last.index).toBeGreaterThan(0);
      expect(voters).toHaveLength(3);
      const survivor = await start(0, await recover(world, disks[0] as Disk));
      expect(await valueAt(survivor, 'x')).toBe(1);
      const others = await Promise.all(
        [1, 2].map((index) => start(index, simulated(disks[index] as Disk, { name: 'new' }))),
      );
      await world.until(() => isFormed([survivor, ...others], 3), { withinMs: 20_000 });
      for (const other of others) expect(await valueAt(other, 'x')).toBe(1);
    }));

  it('fences members of the former epoch, which report the commands that only they had', () =>
    inWorld({ seed: 2 }, async (world) => {
      const { disks, nodes, start } = await startThree(world);
      const leader = leaderOf(nodes) as Node;
      const behind = nodes.findIndex((node) => node !== leader);
      nodes[behind]?.host.crash({ mode: 'kill' });
      const lost = await leader.group.execute({ put: 'y', value: 2 });
      // The operator considers them lost, and restarts the group without them.
      const former = nodes.filter((node) => node !== nodes[behind]);
      for (const { host } of former) host.crash({ mode: 'kill' });
      nodes[behind]?.host.restart();
      const survivor = await start(behind, await recover(world, disks[behind] as Disk));
      const next = await survivor.group.execute({ put: 'z', value: 3 });
      // Versions and fencing tokens are derived from it, and must never be repeated.
      expect(next.sequence).toBeGreaterThan(lost.sequence);
      expect(await valueAt(survivor, 'y')).toBeUndefined();
      for (const { host } of former) host.restart();
      const indices = former.map((node) => nodes.indexOf(node));
      const back = await Promise.all(indices.map((index) => start(index, simulated(disks[index] as Disk))));
      await world.until(() => isFormed([survivor, ...back], 3), { withinMs: 30_000 });
      const values = await Promise.all(
        [survivor, ...back].flatMap((node) => ['x', 'y', 'z'].map((key) => valueAt(node, key))),
      );
      expect(values).toEqual([1, undefined, 3, 1, undefined, 3, 1, undefined, 3]);
      expect(survivor.group.reverted()).toEqual([]);
      for (const { group } of back)
        expect(group.reverted()).toMatchObject([
          { kept: { recovery: { epoch: 1 } }, commands: [{ command: { put: 'y', value: 2 } }] },
        ]);
    }));

  it('gives the status ok to a former member that has lost no command', () =>
    inWorld({ seed: 2 }, async (world) => {
      const { disks, nodes, start } = await startThree(world);
      await world.sleep(1_000);
      for (const { host } of nodes) host.crash({ mode: 'kill' });
      for (const { host } of nodes) host.restart();
      const survivor = await start(0, await recover(world, disks[0] as Disk));
      const back = await Promise.all([1, 2].map((index) => start(index, simulated(disks[index] as Disk))));
      await world.until(() => isFormed([survivor, ...back], 3), { withinMs: 30_000 });
      expect(back.map(({ group }) => group.why().code)).toEqual(['ok', 'ok']);
      for (const { group } of back) expect(group.reverted()).toMatchObject([{ commands: [], upTo: 0 }]);
    }));

  it('reports no commands of a former member as lost that the survivor has in its snapshot', () =>
    inWorld({ seed: 2 }, async (world) => {
      const { disks, nodes, start } = await startThree(world, { snapshotEvery: 50, retainEntries: 0 });
      const leader = leaderOf(nodes) as Node;
      const behind = nodes.findIndex((node) => node !== leader);
      for (let value = 0; value < 5; value++) await nodes[behind]?.group.execute({ put: 'y', value });
      nodes[behind]?.host.crash({ mode: 'kill' });
      for (let value = 0; value < 60; value++) await leader.group.execute({ put: 'z', value });
      for (const { host } of nodes.toSpliced(behind, 1)) host.crash({ mode: 'kill' });
      for (const { host } of nodes) host.restart();
      const index = nodes.indexOf(leader);
      const survivor = await start(index, await recover(world, disks[index] as Disk));
      const back = await start(behind, simulated(disks[behind] as Disk));
      await world.until(() => back.group.reverted().length > 0, { withinMs: 30_000 });
      expect(await valueAt(survivor, 'y')).toBe(4);
      expect(back.group.reverted()[0]?.commands.filter(({ wasCommitted }) => wasCommitted)).toEqual([]);
    }));

  it('does not apply a command again that it has kept, although its sender did not receive the result', () =>
    inWorld({ seed: 4 }, async (world) => {
      const { disks, nodes, start } = await startThree(world);
      const sender = await startNode(world, 'sender', {
        bootstrap: NAMES.map((name) => `sim://${name}`),
        leadership: 'observer',
      });
      await sender.group.execute({ put: 'x', value: 2 });
      const hosts = nodes.map(({ host }) => host);
      world.faults.oneWay(hosts, sender.host);
      const last = Math.max(...nodes.map(({ group }) => group.stats.log.committed));
      const ending = sender.group.execute({ put: 'y', value: 1 }).then(
        () => 'applied',
        ({ code, effect }) => [code, effect],
      );
      await world.until(() => nodes.every(({ group }) => group.stats.log.applied > last));
      for (const host of hosts) host.crash({ mode: 'kill' });
      hosts[0]?.restart();
      const survivor = await start(0, await recover(world, disks[0] as Disk));
      const { sequence } = await survivor.group.execute({ put: 'z', value: 3 });
      await world.until(() => sender.group.stats.bonds === 0, { withinMs: 60_000 });
      world.faults.clear();
      await world.until(() => isFormed([survivor, sender], 1), { withinMs: 30_000 });
      expect(await ending).toEqual(['ERR_SESSION_EXPIRED', 'unknown']);
      // A program that sends the reported commands again must not repeat those that the group still has.
      expect(sender.group.reverted()).toMatchObject([{ commands: [] }]);
      expect((await survivor.group.execute({ put: 'z', value: 4 })).sequence).toBe(sequence + 1);
    }));

  it('is not restarted with a part of the surviving log if the recovery was interrupted, which can be repeated', () =>
    inWorld({ seed: 5 }, async (world) => {
      const { disks, nodes } = await startThree(world);
      const [disk] = disks as [Disk];
      const { host, peer, group } = nodes[0] as Node;
      const { runtime } = world;
      const open = (name: string) =>
        openLog({ storage: simulated(disk, { name }), group: group.id, peer, runtime });
      host.crash({ mode: 'kill' });
      host.restart();
      // It first marks the new log as incomplete, then copies the entries, and then removes the mark.
      for (const writes of [1, 2]) {
        const name = `interrupted ${writes}`;
        const to = failingAfter(writes, simulated(disk, { name }));
        await expect(recoverGroup({ from: simulated(disk), to, runtime })).rejects.toThrow('interrupted');
        await expect(open(name)).rejects.toMatchObject({ code: 'ERR_STORAGE_DAMAGED' });
        await recoverGroup({ from: simulated(disk), to: simulated(disk, { name }), runtime });
        const { opened } = await open(name);
        expect(opened.isEstablished).toBe(true);
        await opened.log.close();
      }
    }));

  it('is not restarted into a log that is in use, nor from an empty one', () =>
    inWorld({ seed: 3 }, async (world) => {
      const { disks, nodes } = await startThree(world);
      const [disk] = disks as [Disk];
      const { runtime } = world;
      await expect(
        recoverGroup({ from: simulated(disk), to: simulated(disk, { name: 'new' }), runtime }),
      ).rejects.toMatchObject({ code: 'ERR_STORAGE_LOCKED' });
      nodes[0]?.host.crash({ mode: 'kill' });
      nodes[0]?.host.restart();
      const to = await recover(world, disk);
      await expect(recoverGroup({ from: simulated(disk), to, runtime })).rejects.toMatchObject({
        code: 'ERR_GROUP_RECOVERY',
        message: expect.stringMatching(/must be empty/),
      });
      await expect(
        inspectSurvivor({ from: simulated(disk, { name: 'none' }), runtime }),
      ).rejects.toMatchObject({ code: 'ERR_GROUP_RECOVERY', message: expect.stringMatching(/no log/) });
      // The search leaves no log behind that would keep a member from using the storage.
      await (await simulated(disk, { name: 'none' }).open({ group: groupId('any'), runtime })).close();
    }));
});
