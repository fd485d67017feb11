import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk, type World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, type Node, startNode } from './cluster.ts';

/** Restarts one of two members with one vote between them. Resolves when it has a bond again. */
async function rejoin(
  world: World,
  role: 'leader' | 'learner',
): Promise<Record<'stayer' | 'returner', Node>> {
  const diskOf = (name: string) => createDisk(world.host(name), { runtime: world.runtime });
  const disks = { leader: diskOf('leader'), learner: diskOf('learner') };
  const start = (name: typeof role, ...bootstrap: string[]): Promise<Node> =>
    startNode(world, name, { bootstrap, consensus: { maxVoters: 1 }, storage: simulated(disks[name]) });
  world.faults.slow(world.hosts, world.hosts, { latencyMs: 150 });
  const leader = await start('leader');
  await leader.group.execute({ put: 'x', value: 1 });
  const learner = await start('learner', 'sim://leader');
  await world.until(() => isFormed([leader, learner], 1), { withinMs: 10_000, everyMs: 50 });
  const [leaver, stayer] = role === 'leader' ? [leader, learner] : [learner, leader];
  await leaver.close();
  await world.until(() => isFormed([stayer], 1), { withinMs: 10_000, everyMs: 50 });
  await stayer.group.execute({ put: 'x', value: 2 });
  leaver.host.crash();
  leaver.host.restart();
  const returner = await start(role, `sim://${stayer.host.name}`);
  await world.until(() => returner.group.stats.bonds === 1, { withinMs: 10_000, everyMs: 5 });
  return { stayer, returner };
}

describe.each(['leader', 'learner'] as const)(
  'a former %s that closes right after it has returned',
  (role) => {
    it.each([0, 100, 200, 300, 400, 600])(
      'does not wait for leaveTimeoutMs, %d ms after its bond',
      (delayMs) =>
        inWorld({ seed: 1 }, async (world) => {
          const { stayer, returner } = await rejoin(world, role);
          await world.sleep(delayMs);
          const sinceMs = world.now;
          await returner.groups.close();
          expect(world.now - sinceMs).toBeLessThan(1_500);
          await stayer.group.execute({ put: 'x', value: 3 });
        }),
    );
  },
);
