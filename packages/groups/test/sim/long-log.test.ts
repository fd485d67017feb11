import { keyValue } from '@mosaik/state-machine';
import type { World } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { inWorld } from '../support/world.ts';
import { type Node, startCluster } from './cluster.ts';

const join = ({ groups }: Node, snapshotEvery?: number) =>
  groups.join({
    key: 'settings',
    machine: keyValue<Uint8Array>(),
    storage: memory(),
    consensus: { snapshotEvery },
  });

/** Starts a group with two members. `put` writes values of a size, all to one key. */
async function startSmall(world: World, snapshotEvery?: number) {
  const [first, second, late] = (await startCluster(world, 3)) as [Node, Node, Node];
  const [group, other] = await Promise.all([join(first, snapshotEvery), join(second, snapshotEvery)]);
  const put = async (count: number, bytes: number, pauseMs = 0): Promise<void> => {
    for (let done = 0; done < count; done++) {
      await group.execute({ put: 'only', value: new Uint8Array(bytes) });
      if (pauseMs > 0) await world.sleep(pauseMs);
    }
  };
  return { group, other, put, late };
}

it(
  'a new member of a small, often written group fetches a snapshot instead of the whole log',
  { tags: 'slow' },
  () =>
    inWorld({ seed: 1 }, async (world) => {
      const { put, late } = await startSmall(world);
      await put(500, 4_000, 200);
      const bytesBefore = world.stats.bytes;
      const joined = await join(late);
      await joined.query({ get: 'only' }, 'strong');
      expect(joined.stats.snapshotsFetched).toBe(1);
      // The log has 2 MB.
      expect(world.stats.bytes - bytesBefore).toBeLessThan(600_000);
    }),
);

it('a group takes one early snapshot after a burst, and none after a few further writes', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { group, put } = await startSmall(world);
    await put(20, 50_000);
    expect(group.stats.snapshotsTaken).toBe(0);
    await world.sleep(21_000);
    expect(group.stats.snapshotsTaken).toBe(1);
    await put(7, 50_000);
    await world.sleep(60_000);
    expect(group.stats.snapshotsTaken).toBe(1);
  }));

it('all members of a busy group take its early snapshots at the same index', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { group, other, put } = await startSmall(world);
    await put(300, 4_000, 100);
    await world.sleep(21_000);
    expect(group.stats.snapshotsTaken).toBeGreaterThan(0);
    expect(other.stats.log.snapshot).toBe(group.stats.log.snapshot);
  }));

it('a group takes no early snapshot of a state that has grown with its log', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { group } = await startSmall(world);
    for (let key = 0; key < 20; key++) await group.execute({ put: `${key}`, value: new Uint8Array(50_000) });
    await world.sleep(21_000);
    expect(group.stats.snapshotsTaken).toBe(0);
  }));

it('a group takes no early snapshot if snapshotEvery was raised', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { group, put } = await startSmall(world, 20_000);
    await put(20, 50_000);
    await world.sleep(21_000);
    expect(group.stats.snapshotsTaken).toBe(0);
  }));
