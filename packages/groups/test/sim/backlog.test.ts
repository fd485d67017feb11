import type { World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import {
  isFormed,
  leaderOf,
  type Node,
  type NodeOptions,
  slowToRestore,
  startCluster,
  startNode,
} from './cluster.ts';

const consensus = { snapshotEvery: 20, retainEntries: 1, retainBytes: 1, compareStateEvery: 0 };
const bootstrap = ['sim://n0'];
const LARGE = new Uint8Array(512 * 1024) as unknown as number;

async function write({ group }: Node, count: number, value = 0): Promise<void> {
  for (let done = 0; done < count; done++) await group.execute({ put: 'x', value });
}

/** Starts a group, and a further member that restores its snapshot until `finishRestore` is called. */
async function startWithNewcomer(world: World, members: number, options: NodeOptions = {}) {
  const nodes = await startCluster(world, members, { consensus, ...options });
  await world.until(() => isFormed(nodes, members), { withinMs: 30_000 });
  const leader = leaderOf(nodes) as Node;
  await write(leader, 50);
  const restore = Promise.withResolvers<void>();
  const join = { machine: slowToRestore(() => restore.promise) };
  // The order of the ids decides between equal successors.
  const secretKey = `newcomer ${world.runtime.random()}`;
  const newcomer = await startNode(world, 'newcomer', { bootstrap, consensus, join, secretKey });
  await world.sleep(3_000);
  expect(newcomer.group.stats.log).toMatchObject({ applied: 0, lastIndex: leader.group.stats.log.lastIndex });
  return { nodes, leader, newcomer, finishRestore: restore.resolve };
}

describe('a member that restores a snapshot', () => {
  it(
    'does not stop the commands of the only voter when its memory for entries is full',
    { tags: 'slow' },
    () =>
      inWorld({ seed: 1 }, async (world) => {
        const { leader, newcomer, finishRestore } = await startWithNewcomer(world, 1);
        const written = write(leader, 140, LARGE).then(() => 'written');
        expect(await Promise.race([written, world.sleep(10_000)])).toBe('written');
        finishRestore();
        await world.until(() => isFormed([leader, newcomer], 2), { withinMs: 5_000 });
      }),
  );

  it('becomes the second voter afterwards, also in an idle group', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { leader, newcomer, finishRestore } = await startWithNewcomer(world, 1);
      await world.sleep(30_000);
      expect(leader.group.stats.voters).toHaveLength(1);
      finishRestore();
      await world.until(() => isFormed([leader, newcomer], 2), { withinMs: 1_000 });
    }));

  it('takes over from the only voter if that one leaves', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { leader, newcomer, finishRestore } = await startWithNewcomer(world, 1);
      await write(leader, 1, 7);
      await leader.close();
      finishRestore();
      expect(await newcomer.group.query({ get: 'x' }, 'strong')).toMatchObject({
        result: { entries: [{ value: 7 }] },
      });
    }));

  it('passes the leadership on if it wins the election after a crash', () =>
    eachSeed({ count: 2, long: 100 }, (seed) =>
      inWorld({ seed }, async (world) => {
        const { nodes, leader, newcomer } = await startWithNewcomer(world, 2);
        const other = nodes.find((node) => node !== leader) as Node;
        // Only the newcomer gets this entry, so the other voter cannot win.
        world.faults.partition([leader.host], [other.host]);
        await write(leader, 1, 7);
        leader.host.crash();
        await world.until(() => newcomer.group.stats.role === 'leader', { withinMs: 5_000, everyMs: 1 });
        const written = write(other, 20).then(() => 'written');
        expect(await Promise.race([written, world.sleep(1_000)])).toBe('written');
      }),
    ));

  it('does not succeed a leaving leader if another voter can', () =>
    eachSeed({ count: 6, long: 100 }, (seed) =>
      inWorld({ seed }, async (world) => {
        const { nodes, leader, finishRestore } = await startWithNewcomer(world, 2);
        expect(leader.group.stats.voters).toHaveLength(3);
        await leader.close();
        expect(nodes.find((node) => node !== leader)?.group.stats.role).toBe('leader');
        finishRestore();
      }),
    ));

  it('replaces a reluctant leader only afterwards', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { leader, newcomer, finishRestore } = await startWithNewcomer(world, 2, {
        leadership: { reluctant: 2 },
      });
      expect(leader.group.stats.role).toBe('leader');
      finishRestore();
      await world.until(() => newcomer.group.stats.role === 'leader', { withinMs: 2_000 });
    }));
});
