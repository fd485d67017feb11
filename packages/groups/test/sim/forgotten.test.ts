import { setLogSink, shortId } from '@mosaik/primitives';
import type { Storage } from '@mosaik/raft-log';
import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk, type Disk, type World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { forgetGroup } from '../../src/founding/forget.ts';
import type { ConsensusOptions } from '../../src/options.ts';
import { inWorld, startBase } from '../support/world.ts';
import { isFormed, startNode } from './cluster.ts';

describe('a group in memory whose only member disappears without an answer', () => {
  it('is founded again after the command that why() names, but not earlier', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { discovery } = await startBase(world.host('arbiter'), []);
      const bootstrap = ['sim://arbiter'];
      const lost = await startNode(world, 'lost', { bootstrap });
      await lost.group.execute({ put: 'x', value: 1 });
      world.faults.isolate(lost.host);
      lost.host.crash({ mode: 'powerLoss' });

      const next = await startNode(world, 'next', { bootstrap });
      const { id } = next.group;
      await world.sleep(120_000);
      expect(next.group.why()).toMatchObject({
        code: 'founding',
        text: expect.stringContaining(`the group exists at ${shortId(lost.peer)}, which does not answer`),
        remedy: expect.stringContaining(`run "mosaik group forget ${shortId(id)} --invite FILE"`),
      });
      expect(await forgetGroup({ discovery, group: id })).toEqual([lost.peer]);
      await next.group.execute({ put: 'x', value: 2 });

      await expect(forgetGroup({ discovery, group: id })).rejects.toMatchObject({
        code: 'ERR_GROUP_RECOVERY',
        message: expect.stringContaining(`it still has members, such as ${shortId(next.peer)}`),
      });
      await next.group.execute({ put: 'x', value: 3 });
    }));
});

describe('the only member of a group on disk that restarts with its key and an empty log', () => {
  async function restartEmpty(world: World, consensus: ConsensusOptions) {
    const { discovery } = await startBase(world.host('arbiter'), [], { isNewNetwork: true });
    const disk = createDisk(world.host('only'), { runtime: world.runtime });
    const start = (name: string) =>
      startNode(world, 'only', {
        bootstrap: ['sim://arbiter'],
        secretKey: 'only',
        storage: simulated(disk, { name }),
        consensus,
      });
    const first = await start('right');
    await first.group.execute({ put: 'x', value: 1 });
    await world.sleep(1_000);
    await first.close();
    const empty = await start('wrong');
    expect(empty.peer).toBe(first.peer);
    await world.sleep(60_000);
    expect(empty.group.why()).toMatchObject({
      code: 'founding',
      text: expect.stringContaining('the group existed on disk'),
      remedy: expect.stringContaining('the path of the log'),
    });
    return { discovery, start, empty };
  }

  it.each([{}, { founders: 1 }])('prints an alert, and continues with its former log (%o)', (consensus) =>
    inWorld({ seed: 5 }, async (world) => {
      const alerts: string[] = [];
      using _sink = { [Symbol.dispose]: setLogSink(({ message }) => alerts.push(message)) };
      const { start, empty } = await restartEmpty(world, consensus);
      expect(alerts).toEqual([expect.stringContaining('the group existed on disk')]);
      await empty.close();
      const { group } = await start('right');
      expect((await group.query({ get: 'x' }, 'strong')).result.entries[0]?.value).toBe(1);
    }),
  );

  it('founds the group again after forgetGroup', () =>
    inWorld({ seed: 6 }, async (world) => {
      const { discovery, empty } = await restartEmpty(world, {});
      expect(await forgetGroup({ discovery, group: empty.group.id })).toEqual([]);
      await empty.group.execute({ put: 'x', value: 2 });
    }));
});

describe('a founder that crashes before it has stored the group', () => {
  it('founds the group after a restart', () =>
    inWorld({ seed: 7 }, async (world) => {
      await startBase(world.host('arbiter'), []);
      const storage = simulated(createDisk(world.host('only'), { runtime: world.runtime }));
      const options = { bootstrap: ['sim://arbiter'], secretKey: 'only' };
      let isWriting = false;
      const open: Storage['open'] = async (opening) => {
        const log = await storage.open(opening);
        log.stageSnapshot = () => {
          isWriting = true;
          return new Promise(() => {});
        };
        return log;
      };
      const { description, durability } = storage;
      const stalled = { ...storage, description, durability, open };
      const { host } = await startNode(world, 'only', { ...options, storage: stalled });
      await world.until(() => isWriting, { withinMs: 10_000 });
      await world.sleep(500);
      host.crash({ mode: 'kill' });
      host.restart();
      const { group } = await startNode(world, 'only', { ...options, storage });
      await world.until(() => group.why().code === 'ok', { withinMs: 10_000 });
    }));
});

describe('a member with an empty disk in a network without a record', () => {
  it('founds its group after the command that why() names, but not earlier', () =>
    inWorld({ seed: 2 }, async (world) => {
      const { discovery } = await startBase(world.host('arbiter'), [], { isNewNetwork: false });
      const alerts: string[] = [];
      const restore = setLogSink(({ message }) => void alerts.push(message));
      const storage = simulated(createDisk(world.host('alone'), { runtime: world.runtime }));
      const { group } = await startNode(world, 'alone', { bootstrap: ['sim://arbiter'], storage });
      await world.sleep(120_000);
      restore();
      const command = `mosaik group forget ${shortId(group.id)}`;
      expect(group.why()).toMatchObject({
        code: 'founding',
        text: expect.stringContaining('cannot know whether the group is new or its data was lost'),
        remedy: expect.stringContaining(command),
      });
      const { remedy } = group.why();
      expect(remedy).toContain('start 3 members, or set consensus.founders to 1 if this process will always');
      expect(alerts).toEqual([expect.stringContaining(remedy)]);
      expect(await forgetGroup({ discovery, group: group.id })).toEqual([]);
      await group.execute({ put: 'x', value: 1 });
    }));

  it('loses the commands of the new group when a former member returns with its log', () =>
    inWorld({ seed: 3 }, async (world) => {
      const { discovery } = await startBase(world.host('arbiter'), [], { isNewNetwork: false });
      const bootstrap = ['sim://arbiter'];
      const diskOf = (name: string) => simulated(createDisk(world.host(name), { runtime: world.runtime }));
      const storage = diskOf('former');
      const former = await startNode(world, 'former', { bootstrap, storage, consensus: { founders: 1 } });
      await former.group.execute({ put: 'x', value: 1 });
      await former.close();

      const { group } = await startNode(world, 'new', { bootstrap, storage: diskOf('new') });
      await world.until(() => group.why().text.includes('which does not answer'), { withinMs: 60_000 });
      await forgetGroup({ discovery, group: group.id });
      await group.execute({ put: 'x', value: 2 });
      const returned = await startNode(world, 'former', { bootstrap, storage });
      await group.when().reverted();
      expect(group.reverted()).toMatchObject([{ commands: [{ command: { put: 'x', value: 2 } }] }]);
      expect(returned.group.reverted()).toEqual([]);
    }));

  it('keeps the new group when one of three former members returns, but not when a majority does', () =>
    inWorld({ seed: 4 }, async (world) => {
      const { discovery } = await startBase(world.host('arbiter'), [], { isNewNetwork: false });
      const names = ['n0', 'n1', 'n2'];
      const disks = names.map((name) => createDisk(world.host(name), { runtime: world.runtime }));
      const start = (index: number) => {
        const storage = simulated(disks[index] as Disk);
        return startNode(world, names[index] as string, { bootstrap: ['sim://arbiter'], storage });
      };
      const former = await Promise.all(names.map((_, index) => start(index)));
      await world.until(() => isFormed(former, 3), { withinMs: 20_000 });
      await former[0]?.group.execute({ put: 'x', value: 1 });
      for (const { host } of former) host.crash();
      for (const { host } of former) host.restart();

      const storage = simulated(createDisk(world.host('new'), { runtime: world.runtime }));
      const { group } = await startNode(world, 'new', { bootstrap: ['sim://arbiter'], storage });
      await world.until(() => group.why().text.includes('which does not answer'), { withinMs: 60_000 });
      await forgetGroup({ discovery, group: group.id });
      await group.execute({ put: 'x', value: 2 });

      const first = await start(0);
      await world.sleep(60_000);
      const late = await startNode(world, 'late', { bootstrap: ['sim://arbiter'] });
      await late.group.execute({ put: 'y', value: 3 });
      expect(first.group.why()).toMatchObject({ code: 'noQuorum' });
      expect(first.group.why().text).toContain('belongs to a newer group');
      expect(group.reverted()).toEqual([]);

      await start(1);
      await group.when().reverted();
      expect((await group.query({ get: 'x' }, 'strong')).result.entries[0]?.value).toBe(1);
    }));
});

it('rejects forgetGroup when its node closes before the arbiter has answered, and afterwards', () =>
  inWorld({ seed: 1 }, async (world) => {
    await startBase(world.host('arbiter'), []);
    const { group } = await startNode(world, 'member', { bootstrap: ['sim://arbiter'] });
    const { discovery } = await startBase(world.host('operator'), ['sim://absent']);
    const forget = () =>
      expect(forgetGroup({ discovery, group: group.id })).rejects.toMatchObject({ code: 'ERR_CLOSED' });
    await Promise.all([forget(), discovery.close()]);
    await forget();
  }));
