import { memory } from '@mosaik/raft-log';
import { simulated } from '@mosaik/raft-log/simulated';
import { machine } from '@mosaik/state-machine';
import { createDisk, type World } from '@mosaik/testing';
import { expect, it, vi } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, leaderOf, type Node, startNode } from './cluster.ts';

const SNAPSHOT_EVERY = 20;
const STEPS = 20;
/** Commands wait while a generator runs. A step ends after 256 KiB. */
const Slow = machine({
  signature: 'test.slow-snapshot',
  initial: () => ({}),
  apply: () => {},
  *snapshot() {
    for (let step = 0; step < STEPS; step++) yield new Uint8Array(256 * 1024);
  },
  restore: async (chunks) => ({ chunks: (await Array.fromAsync(chunks)).length }),
});

/** Returns a member whose group has just begun a snapshot that takes `durationMs`, and a command that waits for it. */
async function startSnapshot(
  world: World,
  leads: boolean,
  durationMs: number,
  { size = 3, maxVoters = 3, isOnDisk = false } = {},
) {
  const nodes: Node[] = [];
  for (let index = 0; index < size; index++) {
    const host = world.host(`n${index}`);
    const storage = isOnDisk ? simulated(createDisk(host, { runtime: world.runtime })) : memory();
    const consensus = { snapshotEvery: SNAPSHOT_EVERY, compareStateEvery: 0, maxVoters };
    const options = { bootstrap: index === 0 ? [] : ['sim://n0'], join: { machine: Slow as never } };
    nodes.push(await startNode(world, host.name, { ...options, storage, consensus }));
  }
  await world.until(() => isFormed(nodes, Math.min(size, maxVoters)));
  const { group } = nodes.find((node) => (node === leaderOf(nodes)) === leads) as Node;
  while (group.stats.log.applied < SNAPSHOT_EVERY - 1) await group.execute({ put: 'x', value: 1 });
  for (const { host } of nodes) {
    const yieldTo = host.runtime.yieldTo.bind(host.runtime);
    vi.spyOn(host.runtime, 'yieldTo').mockImplementation((callback, options) => {
      if (options?.isPaced === true) host.runtime.setTimer(durationMs / STEPS, callback);
      else yieldTo(callback, options);
    });
  }
  await group.execute({ put: 'x', value: 1 });
  const others = nodes.filter((node) => node.group !== group);
  return { group, others, write: group.execute({ put: 'x', value: 2 }).catch((error: unknown) => error) };
}

it.each([
  ['leader', true],
  ['follower', false],
])('a %s that closes during a long snapshot receives the results of its pending commands', (_, leads) =>
  inWorld({ seed: 1 }, async (world) => {
    const { group, write } = await startSnapshot(world, leads, 12_000);
    const sinceMs = world.now;
    const closed = group.close();
    expect(await write).not.toBeInstanceOf(Error);
    expect(world.now - sinceMs).toBeGreaterThan(10_000);
    await closed;
  }),
);

it('a closing member stops waiting for a very long snapshot in time to hand over before it is killed', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { group, write } = await startSnapshot(world, true, 40_000);
    const sinceMs = world.now;
    const closed = group.close();
    expect(await write).toMatchObject({ code: 'ERR_GROUP_CLOSED' });
    expect(world.now - sinceMs).toBeLessThan(20_000);
    await closed;
  }));

it.each([
  ['leader', true],
  ['follower', false],
])('a %s in memory hands over during a long snapshot if the group would end with it', (_, leads) =>
  inWorld({ seed: 1 }, async (world) => {
    const { group, others, write } = await startSnapshot(world, leads, 12_000, { size: 2 });
    const sinceMs = world.now;
    const closed = group.close();
    await world.until(() =>
      others.every(({ group: { stats } }) => stats.role === 'leader' && stats.voters.length === 1),
    );
    expect(world.now - sinceMs).toBeLessThan(3_000);
    expect(await write).toMatchObject({ code: 'ERR_GROUP_CLOSED' });
    await closed;
  }),
);

it.each([false, true])(
  'the only voter waits for a long snapshot and then hands over, with isOnDisk %s',
  (isOnDisk) =>
    inWorld({ seed: 1 }, async (world) => {
      const { group, others, write } = await startSnapshot(world, true, 12_000, {
        size: 2,
        maxVoters: 1,
        isOnDisk,
      });
      const closed = group.close();
      expect(await write).not.toBeInstanceOf(Error);
      await world.until(() => leaderOf(others) !== undefined, { withinMs: 5_000 });
      await closed;
    }),
);

it('the signal of close() ends the wait for a long snapshot', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { group, write } = await startSnapshot(world, true, 12_000);
    const hurry = new AbortController();
    const closed = group.close({ signal: hurry.signal });
    await world.sleep(4_000);
    const sinceMs = world.now;
    hurry.abort();
    expect(await write).toMatchObject({ code: 'ERR_GROUP_CLOSED' });
    expect(world.now - sinceMs).toBeLessThan(1_000);
    await closed;
  }));
