import { memory } from '@mosaik/raft-log';
import type { World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import {
  CommandAbortedError,
  GroupClosedError,
  GroupOverloadedError,
  LeadershipError,
} from '../../src/errors.ts';
import { firstPeerOf } from '../../src/wire/member.ts';
import { inWorld } from '../support/world.ts';
import {
  describe as describeNodes,
  isFormed,
  leaderOf,
  type Node,
  type NodeOptions,
  slowToRestore,
  startCluster,
  startNode,
} from './cluster.ts';

async function formed(world: World, count: number, options: NodeOptions = {}): Promise<Node[]> {
  const nodes = await startCluster(world, count, options);
  const voters = count > 2 && count % 2 === 0 ? count - 1 : Math.min(count, 5);
  await untilTrue(world, nodes, () => isFormed(nodes, voters));
  return nodes;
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

function split(nodes: readonly Node[]): { leader: Node; followers: Node[] } {
  const leader = leaderOf(nodes) as Node;
  return { leader, followers: nodes.filter((node) => node !== leader) };
}

async function valueAt({ group }: Node, key: string): Promise<number | undefined> {
  return (await group.query({ get: key }, 'strong')).result.entries[0]?.value;
}

/** Logs that are soon pruned up to a snapshot. */
const SHORT = { retainBytes: 100, snapshotEvery: 20, retainEntries: 0, retainFetchedEntries: 0 };

/** Two founders of the same group without a connection. The younger one has the longer history. */
async function foundTwice(world: World) {
  const old = await startNode(world, 'n0', { consensus: SHORT });
  await old.group.execute({ put: 'old', value: 1 });
  const young = await startNode(world, 'n1', { consensus: SHORT });
  for (let value = 0; value < 50; value++) await young.group.execute({ put: 'young', value });
  return { old, young };
}

it('reports no change of the bonds for a command', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [{ group }] = (await formed(world, 3)) as [Node];
    await world.sleep(5_000);
    await group.execute({ put: 'x', value: 0 });
    const before = group.bonds().value;
    for (let value = 1; value < 10; value++) await group.execute({ put: 'x', value });
    expect(group.bonds().value).toBe(before);
    expect(before.map(({ role }) => role)).toEqual(['voter', 'voter']);
  }));

describe('the only member of a group', () => {
  it('lets other events run while a program awaits commands or queries one by one', () =>
    inWorld({ seed: 40 }, async (world) => {
      const [{ group, transport }] = (await formed(world, 1)) as [Node];
      const calls = [() => group.execute({ put: 'x', value: 1 }), () => group.query({ get: 'x' }, 'strong')];
      for (const call of calls) {
        let [count, hasYielded] = [0, false];
        transport.runtime.yieldTo(() => {
          hasYielded = true;
        });
        while (!hasYielded && count < 1_000) {
          await call();
          count++;
        }
        expect(count).toBeLessThan(200);
      }
    }));
});

describe('commands', () => {
  it('of one member are applied in the order of the calls, through any member', () =>
    inWorld({ seed: 1 }, async (world) => {
      const nodes = await formed(world, 3);
      for (const { group } of nodes) {
        const calls = Array.from({ length: 500 }, (_, value) => group.execute({ put: 'x', value }));
        const results = await Promise.all(calls);
        expect(results.slice(1).map(({ result }) => result.before)).toEqual(
          Array.from({ length: 499 }, (_, value) => value),
        );
      }
    }));

  it('of one call share few entries, and their results are in order', () =>
    inWorld({ seed: 2 }, async (world) => {
      const nodes = await formed(world, 3);
      const { followers } = split(nodes);
      const [follower] = followers as [Node];
      const before = follower.group.stats.log.lastIndex;
      const results = await follower.group.executeMany(
        Array.from({ length: 3_000 }, (_, value) => ({ put: 'x', value })),
      );
      expect(results.map(({ result }) => result.before).slice(1)).toEqual(
        Array.from({ length: 2_999 }, (_, value) => value),
      );
      expect(follower.group.stats.log.lastIndex - before).toBeLessThan(30);
      const range = await follower.group.feedMany([
        { put: 'y', value: 1 },
        { put: 'y', value: 2 },
      ]);
      expect(range.to).toBeGreaterThanOrEqual(range.from);
      await Promise.all(nodes.map(({ group }) => group.when().committed().reaches(range)));
      for (const { group } of nodes)
        expect((await group.query({ get: 'y' }, 'weak')).result.entries[0]?.value).toBe(2);
      expect(await follower.group.executeMany([])).toEqual([]);
    }));

  it('are applied once although the leader is killed while they are pending', async () => {
    const recoveredAfterMs: number[] = [];
    for (let seed = 1; seed <= 20; seed++) {
      await inWorld({ seed: `kill ${seed}` }, async (world) => {
        const nodes = await formed(world, 3);
        const { leader, followers } = split(nodes);
        const [a] = followers as [Node];
        const calls = Array.from({ length: 200 }, (_, value) => a.group.execute({ put: 'x', value }));
        await world.sleep(world.runtime.random() * 3);
        leader.host.crash({ mode: seed % 2 === 0 ? 'kill' : 'powerLoss' });
        const crashedAtMs = world.now;
        const results = await Promise.all(calls);
        expect(results.map(({ result }) => result.before)).toEqual([
          undefined,
          ...Array.from({ length: 199 }, (_, value) => value),
        ]);
        // Twice the election timeout of 600 ms, because a split vote takes another round, and silence has to be noticed first.
        expect(world.now - crashedAtMs).toBeLessThan(seed % 2 === 0 ? 1_200 : 3_000);
        recoveredAfterMs.push(world.now - crashedAtMs);
        expect(await valueAt(a, 'x')).toBe(199);
      });
    }
    console.log(
      `killed and dark in turns, served again after ${recoveredAfterMs.map((ms) => ms.toFixed(0))} ms`,
    );
  }, 60_000);

  it('of an aborted wait are reported as not sent or possibly sent', () =>
    inWorld({ seed: 3 }, async (world) => {
      const nodes = await formed(world, 3);
      const { leader, followers } = split(nodes);
      await leader.group.execute({ put: 'x', value: 0 });
      world.faults.isolate(leader.host);
      const limit = new AbortController();
      const sent = leader.group.execute({ put: 'x', value: 1 }, { signal: limit.signal });
      await world.sleep(10);
      limit.abort();
      await expect(sent).rejects.toMatchObject({ unsent: [], unknown: [{ put: 'x', value: 1 }] });
      await untilTrue(world, nodes, () => leader.group.why().code === 'noQuorum');
      await untilTrue(world, nodes, () => leader.group.stats.leader === undefined);
      expect(leader.group.why().code).toBe('noQuorum');
      expect(leader.group.why().text).toMatch(/2 of 3 voters unreachable/);
      const aborted = AbortSignal.abort();
      await expect(leader.group.execute({ put: 'x', value: 2 }, { signal: aborted })).rejects.toThrow(
        /aborted/,
      );
      const [a] = followers as [Node];
      await a.group.when().leaderElected();
      await a.group.execute({ put: 'y', value: 1 });
      world.faults.clear();
      await untilTrue(world, nodes, () => leaderOf(nodes) !== undefined);
      expect(await valueAt(leader, 'y')).toBe(1);
    }));

  it('of unknown outcome after a crash of the leader are applied once', async () => {
    for (let seed = 1; seed <= 8; seed++) {
      await inWorld({ seed: `unknown ${seed}` }, async (world) => {
        const nodes = await formed(world, 3);
        const { leader, followers } = split(nodes);
        const [a] = followers as [Node];
        await a.group.execute({ put: 'x', value: 0 });
        const limit = new AbortController();
        const { signal } = limit;
        const call = a.group
          .executeMany([{ put: 'x', value: 1 }, { delete: 'y' }], { signal })
          .catch((error: unknown) => error);
        await world.sleep(world.runtime.random());
        leader.host.crash({ mode: 'powerLoss' });
        limit.abort();
        const error = (await call) as CommandAbortedError;
        expect(error).toBeInstanceOf(CommandAbortedError);
        expect(error.effect).toBe('unknown');
        expect(await error.resolved()).toMatchObject([
          { effect: 'applied', result: { done: true, before: 0 } },
          { effect: 'applied', result: { done: false } },
        ]);
        expect(await valueAt(a, 'x')).toBe(1);
      });
    }
  });

  it('are refused if too many wait or the group is closed, with those that were not sent', () =>
    inWorld({ seed: 4 }, async (world) => {
      const nodes = await formed(world, 3, { consensus: { maxPendingCommands: 10, leaveTimeoutMs: 50 } });
      const { leader, followers } = split(nodes);
      for (const { host } of followers) host.crash({ mode: 'kill' });
      const commands = Array.from({ length: 11 }, (_, value) => ({ put: 'x', value }));
      const refused = await leader.group.executeMany(commands).catch((error: unknown) => error);
      expect(refused).toBeInstanceOf(GroupOverloadedError);
      expect((refused as GroupOverloadedError).unsent).toEqual(commands);
      const waiting = leader.group.execute({ put: 'x', value: 1 }).catch((error: unknown) => error);
      await world.sleep(100);
      await leader.group.close();
      expect(await waiting).toBeInstanceOf(GroupClosedError);
      await expect(leader.group.execute({ put: 'x', value: 2 })).rejects.toMatchObject({
        unsent: [{ put: 'x', value: 2 }],
        unknown: [],
      });
      expect(CommandAbortedError.name).toBe('CommandAbortedError');
    }));

  it('that the machine rejects throw its error, and the next ones continue', () =>
    inWorld({ seed: 5 }, async (world) => {
      const nodes = await formed(world, 3);
      for (const { group } of nodes) {
        await expect(group.execute({ put: 'x'.repeat(5_000), value: 1 })).rejects.toMatchObject({
          reason: 'bad-key',
        });
        expect((await group.execute({ put: 'x', value: 1 })).result.done).toBe(true);
      }
    }));
});

describe('queries', () => {
  it('are weak or strong, and accept no other consistency', () =>
    inWorld({ seed: 41 }, async (world) => {
      const [{ group }] = (await formed(world, 1)) as [Node];
      const typo = group.query({ get: 'x' }, 'Strong' as 'strong');
      await expect(typo).rejects.toThrow('consistency must be "weak" or "strong", got Strong');
    }));

  it('that are strong fail without a quorum, and weak ones are answered', () =>
    inWorld({ seed: 6 }, async (world) => {
      const nodes = await formed(world, 3);
      const { leader, followers } = split(nodes);
      await leader.group.execute({ put: 'x', value: 1 });
      world.faults.isolate(leader.host);
      const [a] = followers as [Node];
      await untilTrue(world, followers, () => leaderOf(followers) !== undefined);
      await a.group.execute({ put: 'x', value: 2 });
      const stale = await leader.group.query({ get: 'x' }, 'weak');
      expect(stale.result.entries[0]?.value).toBe(1);
      const limit = new AbortController();
      const strong = leader.group.query({ get: 'x' }, 'strong', { signal: limit.signal });
      await world.sleep(3_000);
      limit.abort();
      await expect(strong).rejects.toThrow(/aborted/);
      await expect(leader.group.query({ get: 'x' }, 'strong', { signal: limit.signal })).rejects.toThrow(
        /aborted/,
      );
      const waiting = valueAt(leader, 'x');
      world.faults.clear();
      expect(await waiting).toBe(2);
    }));
});

describe('leadership', () => {
  it('is transferred on request to the given member', () =>
    inWorld({ seed: 7 }, async (world) => {
      const nodes = await formed(world, 3);
      const { leader, followers } = split(nodes);
      const [target, other] = followers as [Node, Node];
      const changed = other.group.when().leaderChanged();
      await leader.group.transferLeadership(target.peer);
      await target.group.when().isLeader();
      await changed;
      await other.group.when().leaderIs(target.peer);
      await leader.group.when().isFollower();
      expect((await leader.group.execute({ put: 'x', value: 1 })).result.done).toBe(true);
      await expect(leader.group.transferLeadership()).rejects.toThrow(LeadershipError);
      await expect(target.group.transferLeadership('00'.repeat(32) as never)).rejects.toThrow(/not a voter/);
    }));

  it('stays with the leader if it is the target, or if the signal of the transfer is aborted', () =>
    inWorld({ seed: 7 }, async (world) => {
      const { leader } = split(await formed(world, 3));
      await leader.group.transferLeadership(leader.peer);
      const aborted = leader.group.transferLeadership(undefined, { signal: AbortSignal.abort() });
      await expect(aborted).rejects.toMatchObject({ code: 'ERR_ABORTED' });
      await world.sleep(2_000);
      expect(leader.group.when().isLeader().isMet).toBe(true);
    }));

  it('does not count as transferred if the leader only loses its quorum', () =>
    inWorld({ seed: 7 }, async (world) => {
      const { leader, followers } = split(await formed(world, 3));
      for (const { host } of followers) host.crash();
      await expect(leader.group.transferLeadership(followers[0]?.peer)).rejects.toThrow(LeadershipError);
    }));

  it('is kept if the target does not take over', () =>
    inWorld({ seed: 7 }, async (world) => {
      const nodes = await formed(world, 3);
      const { leader, followers } = split(nodes);
      const [target] = followers as [Node, Node];
      target.host.crash();
      await expect(leader.group.transferLeadership(target.peer)).rejects.toThrow(/did not take over/);
      expect(leader.group.when().isLeader().isMet).toBe(true);
      expect((await leader.group.execute({ put: 'x', value: 1 })).result.done).toBe(true);
    }));

  it('is transferred by a member that leaves, without an election timeout, and the member is removed', () =>
    inWorld({ seed: 8 }, async (world) => {
      const nodes = await formed(world, 3);
      const { leader, followers } = split(nodes);
      await leader.group.execute({ put: 'x', value: 1 });
      const startedAtMs = world.now;
      await leader.close();
      expect(world.now - startedAtMs).toBeLessThan(1_000);
      await untilTrue(world, followers, () => isFormed(followers, 2), 1_000);
      expect(followers[0]?.group.stats.voters.map(firstPeerOf)).not.toContain(leader.peer);
      expect(await valueAt(followers[0] as Node, 'x')).toBe(1);
    }));

  it('ends at once with the last voter, and observers keep every write and leave at once, too', () =>
    inWorld({ seed: 9 }, async (world) => {
      const first = await startNode(world, 'n0');
      const options: NodeOptions = { bootstrap: ['sim://n0'], leadership: 'observer' };
      const observers = [await startNode(world, 'n1', options), await startNode(world, 'n2', options)];
      await untilTrue(world, observers, () => isFormed([first, ...observers], 1));
      await first.group.execute({ put: 'x', value: 1 });
      const startedAtMs = world.now;
      await first.close();
      for (const { group, close } of observers) {
        const { result } = await group.query({ get: 'x' }, 'weak');
        expect(result.entries[0]?.value).toBe(1);
        await close();
      }
      expect(world.now - startedAtMs).toBeLessThan(1_500);
    }));

  // Found by the swarm: one voter was lost, another one left, and the third had no quorum with the first.
  it('remains possible when a voter leaves while another is gone: it leaves once the others can work without it', () =>
    inWorld({ seed: 18 }, async (world) => {
      const nodes = await formed(world, 3);
      const { leader, followers } = split(nodes);
      const [gone, leaving] = followers as [Node, Node];
      gone.host.crash({ mode: 'powerLoss' });
      await leaving.close();
      expect((await leader.group.execute({ put: 'x', value: 1 })).result.done).toBe(true);
      expect(leader.group.stats.voters.map(firstPeerOf)).toEqual([leader.peer]);
    }));

  it('is never taken by observers, which still follow the leader', () =>
    inWorld({ seed: 9 }, async (world) => {
      const first = await startNode(world, 'n0');
      const observers: Node[] = [];
      for (const name of ['n1', 'n2', 'n3'])
        observers.push(await startNode(world, name, { bootstrap: ['sim://n0'], leadership: 'observer' }));
      const nodes = [first, ...observers];
      await untilTrue(world, nodes, () => isFormed(nodes, 1));
      await observers[0]?.group.execute({ put: 'x', value: 1 });
      expect(await valueAt(observers[2] as Node, 'x')).toBe(1);
      await world.sleep(10_000);
      expect(first.group.stats.voters).toHaveLength(1);
      first.host.crash();
      await world.sleep(10_000);
      expect(leaderOf(observers)).toBeUndefined();
    }));
});

describe('voters', () => {
  it('are not removed because of an absence during an earlier term of the leader', () =>
    inWorld({ seed: 10 }, async (world) => {
      const nodes = await formed(world, 3, { consensus: { forgetAfterMs: 30_000 } });
      const { leader } = split(nodes);
      const [second, third] = nodes.filter((node) => node !== leader) as [Node, Node];
      const cut = world.faults.isolate(third.host);
      await world.sleep(10_000);
      await leader.group.transferLeadership(second.peer);
      cut.heal();
      await world.sleep(40_000);
      world.faults.isolate(third.host);
      await world.sleep(10_000);
      await second.group.transferLeadership(leader.peer);
      await world.sleep(5_000);
      expect(leader.group.stats.voters).toHaveLength(3);
    }));

  it('that are unreachable are demoted, removed and replaced', () =>
    inWorld({ seed: 10 }, async (world) => {
      const nodes = await formed(world, 4, { consensus: { forgetAfterMs: 10_000 } });
      const { leader } = split(nodes);
      const { voters } = leader.group.stats;
      const gone = nodes.find(
        ({ peer }) => peer !== leader.peer && voters.map(firstPeerOf).includes(peer),
      ) as Node;
      gone.host.crash();
      const rest = nodes.filter((node) => node !== gone);
      await untilTrue(
        world,
        rest,
        () => {
          const now = leader.group.stats.voters.map(firstPeerOf);
          return now.length === 3 && !now.includes(gone.peer);
        },
        5_000,
      );
      await untilTrue(world, rest, () => isFormed(rest, 3), 20_000);
    }));

  it('can disappear one after the other down to two, without a loss of acknowledged commands', () =>
    inWorld({ seed: 11 }, async (world) => {
      let nodes = await formed(world, 5, { consensus: { forgetAfterMs: 2_000 } });
      for (let value = 0; nodes.length > 2; value++) {
        await nodes[0]?.group.execute({ put: 'x', value });
        const { leader } = split(nodes);
        leader.host.crash({ mode: 'powerLoss' });
        nodes = nodes.filter((node) => node !== leader);
        const alive = nodes.map(({ peer }) => peer);
        // With its log in memory it does not return. The next one can leave when all voters are alive.
        await untilTrue(world, nodes, () => {
          const voters = leaderOf(nodes)?.group.stats.voters.map(firstPeerOf) ?? [];
          return voters.length === nodes.length && voters.every((peer) => alive.includes(peer));
        });
        expect(await valueAt(nodes[0] as Node, 'x')).toBe(value);
      }
    }));

  it('are limited by maxVoters', () =>
    inWorld({ seed: 12 }, async (world) => {
      const nodes = await startCluster(world, 7, { consensus: { maxVoters: 3 } });
      await untilTrue(world, nodes, () => isFormed(nodes, 3));
      await world.sleep(5_000);
      expect(isFormed(nodes, 3)).toBe(true);
    }));
});

describe('founding', () => {
  it('requires the configured number of founders', () =>
    inWorld({ seed: 13 }, async (world) => {
      const consensus = { founders: 3 };
      const first = await startNode(world, 'n0', { consensus });
      await world.sleep(20_000);
      expect(first.group.why()).toMatchObject({
        code: 'founding',
        text: expect.stringMatching(/takes 3 members without one, 1 present/),
      });
      const second = await startNode(world, 'n1', { consensus, bootstrap: ['sim://n0'] });
      await world.sleep(20_000);
      expect(second.group.why().text).toMatch(/2 present/);
      const third = await startNode(world, 'n2', { consensus, bootstrap: ['sim://n0'] });
      const nodes = [first, second, third];
      await untilTrue(world, nodes, () => isFormed(nodes, 3), 5_000);
    }));

  it('of two separate log lineages ends in one: the older one is kept, the other one is reported', () =>
    inWorld({ seed: 14 }, async (world) => {
      const old = await startNode(world, 'n0');
      await old.group.execute({ put: 'old', value: 1 });
      await world.sleep(100);
      const young = await startNode(world, 'n1');
      const third = await startNode(world, 'n2', { bootstrap: ['sim://n1'] });
      await untilTrue(world, [young, third], () => isFormed([young, third], 2));
      await young.group.execute({ put: 'young', value: 1 });
      await third.group.execute({ put: 'young', value: 2 });
      const reverted = [young, third].map(({ group }) => group.when().reverted().wait());
      await old.discovery.dial('sim://n1');
      await Promise.all(reverted);
      const nodes = [old, young, third];
      await untilTrue(world, nodes, () => isFormed(nodes, 3));
      for (const { group } of [young, third]) {
        const [lost] = group.reverted();
        expect(lost?.commands.map(({ command, wasCommitted }) => ({ command, wasCommitted }))).toEqual([
          { command: { put: 'young', value: 1 }, wasCommitted: true },
          { command: { put: 'young', value: 2 }, wasCommitted: true },
        ]);
      }
      expect(old.group.reverted()).toEqual([]);
      expect(await valueAt(third, 'young')).toBeUndefined();
      expect(await valueAt(young, 'old')).toBe(1);
      expect((await third.group.execute({ put: 'new', value: 1 })).result.done).toBe(true);
    }));

  it('of two log lineages is corrected even on a member that has fetched a snapshot of the discarded one', () =>
    inWorld({ seed: 19 }, async (world) => {
      const { old, young } = await foundTwice(world);
      const third = await startNode(world, 'n2', { bootstrap: ['sim://n1'], consensus: SHORT });
      await untilTrue(world, [young, third], () => isFormed([young, third], 2));
      expect(third.group.stats.snapshotsFetched).toBe(1);
      await old.discovery.dial('sim://n1');
      const nodes = [old, young, third];
      await untilTrue(world, nodes, () => isFormed(nodes, 3));
      expect(third.group.reverted()).toHaveLength(1);
      expect(await valueAt(third, 'young')).toBeUndefined();
    }));

  it('of two log lineages is corrected even on a member that is installing a snapshot of the discarded one', () =>
    inWorld({ seed: 19 }, async (world) => {
      const { old, young } = await foundTwice(world);
      let isRestoring = false;
      const machine = slowToRestore(async () => {
        isRestoring = true;
        // Longer than a history without known entries is kept.
        await world.sleep(15_000);
      });
      const third = await startNode(world, 'n2', {
        bootstrap: ['sim://n1'],
        consensus: SHORT,
        join: { machine },
      });
      await world.until(() => isRestoring);
      const upTo = young.group.stats.log.snapshot;
      expect(upTo).toBeGreaterThan(0);
      await old.discovery.dial('sim://n1');
      await old.discovery.dial('sim://n2');
      const nodes = [old, young, third];
      await untilTrue(world, nodes, () => isFormed(nodes, 3), 30_000);
      // It has fetched the entries after the snapshot meanwhile.
      const commands = Array.from({ length: 10 }, (_, at) => ({ command: { put: 'young', value: 40 + at } }));
      expect(third.group.reverted()).toMatchObject([{ commands, upTo }]);
      expect(await valueAt(third, 'young')).toBeUndefined();
    }));
});

describe('a member that was disconnected', () => {
  it('continues with its log, and catches up from all others', () =>
    inWorld({ seed: 15 }, async (world) => {
      const storage = memory();
      const consensus = { retainBytes: 100 };
      const nodes = await formed(world, 4, { consensus });
      const away = await startNode(world, 'away', { bootstrap: ['sim://n0'], storage, consensus });
      await untilTrue(world, [...nodes, away], () => isFormed([...nodes, away], 5));
      const { member } = away.group.stats;
      await away.group.execute({ put: 'x', value: 0 });
      const calls = (from: number) =>
        Promise.all(
          Array.from({ length: 200 }, async (_, index) => {
            await world.sleep(index * 2);
            await nodes[0]?.group.execute({ put: `k${index}`, value: from + index });
          }),
        );
      await away.close();
      await calls(0);
      away.host.crash();
      away.host.restart();
      const back = await startNode(world, 'away', { bootstrap: ['sim://n0'], storage, consensus });
      expect(back.group.stats.member).toBe(member);
      const all = [...nodes, back];
      await untilTrue(world, all, () => isFormed(all, 5));
      expect(back.group.stats.entriesFetched).toBeGreaterThan(100);
      expect(await valueAt(back, 'k199')).toBe(199);
    }));

  it('fetches a snapshot in chunks from several members if the log is pruned', () =>
    inWorld({ seed: 16 }, async (world) => {
      // The first members fetch entries from each other, which would be kept.
      const consensus = { retainBytes: 100, snapshotEvery: 50, retainEntries: 10, retainFetchedEntries: 0 };
      const nodes = await formed(world, 3, { consensus });
      // Keys of several megabytes, which are many chunks.
      for (let round = 0; round < 60; round++)
        await nodes[0]?.group.executeMany(
          Array.from({ length: 250 }, (_, index) => ({
            put: `${'k'.repeat(100)}${round}-${index}`,
            value: index,
          })),
        );
      const late = await startNode(world, 'late', { bootstrap: ['sim://n0'], consensus });
      const all = [...nodes, late];
      await untilTrue(world, all, () => isFormed(all, 3));
      await untilTrue(
        world,
        all,
        () => late.group.stats.log.applied >= (nodes[0] as Node).group.stats.log.applied,
      );
      expect(late.group.stats.snapshotsFetched).toBeGreaterThan(0);
      const answer = await late.group.query({ from: '', limit: 1_000 }, 'weak');
      expect(answer.result.entries).toHaveLength(1_000);
      expect(late.group.why().code).toBe('ok');
    }));

  it('for too short a time to be noticed keeps its bonds and its place', () =>
    inWorld({ seed: 17 }, async (world) => {
      const nodes = await formed(world, 3);
      const changes = nodes.map(({ group }) => group.stats.leaderChanges);
      nodes[1]?.host.stall(400);
      await world.sleep(5_000);
      expect(nodes.map(({ group }) => group.stats.leaderChanges)).toEqual(changes);
    }));
});
