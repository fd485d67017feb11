import { expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, type Node, startCluster } from './cluster.ts';

it('a voter hands over its vote, also if a listener closes the group again when it goes offline', () =>
  inWorld({ seed: 1 }, async (world) => {
    const nodes = await startCluster(world, 2);
    await world.until(() => isFormed(nodes, 2));
    const [{ group: leaving }, { group: survivor }] = nodes as [Node, Node];
    leaving
      .when()
      .offline()
      .subscribe(() => void leaving.close());
    await leaving.close();
    await world.until(() => survivor.stats.voters.length === 1, { withinMs: 10_000 });
    await survivor.execute({ put: 'x', value: 1 });
  }));

it('a listener of a condition is not called after another listener has unsubscribed it', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [{ group }] = (await startCluster(world, 1)) as [Node];
    await group.when().online();
    const called: string[] = [];
    const online = group.when().online();
    online.subscribe(() => {
      called.push('first');
      unsubscribe();
    });
    const unsubscribe = online.subscribe(() => called.push('second'));
    await group.close();
    expect(called).toEqual(['first']);
  }));
