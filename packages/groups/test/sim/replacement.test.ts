import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk, type Disk, type World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, type Node, startNode } from './cluster.ts';

interface DiskNode extends Node {
  readonly disk: Disk;
}

async function startOnDisk(world: World, name: string, maxVoters: number): Promise<DiskNode> {
  const disk = createDisk(world.host(name), { runtime: world.runtime });
  const options = { bootstrap: ['sim://n0'], consensus: { maxVoters }, storage: simulated(disk) };
  return { ...(await startNode(world, name, options)), disk };
}

/** Starts three voters and a learner with logs on disk. Returns a function that takes out a member with a role. */
async function startGroup(world: World, maxVoters = 5): Promise<(role: string) => DiskNode> {
  const nodes: DiskNode[] = [];
  for (const name of ['n0', 'n1', 'n2', 'n3']) {
    nodes.push(await startOnDisk(world, name, maxVoters));
  }
  await world.until(() => isFormed(nodes, 3), { withinMs: 20_000, everyMs: 50 });
  await world.sleep(world.runtime.random() * 3_000);
  return (role) => {
    const index = nodes.findIndex(({ group }) => group.stats.role === role);
    return nodes.splice(index, 1)[0] as DiskNode;
  };
}

describe.each(['leader', 'voter'])('a %s with a log on disk that closes', (role) => {
  const cases = [3, 5].flatMap((maxVoters) =>
    (['kill', 'powerLoss'] as const).map((mode) => ({ maxVoters, mode })),
  );

  it.each(cases)(
    'leaves a quorum if another voter has just failed by $mode and a learner runs (maxVoters $maxVoters)',
    { tags: 'slow' },
    ({ maxVoters, mode }) =>
      eachSeed({ count: 3, long: 100 }, (seed) =>
        inWorld({ seed }, async (world) => {
          const take = await startGroup(world, maxVoters);
          const [leaving, failed, learner] = [take(role), take('voter'), take('learner')];
          failed.host.crash({ mode });
          await world.sleep(world.runtime.random() * 1_000);
          const sinceMs = world.now;
          await leaving.close();
          expect(world.now - sinceMs).toBeLessThan(2_000);
          expect(learner.group.stats.voters).toContain(learner.group.stats.member);
          await learner.group.execute({ put: 'x', value: 1 });
          expect(world.now - sinceMs).toBeLessThan(2_500);
        }),
      ),
  );

  it('does not wait long for a learner that has just lost power', () =>
    eachSeed({ count: 3, long: 100 }, (seed) =>
      inWorld({ seed }, async (world) => {
        const take = await startGroup(world);
        const [leaving, staying] = [take(role), take('voter')];
        take('learner').host.crash({ mode: 'powerLoss' });
        const sinceMs = world.now;
        await leaving.close();
        expect(world.now - sinceMs).toBeLessThan(2_000);
        await staying.group.execute({ put: 'x', value: 1 });
      }),
    ));

  it(
    'does not wait long for a learner that cannot catch up because its disk is blocked',
    { tags: 'slow' },
    () =>
      eachSeed({ count: 2, long: 100 }, (seed) =>
        inWorld({ seed }, async (world) => {
          const take = await startGroup(world);
          const [leaving, staying] = [take(role), take('voter')];
          take('learner').disk.stall(60_000);
          for (let value = 0; value < 300; value++) await staying.group.execute({ put: 'x', value });
          const sinceMs = world.now;
          await leaving.close();
          expect(world.now - sinceMs).toBeLessThan(1_500);
          await staying.group.execute({ put: 'x', value: 1 });
        }),
      ),
  );
});

it('a voter that closes does not wait long for a learner that is cut off from the leader', () =>
  eachSeed({ count: 2, long: 100 }, (seed) =>
    inWorld({ seed }, async (world) => {
      const take = await startGroup(world);
      const [leader, leaving] = [take('leader'), take('voter')];
      world.faults.partition([leader.host], [take('learner').host]);
      const sinceMs = world.now;
      await leaving.close();
      expect(world.now - sinceMs).toBeLessThan(1_500);
      await leader.group.execute({ put: 'x', value: 1 });
    }),
  ));

it.each([
  { maxVoters: 1, count: 3 },
  { maxVoters: 3, count: 5 },
])(
  'a voter with maxVoters $maxVoters closes at once if its leader keeps $count voters',
  ({ maxVoters, count }) =>
    inWorld({ seed: 1 }, async (world) => {
      const nodes: Node[] = [];
      for (let index = 0; index < count - 1; index++)
        nodes.push(await startOnDisk(world, `n${index}`, count));
      const leaving = await startOnDisk(world, 'leaving', maxVoters);
      await world.until(() => isFormed([...nodes, leaving], count), { withinMs: 20_000, everyMs: 50 });
      const sinceMs = world.now;
      await leaving.close();
      expect(world.now - sinceMs).toBeLessThan(100);
    }),
);
