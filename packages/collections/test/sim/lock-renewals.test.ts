import { expect, it } from 'vitest';
import { lock } from '../../src/index.ts';
import { inWorld, startNode } from '../support/cluster.ts';

it('locks that were acquired one after the other renew their leases together', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { collections } = await startNode(world, 'a');
    const options = { consensus: { founders: 1 } };
    const locks = await Promise.all([...'abcdefgh'].map((name) => collections.open(lock(name), options)));
    for (const each of locks) {
      await each.acquire();
      await world.sleep(10);
    }
    const applied = (): number => locks.reduce((sum, { stats }) => sum + stats.group.log.applied, 0);
    const before = applied();
    const steps = new Set<number>();
    await world.sleep(3_000);
    for (let ms = 3_000; ms < 3_400; ms += 5) {
      await world.sleep(5);
      steps.add(applied() - before);
    }
    expect([...steps].at(-1)).toBe(locks.length);
    // Zero, and at most two moments with renewals.
    expect(steps.size).toBeLessThanOrEqual(3);
  }));
