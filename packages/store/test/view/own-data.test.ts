import { stream } from '@mosaik/streams';
import { expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { inWorld, range, startNodes } from '../support/cluster.ts';

const Names = stream<string>('names');
const COUNTS = {
  name: 'counts',
  version: 1,
  initial: () => new Map<string, number>(),
  apply: (counts: Map<string, number>, name: string) => counts.set(name, (counts.get(name) ?? 0) + 1),
};

it(
  'after a partition, a view keeps the data of its own node that the snapshots of others lack',
  { tags: 'slow' },
  () =>
    inWorld({ seed: 1 }, async (world) => {
      const nodes = Object.values(await startNodes(world, 'a', 'b', 'c', 'd'));
      for (const { store } of nodes)
        await store.retain(Names, { storage: memory(), retention: { maxItems: 50 } });
      const views = nodes.map(({ store }) => store.view(Names, COUNTS));
      await Promise.all(views.map((view) => view.when().caughtUp()));
      const sending = nodes.map(async ({ streams, host }) => {
        const producer = streams.producer(Names);
        for (const _ of range(0, 700)) await Promise.all([producer.send(host.name), world.sleep(100)]);
      });
      await world.sleep(5_000);
      const cut = world.faults.isolate(world.hosts.at(-1) as (typeof world.hosts)[number]);
      await world.sleep(40_000);
      cut.heal();
      await Promise.all(sending);
      await world.sleep(10_000);
      expect(views.map(({ state }, index) => state.get('abcd'.charAt(index)))).toEqual([700, 700, 700, 700]);
    }),
);
