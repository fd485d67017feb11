import { setLogSink } from '@mosaik/primitives';
import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk, type World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { type NodeOptions, startNode } from './cluster.ts';

const VALUES = 120;
const LEAVE_MS = 500;

/** Starts the only voter of 12 MB, and a successor that needs 12 s to fetch them. */
async function startTransfer(world: World, isOnDisk: boolean) {
  const optionsOf = (name: string): NodeOptions => ({
    consensus: {
      maxVoters: 1,
      compareStateEvery: 0,
      snapshotEvery: VALUES,
      retainEntries: 0,
      leaveTimeoutMs: isOnDisk ? 2_000 : LEAVE_MS,
    },
    ...(isOnDisk && { storage: simulated(createDisk(world.host(name), { runtime: world.runtime })) }),
  });
  const voter = await startNode(world, 'voter', optionsOf('voter'));
  for (let key = 0; key < VALUES; key++)
    await voter.group.execute({ put: `${key}`, value: 'x'.repeat(100_000) as never });
  await world.sleep(1_000);
  const successor = await startNode(world, 'successor', {
    ...optionsOf('successor'),
    bootstrap: ['sim://voter'],
  });
  world.faults.slow(voter.host, successor.host, { bytesPerSecond: 1_000_000 });
  await world.until(() => voter.group.stats.snapshotChunksServed > 0);
  return { voter, successor };
}

describe('the only voter of a large state that closes', () => {
  it.each([
    ['on disk', true],
    ['in memory', false],
  ])('%s waits while its successor fetches the state', async (_, isOnDisk) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { voter, successor } = await startTransfer(world, isOnDisk);
      await voter.close();
      expect(successor.group.stats.log.applied).toBeGreaterThan(VALUES);
      await successor.group.execute({ put: 'further', value: 1 });
    });
  });

  it('gives up if its successor fetches nothing further', () =>
    inWorld({ seed: 1 }, async (world) => {
      using _ = { [Symbol.dispose]: setLogSink(() => {}) };
      const { voter, successor } = await startTransfer(world, false);
      successor.host.stall(600_000);
      const sinceMs = world.now;
      await voter.groups.close();
      expect(world.now - sinceMs).toBeLessThan(20 * LEAVE_MS);
    }));
});
