import { setLogSink } from '@mosaik/primitives';
import { simulated } from '@mosaik/raft-log/simulated';
import { keyValue } from '@mosaik/state-machine';
import { createDisk, type World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { describe, expect, it, onTestFinished } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, leaderOf, type Node, type NodeOptions, startCluster, startNode } from './cluster.ts';

const IN_MEMORY: NodeOptions = { bootstrap: ['sim://n0'] };

function onDisk(world: World, name: string): NodeOptions {
  return { ...IN_MEMORY, storage: simulated(createDisk(world.host(name), { runtime: world.runtime })) };
}

async function join(world: World, name: string, options: NodeOptions): Promise<Node> {
  const node = await startNode(world, name, options);
  await node.group.execute({ put: name, value: 1 });
  return node;
}

async function closingMs(world: World, { group }: Node): Promise<number> {
  const sinceMs = world.now;
  await group.close();
  return world.now - sinceMs;
}

it('a leader in memory closes while observers send commands, and leaves each of them all acknowledged ones', () =>
  eachSeed({ count: 3, long: 100 }, (seed) =>
    inWorld({ seed, network: { latencyMs: 20 } }, async (world) => {
      const leader = await join(world, 'n0', {});
      const writer = await join(world, 'writer', { ...IN_MEMORY, leadership: 'observer' });
      const distant = await join(world, 'distant', { ...IN_MEMORY, leadership: 'observer' });
      world.faults.slow(leader.host, distant.host, { latencyMs: 50 });
      let acknowledged = 0;
      const send = (): void => {
        const onResult = ({ index }: { index: number }): void => {
          acknowledged = index;
        };
        writer.group.execute({ put: 'x', value: 1 }).then(onResult, () => {});
        writer.host.runtime.setTimer(10, send);
      };
      send();
      await writer.group.execute({ put: 'y', value: 1 });
      expect(await closingMs(world, leader)).toBeLessThan(1_000);
      await world.until(() => distant.group.stats.bonds === 1 && writer.group.stats.bonds === 1);
      expect(distant.group.stats.log.applied).toBeGreaterThanOrEqual(acknowledged);
    }),
  ));

it('a learner does not wait for its removal if the group has just lost its quorum', () =>
  eachSeed({ count: 3, long: 100 }, (seed) =>
    inWorld({ seed }, async (world) => {
      const nodes: Node[] = [];
      for (const name of ['n0', 'n1', 'n2', 'n3']) nodes.push(await join(world, name, onDisk(world, name)));
      await world.until(() => isFormed(nodes, 3), { withinMs: 10_000 });
      const learner = nodes.find(({ group }) => group.stats.role === 'learner') as Node;
      for (const { host } of nodes.filter(({ group }) => group.stats.role === 'voter')) host.crash();
      expect(await closingMs(world, learner)).toBeLessThan(2_500);
    }),
  ));

it('a voter in memory that closes keeps the group working until a restarted voter has returned', () =>
  eachSeed({ count: 3, long: 100 }, (seed) =>
    inWorld({ seed }, async (world) => {
      const leader = await join(world, 'n0', onDisk(world, 'n0'));
      const withDisk = onDisk(world, 'n1');
      const restarted = await join(world, 'n1', withDisk);
      const inMemory = await join(world, 'n2', IN_MEMORY);
      await world.until(() => isFormed([leader, restarted, inMemory], 3), { withinMs: 10_000 });
      const closing = closingMs(world, inMemory);
      await restarted.close();
      for (let value = 0; value < 100; value++) await leader.group.execute({ put: 'x', value });
      await startNode(world, 'n1', withDisk);
      expect(await closing).toBeLessThan(2_500);
      expect(leader.group.stats.voters).not.toContain(inMemory.group.stats.member);
      await leader.group.execute({ put: 'y', value: 1 });
    }),
  ));

describe('a voter of a group in memory', () => {
  async function restingGroup(world: World, role: string): Promise<[leaving: Node, stay: Node[]]> {
    const nodes = await startCluster(world, 3);
    await world.until(() => isFormed(nodes, 3), { withinMs: 10_000 });
    await world.sleep(20_000 * world.runtime.random());
    const leaving = nodes.find((node) => (node === leaderOf(nodes)) === (role === 'leader')) as Node;
    return [leaving, nodes.filter((node) => node !== leaving)];
  }

  it.each(['follower', 'leader'])(
    'helps to demote a voter that is killed just after it closes as the %s',
    (role) =>
      eachSeed({ count: 3, long: 100 }, (seed) =>
        inWorld({ seed }, async (world) => {
          const [leaving, stay] = await restingGroup(world, role);
          const closed = leaving.close();
          await world.sleep(50);
          const survivor = stay.find(({ group }) => group.stats.role === 'leader') as Node;
          (stay.find((node) => node !== survivor) as Node).host.crash({ mode: 'kill' });
          await closed;
          expect(survivor.group.stats.voters).toEqual([survivor.group.stats.member]);
          await survivor.group.execute({ put: 'x', value: 1 });
        }),
      ),
  );

  it('keeps the state if all three close and join again in turn, without waiting for it', () =>
    eachSeed({ count: 3, long: 100 }, (seed) =>
      inWorld({ seed }, async (world) => {
        const [first, others] = await restingGroup(world, 'leader');
        await first.group.execute({ put: 'x', value: 1 });
        let last = first.group;
        for (const { group, groups } of [first, ...others]) {
          await group.close();
          last = await groups.join({
            key: 'sim',
            machine: keyValue<number>(),
            consensus: { compareStateEvery: 64 },
          });
        }
        const { result } = await last.query({ get: 'x' }, 'strong');
        expect(result.entries[0]?.value).toBe(1);
      }),
    ));

  it('is not removed before a voter that has just become unreachable', () =>
    eachSeed({ count: 5, long: 200 }, (seed) =>
      inWorld({ seed }, async (world) => {
        const [leaving, stay] = await restingGroup(world, 'follower');
        const leader = leaderOf(stay) as Node;
        await Promise.all(stay.map(({ group }) => group.execute({ put: 'x', value: 1 })));
        world.faults.isolate((stay.find((node) => node !== leader) as Node).host);
        await leaving.close();
        expect(leader.group.stats.voters).toEqual([leader.group.stats.member]);
        await leader.group.execute({ put: 'x', value: 2 });
      }),
    ));
});

it.each(['follower', 'leader'])(
  'a %s on disk closes at once if the other voter has a higher maxVoters',
  (role) =>
    eachSeed({ count: 2, long: 100 }, (seed) =>
      inWorld({ seed }, async (world) => {
        const staying = await join(world, 'n0', onDisk(world, 'n0'));
        const leaving = await join(world, 'n1', { ...onDisk(world, 'n1'), consensus: { maxVoters: 1 } });
        await world.until(() => isFormed([staying, leaving], 2), { withinMs: 10_000 });
        if (role === 'leader') await staying.group.transferLeadership(leaving.peer);
        expect(await closingMs(world, leaving)).toBeLessThan(1_000);
      }),
    ),
);

describe.each([
  { log: 'in memory', forGood: false },
  { log: 'on disk that leaves for good', forGood: true },
])('a member with a log $log', ({ forGood }) => {
  async function startPair(world: World, maxVoters = 3): Promise<{ leader: Node; follower: Node }> {
    const start = (name: string): Promise<Node> =>
      join(world, name, { ...(forGood ? onDisk(world, name) : IN_MEMORY), consensus: { maxVoters } });
    const leader = await start('n0');
    const follower = await start('n1');
    await world.until(() => isFormed([leader, follower], Math.min(maxVoters, 2)), { withinMs: 10_000 });
    return { leader, follower };
  }

  it.each([
    ['leader', 'during', 3],
    ['leader', 'before', 3],
    ['follower', 'during', 3],
    ['follower', 'before', 3],
    ['leader', 'during', 1],
  ] as const)(
    'gives up its vote as the %s if its only connection is reset %s close(), with maxVoters %i',
    (role, moment, maxVoters) =>
      eachSeed({ count: 3, long: 100 }, (seed) =>
        inWorld({ seed }, async (world) => {
          const { leader, follower } = await startPair(world, maxVoters);
          const [leaving, staying] = role === 'leader' ? [leader, follower] : [follower, leader];
          const closing = moment === 'during' ? leaving.group.close({ forGood }) : undefined;
          const resets = world.faults.loseConnections({ perMinute: 1_000_000 });
          await world.until(() => leaving.group.stats.bonds === 0, { everyMs: 1, withinMs: 100 });
          resets.heal();
          await (closing ?? leaving.group.close({ forGood }));
          expect(staying.group.stats.voters).toEqual([staying.group.stats.member]);
          await staying.group.execute({ put: 'x', value: 1 });
        }),
      ),
  );

  it.each([
    ['has left at once', 10, ({ group }: Node) => group.close({ signal: AbortSignal.abort() })],
    ['has just been killed', 2_000, ({ host }: Node) => host.crash({ mode: 'kill' })],
  ])('does not wait for leaveTimeoutMs if the only other voter %s', (_, withinMs, end) =>
    eachSeed({ count: 3, long: 100 }, (seed) =>
      inWorld({ seed }, async (world) => {
        const { leader, follower } = await startPair(world);
        await end(follower);
        await world.until(() => leader.group.stats.bonds === 0, { everyMs: 1 });
        const sinceMs = world.now;
        await leader.group.close({ forGood });
        expect(world.now - sinceMs).toBeLessThan(withinMs);
      }),
    ),
  );
});

describe('a voter that closes for good', () => {
  async function alertsOf(end: (nodes: readonly [Node, Node, Node]) => Promise<unknown>): Promise<string[]> {
    const alerts: string[] = [];
    await inWorld({ seed: 1 }, async (world) => {
      onTestFinished(setLogSink(({ message }) => void alerts.push(message)));
      const start = (name: string): Promise<Node> => join(world, name, onDisk(world, name));
      const nodes = [await start('n0'), await start('n1'), await start('n2')] as const;
      await world.until(() => isFormed(nodes, 3), { withinMs: 10_000 });
      await end(nodes);
    });
    return alerts.filter((alert) => alert.includes('keeps its vote'));
  }

  it.each([1, 2])(
    'prints an alert if it keeps its vote, because %i of three voters have stopped',
    async (stopped) => {
      const alerts = await alertsOf(async ([leaving, ...others]) => {
        for (const { group } of others.slice(0, stopped)) await group.close();
        await leaving.group.close({ forGood: true });
      });
      expect(alerts).toHaveLength(1);
    },
  );

  it('prints no alert if the voters leave one after the other', async () => {
    const alerts = await alertsOf(async (nodes) => {
      for (const { group } of nodes) await group.close({ forGood: true });
    });
    expect(alerts).toEqual([]);
  });

  it('prints no alert if all voters leave together', async () => {
    const closeAll = (nodes: readonly Node[]) =>
      Promise.all(nodes.map(({ group }) => group.close({ forGood: true })));
    expect(await alertsOf(closeAll)).toEqual([]);
  });
});
