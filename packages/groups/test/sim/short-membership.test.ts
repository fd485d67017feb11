import { isLongSimulation } from '@mosaik/testing/seeds';
import { expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { type Node, startNode } from './cluster.ts';

const bootstrap = ['sim://n0'];

/** Lets the bulk messages of a node overtake its other messages, as happens on a busy connection. */
function delayControlMessages({ transport, host }: Node, delayMs: number): void {
  for (const link of transport.links().filter(({ protocol }) => protocol.includes('groups/bond'))) {
    const send = link.trySendEncoded.bind(link);
    link.trySendEncoded = (frame) => {
      host.runtime.setTimer(delayMs, () => link.end === undefined && send(frame));
      return true;
    };
  }
}

it.each([0, 20, 40, 60, 80, 100])(
  'a member in memory that closes %i ms after its first command leaves without a vote, although its last entry overtakes its status',
  (afterMs) =>
    inWorld({ seed: 1 }, async (world) => {
      const { group } = await startNode(world, 'n0');
      await group.execute({ put: 'x', value: 1 });
      const visitor = await startNode(world, 'visitor', { bootstrap });
      await visitor.group.execute({ put: 'x', value: 2 });
      await world.sleep(afterMs);
      delayControlMessages(visitor, 120);
      await visitor.group.close();
      await world.sleep(1_000);
      expect(group.stats.voters).toEqual([group.stats.member]);
    }),
);

it('an observer in memory is removed from the configuration as soon as it has left', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { group } = await startNode(world, 'n0');
    await group.execute({ put: 'x', value: 1 });
    const reader = await startNode(world, 'reader', { bootstrap, leadership: 'observer' });
    await reader.group.when().caughtUp();
    await world.sleep(30_000);
    expect(group.configuration.learners).toHaveLength(1);
    await reader.close();
    await world.until(() => group.configuration.learners.length === 0, { withinMs: 2_000 });
  }));

it.runIf(isLongSimulation)(
  'a new member does not fetch the changes of all members that have come and gone',
  () =>
    inWorld({ seed: 1 }, async (world) => {
      const { group } = await startNode(world, 'n0');
      await group.execute({ put: 'x', value: 1 });
      let fetched = 0;
      for (let number = 0; number < 150; number++) {
        const visitor = await startNode(world, `visitor${number}`, { bootstrap });
        await visitor.group.execute({ put: 'x', value: number });
        fetched = visitor.group.stats.snapshotsFetched;
        await visitor.close();
        await world.sleep(1_000);
      }
      expect([group.stats.snapshotsTaken, fetched]).toEqual([1, 1]);
    }),
);
