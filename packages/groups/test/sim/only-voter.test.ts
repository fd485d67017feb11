import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk, type World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, type Node, startNode } from './cluster.ts';

/** Starts a member for each place of a log. The first member leads. */
async function startGroup(world: World, logs: readonly string[], maxVoters = 1): Promise<[Node, ...Node[]]> {
  const nodes: Node[] = [];
  for (const [index, place] of logs.entries()) {
    const host = world.host(`n${index}`);
    const disk = place === 'disk' ? { storage: simulated(createDisk(host, { runtime: world.runtime })) } : {};
    const bootstrap = index === 0 ? [] : ['sim://n0'];
    nodes.push(await startNode(world, host.name, { bootstrap, consensus: { maxVoters }, ...disk }));
    await nodes.at(-1)?.group.execute({ put: 'x', value: index });
  }
  await world.until(() => isFormed(nodes, maxVoters), { withinMs: 10_000, everyMs: 50 });
  return nodes as [Node, ...Node[]];
}

describe.each(['memory', 'disk'])('a leaving leader with a log in %s and two failed learners', (place) => {
  const cases = [1, 3].flatMap((maxVoters) => [0, 1, 2].map((survivor) => ({ maxVoters, survivor })));

  it.each(cases)(
    'leaves a working group: $maxVoters voters, learner $survivor runs',
    ({ maxVoters, survivor }) =>
      inWorld({ seed: 1 }, async (world) => {
        const [leader, ...others] = await startGroup(world, Array(maxVoters + 3).fill(place), maxVoters);
        const learners = others.filter(({ group }) => group.stats.role === 'learner');
        const [running] = learners.splice(survivor, 1) as [Node];
        for (const { host } of learners) host.crash({ mode: 'powerLoss' });
        const sinceMs = world.now;
        await leader.close();
        expect(world.now - sinceMs).toBeLessThan(1_000);
        await running.group.execute({ put: 'y', value: 1 });
        expect(world.now - sinceMs).toBeLessThan(1_500);
      }),
  );
});

it('the only voter with a disk does not hand its vote to a member in memory', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [leader, learner] = await startGroup(world, ['disk', 'memory']);
    const { voters } = leader.group.stats;
    await leader.close();
    expect(learner?.group.stats.voters).toEqual(voters);
  }));

it('the only voter with a disk sends its entries to members in memory, and does not wait for them to take over', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [leader, ...learners] = await startGroup(world, ['disk', 'memory', 'memory']);
    const { index } = await leader.group.execute({ put: 'y', value: 1 });
    const sinceMs = world.now;
    await leader.close();
    expect(world.now - sinceMs).toBeLessThan(1_000);
    for (const { group } of learners) await group.when().committed().reaches(index).wait();
  }));

it('a joiner founds the group at once if the only voter leaves before it has sent its log', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [leader] = await startGroup(world, ['memory']);
    await world.sleep(3_000);
    const joiner = await startNode(world, 'joiner', { bootstrap: ['sim://n0'] });
    await world.until(() => joiner.group.stats.bonds === 1, { everyMs: 0.05 });
    const sinceMs = world.now;
    await leader.group.close({ signal: AbortSignal.abort() });
    await joiner.group.execute({ put: 'y', value: 1 });
    expect(world.now - sinceMs).toBeLessThan(1_000);
  }));

it('the only voter with a disk closes although members in memory keep sending commands', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [leader, learner] = (await startGroup(world, ['disk', 'memory'])) as [Node, Node];
    world.faults.slow(leader.host, learner.host, { latencyMs: 30 });
    const send = (): void => {
      learner.group.execute({ put: 'z', value: 1 }).catch(() => {});
      learner.host.runtime.setTimer(10, send);
    };
    send();
    await learner.group.execute({ put: 'y', value: 1 });
    const { index } = await leader.group.execute({ put: 'y', value: 2 });
    const sinceMs = world.now;
    await leader.close();
    expect(world.now - sinceMs).toBeLessThan(1_000);
    await learner.group.when().committed().reaches(index).wait();
  }));
