import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk, type World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { describe, expect, it, vi } from 'vitest';
import { firstPeerOf } from '../../src/wire/member.ts';
import { inWorld } from '../support/world.ts';
import { isFormed, leaderOf, type Node, startCluster, startNode } from './cluster.ts';

/** Leaves a group with one other member at a given moment after joining it. The group has to continue. */
async function comeAndGo(
  world: World,
  untilMoment: (first: Node, guest: Node) => Promise<void>,
): Promise<void> {
  const first = await startNode(world, 'n0');
  await world.until(() => isFormed([first], 1));
  await first.group.execute({ put: 'x', value: 1 });
  const guest = await startNode(world, 'guest', { bootstrap: ['sim://n0'] });
  await untilMoment(first, guest);
  await guest.close();
  await world.until(() => first.group.stats.voters.length === 1, { withinMs: 10_000 });
  const { result } = await first.group.query({ get: 'x' }, 'strong');
  expect(result.entries[0]?.value).toBe(1);
  await first.group.execute({ put: 'y', value: 2 });
}

describe('a member that closes with pending commands', () => {
  it.each([
    ['the only member', 1, true],
    ['the leader', 3, true],
    ['a follower', 3, false],
  ])('receives their results first as %s', (_, members, leads) =>
    inWorld({ seed: 1 }, async (world) => {
      const nodes = await startCluster(world, members);
      await world.until(() => isFormed(nodes, members));
      const { group } = nodes.find((node) => (node === leaderOf(nodes)) === leads) as Node;
      const writes = [1, 2, 3].map((value) => group.execute({ put: 'x', value }));
      const closed = group.close();
      await expect(group.execute({ put: 'x', value: 4 })).rejects.toMatchObject({ code: 'ERR_GROUP_CLOSED' });
      await Promise.all([...writes, closed]);
    }),
  );

  it('waits no longer than leaveTimeoutMs for them', () =>
    inWorld({ seed: 1 }, async (world) => {
      const nodes = await startCluster(world, 3, { consensus: { leaveTimeoutMs: 50 } });
      await world.until(() => isFormed(nodes, 3));
      const { group, host } = nodes.find((node) => node !== leaderOf(nodes)) as Node;
      world.faults.isolate(host);
      const write = group.execute({ put: 'x', value: 1 }).catch((error: unknown) => error);
      const sinceMs = world.now;
      await group.close();
      expect(world.now - sinceMs).toBeLessThan(200);
      expect(await write).toMatchObject({ code: 'ERR_GROUP_CLOSED' });
    }));

  it('does not wait for them in a group that has not been founded', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { group } = await startNode(world, 'n0', { consensus: { founders: 3 } });
      const write = group.execute({ put: 'x', value: 1 }).catch((error: unknown) => error);
      const sinceMs = world.now;
      await group.close();
      expect(world.now - sinceMs).toBeLessThan(100);
      expect(await write).toMatchObject({ code: 'ERR_GROUP_CLOSED', unknown: [] });
    }));
});

describe('a member that joins and leaves at once', () => {
  it.each([1, 2, 3, 4, 5])('leaves a working group when it is just becoming a voter (seed %i)', (seed) =>
    inWorld({ seed }, (world) =>
      // The leader counts it as a voter as soon as that is in its log. The guest does not know it yet.
      comeAndGo(world, (first) =>
        world.until(() => first.group.stats.voters.length === 2, { everyMs: 0.05 }),
      ),
    ).then(() => {}),
  );

  it.each([1, 2, 3])(
    'leaves a working group when it would have become a voter within 15 ms (seed %i)',
    async (seed) => {
      let promotedAtMs = 0;
      await inWorld({ seed }, (world) =>
        comeAndGo(world, async (first) => {
          await world.until(() => first.group.stats.voters.length === 2, { everyMs: 0.05 });
          promotedAtMs = world.now;
        }),
      );
      for (let earlierMs = 0.25; earlierMs < 15; earlierMs += 0.5) {
        const leave = (world: World): Promise<void> => world.sleep(promotedAtMs - earlierMs - world.now);
        await inWorld({ seed }, (world) => comeAndGo(world, () => leave(world)));
      }
    },
  );

  it.each([0, 100, 200, 300, 400, 500, 700, 900])('leaves a working group after %i ms', (stayMs) =>
    inWorld({ seed: stayMs + 1 }, (world) =>
      comeAndGo(world, async (_, guest) => {
        await world.until(() => guest.group.stats.leader !== undefined);
        await world.sleep(stayMs);
      }),
    ).then(() => {}),
  );
});

/** Lets members of a group close within `spreadMs`. Returns the longest time that one of them took. */
async function leaveTogether(world: World, members: readonly Node[], spreadMs: number): Promise<number> {
  const tookMs = members.map(async (member) => {
    await world.sleep(world.runtime.random() * spreadMs);
    const sinceMs = world.now;
    await member.close();
    return world.now - sinceMs;
  });
  return Math.max(...(await Promise.all(tookMs)));
}

describe('members that leave at about the same time', () => {
  it.each([
    { count: 2, stay: 0 },
    { count: 3, stay: 0 },
    { count: 5, stay: 0 },
    { count: 2, stay: 1 },
    { count: 3, stay: 1 },
    { count: 5, stay: 1 },
  ])('do not wait for each other, and $stay of $count continue', ({ count, stay }) =>
    eachSeed({ count: 3, long: 500 }, (seed) =>
      inWorld({ seed }, async (world) => {
        const nodes = await startCluster(world, count);
        await world.until(() => isFormed(nodes, count), { withinMs: 20_000 });
        const spreadMs = [0, 50, 400][seed % 3] ?? 0;
        expect(await leaveTogether(world, nodes.slice(stay), spreadMs)).toBeLessThan(1_000);
        for (const { group } of nodes.slice(0, stay)) await group.execute({ put: 'x', value: 1 });
      }).then(() => {}),
    ),
  );
});

it('a learner that closes together with its leader does not wait for an entry that follows its removal', {
  tags: 'slow',
}, async () => {
  for (let seed = 1; seed <= 20; seed++)
    await inWorld({ seed }, async (world) => {
      const nodes = await startCluster(world, 4);
      await world.until(() => isFormed(nodes, 3), { withinMs: 20_000 });
      const leaving = nodes.filter(({ group }) => group.stats.role !== 'voter');
      expect(await leaveTogether(world, leaving, 10)).toBeLessThan(1_000);
    });
});

it('the simulation notices when a leaving member receives neither the entry of its removal nor a release', async () => {
  let longestMs = 0;
  for (let seed = 1; seed <= 10 && longestMs < 1_000; seed++)
    await inWorld({ seed }, async (world) => {
      const rules = { raft: { sendsRemoval: false }, releasesLeavers: false };
      const nodes = await startCluster(world, 2, { rules });
      await world.until(() => isFormed(nodes, 2), { withinMs: 20_000 });
      longestMs = await leaveTogether(world, nodes.slice(1), 0);
    });
  expect(longestMs).toBeGreaterThan(1_000);
});

it('members on disk that leave together do not wait for one that was killed', () =>
  eachSeed({ count: 3, long: 500 }, (seed) =>
    inWorld({ seed }, async (world) => {
      const nodes: Node[] = [];
      for (const name of ['n0', 'n1', 'n2']) {
        const disk = createDisk(world.host(name), { runtime: world.runtime });
        nodes.push(await startNode(world, name, { bootstrap: ['sim://n0'], storage: simulated(disk) }));
      }
      for (const name of ['o1', 'o2'])
        nodes.push(await startNode(world, name, { bootstrap: ['sim://n0'], leadership: 'observer' }));
      await world.until(() => isFormed(nodes, 3), { withinMs: 20_000 });
      const killed = nodes[seed % 3] as Node;
      killed.host.crash();
      await world.until(() => nodes.every((node) => node === killed || node.group.stats.bonds === 3));
      await world.sleep(world.runtime.random() * 2_000);
      const others = nodes.filter((node) => node !== killed);
      expect(await leaveTogether(world, others, 50)).toBeLessThan(1_000);
    }).then(() => {}),
  ));

/** Three members with the leader first, and the hosts from which it is cut off. */
async function cutOff(world: World): Promise<readonly [Node, ...Node[]]> {
  const nodes = await startCluster(world, 3);
  await world.until(() => isFormed(nodes, 3), { withinMs: 10_000 });
  const leader = leaderOf(nodes) as Node;
  const others = nodes.filter((node) => node !== leader);
  await leader.group.execute({ put: 'y', value: 1 });
  world.faults.isolate(leader.host);
  return [leader, ...others];
}

describe('a member that leaves', () => {
  it('ends all waits that cannot be fulfilled any more', () =>
    inWorld({ seed: 4 }, async (world) => {
      const [first] = await startCluster(world, 1);
      const { group } = first as Node;
      await group.when().leaderElected();
      const { offline, isFollower, committed } = group.when();
      const waiting = [isFollower(), committed().reaches(1_000)].map((condition) => condition.wait());
      const outcomes = Promise.allSettled(waiting);
      const follower = Array.fromAsync(isFollower());
      await group.close();
      const closed = { reason: { code: 'ERR_GROUP_CLOSED' } };
      expect(await outcomes).toMatchObject([closed, closed]);
      expect(await follower).toEqual([false]);
      await expect(isFollower().wait()).rejects.toMatchObject(closed.reason);
      expect(offline().ended).toMatchObject(closed.reason);
    }).then(() => {}));

  it('waits for others that do not answer, as long as it has bonds with them', () =>
    inWorld({ seed: 1 }, async (world) => {
      const [leader] = await cutOff(world);
      const sinceMs = world.now;
      await leader.group.close();
      expect(world.now - sinceMs).toBeGreaterThan(1_000);
    }));

  it.each([
    ['the group', (node: Node, signal: AbortSignal) => node.group.close({ signal })],
    ['all groups', (node: Node, signal: AbortSignal) => node.groups.close({ signal })],
    [
      'what is being closed already',
      async (node: Node, signal: AbortSignal) => {
        await Promise.all([node.group.close(), node.group.close({ signal })]);
      },
    ],
    [
      'groups that are being closed already',
      async (node: Node, signal: AbortSignal) => {
        await Promise.all([node.groups.close(), node.groups.close({ signal })]);
      },
    ],
  ])('waits only until its signal is aborted, closing %s', (_, close) =>
    inWorld({ seed: 2 }, async (world) => {
      const [leader] = await cutOff(world);
      const waiting = leader.group.execute({ put: 'x', value: 1 }).catch((error: unknown) => error);
      await world.sleep(10);
      const sinceMs = world.now;
      const limit = new AbortController();
      const closing = close(leader, limit.signal);
      await world.sleep(200);
      limit.abort();
      await closing;
      expect(world.now - sinceMs).toBeLessThan(250);
      expect(await waiting).toMatchObject({ code: 'ERR_GROUP_CLOSED', unknown: [{ put: 'x', value: 1 }] });
      expect(leader.group.why().code).toBe('closed');
    }),
  );

  it('at once is noticed sooner than a silent one, as a leader or not, and the others continue', async () => {
    const tookMs: number[] = [];
    for (let seed = 1; seed <= 5; seed++)
      await inWorld({ seed }, async (world) => {
        const nodes = await startCluster(world, 3);
        await world.until(() => isFormed(nodes, 3), { withinMs: 10_000 });
        const leader = leaderOf(nodes) as Node;
        const [other] = nodes.filter((node) => node !== leader) as [Node];
        const sinceMs = world.now;
        await leader.group.close({ signal: AbortSignal.abort() });
        expect(world.now - sinceMs).toBeLessThan(5);
        await other.group.execute({ put: 'x', value: 1 });
        tookMs.push(world.now - sinceMs);
        const voters = (): readonly unknown[] => other.group.stats.voters.map(firstPeerOf);
        // Its log was in memory, so it does not return, and is removed after `forgetAfterMs`.
        await world.until(() => !voters().includes(leader.peer), { withinMs: 70_000 });
      });
    // Silence takes an election timeout of at least 600 ms. A split vote takes as long again, so one seed may take longer.
    expect(tookMs.sort((a, b) => a - b)[3]).toBeLessThan(400);
  });

  it('at once leaves nothing in the log, as an entry that it does not wait for would open a session that never ends', () =>
    inWorld({ seed: 4 }, async (world) => {
      const nodes = await startCluster(world, 3);
      await world.until(() => isFormed(nodes, 3), { withinMs: 10_000 });
      const leader = leaderOf(nodes) as Node;
      const [leaving] = nodes.filter((node) => node !== leader) as [Node];
      const { lastIndex } = leader.group.stats.log;
      await leaving.group.close({ signal: AbortSignal.abort() });
      await world.until(() => leader.group.stats.bonds === 1);
      expect(leader.group.stats.log.lastIndex).toBe(lastIndex);
    }));
});

describe('a leaving member that waits until another one has announced the group', () => {
  it('stops waiting when that member has left, too', () =>
    inWorld({ seed: 1 }, async (world) => {
      const first = await startNode(world, 'n0');
      const guest = await startNode(world, 'guest', { bootstrap: ['sim://n0'] });
      await world.until(() => isFormed([first, guest], 2));
      // As if the announcement of the guest were delayed, and then combined with its leaving.
      const [info] = first.discovery.catalog;
      using _holds = vi.spyOn(Object.getPrototypeOf(info), 'holds').mockReturnValue(false);
      let isClosed = false;
      const closing = first.group.close().then(() => {
        isClosed = true;
      });
      await world.sleep(1_000);
      expect(isClosed).toBe(false);
      await guest.group.close();
      await world.sleep(100);
      expect(isClosed).toBe(true);
      await closing;
    }));
});

it('a learner forgets a leader that has failed, and does not wait for it when it closes', () =>
  inWorld({ seed: 1 }, async (world) => {
    const nodes = await startCluster(world, 3, { consensus: { maxVoters: 1 } });
    await world.until(() => isFormed(nodes, 1), { withinMs: 20_000 });
    const [leaving, staying] = nodes.filter(({ group }) => group.stats.role === 'learner') as [Node, Node];
    nodes.find(({ group }) => group.stats.role === 'leader')?.host.crash();
    expect(await leaveTogether(world, [leaving], 0)).toBeLessThan(1_000);
    await world.until(() => staying.group.stats.leader === undefined, { withinMs: 1_000 });
  }));
