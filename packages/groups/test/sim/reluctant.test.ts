import type { World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, leaderOf, type Node, startNode } from './cluster.ts';

describe('members that are reluctant to lead', () => {
  // Which of two members such a leader prefers depends on their ids, and so on the seed.
  it.each([1, 2, 3, 4, 5, 6])(
    'transfer leadership to a member that is not, but not to each other (seed %i)',
    (seed) =>
      inWorld({ seed }, async (world) => {
        const nodes: Node[] = [];
        for (const [index, leadership] of (
          [{ reluctant: 3 }, { reluctant: 3 }, 'normal'] as const
        ).entries()) {
          const bootstrap = index === 0 ? [] : ['sim://n0'];
          nodes.push(
            await startNode(world, `n${index}`, { bootstrap, leadership, consensus: { founders: 3 } }),
          );
        }
        const normal = nodes[2] as Node;
        await world.until(() => isFormed(nodes, 3) && leaderOf(nodes) === normal, { withinMs: 10_000 });
        const { term } = normal.group.stats;
        // One election, and one for each transfer, some of which may happen during the formation.
        expect(term).toBeLessThan(8);
        await world.sleep(5_000);
        expect(normal.group.stats).toMatchObject({ role: 'leader', term });
      }),
  );
});

/** Starts members of which only the last one is not reluctant, and waits until it leads. */
async function withOneNormal(world: World, count: number): Promise<{ nodes: Node[]; normal: Node }> {
  const nodes: Node[] = [];
  for (let index = 0; index < count; index++) {
    const leadership = index === count - 1 ? 'normal' : { reluctant: 3 };
    const bootstrap = index === 0 ? [] : ['sim://n0'];
    nodes.push(
      await startNode(world, `n${index}`, { bootstrap, leadership, consensus: { founders: count } }),
    );
  }
  const normal = nodes.at(-1) as Node;
  await world.until(() => isFormed(nodes, count) && leaderOf(nodes) === normal, { withinMs: 20_000 });
  return { nodes, normal };
}

/** Returns the longest duration of the commands that a member sends within 20 s. */
async function slowestMs(world: World, { group }: Node): Promise<number> {
  let longestMs = 0;
  for (const untilMs = world.now + 20_000; world.now < untilMs; await world.sleep(50)) {
    const sinceMs = world.now;
    await group.execute({ put: 'x', value: 1 });
    longestMs = Math.max(longestMs, world.now - sinceMs);
  }
  return longestMs;
}

it(
  'a reluctant leader accepts commands while the member that is not reluctant catches up',
  { tags: 'slow' },
  () =>
    inWorld({ seed: 1 }, async (world) => {
      const { nodes, normal } = await withOneNormal(world, 3);
      const [first] = nodes as [Node];
      const cut = world.faults.isolate(normal.host);
      for (let value = 0; value < 1_000; value++)
        await first.group.execute({ put: `${value} `.repeat(1_000), value });
      for (const { host } of nodes.slice(0, 2))
        world.faults.slow(host, normal.host, { bytesPerSecond: 300_000 });
      cut.heal();
      expect(await slowestMs(world, first)).toBeLessThan(500);
    }),
);

it(
  'a reluctant leader does not transfer leadership to a member that reaches no majority',
  { tags: 'slow' },
  () =>
    inWorld({ seed: 1 }, async (world) => {
      const { nodes } = await withOneNormal(world, 5);
      const [hub, ...others] = nodes as [Node, ...Node[]];
      world.faults.partition(...others.map(({ host }) => [host]));
      await world.sleep(30_000);
      expect(await slowestMs(world, hub)).toBeLessThan(500);
    }),
);
