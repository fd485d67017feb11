import { setLogSink, withTimeout } from '@mosaik/primitives';
import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk, type World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { expect, it, onTestFinished } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, type Node, startNode } from './cluster.ts';

interface FleetOptions {
  readonly maxVoters?: number;
  /** Number of members. Default: twice `maxVoters`. */
  readonly size?: number;
  readonly voterSyncMs?: number | undefined;
  readonly learnerSyncMs?: number;
}

/** Starts voters and learners on disk. */
async function startFleet(
  world: World,
  { maxVoters = 5, size = 2 * maxVoters, voterSyncMs = 1, learnerSyncMs = voterSyncMs }: FleetOptions = {},
) {
  const nodes: Node[] = [];
  for (let index = 0; index < size; index++) {
    const syncMs = index < maxVoters ? voterSyncMs : learnerSyncMs;
    const storage = simulated(createDisk(world.host(`n${index}`), { runtime: world.runtime, syncMs }));
    const node = await startNode(world, `n${index}`, {
      bootstrap: ['sim://n0'],
      storage,
      consensus: { maxVoters },
    });
    await node.group.execute({ put: 'count', value: index });
    nodes.push(node);
  }
  await world.until(() => isFormed(nodes, maxVoters), { withinMs: 20_000 });
  await world.sleep(15_000);
  const learners = nodes.filter(({ group }) => group.stats.role === 'learner');
  return { learners, voters: nodes.filter((node) => !learners.includes(node)) };
}

async function closeAll(world: World, nodes: readonly Node[], spreadMs = 0): Promise<void> {
  await Promise.all(nodes.map(({ close }) => world.sleep(spreadMs * world.runtime.random()).then(close)));
}

async function executeCommand(world: World, { group }: Node, timeoutMs = 10_000): Promise<void> {
  await withTimeout(world.runtime, { what: 'a command', timeoutMs }, (signal) =>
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
  { tags: 'slow', timeout: 600_000 },
  ({ stallMs = 0, spreadMs = 0, latencyMs = 1, syncMs }) =>
    eachSeed({ count: 1, long: 25 }, (seed) =>
      inWorld({ seed, network: { latencyMs } }, async (world) => {
        const { voters, learners } = await startFleet(world, { voterSyncMs: syncMs });
        if (stallMs > 0) for (const { host } of learners) host.stall(stallMs);
        await closeAll(world, voters, spreadMs);
        await executeCommand(world, learners[0] as Node);
      }),
    ),
);

it.for([
  { learnerSyncMs: 500 },
  { learnerSyncMs: 2_000 },
  { learnerSyncMs: 700, spreadMs: 2_000 },
  { learnerSyncMs: 700, maxVoters: 5 },
])(
  'learners on slow disks continue a group whose voters on fast disks all close, with %o',
  { tags: 'slow', timeout: 600_000 },
  ({ learnerSyncMs, spreadMs = 0, maxVoters = 3 }) =>
    eachSeed({ count: 4, long: 25 }, (seed) =>
      inWorld({ seed, network: { latencyMs: 1 } }, async (world) => {
        const { voters, learners } = await startFleet(world, { maxVoters, learnerSyncMs });
        await closeAll(world, voters, spreadMs);
        // An election and a command take several writes to these disks.
        await executeCommand(world, learners[0] as Node, 60_000);
      }),
    ),
);

it('learners on slow disks continue a group whose leader closes just after another voter has failed', () =>
  eachSeed({ count: 2, long: 25 }, (seed) =>
    inWorld({ seed, network: { latencyMs: 1 } }, async (world) => {
      const { voters, learners } = await startFleet(world, { maxVoters: 3, learnerSyncMs: 700 });
      const failed = voters.find(({ group }) => group.stats.role === 'voter');
      failed?.host.crash({ mode: 'powerLoss' });
      await closeAll(
        world,
        voters.filter((node) => node !== failed),
      );
      await executeCommand(world, learners[0] as Node, 60_000);
    }),
  ));

/** Returns the members of a fleet with three voters and one learner. */
async function startFour(world: World): Promise<Record<'leader' | 'voter' | 'staying' | 'learner', Node>> {
  const { voters, learners } = await startFleet(world, { maxVoters: 3, size: 4 });
  const isLeader = ({ group }: Node): number => Number(group.stats.role === 'leader');
  const [voter, staying, leader] = voters.toSorted((a, b) => isLeader(a) - isLeader(b)) as [Node, Node, Node];
  return { leader, voter, staying, learner: learners[0] as Node };
}

it('a voter that stays promotes a learner that the closing leader cannot reach', () =>
  eachSeed({ count: 2, long: 25 }, (seed) =>
    inWorld({ seed, network: { latencyMs: 40 } }, async (world) => {
      const { leader, voter, staying, learner } = await startFour(world);
      await executeCommand(world, staying);
      world.faults.partition([leader.host], [learner.host]);
      await closeAll(world, [leader, voter]);
      await executeCommand(world, staying);
    }),
  ));

it('a closing leader does not take the vote of a voter that stalls briefly, if another voter can lead', () =>
  eachSeed({ count: 2, long: 25 }, (seed) =>
    inWorld({ seed, network: { latencyMs: 1 } }, async (world) => {
      const { leader, voter, staying, learner } = await startFour(world);
      // A group at rest sends no heartbeats, so its leader would not notice the stall.
      await executeCommand(world, staying);
      voter.host.stall(2_200);
      for (const atMs = world.now + 500; world.now < atMs; await world.sleep(100))
        await executeCommand(world, staying);
      await Promise.all([leader.close(), world.sleep(1_500).then(() => learner.host.crash())]);
      await executeCommand(world, staying);
    }),
  ));

// With syncs this slow and closes this far apart, the handover still fails with four of ten seeds. These two need the extension for elections.
it.for([4, 7])(
  'voters that all close wait while the elections of slow learners take longer than leaveTimeoutMs (seed %i)',
  (seed) =>
    inWorld({ seed, network: { latencyMs: 1 } }, async (world) => {
      const { voters, learners } = await startFleet(world, { maxVoters: 3, learnerSyncMs: 2_000 });
      await closeAll(world, voters, 2_000);
      await executeCommand(world, learners[0] as Node, 60_000);
    }),
);

it('a voter on disk waits for three periods at most if the elections of slow learners never end', () =>
  inWorld({ seed: 1, network: { latencyMs: 1 } }, async (world) => {
    const { voters } = await startFleet(world, { maxVoters: 1, size: 3, learnerSyncMs: 700 });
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
