import { workPerTurn } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { map } from '../../src/index.ts';
import { inWorld, startNode } from '../support/cluster.ts';

it.each([
  { subscribers: 1, changes: 500 },
  { subscribers: 250, changes: 2 },
])(
  '$subscribers slow subscribers let other events run while they receive $changes changes',
  ({ subscribers, changes }) =>
    inWorld({ seed: 1 }, async (world) => {
      const { host, collections } = await startNode(world, 'node');
      const scores = await collections.open(map<number>('scores'));
      const work = workPerTurn(host.runtime, 1);
      const reading = Array.from({ length: subscribers }, async () => {
        let count = 0;
        for await (const _ of scores.changes()) {
          work.count();
          if (++count === changes) break;
        }
      });
      await scores.setAll(Array.from({ length: changes }, (_, index) => [`player ${index}`, index]));
      await Promise.all(reading);
      expect(work.max).toBeLessThan(40);
    }),
);
