import { withTimeout } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, leaderOf, startCluster, startNode } from './cluster.ts';

it.each([1, 2, 3, 4, 5, 6, 7, 8])(
  'a group survives the crash of a follower as soon as the first command of its third member has returned (seed %i)',
  async (seed) => {
    await inWorld({ seed }, async (world) => {
      const pair = await startCluster(world, 2);
      await world.until(() => isFormed(pair, 2), { withinMs: 10_000 });
      const third = await startNode(world, 'third', { bootstrap: ['sim://n0'] });
      await third.group.execute({ put: 'x', value: 1 });

      const leader = leaderOf(pair);
      pair.find((node) => node !== leader)?.host.crash({ mode: 'kill' });

      const { result } = await withTimeout(
        third.host.runtime,
        { what: 'the command after the crash', timeoutMs: 10_000 },
        (signal) => third.group.execute({ put: 'x', value: 2 }, { signal }),
      );
      expect(result).toEqual({ done: true, before: 1 });
    });
  },
);
