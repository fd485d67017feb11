import type { World } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, leaderOf, type Node, startCluster } from './cluster.ts';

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
