import { SESSION_LIMITS, SessionExpiredError } from '@mosaik/state-machine';
import { expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { describe as describeNodes, isFormed, leaderOf, type Node, startCluster } from './cluster.ts';

it('a member whose session has expired while it was away reports which commands may be applied', () =>
  inWorld({ seed: 1 }, async (world) => {
    const nodes = await startCluster(world, 3);
    await world.until(() => isFormed(nodes, 3), { withinMs: 10_000 });
    const leader = leaderOf(nodes) as Node;
    const [away] = nodes.filter((node) => node !== leader) as [Node];
    await away.group.execute({ put: 'x', value: 0 });
    // Its command cannot be sent, and it does not become a candidate for an hour.
    const cut = world.faults.isolate(away.host);
    away.host.stall(SESSION_LIMITS.idleMs + 60_000);
    const call = away.group.execute({ put: 'x', value: 1 }).catch((error: unknown) => error);
    await world.sleep(SESSION_LIMITS.idleMs + 1_000);
    for (let value = 0; value <= SESSION_LIMITS.idleEntries; value++)
      await leader.group.execute({ put: 'y', value });
    cut.heal();
    const error = await call;
    expect(error).toBeInstanceOf(SessionExpiredError);
    expect(error).toMatchObject({ effect: 'unknown', command: { put: 'x', value: 1 } });
    // The next command belongs to another session.
    expect((await away.group.execute({ put: 'x', value: 2 })).result).toEqual({ done: true, before: 0 });
    await world
      .until(() => isFormed(nodes, 3), { withinMs: 60_000 })
      .catch((thrown) => {
        throw new Error(`${thrown.message}\n${describeNodes(nodes)}`);
      });
  }));

it.each([
  ['entries', {}],
  ['a snapshot', { retainBytes: 100, snapshotEvery: 100, retainEntries: 0, retainFetchedEntries: 0 }],
])(
  'a member whose session has expired executes its next command after it has caught up by %s',
  (_, consensus) =>
    inWorld({ seed: 1 }, async (world) => {
      const nodes = await startCluster(world, 3, { consensus });
      await world.until(() => isFormed(nodes, 3), { withinMs: 10_000 });
      const leader = leaderOf(nodes) as Node;
      const [away] = nodes.filter((node) => node !== leader) as [Node];
      await away.group.execute({ put: 'x', value: 0 });
      const cut = world.faults.isolate(away.host);
      away.host.stall(SESSION_LIMITS.idleMs + 60_000);
      await world.sleep(SESSION_LIMITS.idleMs + 1_000);
      for (let value = 0; value <= SESSION_LIMITS.idleEntries; value++)
        await leader.group.execute({ put: 'y', value });
      cut.heal();
      await world.until(() => isFormed(nodes, 3), { withinMs: 180_000 });
      await away.group.query({ get: 'y' }, 'strong');

      expect((await away.group.execute({ put: 'x', value: 1 })).result).toEqual({ done: true, before: 0 });
    }),
);
