import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, startNode } from './cluster.ts';

it('a node at maxPeers accepts a restarted voter whose place another member has taken, and still refuses other members', () =>
  inWorld({ seed: 1 }, async (world) => {
    const bootstrap = ['sim://full'];
    const onDisk = (name: string) => ({
      bootstrap,
      storage: simulated(createDisk(world.host(name), { runtime: world.runtime })),
    });
    const full = await startNode(world, 'full', { ...onDisk('full'), bonds: { maxPeers: 1 } });
    await full.group.execute({ put: 'x', value: 1 });
    const options = onDisk('voter');
    const voter = await startNode(world, 'voter', options);
    await world.until(() => isFormed([full, voter], 2), { withinMs: 10_000 });

    voter.host.crash({ mode: 'kill' });
    await world.until(() => full.group.stats.bonds === 0, { withinMs: 10_000 });
    await startNode(world, 'admitted', { bootstrap, leadership: 'observer' });
    await world.until(() => full.group.stats.bonds === 1, { withinMs: 10_000 });
    await startNode(world, 'refused', { bootstrap, leadership: 'observer' });
    voter.host.restart();
    await startNode(world, 'voter', options);

    await world.until(() => full.group.stats.leader !== undefined && full.group.stats.bonds > 1, {
      withinMs: 10_000,
    });
    await full.group.execute({ put: 'x', value: 2 });
    await world.sleep(5_000);
    expect(full.group.stats.bonds).toBe(2);
  }));
