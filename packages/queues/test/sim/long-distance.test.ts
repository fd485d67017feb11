import { lock, map, space } from '@mosaik/collections';
import type { World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { queue } from '../../src/index.ts';
import { inWorld, type Node, startNode } from '../support/cluster.ts';

const ROUND_TRIP_MS = 200;
const COUNT = 10_000;

const Jobs = queue<number>('jobs');
const Shared = space('shared', {
  entries: map<number, number>('entries'),
  turn: lock('turn'),
  busy: queue<number>('busy'),
  quiet: queue<number>('quiet'),
});

const numbers = Array.from({ length: COUNT }, (_, number) => number);

/** Opens something on two distant nodes. The first one leads. */
function atDistance<Handle>(
  open: (node: Node) => Promise<Handle>,
  test: (world: World, leader: Handle, follower: Handle) => Promise<void>,
): Promise<void> {
  return inWorld({ seed: 1, network: { latencyMs: ROUND_TRIP_MS / 2 } }, async (world) => {
    const leader = await open(await startNode(world, 'leader'));
    const follower = await open(await startNode(world, 'follower'));
    await open(await startNode(world, 'third'));
    await world.sleep(10_000);
    await test(world, leader, follower);
  });
}

const openQueue = (node: Node) => node.queues.open(Jobs);
const openSpace = (node: Node) => node.collections.open(Shared);

describe('a distant group', { tags: 'slow' }, () => {
  it('drains 10,000 jobs in a few round trips', () =>
    atDistance(openQueue, async (world, jobs) => {
      await jobs.addAll(numbers.map((data) => ({ data })));
      const sinceMs = world.now;
      expect(await jobs.drain()).toBe(COUNT);
      expect(world.now - sinceMs).toBeLessThan(4 * ROUND_TRIP_MS);
    }));

  it('makes 10,000 delayed jobs ready in a few round trips', () =>
    atDistance(openQueue, async (world, jobs) => {
      await jobs.addAll(numbers.map((data) => ({ data, delayMs: 5_000 })));
      await world.sleep(5_000 + 10 * ROUND_TRIP_MS);
      expect(jobs.counts.delayed).toBe(0);
    }));

  it('does not let the backlog of one queue delay a job of another one in its space', () =>
    atDistance(openSpace, async (world, { busy, quiet }) => {
      await busy.addAll(numbers.map((data) => ({ data, delayMs: 5_000 })));
      await world.until(() => busy.counts.delayed < COUNT);
      await quiet.add(0, { delayMs: 1 });
      await world.until(() => quiet.counts.delayed === 0);
      expect(busy.counts.delayed).toBeGreaterThan(0);
    }));

  it('passes on the lock of a closing handle that also has 10,000 tied entries', () =>
    atDistance(openSpace, async (world, leader, follower) => {
      await Promise.all(numbers.map((key) => follower.entries.set(key, 0, { whileAlive: true })));
      await follower.turn.acquire();
      await follower.close();
      const sinceMs = world.now;
      await leader.turn.acquire();
      expect(world.now - sinceMs).toBeLessThan(2 * ROUND_TRIP_MS);
    }));
});
