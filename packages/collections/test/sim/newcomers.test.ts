import { expect, it } from 'vitest';
import { map } from '../../src/index.ts';
import { inWorld, type Node, startNode } from '../support/cluster.ts';

const Scores = map<number>('scores');

it.for(
  [1, 3].flatMap((count) =>
    ['is new', 'has reopened the map', 'has restarted'].map((past) => ({ count, past })),
  ),
)(
  '$count writers in memory that close wait for a node that $past and has no bond with them yet',
  ({ count, past }) =>
    inWorld({ seed: 1, network: { latencyMs: 40 } }, async (world) => {
      const old: Node[] = [];
      for (let index = 0; index < count; index++) old.push(await startNode(world, `old${index}`));
      const options = { consensus: { founders: count } };
      const maps = await Promise.all(old.map(({ collections }) => collections.open(Scores, options)));
      await maps[0]?.set('ada', 1);
      const startNext = (): Promise<Node> => startNode(world, 'next', undefined, 'a lasting key');
      let next = await startNext();
      if (past === 'has reopened the map') await (await next.collections.open(Scores, options)).close();
      if (past === 'has restarted') {
        await next.collections.open(Scores, options);
        for (const part of [next.collections, next.groups, next.discovery, next.transport])
          await part.close();
        next = await startNext();
      }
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

it.for([1, 40])(
  'a map in memory keeps its entries if its last writer closes while the other one opens it again, with a latency of %i ms',
  (latencyMs) =>
    inWorld({ seed: 1, network: { latencyMs } }, async (world) => {
      const [returning, last] = [await startNode(world, 'returning'), await startNode(world, 'last')];
      const open = ({ collections }: Node) => collections.open(Scores);
      const [atReturning, atLast] = await Promise.all([open(returning), open(last)]);
      await atReturning.set('ada', 1);
      await world.sleep(3_000);

      await atReturning.close();
      const opening = open(returning);
      await atLast.close();

      const scores = await opening;
      await scores.set('bob', 2);
      expect([...scores.keys()]).toEqual(['ada', 'bob']);
    }),
);
