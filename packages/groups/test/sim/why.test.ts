import { shortId } from '@mosaik/primitives';
import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk, type World } from '@mosaik/testing';
import { describe, expect, it, vi } from 'vitest';
import type { GroupReason } from '../../src/group.ts';
import { inWorld } from '../support/world.ts';
import { isFormed, leaderOf, type Node, type NodeOptions, startCluster, startNode } from './cluster.ts';

async function formed(world: World, count: number, options: NodeOptions = {}): Promise<[Node, ...Node[]]> {
  const nodes = await startCluster(world, count, options);
  await world.until(() => isFormed(nodes, count), { withinMs: 10_000 });
  const leader = leaderOf(nodes) as Node;
  return [leader, ...nodes.filter((node) => node !== leader)];
}

/** Waits until a member reports this reason. Returns the report. */
async function reasonOf(world: World, { group }: Node, code: GroupReason['code']): Promise<GroupReason> {
  await world.until(() => group.why().code === code, { withinMs: 20_000, everyMs: 1 });
  return group.why();
}

/** The wall clock of the member, which is shown to people. */
function nowAt({ transport }: Node): number {
  return transport.runtime.wallNow();
}

function expectSince({ sinceMs }: GroupReason, { from, to }: { from: number; to: number }): void {
  expect(sinceMs).toBeGreaterThanOrEqual(Math.floor(from));
  expect(sinceMs).toBeLessThanOrEqual(Math.ceil(to));
}

describe('why() of a group', () => {
  it('returns nothing while the group works', () =>
    inWorld({ seed: 1 }, async (world) => {
      const [leader] = await formed(world, 1);
      expect(leader.group.why()).toEqual({
        code: 'ok',
        text: 'the group works',
        remedy: '',
        sinceMs: undefined,
      });
    }));

  it('names the leader to a learner that is cut off from it alone, whose command waits for the end of the cut', () =>
    inWorld({ seed: 1 }, async (world) => {
      const nodes = await startCluster(world, 4);
      await world.until(() => isFormed(nodes, 3), { withinMs: 10_000 });
      const leader = leaderOf(nodes) as Node;
      const learner = nodes.find(({ group }) => group.stats.role === 'learner') as Node;
      await learner.group.execute({ put: 'x', value: 1 });
      const without = (node: Node) => nodes.filter((other) => other !== node).map(({ host }) => host);
      const cut = world.faults.partition(without(leader), without(learner));
      const waiting = learner.group.execute({ put: 'x', value: 2 });
      const { remedy } = await reasonOf(world, learner, 'electing');
      expect(remedy).toContain(`check the network between this node and ${shortId(leader.peer)}`);
      cut.heal();
      expect((await waiting).result).toEqual({ done: true, before: 1 });
    }));

  it('reports a missing voter while the others are a majority', () =>
    inWorld({ seed: 3 }, async (world) => {
      const [leader, ...others] = await formed(world, 3);
      await world.until(() => leader.group.stats.voters.length === 3);
      await world.sleep(5_000);
      expect(leader.group.why().text).toBe('the group works');
      others[0]?.host.crash({ mode: 'kill' });
      await world.until(() => leader.group.why().text.includes('1 of 3 voters is unreachable'));
      expect(leader.group.why()).toMatchObject({
        code: 'ok',
        remedy: expect.stringContaining('if another voter fails, the group stops'),
      });
    }));

  it('reports voters that have returned without their logs, with the command that restarts the group', () =>
    inWorld({ seed: 12 }, async (world) => {
      const start = (name: string): Promise<Node> => {
        const storage = simulated(createDisk(world.host(name), { runtime: world.runtime }));
        return startNode(world, name, { storage, bootstrap: name === 'n0' ? [] : ['sim://n0'] });
      };
      const [lost, node] = [await start('n0'), await start('n1')];
      await world.until(() => isFormed([lost, node], 2), { withinMs: 10_000 });
      const from = nowAt(node);
      lost.host.crash({ mode: 'kill' });
      lost.host.restart();
      const storage = simulated(createDisk(lost.host, { runtime: world.runtime }));
      const quarantine = vi.spyOn(storage, 'quarantine');
      await startNode(world, 'n0', { storage });
      await world.until(() => node.group.why().text.startsWith('1 of 2 voters have returned without'));
      const to = nowAt(node);
      await world.sleep(60_000);
      expectSince(node.group.why(), { from, to });
      expect(quarantine).not.toHaveBeenCalled();
      expect(node.group.why()).toMatchObject({
        code: 'noQuorum',
        remedy: expect.stringContaining('mosaik group recover'),
      });
    }));

  it('reports the loss of the leader, then the election of another one, each with its time; offline is true meanwhile', () =>
    inWorld({ seed: 2 }, async (world) => {
      const [leader, follower] = (await formed(world, 3)) as [Node, Node, Node];
      await world.sleep(1_000);
      expect(follower.group.when().offline().isMet).toBe(false);
      const offline = follower.group.when().offline().wait();
      const killedAtMs = nowAt(follower);
      leader.host.crash({ mode: 'kill' });
      const unreachable = await reasonOf(world, follower, 'leaderUnreachable');
      await offline;
      expect(unreachable.text).toMatch(/ leads, and this member cannot reach it \(for \d\.\d s\)$/);
      expectSince(unreachable, { from: killedAtMs, to: nowAt(follower) });
      // It becomes a candidate after its timeout, and the former leader keeps its role until then.
      await world.sleep(20);
      expect(follower.group.why().sinceMs).toBe(unreachable.sinceMs);
      expect(follower.group.when().online().isMet).toBe(false);
      const stoodFromMs = nowAt(follower);
      const electing = await reasonOf(world, follower, 'electing');
      expect(electing.text).toBe('no leader is known (for 0.0 s)');
      expectSince(electing, { from: stoodFromMs, to: nowAt(follower) });
      await follower.group.when().online();
      await follower.group.when().offline().unmet();
      expect(follower.group.why().code).toBe('ok');
    }));

  it('reports a lost quorum since the loss of the decisive voter', () =>
    inWorld({ seed: 3 }, async (world) => {
      const consensus = { demoteAfterMs: 60_000 };
      const [leader, first, second] = (await formed(world, 3, { consensus })) as [Node, Node, Node];
      first.host.crash({ mode: 'kill' });
      await world.sleep(2_000);
      expect(leader.group.why().code).toBe('ok');
      const crashedAtMs = nowAt(leader);
      second.host.crash({ mode: 'kill' });
      const { sinceMs } = await reasonOf(world, leader, 'noQuorum');
      expectSince({ sinceMs } as GroupReason, { from: crashedAtMs, to: crashedAtMs + 10 });
      await world.sleep(90_000);
      const later = leader.group.why();
      expect(later.sinceMs).toBe(sinceMs);
      expect(later.text).toMatch(/^2 of 3 voters unreachable: \w+, \w+ \(for 1 min\)$/);
      expect(later.remedy).toMatch(/end all members and start again$/);
    }));

  it('mentions the loss of the state only if the group has one in memory', () =>
    inWorld({ seed: 3 }, async (world) => {
      const [leader, ...others] = (await formed(world, 3)) as [Node, ...Node[]];
      await leader.group.execute({ put: 'x', value: 1 });
      for (const { host } of others) host.crash({ mode: 'kill' });
      const { remedy } = await reasonOf(world, leader, 'noQuorum');
      expect(remedy).toContain('The group then starts empty, because its state is in memory');
    }));

  it('reports a lost quorum on both members of a minority that contains the leader, before the follower gives the leader up', () =>
    // With this round trip, a leader steps down after 4 s without a quorum, and its followers wait even longer.
    inWorld({ seed: 8, network: { latencyMs: 200 } }, async (world) => {
      const [leader, follower, ...others] = (await formed(world, 5)) as [Node, Node, ...Node[]];
      await world.sleep(10_000);
      world.faults.isolate(leader.host, follower.host);
      await world.sleep(6_000);
      expect(follower.group.stats.leader).toBe(leader.peer);
      for (let ms = 0; ms < 15_000; ms += 100) {
        for (const { group } of [leader, follower]) expect(group.why().code).toBe('noQuorum');
        await world.sleep(100);
      }
      for (const { group } of others) expect(group.why().code).toBe('ok');
    }));

  it('reports that this member is behind, since the start of its fetch', () =>
    inWorld({ seed: 4 }, async (world) => {
      const consensus = { retainBytes: 100, snapshotEvery: 50, retainEntries: 10, retainFetchedEntries: 0 };
      const [leader] = await formed(world, 1, { consensus });
      const commands = Array.from({ length: 5_000 }, (_, value) => ({
        put: `${'k'.repeat(90)}${value}`,
        value,
      }));
      await leader.group.executeMany(commands);
      for (let value = 0; value < 50; value++) await leader.group.execute({ put: 'x', value });
      world.faults.slow(world.host('late'), leader.host, { bytesPerSecond: 200_000 });
      const late = await startNode(world, 'late', { bootstrap: [`sim://${leader.host.name}`], consensus });
      const startedAtMs = nowAt(late);
      const lagging = await reasonOf(world, late, 'catchingUp');
      expect(lagging.text).toMatch(/^catching up: applied 0, committed at least [1-9]\d* \(for 0\.\d s\)$/);
      expectSince(lagging, { from: startedAtMs, to: nowAt(late) });
      await world.sleep(500);
      expect(late.group.why()).toMatchObject({ code: 'catchingUp', sinceMs: lagging.sinceMs });
      await reasonOf(world, late, 'ok');
    }));

  it(
    'reports a follower whose connection is slower than the writes, until it has caught up',
    { tags: 'slow' },
    () =>
      inWorld({ seed: 4 }, async (world) => {
        const [leader, slow, other] = (await formed(world, 3)) as [Node, Node, Node];
        const limit = world.faults.slow(slow.host, leader.host, { bytesPerSecond: 100_000 });
        const codes: string[] = [];
        for (let value = 0; value < 400; value++) {
          await leader.group.executeMany(Array(20).fill({ put: 'k'.repeat(1_000), value }));
          await world.sleep(100);
          if (codes.at(-1) !== slow.group.why().code) codes.push(slow.group.why().code);
          expect(other.group.why().code).toBe('ok');
        }
        expect(codes).toEqual(['ok', 'catchingUp']);
        limit.heal();
        await reasonOf(world, slow, 'ok');
      }),
  );

  it('reports that the group is not founded, since the start of the search', () =>
    inWorld({ seed: 5 }, async (world) => {
      const node = await startNode(world, 'n0', { consensus: { founders: 3 } });
      const startedAtMs = nowAt(node);
      await world.sleep(5_000);
      const founding = node.group.why();
      expect(founding).toMatchObject({
        code: 'founding',
        text: 'no connected member has a log of the group, and founding it takes 3 members without one, 1 present (for 5.0 s)',
        remedy: expect.stringContaining('start the members that still have their logs, and delete no logs'),
      });
      expectSince(founding, { from: startedAtMs - 10, to: startedAtMs });
    }));

  it('reports that too few of the present members are founders', () =>
    inWorld({ seed: 7 }, async (world) => {
      const consensus = { founders: 3 };
      const node = await startNode(world, 'n0', { consensus });
      for (const name of ['n1', 'n2'])
        await startNode(world, name, { bootstrap: ['sim://n0'], consensus, leadership: 'observer' });
      await world.sleep(5_000);
      expect(node.group.why()).toMatchObject({
        code: 'founding',
        text: expect.stringContaining('takes 3 members without one, 1 present'),
        remedy: expect.stringContaining('start more members that may vote'),
      });
    }));

  it('reports no refusal when the other member has left the group and its node still runs', () =>
    inWorld({ seed: 9 }, async (world) => {
      const start = (name: string, bootstrap: string[]): Promise<Node> => {
        const storage = simulated(createDisk(world.host(name), { runtime: world.runtime }));
        return startNode(world, name, { storage, bootstrap });
      };
      const [first, second] = [await start('n0', []), await start('n1', ['sim://n0'])];
      await world.until(() => isFormed([first, second], 2), { withinMs: 10_000 });
      await second.group.close();
      const codes = new Set<string>();
      for (let ms = 0; ms < 10_000; ms += 50) {
        codes.add(first.group.why().code);
        await world.sleep(50);
      }
      expect(codes).not.toContain('refused');
    }));

  it('reports that this member has left, with the time', () =>
    inWorld({ seed: 6 }, async (world) => {
      const [leader] = await formed(world, 1);
      await world.sleep(1_000);
      await leader.group.close();
      const closedAtMs = nowAt(leader);
      await world.sleep(2_000);
      const closed = leader.group.why();
      expect(closed).toMatchObject({ code: 'closed', text: 'this member has left the group (for 2.0 s)' });
      expectSince(closed, { from: closedAtMs - 10, to: closedAtMs });
    }));
});
