import { simulated } from '@mosaik/raft-log/simulated';
import { Counter } from '@mosaik/state-machine';
import { createDisk, type World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { describe, expect, it, vi } from 'vitest';
import { createGroupsWith } from '../../src/groups.ts';
import { Quiescence } from '../../src/member/liveness/quiescence.ts';
import { inWorld, startBase } from '../support/world.ts';
import {
  describe as describeNodes,
  isFormed,
  leaderOf,
  type Node,
  type NodeOptions,
  startCluster,
  startNode,
} from './cluster.ts';

/** Only events end the idle state here. */
const RULES = { quiescence: { restMs: Number.POSITIVE_INFINITY } };
const ELECTION_TIMEOUT_MS = 600;
/** Time until discovery suspects a peer that it watches: an interval, a direct probe and an indirect one. */
const SUSPICION_MS = 3_000;
/** Time until an unused group is idle: a second, and the time to notice it. */
const TO_REST_MS = 3_000;

interface Resting {
  readonly nodes: readonly Node[];
  readonly leader: Node;
  readonly followers: readonly [Node, ...Node[]];
}

function isResting(nodes: readonly Node[]): boolean {
  return nodes.every(({ group }) => group.stats.isResting);
}

async function untilTrue(
  world: World,
  nodes: readonly Node[],
  check: () => boolean,
  withinMs = 10_000,
): Promise<void> {
  await world.until(check, { withinMs }).catch((error) => {
    throw new Error(`${error.message}\n${describeNodes(nodes)}`);
  });
}

/** An idle group. */
async function resting(world: World, count: number, options: NodeOptions = {}): Promise<Resting> {
  const nodes = await startCluster(world, count, { rules: RULES, ...options });
  const voters = count > 2 && count % 2 === 0 ? count - 1 : Math.min(count, 5);
  await untilTrue(world, nodes, () => isFormed(nodes, voters));
  await (nodes[0] as Node).group.execute({ put: 'x', value: 1 });
  await untilTrue(world, nodes, () => isResting(nodes), TO_REST_MS);
  const leader = leaderOf(nodes) as Node;
  return { nodes, leader, followers: nodes.filter((node) => node !== leader) as [Node, ...Node[]] };
}

describe('an idle group', () => {
  it.each([1, 2, 3, 4, 5, 7])('of %d members stops its heartbeats, and continues on request', (count) =>
    inWorld({ seed: count }, async (world) => {
      const { nodes } = await resting(world, count);
      await world.sleep(60_000);
      expect(isResting(nodes)).toBe(true);
      for (const [value, { group }] of nodes.entries()) {
        const startedAtMs = world.now;
        await group.execute({ put: 'y', value });
        // No member has to wake up first: a request is sent at once.
        expect(world.now - startedAtMs).toBeLessThan(50);
        expect((await group.query({ get: 'y' }, 'strong')).result.entries[0]?.value).toBe(value);
        await untilTrue(world, nodes, () => isResting(nodes), TO_REST_MS);
      }
    }),
  );

  it('does not delay the strong queries of a follower', () =>
    inWorld({ seed: 1, network: { latencyMs: 7, jitterMs: 1 } }, async (world) => {
      const { followers } = await resting(world, 3);
      for (const untilMs = world.now + 15_000; world.now < untilMs;) {
        const startedAtMs = world.now;
        await followers[0].group.query({ get: 'x' }, 'strong');
        expect(world.now - startedAtMs).toBeLessThan(50);
      }
    }));

  it('sends no packet, however many groups there are', async () => {
    const packetsWith = async (groupCount: number): Promise<number> => {
      let packets = 0;
      await inWorld({ seed: 10 }, async (world) => {
        const stats = await joinMany(world, groupCount);
        await world.until(() => stats().every(({ isResting }) => isResting), { withinMs: 10_000 });
        const before = world.stats.packets;
        await world.sleep(60_000);
        packets = world.stats.packets - before;
        expect(stats().every(({ isResting }) => isResting)).toBe(true);
      });
      return packets;
    };
    const [one, many] = [await packetsWith(1), await packetsWith(30)];
    expect(Math.abs(many - one)).toBeLessThan(one * 0.05);
  });

  it('is checked from time to time, even without an event', () =>
    inWorld({ seed: 11 }, async (world) => {
      const { nodes } = await resting(world, 3, { rules: { quiescence: { restMs: 2_000 } } });
      const wokeAtMs: number[] = [];
      for (let ms = 0; ms < 30_000; ms += 50) {
        await world.sleep(50);
        if (!isResting(nodes)) wokeAtMs.push(world.now);
      }
      // A check takes less than a second: a heartbeat, its answers, and the idle state.
      expect(wokeAtMs.length).toBeGreaterThan(10);
      expect(wokeAtMs.length).toBeLessThan(300);
      expect(Math.max(...nodes.map(({ group }) => group.stats.leaderChanges))).toBe(1);
    }));

  it('keeps its heartbeats without mayRest, and replaces a leader that loses power within two election timeouts', () =>
    inWorld({ seed: 12 }, async (world) => {
      const nodes = await startCluster(world, 3, { rules: RULES, consensus: { mayRest: false } });
      await untilTrue(world, nodes, () => isFormed(nodes, 3));
      await world.sleep(10_000);
      expect(nodes.some(({ group }) => group.stats.isResting)).toBe(false);
      const leader = leaderOf(nodes) as Node;
      leader.host.crash({ mode: 'powerLoss' });
      const others = nodes.filter((node) => node !== leader);
      await untilTrue(world, others, () => leaderOf(others) !== undefined, 2 * ELECTION_TIMEOUT_MS);
    }));

  it('wakes up for a member that joins, and becomes idle with it', () =>
    inWorld({ seed: 13 }, async (world) => {
      const { nodes } = await resting(world, 3);
      const fourth = await startNode(world, 'n3', { bootstrap: ['sim://n0'], rules: RULES });
      const all = [...nodes, fourth];
      await untilTrue(world, all, () => isFormed(all, 3));
      await untilTrue(world, all, () => isResting(all), TO_REST_MS);
    }));

  it('wakes up for a member that leaves, and becomes idle without it', () =>
    inWorld({ seed: 14 }, async (world) => {
      const { nodes, leader } = await resting(world, 3);
      await leader.close();
      const rest = nodes.filter((node) => node !== leader);
      await untilTrue(world, rest, () => isFormed(rest, 2));
      await untilTrue(world, rest, () => isResting(rest), TO_REST_MS);
    }));

  it('becomes idle again after a voter has handed its vote to a learner and restarted', () =>
    eachSeed({ count: 3, long: 100 }, (seed) =>
      inWorld({ seed }, async (world) => {
        const starts = ['n0', 'n1', 'n2', 'n3'].map((name) => {
          const storage = simulated(createDisk(world.host(name), { runtime: world.runtime }));
          return () => startNode(world, name, { bootstrap: ['sim://n0'], rules: RULES, storage });
        });
        const nodes: Node[] = [];
        for (const start of starts) {
          const node = await start();
          await node.group.execute({ put: 'x', value: 1 });
          nodes.push(node);
        }
        await untilTrue(world, nodes, () => isFormed(nodes, 3));
        const index = nodes.findIndex(({ group }) => group.stats.role === 'voter');
        await (nodes[index] as Node).close();
        const restarted = await (starts[index] as () => Promise<Node>)();
        nodes[index] = restarted;
        await untilTrue(world, nodes, () => isFormed(nodes, 3));
        expect(restarted.group.stats.role).toBe('learner');
        await untilTrue(world, nodes, () => isResting(nodes), TO_REST_MS);
      }),
    ));
});

describe('an idle group without heartbeats', () => {
  const within = 2 * ELECTION_TIMEOUT_MS;

  it.each(['kill', 'powerLoss'] as const)(
    'executes a command soon after the loss of its leader by %s',
    { tags: 'slow' },
    async (mode) => {
      const recoveredAfterMs: number[] = [];
      for (let seed = 1; seed <= 20; seed++) {
        await inWorld({ seed: `resting ${mode} ${seed}` }, async (world) => {
          const { leader, followers } = await resting(world, 3);
          await world.sleep(world.runtime.random() * 1_000);
          leader.host.crash({ mode });
          const crashedAtMs = world.now;
          await followers[0].group.execute({ put: 'x', value: 2 });
          recoveredAfterMs.push(world.now - crashedAtMs);
        });
      }
      const sorted = recoveredAfterMs.toSorted((a, b) => a - b);
      console.log(`by ${mode}, served again after ${sorted.map((ms) => ms.toFixed(0)).join(', ')} ms`);
      // Split votes take another round. Most votes are not split.
      expect(sorted[Math.floor(sorted.length * 0.7)]).toBeLessThan(within);
      expect(sorted.at(-1)).toBeLessThan(3 * within);
    },
  );

  it('detects a suspended leader, and accepts it as a follower later', () =>
    inWorld({ seed: 21 }, async (world) => {
      const { nodes, leader, followers } = await resting(world, 5);
      leader.host.stall(4_000);
      await untilTrue(world, followers, () => leaderOf(followers) !== undefined, 3 * within);
      await followers[0].group.execute({ put: 'x', value: 2 });
      await untilTrue(world, nodes, () => leaderOf(nodes) !== undefined && isFormed(nodes, 5));
      expect((await leader.group.query({ get: 'x' }, 'strong')).result.entries[0]?.value).toBe(2);
      await untilTrue(world, nodes, () => isResting(nodes), TO_REST_MS);
    }));

  it('has no leader on a side that is cut off, and answers no strong query there', () =>
    inWorld({ seed: 22 }, async (world) => {
      const { nodes, leader, followers } = await resting(world, 3);
      const cut = world.faults.isolate(leader.host);
      const limit = new AbortController();
      const query = leader.group.query({ get: 'x' }, 'strong', { signal: limit.signal });
      let answer: unknown;
      query.then(
        ({ result }) => {
          answer = result.entries[0]?.value;
        },
        () => {},
      );
      await untilTrue(world, followers, () => leaderOf(followers) !== undefined, 3 * within);
      await followers[0].group.execute({ put: 'x', value: 2 });
      await untilTrue(world, nodes, () => leader.group.stats.role !== 'leader', 3 * within);
      expect(answer).toBeUndefined();
      cut.heal();
      await query;
      expect(answer).toBe(2);
    }));

  it('has a leader that steps down in time when it is cut off without any request', () =>
    inWorld({ seed: 23 }, async (world) => {
      const { leader, followers, nodes } = await resting(world, 3);
      world.faults.isolate(leader.host);
      await untilTrue(world, nodes, () => leader.group.stats.role !== 'leader', SUSPICION_MS + within + 300);
      await untilTrue(world, followers, () => leaderOf(followers) !== undefined, 3 * within);
    }));

  it('gets a new leader when the leader can only send or only receive', async () => {
    for (const [name, isHeard] of [
      ['heard', true],
      ['hears', false],
    ] as const) {
      await inWorld({ seed: `only ${name}` }, async (world) => {
        const { leader, followers } = await resting(world, 3);
        const others = followers.map(({ host }) => host);
        if (isHeard) world.faults.oneWay(others, leader.host);
        else world.faults.oneWay(leader.host, others);
        await untilTrue(world, followers, () => {
          const now = leaderOf(followers);
          return now !== undefined && now !== leader;
        });
        await followers[0].group.execute({ put: 'x', value: 2 });
      });
    }
  });

  it('keeps its leader when two followers lose each other', () =>
    inWorld({ seed: 24 }, async (world) => {
      const { nodes, leader, followers } = await resting(world, 3);
      const [a, b] = followers as readonly [Node, Node];
      world.faults.partition([leader.host, a.host], [leader.host, b.host]);
      await world.sleep(10_000);
      expect(leaderOf(nodes)).toBe(leader);
      expect(Math.max(...nodes.map(({ group }) => group.stats.leaderChanges))).toBe(1);
      await b.group.execute({ put: 'x', value: 2 });
    }));

  it('continues when a follower requests an election that it cannot win', () =>
    inWorld({ seed: 25 }, async (world) => {
      const { nodes, leader, followers } = await resting(world, 3);
      const [a] = followers;
      const cut = world.faults.isolate(a.host);
      await world.sleep(1_500);
      await leader.group.execute({ put: 'x', value: 2 });
      cut.heal();
      await untilTrue(world, nodes, () => isFormed(nodes, 3) && isResting(nodes));
      expect((await a.group.query({ get: 'x' }, 'weak')).result.entries[0]?.value).toBe(2);
    }));

  it('transfers leadership on request', () =>
    inWorld({ seed: 26 }, async (world) => {
      const { nodes, leader } = await resting(world, 3);
      await leader.group.transferLeadership();
      await untilTrue(world, nodes, () => {
        const now = leaderOf(nodes);
        return now !== undefined && now !== leader;
      });
      await untilTrue(world, nodes, () => isResting(nodes), TO_REST_MS);
    }));

  it.each([true, false])('notifies the idle members when it wakes up: %s', (saysAwake) =>
    inWorld({ seed: 28 }, async (world) => {
      const rules = { quiescence: { ...RULES.quiescence, saysAwake } };
      const { nodes, leader, followers } = await resting(world, 3, { rules });
      const [a, b] = followers as readonly [Node, Node];
      // The new leader cannot reach the other follower, and only the old leader can notify it.
      world.faults.partition([leader.host, a.host], [leader.host, b.host]);
      // Idle followers send nothing to each other, so their connection ends with its long timeout.
      await world.until(() => b.group.stats.bonds === 1, { withinMs: 60_000 });
      await untilTrue(world, nodes, () => isResting([leader, b]));
      const { term } = leader.group.stats;
      await leader.group.transferLeadership(a.peer);
      await world.sleep(5_000);
      // Leadership returns in a later term, because only the old leader reaches both members.
      const isMistaken = b.group.stats.leader === leader.peer && b.group.stats.term === term;
      expect(isMistaken).toBe(!saysAwake);
    }),
  );

  it('gets another leader when its members no longer accept the leader, although its node lives', () =>
    inWorld({ seed: 27 }, async (world) => {
      let banned = '';
      const { nodes, leader, followers } = await resting(world, 3, {
        join: { acceptIf: ({ peer }) => peer !== banned },
      });
      banned = leader.peer;
      await untilTrue(world, followers, () => {
        const now = leaderOf(followers);
        return now !== undefined && now !== leader;
      });
      await followers[0].group.execute({ put: 'x', value: 2 });
      expect(leaderOf(nodes)).not.toBe(leader);
    }));
});

/** Three nodes in the given number of groups, and their traffic. */
async function joinMany(world: World, groupCount: number) {
  const joined: { readonly stats: { readonly isResting: boolean } }[] = [];
  for (const name of ['n0', 'n1', 'n2']) {
    const base = await startBase(world.host(name), name === 'n0' ? [] : ['sim://n0']);
    const groups = createGroupsWith({ ...base, rules: RULES });
    for (let index = 0; index < groupCount; index++)
      joined.push(await groups.join({ key: `many ${index}`, machine: Counter, consensus: { founders: 3 } }));
  }
  return () => joined.map(({ stats }) => stats);
}

it.each([
  { count: 3, lost: 2 },
  { count: 5, lost: 3 },
])(
  'members hardly tick after losing $lost of $count voters, and elect a leader when those return',
  async ({ count, lost }) => {
    await inWorld({ seed: 1 }, async (world) => {
      let ticks = 0;
      const watchCore: NodeOptions['watchCore'] = (raft) => {
        const tick = raft.tick.bind(raft);
        raft.tick = () => {
          ticks++;
          tick();
        };
        return raft;
      };
      const { nodes, leader, followers } = await resting(world, count, { watchCore });
      const cuts = [leader, ...followers].slice(0, lost).map(({ host }) => world.faults.isolate(host));
      await world.sleep(60_000);
      ticks = 0;
      await world.sleep(60_000);
      expect(ticks / count).toBeLessThan(120);
      for (const { group } of nodes) expect(group.why().code).toBe('noQuorum');
      for (const cut of cuts) cut.heal();
      await untilTrue(world, nodes, () => nodes.every(({ group }) => group.stats.bonds === count - 1));
      await untilTrue(world, nodes, () => nodes.every(({ group }) => group.when().online().isMet), 2_000);
    });
  },
);

it.each([
  { groupCount: 50, checks: 20 },
  { groupCount: 200, checks: 10 },
])(
  'a node with $groupCount groups checks each about $checks times in 20 rest periods',
  async ({ groupCount, checks }) => {
    await inWorld({ seed: 1 }, async (world) => {
      const base = await startBase(world.host('n0'), []);
      const groups = createGroupsWith({ ...base, rules: { quiescence: { restMs: 10_000 } } });
      const joined = await Promise.all(
        Array.from({ length: groupCount }, (_, index) =>
          groups.join({ key: `many ${index}`, machine: Counter }),
        ),
      );
      await world.until(() => joined.every(({ stats }) => stats.isResting), { withinMs: 10_000 });
      using woken = vi.spyOn(Quiescence.prototype, 'pauseOver');
      await world.sleep(200_000);
      expect(Math.abs(woken.mock.calls.length / groupCount - checks)).toBeLessThan(checks / 5);
    });
  },
);
