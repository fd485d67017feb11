import type { World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { fn, type HandlerOptions } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Work = fn<null, void>('work');

interface Capacity extends HandlerOptions {
  readonly callMs: number;
}

/** Starts a caller and four nodes, of which the first ones handle the function. */
async function start(world: World, capacities: readonly Capacity[]) {
  const { caller, ...servers } = await startNodes(world, 'caller', 'a', 'b', 'c', 'd');
  const idle = Object.values(servers);
  const add = ({ callMs, ...options }: Capacity) =>
    idle.shift()?.functions.handler(Work, () => world.sleep(callMs), options);
  const handlers = capacities.map(add);
  const work = caller.functions.caller(Work);
  await work.when().available().minimumOf(capacities.length);
  /** Starts calls at an interval, and returns the longest duration in ms. */
  const longestMs = async (count: number, everyMs = 0): Promise<number> => {
    const call = async (_: unknown, index: number): Promise<number> => {
      await world.sleep(index * everyMs);
      const sinceMs = world.now;
      await work(null);
      return world.now - sinceMs;
    };
    return Math.max(...(await Promise.all(Array.from({ length: count }, call))));
  };
  return { add, handlers, longestMs };
}

const USUAL: Capacity = { maxConcurrent: 4, callMs: 50 };

it('the queues of small handlers do not grow while a large one has room', () =>
  inWorld({ seed: 1 }, async (world) => {
    const small = { maxConcurrent: 1, maxQueued: 1_000, callMs: 200 };
    const { longestMs } = await start(world, [{ maxConcurrent: 64, callMs: 200 }, small, small, small]);
    expect(await longestMs(1_000, 20)).toBeLessThan(3_000);
  }));

describe('a burst of calls with the default timeout', () => {
  it('does not wait for a slow handler', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { longestMs } = await start(world, [USUAL, USUAL, USUAL, { ...USUAL, callMs: 1_000 }]);
      expect(await longestMs(400)).toBeLessThan(4_000);
    }));

  it('reaches handlers that start later', () =>
    inWorld({ seed: 1 }, async (world) => {
      const capacity = { ...USUAL, callMs: 200 };
      const { add, longestMs } = await start(world, [capacity]);
      const longest = longestMs(400);
      await world.sleep(1_000);
      for (let count = 0; count < 3; count++) add(capacity);
      // The first handler alone would need 20 s.
      expect(await longest).toBeLessThan(10_000);
    }));

  it('fills distant handlers that run one short call at a time', () =>
    inWorld({ seed: 1, network: { latencyMs: 40 } }, async (world) => {
      const capacity = { maxConcurrent: 1, callMs: 2 };
      const { longestMs } = await start(world, [capacity, capacity]);
      // Two calls in each round trip would take 20 s.
      expect(await longestMs(1_000)).toBeLessThan(3_000);
    }));

  it.each([
    ['the only handler', [USUAL]],
    ['handlers with `maxQueued`', Array(2).fill({ ...USUAL, maxQueued: 1_000 })],
  ])('waits in the queue of %s', (_, capacities) =>
    inWorld({ seed: 1 }, async (world) => {
      const { handlers, longestMs } = await start(world, capacities);
      await longestMs(900);
      for (const handler of handlers) expect(handler?.stats.refused).toBe(0);
    }),
  );
});
