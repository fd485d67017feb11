import type { World } from '@mosaik/testing';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import { fn } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const HANDLERS = 12;
const Work = fn<number, number>('work');

/** Starts handlers with room for one call each, which takes as many ms as its request says. */
async function startCaller(world: World) {
  const names = Array.from({ length: HANDLERS }, (_, index) => `handler${index}`);
  const nodes = await startNodes(world, 'caller', ...names);
  for (const name of names)
    nodes[name]?.functions.handler(Work, (ms) => world.sleep(ms).then(() => ms), {
      maxConcurrent: 1,
      maxQueued: 0,
    });
  await world.sleep(3_000);
  return (nodes['caller'] as (typeof nodes)[string]).functions.caller(Work);
}

describe('while handlers are full', () => {
  it.runIf(isLongSimulation)('a waiting call does not ask all of them in each attempt', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const work = await startCaller(world);
      const calls = Array.from({ length: 200 }, (_, index) =>
        work(index < 100 ? 10_000 : 1, { timeoutMs: 200_000 }),
      );
      await world.sleep(5_000);
      const { packets } = world.stats;
      await world.sleep(1_000);
      expect(world.stats.packets - packets).toBeLessThan(200 * HANDLERS * 1.5);
      await Promise.all(calls);
    });
  });

  it('a call finds the only free one in its first attempt', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const work = await startCaller(world);
      const calls = Array.from({ length: HANDLERS - 1 }, () => work(10_000, { timeoutMs: 20_000 }));
      for (let round = 0; round < 10; round++) {
        await world.sleep(200);
        const startMs = world.now;
        await work(0);
        // A round trip takes about 2 ms.
        expect(world.now - startMs).toBeLessThan(2.5 * HANDLERS);
      }
      await Promise.all(calls);
    });
  });
});
