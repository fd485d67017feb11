import { setLogSink, withTimeout } from '@mosaik/primitives';
import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk, type World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { expect, it, onTestFinished } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, type Node, startNode } from './cluster.ts';

/** Starts five voters and five learners on disk. */
async function startFleet(world: World, voterSyncMs = 1, learnerSyncMs = voterSyncMs) {
  const nodes: Node[] = [];
  for (let index = 0; index < 10; index++) {
    const syncMs = index < 5 ? voterSyncMs : learnerSyncMs;
    const storage = simulated(createDisk(world.host(`n${index}`), { runtime: world.runtime, syncMs }));
    const node = await startNode(world, `n${index}`, { bootstrap: ['sim://n0'], storage });
    await node.group.execute({ put: 'count', value: index });
    nodes.push(node);
  }
  await world.until(() => isFormed(nodes, 5), { withinMs: 20_000 });
  await world.sleep(15_000);
  const learners = nodes.filter(({ group }) => group.stats.role === 'learner');
  return { learners, voters: nodes.filter((node) => !learners.includes(node)) };
}

async function closeAll(world: World, nodes: readonly Node[], spreadMs = 0): Promise<void> {
  await Promise.all(nodes.map(({ close }) => world.sleep(spreadMs * world.runtime.random()).then(close)));
}

async function executeCommand(world: World, { group }: Node): Promise<void> {
  await withTimeout(world.runtime, { what: 'a command', timeoutMs: 10_000 }, (signal) =>
    group.execute({ put: 'count', value: 0 }, { signal }),
  );
}

it.for([
  { stallMs: 2_500 },
  { stallMs: 1_500, spreadMs: 1_000 },
  { syncMs: 400 },
  { latencyMs: 250 },
  { latencyMs: 60, syncMs: 50, spreadMs: 2_000 },
])(
  'the learners continue a group on disk whose voters all close, with %o',
  { timeout: 600_000 },
  ({ stallMs = 0, spreadMs = 0, latencyMs = 1, syncMs }) =>
    eachSeed({ count: 1, long: 25 }, (seed) =>
      inWorld({ seed, network: { latencyMs } }, async (world) => {
        const { voters, learners } = await startFleet(world, syncMs);
        if (stallMs > 0) for (const { host } of learners) host.stall(stallMs);
        await closeAll(world, voters, spreadMs);
        await executeCommand(world, learners[0] as Node);
      }),
    ),
);

it.for([36, 132])(
  'voters on slow disks that all close wait while elections take longer than leaveTimeoutMs (seed %i)',
  (seed) =>
    inWorld({ seed, network: { latencyMs: 1 } }, async (world) => {
      const { voters, learners } = await startFleet(world, 400);
      await closeAll(world, voters);
      await executeCommand(world, learners[0] as Node);
    }),
);

it('voters on disk wait for three periods at most if the elections of slow learners never end', () =>
  inWorld({ seed: 1, network: { latencyMs: 1 } }, async (world) => {
    const { voters } = await startFleet(world, 1, 700);
    const sinceMs = world.now;
    await closeAll(world, voters);
    expect(world.now - sinceMs).toBeLessThan(16_000);
  }));

it('voters on disk print an alert if they close before the learners have taken over', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { voters, learners } = await startFleet(world);
    const messages: string[] = [];
    onTestFinished(setLogSink(({ message }) => messages.push(message)));
    for (const { host } of learners) host.stall(20_000);
    await Promise.all(voters.map(({ close }) => close()));
    expect(messages).toContainEqual(expect.stringContaining('before a learner has taken over its vote'));
  }));
