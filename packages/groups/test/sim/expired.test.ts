import { SESSION_LIMITS, SessionExpiredError } from '@mosaik/state-machine';
import type { World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, leaderOf, type Node, startCluster } from './cluster.ts';

/** The options with which a member catches up in each way. */
const CATCHING_UP = {
  entries: {},
  'a snapshot': { retainBytes: 100, snapshotEvery: 100, retainEntries: 0, retainFetchedEntries: 0 },
};
const WRITTEN = { result: { done: true, before: 0 } };

/** Starts a group with a follower that has a session. */
async function start(world: World, way: keyof typeof CATCHING_UP) {
  const nodes = await startCluster(world, 3, { consensus: CATCHING_UP[way] });
  await world.until(() => isFormed(nodes, 3), { withinMs: 10_000 });
  const leader = leaderOf(nodes) as Node;
  const away = nodes.find((node) => node !== leader) as Node;
  await away.group.execute({ put: 'x', value: 0 });
  const cut = world.faults.isolate(away.host);
  /** Suspends the follower until its session has expired. */
  const suspend = async (): Promise<void> => {
    const untilMs = world.now + SESSION_LIMITS.idleMs + 60_000;
    away.host.stall(untilMs - world.now);
    await world.sleep(SESSION_LIMITS.idleMs + 1_000);
    for (let value = 0; value < SESSION_LIMITS.idleEntries + 200; value++)
      await leader.group.execute({ put: 'y', value });
    cut.heal();
    await world.sleep(untilMs - world.now);
  };
  return { group: away.group, suspend };
}

describe('a member whose session has expired while it was suspended', () => {
  it.each(['entries', 'a snapshot'] as const)(
    'executes a new command while it catches up by %s',
    { tags: 'slow' },
    (way) =>
      inWorld({ seed: 1 }, async (world) => {
        const { group, suspend } = await start(world, way);
        await suspend();
        expect(await group.execute({ put: 'x', value: 1 })).toMatchObject(WRITTEN);
      }),
  );

  it('executes an earlier command once if it catches up by entries', { tags: 'slow' }, () =>
    inWorld({ seed: 1 }, async (world) => {
      const { group, suspend } = await start(world, 'entries');
      const call = group.execute({ put: 'x', value: 1 });
      await world.sleep(1);
      await suspend();
      expect(await call).toMatchObject(WRITTEN);
    }),
  );

  it('reports that an earlier command may be applied if it catches up by a snapshot', { tags: 'slow' }, () =>
    inWorld({ seed: 1 }, async (world) => {
      const { group, suspend } = await start(world, 'a snapshot');
      const call = group.execute({ put: 'x', value: 1 }).catch((error: unknown) => error);
      await world.sleep(1);
      await suspend();
      expect(await call).toBeInstanceOf(SessionExpiredError);
      expect(await call).toMatchObject({ effect: 'unknown', command: { put: 'x', value: 1 } });
      expect(await group.execute({ put: 'x', value: 2 })).toMatchObject(WRITTEN);
    }),
  );
});
