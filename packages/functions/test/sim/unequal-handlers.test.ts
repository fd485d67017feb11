import { expect, it } from 'vitest';
import { fn } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Work = fn<null, void>('work');

it('the queues of small handlers do not grow while a large one has room', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { caller, large, ...small } = await startNodes(world, 'caller', 'large', 'a', 'b', 'c');
    for (const node of [large, ...Object.values(small)])
      node.functions.handler(Work, () => world.sleep(200), { maxConcurrent: node === large ? 64 : 1 });
    const work = caller.functions.caller(Work);
    await work.when().available().minimumOf(4);
    const durationMs = async (_: unknown, index: number): Promise<number> => {
      await world.sleep(20 * index);
      const sinceMs = world.now;
      await work(null);
      return world.now - sinceMs;
    };
    expect(Math.max(...(await Promise.all(Array.from({ length: 1_000 }, durationMs))))).toBeLessThan(3_000);
  }));
