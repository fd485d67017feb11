import type { World } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, leaderOf, type Node, startCluster, startNode } from './cluster.ts';

const VALUE_BYTES = 100_000;
const VALUE = 'x'.repeat(VALUE_BYTES) as never;
const consensus = { compareStateEvery: 0 };

async function putValues({ group }: Node, count: number): Promise<void> {
  for (let key = 0; key < count; key++) await group.execute({ put: `${key}`, value: VALUE });
}

function untilApplied(world: World, { group }: Node, index: number): Promise<unknown> {
  return world.until(() => group.stats.log.applied >= index, { withinMs: 120_000 });
}

it('a follower on a slow link receives a large probe about once after a reconnection', () =>
  inWorld({ seed: 1 }, async (world) => {
    const nodes = await startCluster(world, 3, { consensus });
    await world.until(() => isFormed(nodes, 3), { withinMs: 10_000 });
    const leader = leaderOf(nodes) as Node;
    const follower = nodes.find((node) => node !== leader) as Node;
    world.faults.slow(leader.host, follower.host, { bytesPerSecond: 500_000 });
    await putValues(leader, 30);
    await follower.transport.disconnect(leader.peer);
    const before = world.stats.bytes;
    await untilApplied(world, follower, leader.group.stats.log.applied);
    expect(world.stats.bytes - before).toBeLessThan(45 * VALUE_BYTES);
  }));

it('a member on a slow connection fetches entries although it is cut off every 20 s', () =>
  inWorld({ seed: 1 }, async (world) => {
    const options = { consensus: { ...consensus, retainBytes: 1, maxVoters: 1 } };
    const leader = await startNode(world, 'leader', options);
    await putValues(leader, 20);
    const host = world.host('joiner');
    world.faults.slow(leader.host, host, { bytesPerSecond: 50_000 });
    const joiner = await startNode(world, 'joiner', { ...options, bootstrap: ['sim://leader'] });
    for (let outage = 0; outage < 8; outage++) {
      await world.sleep(10_000);
      const cut = world.faults.isolate(host);
      await world.sleep(12_000);
      cut.heal();
    }
    expect(joiner.group.stats.log.applied).toBeGreaterThan(20);
  }));

it.each([0, 30])(
  'a member that is cut off for 20 s continues its fetch of a snapshot while %d commands follow it',
  { tags: 'slow' },
  (count) =>
    inWorld({ seed: 1 }, async (world) => {
      const pruning = { ...consensus, snapshotEvery: 20, retainEntries: 0, retainBytes: 1, maxVoters: 1 };
      const leader = await startNode(world, 'leader', { consensus: pruning });
      await putValues(leader, 100);
      await world.sleep(1_000);
      const host = world.host('joiner');
      world.faults.slow(leader.host, host, { bytesPerSecond: 1_000_000 });
      const before = world.stats.bytes;
      const joiner = await startNode(world, 'joiner', { bootstrap: ['sim://leader'], consensus: pruning });
      await world.until(() => world.stats.bytes - before > 80 * VALUE_BYTES, { withinMs: 20_000 });
      const cut = world.faults.isolate(host);
      for (let value = 0; value < count; value++) await leader.group.execute({ put: 'x', value });
      await world.sleep(20_000);
      cut.heal();
      await untilApplied(world, joiner, leader.group.stats.log.applied);
      expect(world.stats.bytes - before).toBeLessThan(130 * VALUE_BYTES);
    }),
);

it.each([
  ['a snapshot', { snapshotEvery: 20, retainEntries: 0 }, 4_500],
  ['small entries', {}, 2_400],
  ['large entries', {}, 3_200],
])(
  'a member in another region fetches %s with many requests in each round trip',
  { tags: 'slow' },
  (what, pruning, withinMs) =>
    inWorld({ seed: 1 }, async (world) => {
      const options = { consensus: { ...consensus, ...pruning, retainBytes: 1, maxVoters: 1 } };
      const leader = await startNode(world, 'leader', options);
      if (what !== 'small entries') await putValues(leader, 160);
      else for (let value = 0; value < 9_000; value++) await leader.group.execute({ put: 'x', value });
      await world.sleep(1_000);
      world.faults.slow(leader.host, world.host('joiner'), { latencyMs: 100 });
      const joiner = await startNode(world, 'joiner', { ...options, bootstrap: ['sim://leader'] });
      await world.until(() => joiner.group.stats.leader !== undefined, { withinMs: 20_000 });
      const startMs = world.runtime.now();
      await untilApplied(world, joiner, leader.group.stats.log.applied);
      expect(world.runtime.now() - startMs).toBeLessThan(withinMs);
    }),
);

it('a member that connects again does not repeat large commands that the group has committed', () =>
  inWorld({ seed: 1 }, async (world) => {
    const options = { consensus: { ...consensus, maxVoters: 1 } };
    const leader = await startNode(world, 'leader', options);
    const writer = await startNode(world, 'writer', { ...options, bootstrap: ['sim://leader'] });
    await putValues(writer, 1);
    world.faults.slow(leader.host, writer.host, { bytesPerSecond: 50_000 });
    const { applied } = leader.group.stats.log;
    const before = world.stats.bytes;
    const written = putValues(writer, 1);
    await world.until(() => world.stats.bytes - before > 2 * VALUE_BYTES, { withinMs: 10_000, everyMs: 10 });
    await untilApplied(world, leader, applied + 1);
    await writer.transport.disconnect(leader.peer);
    await written;
    await world.sleep(10_000);
    expect(world.stats.bytes - before).toBeLessThan(3.5 * VALUE_BYTES);
  }));
