import { expect, it } from 'vitest';
import { map } from '../../src/index.ts';
import { inWorld, startNode, withPauses } from '../support/cluster.ts';

it('during a pause within a log entry, reads show whole writes, and subscribers have received them', () =>
  withPauses(() =>
    inWorld({ seed: 1 }, async (world) => {
      const numbers = await (await startNode(world, 'node')).collections.open(map<number>('numbers'));
      let received = 0;
      const following = (async () => {
        for await (const _ of numbers.changes()) if (++received === 30) return;
      })();
      const writes = ['a', 'b', 'c'].map((prefix) =>
        numbers.setAll(Array.from({ length: 10 }, (_, index) => [`${prefix}${index}`, index] as const)),
      );
      const observed = new Map<number, number>();
      for (; numbers.size < 30; await world.sleep(1)) observed.set(numbers.size, received);
      await Promise.all([...writes, following]);
      expect(Object.fromEntries(observed)).toEqual({ 0: 0, 10: 10, 20: 20 });
    }),
  ));
