import { expect, it } from 'vitest';
import { map } from '../../src/index.ts';
import { inWorld, type Node, startNode } from '../support/cluster.ts';

const Scores = map<number>('scores');

it.for([1, 3])(
  '%d writers in memory that close wait for a newcomer that has no bond with them yet',
  (count) =>
    inWorld({ seed: 1, network: { latencyMs: 40 } }, async (world) => {
      const old: Node[] = [];
      for (let index = 0; index < count; index++) old.push(await startNode(world, `old${index}`));
      const options = { consensus: { founders: count } };
      const maps = await Promise.all(old.map(({ collections }) => collections.open(Scores, options)));
      await maps[0]?.set('ada', 1);
      const next = await startNode(world, 'next');
      await world.sleep(3_000);

      const opening = next.collections.open(Scores, options);
      const closings = old.map(async ({ discovery, groups }, index) => {
        const [id] = groups.joined.keys();
        await discovery
          .watch()
          .until((catalog) => catalog.get(next.transport.local.peerId)?.offers(id as never) === true);
        await maps[index]?.close();
      });
      await Promise.all(closings);

      const scores = await opening;
      await scores.set('bob', 2);
      expect([...scores.keys()]).toEqual(['ada', 'bob']);
    }),
);
