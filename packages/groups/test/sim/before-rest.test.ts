import type { LogStorage } from '@mosaik/raft-log';
import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk, type World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, type Node, startNode } from './cluster.ts';

const NAMES = ['n0', 'n1', 'n2'];

/** Starts a group of three on disks, and lets it rest. Returns its members, and a function that restarts one. */
async function startResting(world: World, onOpen: (log: LogStorage) => void = () => {}) {
  const disks = NAMES.map((name) => createDisk(world.host(name), { runtime: world.runtime }));
  const start = (index: number): Promise<Node> => {
    const storage = simulated(disks[index] ?? expect.unreachable());
    const open = storage.open.bind(storage);
    storage.open = async (options) => {
      const log = await open(options);
      onOpen(log);
      return log;
    };
    const bootstrap = NAMES.toSpliced(index, 1).map((name) => `sim://${name}`);
    const consensus = { founders: 3, snapshotEvery: 100, retainEntries: 100 };
    return startNode(world, `n${index}`, { bootstrap, storage, consensus });
  };
  const nodes = [await start(0), await start(1), await start(2)] as const;
  await world.until(() => isFormed(nodes, 3), { withinMs: 20_000 });
  await nodes[0].group.execute({ put: 'x', value: 1 });
  await world.sleep(10_000);
  const restart = (index: number): Promise<Node> => {
    nodes[index]?.host.restart();
    return start(index);
  };
  return { nodes, restart };
}

async function readAlone({ group }: Node): Promise<unknown> {
  return (await group.query({ get: 'x' }, 'weak')).result.entries[0]?.value;
}

describe('a member that restarts alone shows the last command', () => {
  it.each([0, 1, 2])('of a group that rested before and after it (member %i)', (index) =>
    inWorld({ seed: 1 }, async (world) => {
      const { nodes, restart } = await startResting(world);
      await nodes[0].group.execute({ put: 'x', value: 2 });
      await world.sleep(10_000);
      for (const { host } of nodes) host.crash({ mode: 'kill' });
      expect(await readAlone(await restart(index))).toBe(2);
    }),
  );

  it('of a group whose third member has been down since the others started, and that answers strong reads', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { nodes, restart } = await startResting(world);
      for (const { host } of nodes) host.crash({ mode: 'kill' });
      const running = [await restart(0), await restart(1)] as const;
      await running[0].group.execute({ put: 'x', value: 2 });
      for (let count = 0; count < 15; count++) {
        await world.sleep(2_000);
        await running[0].group.query({ get: 'x' }, 'strong');
      }
      for (const { host } of running) host.crash({ mode: 'kill' });
      expect(await readAlone(await restart(1))).toBe(2);
    }));
});

it('a snapshot that becomes due while another is written follows it without a further command', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { nodes } = await startResting(world, (log) => {
      const stage = log.stageSnapshot.bind(log);
      log.stageSnapshot = async (meta, options) => {
        if (meta.index > 0) await world.sleep(8_000);
        return stage(meta, options);
      };
    });
    const [{ group }] = nodes;
    for (let value = 0; value < 250; value++) await group.execute({ put: 'x', value });
    await world.until(() => group.stats.snapshotsTaken >= 2, { withinMs: 30_000 });
  }));
