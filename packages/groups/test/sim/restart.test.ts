import { setLogSink } from '@mosaik/primitives';
import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk, type Disk, type World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, leaderOf, type Node, type NodeOptions, slowToRestore, startNode } from './cluster.ts';

/** Three members with disks, in a group without activity since `colour` was written. */
async function idleGroup(world: World, options: NodeOptions = {}) {
  const disks = ['n0', 'n1', 'n2'].map((name) => createDisk(world.host(name), { runtime: world.runtime }));
  const start = (index: number): Promise<Node> =>
    startNode(world, `n${index}`, {
      ...options,
      bootstrap: ['sim://n0', 'sim://n1', 'sim://n2'].filter((_, other) => other !== index),
      storage: simulated(disks[index]!),
      // A restart does not remove the vote of a member, so the log is unchanged.
      consensus: { founders: 3, demoteAfterMs: 60_000, ...options.consensus },
    });
  const nodes = [await start(0), await start(1), await start(2)];
  await world.until(() => isFormed(nodes, 3), { withinMs: 10_000 });
  await nodes[0]!.group.execute({ put: 'colour', value: 7 });
  await world.until(() => nodes.every(({ group }) => group.stats.isResting), { withinMs: 10_000 });
  const restart = async (node: Node, whileDown: (disk: Disk) => void = () => {}): Promise<Node> => {
    const index = nodes.indexOf(node);
    node.host.crash({ mode: 'kill' });
    whileDown(disks[index]!);
    node.host.restart();
    nodes[index] = await start(index);
    return nodes[index];
  };
  return { nodes, disks, restart };
}

async function colourOf({ group }: Node, consistency: 'weak' | 'strong'): Promise<number | undefined> {
  return (await group.query({ get: 'colour' }, consistency)).result.entries[0]?.value;
}

it.for([1, 2, 3])(
  'a closing leader chooses another successor if the first one has just closed (seed %i)',
  (seed) =>
    inWorld({ seed }, async (world) => {
      const nodes: Node[] = [];
      for (const name of ['n0', 'n1', 'n2', 'n3', 'n4']) {
        const storage = simulated(createDisk(world.host(name), { runtime: world.runtime }));
        nodes.push(await startNode(world, name, { bootstrap: name === 'n0' ? [] : ['sim://n0'], storage }));
      }
      await world.until(() => isFormed(nodes, 5), { withinMs: 10_000 });
      const leader = leaderOf(nodes) as Node;
      const [successor, other] = nodes.filter((node) => node !== leader) as [Node, Node];
      await other.group.execute({ put: 'x', value: 1 });
      const startedAtMs = world.now;
      const transfer = leader.group.transferLeadership(successor.peer).catch(() => {});
      const closed = Promise.all([successor.group.close(), leader.group.close()]);
      await other.group.execute({ put: 'x', value: 2 });
      expect(world.now - startedAtMs).toBeLessThan(300);
      await Promise.all([transfer, closed]);
    }),
);

describe('a member that is restarted in an idle group', () => {
  it('is dialled at once, although the attempts to reach its former process have failed', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { nodes, disks } = await idleGroup(world);
      const followers = nodes.filter((node) => node !== leaderOf(nodes));
      // The node with the larger id waits for the others to dial.
      const last = followers.reduce((a, b) => (a.peer > b.peer ? a : b));
      last.host.crash({ mode: 'kill' });
      await world.sleep(1_000);
      last.host.restart();
      const bootstrap = [`sim://${leaderOf(nodes)?.host.name}`];
      const storage = simulated(disks[nodes.indexOf(last)]!);
      const { group } = await startNode(world, last.host.name, { bootstrap, storage });
      await world.until(() => group.stats.bonds === 2, { withinMs: 70 });
    }));

  it('answers weak and strong queries with everything that was committed before', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { nodes, restart } = await idleGroup(world);
      const leader = leaderOf(nodes) as Node;
      for (const follower of nodes.filter((node) => node !== leader)) {
        const restarted = await restart(follower);
        const startedAtMs = world.now;
        expect(await colourOf(restarted, 'weak')).toBe(7);
        expect(await colourOf(restarted, 'strong')).toBe(7);
        expect(world.now - startedAtMs).toBeLessThan(1_000);
        expect(restarted.group.why().code).toBe('ok');
      }
    }));

  it('answers no weak query without the last command, although restoring its state takes long', () =>
    inWorld({ seed: 9 }, async (world) => {
      const machine = slowToRestore(() => world.sleep(2_000));
      const { nodes, restart } = await idleGroup(world, {
        join: { machine },
        consensus: { snapshotEvery: 5 },
      });
      const node = nodes[0]!;
      while (node.group.stats.log.snapshot === 0) await node.group.execute({ put: 'colour', value: 7 });
      await node.group.execute({ put: 'colour', value: 8 });
      const restarted = await restart(node);
      expect(await colourOf(restarted, 'weak')).toBe(8);
    }));

  it('connects first, and reports a lost quorum only if that takes long', () =>
    inWorld({ seed: 8 }, async (world) => {
      const { nodes, restart } = await idleGroup(world);
      const [node] = nodes as [Node, Node, Node];
      world.faults.isolate(node.host);
      const { group } = await restart(node);
      expect(group.why()).toMatchObject({
        code: 'connecting',
        text: expect.stringContaining('connecting to 2 of 3 voters: '),
      });
      await world.until(() => group.why().code === 'noQuorum', { withinMs: 10_000 });
    }));

  it('answers weak queries with the state of its log when it reaches no other member', () =>
    inWorld({ seed: 2 }, async (world) => {
      const { nodes, restart } = await idleGroup(world);
      const [node] = nodes as [Node, Node, Node];
      // Makes the commit of the command durable: the next entry stores the commit index on disk.
      await node.group.execute({ put: 'other', value: 1 });
      world.faults.isolate(node.host);
      const restarted = await restart(node);
      const startedAtMs = world.now;
      expect(await colourOf(restarted, 'weak')).toBe(7);
      expect(world.now - startedAtMs).toBeLessThan(1_500);
      expect(restarted.group.when().caughtUp().isMet).toBe(false);
      expect(restarted.group.why().code).not.toBe('ok');
    }));
});

describe('a member whose files were replaced by an earlier copy', () => {
  it('quarantines them when it connects to the leader, and continues as a new member', () =>
    inWorld({ seed: 6 }, async (world) => {
      const { nodes, disks, restart } = await idleGroup(world);
      const other = leaderOf(nodes) as Node;
      const node = nodes.find((follower) => follower !== other) as Node;
      const before = disks[nodes.indexOf(node)]!.copy();
      const { member } = node.group.stats;
      await other.group.execute({ put: 'colour', value: 8 });
      await world.until(() => nodes.every(({ group }) => group.stats.isResting), { withinMs: 10_000 });
      const restored = await restart(node, (disk) => disk.restore(before));
      await world.until(() => restored.group.stats.damagedLog !== undefined, { withinMs: 1_000 });
      expect(restored.group.why()).toMatchObject({ code: 'damaged' });
      expect(restored.group.why().text).toMatch(
        /an earlier copy of the log was restored, it ends at entry \d+ in term \d+, but this member has acknowledged entry \d+/,
      );
      expect(await colourOf(restored, 'weak')).toBe(8);
      expect(restored.group.stats.member).not.toBe(member);
      await world.until(() => isFormed(nodes, 3), { withinMs: 90_000 });
    }));

  it('quarantines them without the leader, too, so that it votes for no member that lacks its acknowledged entries', () =>
    inWorld({ seed: 7 }, async (world) => {
      const { nodes, disks, restart } = await idleGroup(world);
      const leader = leaderOf(nodes) as Node;
      const follower = nodes.find((node) => node !== leader) as Node;
      const before = disks[nodes.indexOf(follower)]!.copy();
      await leader.group.execute({ put: 'colour', value: 8 });
      await world.until(() => nodes.every(({ group }) => group.stats.isResting), { withinMs: 10_000 });
      world.faults.isolate(leader.host);
      const restored = await restart(follower, (disk) => disk.restore(before));
      await world.until(() => restored.group.stats.damagedLog !== undefined, { withinMs: 2_000 });
      world.faults.clear();
      expect(await colourOf(restored, 'strong')).toBe(8);
    }));
});

/** Two members commit two commands. One is restored from an older copy, and the other crashes and returns last. */
async function returnAfterLoss(world: World, crashAfterMs: number): Promise<{ back: Node; others: Node[] }> {
  const { nodes, disks, restart } = await idleGroup(world);
  const [complete, restored, behind] = nodes as [Node, Node, Node];
  behind.host.crash({ mode: 'kill' });
  await world.sleep(1_000);
  const before = disks[1]!.copy();
  await complete.group.execute({ put: 'colour', value: 8 });
  await complete.group.execute({ put: 'size', value: 9 });
  if (crashAfterMs > 0) await world.sleep(crashAfterMs);
  complete.host.crash({ mode: 'kill' });
  // These two cannot know that one of them had more entries.
  const others = [await restart(restored, (disk) => disk.restore(before)), await restart(behind)];
  expect(await colourOf(others[0]!, 'strong')).toBe(7);
  const back = await restart(complete);
  await back.group.when().reverted();
  return { back, others };
}

describe('a member that returns after the others have lost acknowledged commands', () => {
  it('reports these commands and joins again', () =>
    inWorld({ seed: 10 }, async (world) => {
      const { back, others } = await returnAfterLoss(world, 1_000);
      const commands = [
        { put: 'colour', value: 8 },
        { put: 'size', value: 9 },
      ];
      expect(back.group.why().text).toMatch(/^the other members have lost 2 acknowledged commands/);
      expect(back.group.reverted()).toMatchObject([
        { commands: commands.map((command) => ({ command, wasCommitted: true })) },
      ]);
      expect(await colourOf(back, 'strong')).toBe(7);
      await world.until(() => isFormed([back, ...others], 3), { withinMs: 90_000 });
    }));

  it('prints an alert that includes the commands whose commit it had not stored', () =>
    inWorld({ seed: 10 }, async (world) => {
      const alerts: string[] = [];
      using _sink = { [Symbol.dispose]: setLogSink(({ message }) => alerts.push(message)) };
      const { back } = await returnAfterLoss(world, 0);
      expect(back.group.why().text).toMatch(/lost [01] to 2 acknowledged commands/);
      expect(alerts).toContainEqual(expect.stringMatching(/[01] to 2 acknowledged commands were discarded/));
    }));
});

describe('a majority that is restarted while the bootstrap node is down', () => {
  it.each([
    ['keep their peer ids', (index: number) => `n${index}`],
    ['have new peer ids', (index: number) => `n${index}, restarted`],
  ])('reconnects through the last known addresses of its members if they %s', (_, keyAfterRestart) =>
    inWorld({ seed: 9 }, async (world) => {
      const hosts = ['n0', 'n1', 'n2'].map((name) => world.host(name));
      const disks = hosts.map((host) => createDisk(host, { runtime: world.runtime }));
      const start = (index: number, secretKey = `n${index}`): Promise<Node> => {
        const bootstrap = index === 0 ? [] : ['sim://n0'];
        return startNode(world, `n${index}`, { bootstrap, secretKey, storage: simulated(disks[index]!) });
      };
      const nodes = [await start(0), await start(1), await start(2)];
      await world.until(() => isFormed(nodes, 3), { withinMs: 20_000 });
      await nodes[1]!.group.execute({ put: 'colour', value: 7 });
      await world.sleep(2_000);
      for (const host of hosts) host.crash({ mode: 'kill' });
      for (const host of hosts.slice(1)) host.restart();
      const [first] = [await start(1, keyAfterRestart(1)), await start(2, keyAfterRestart(2))];
      const startedAtMs = world.now;
      expect(await colourOf(first, 'strong')).toBe(7);
      expect(world.now - startedAtMs).toBeLessThan(10_000);
    }),
  );
});

describe('a new member', () => {
  it('answers its first weak query with the state of the group, not with an empty one', () =>
    inWorld({ seed: 3 }, async (world) => {
      const { nodes } = await idleGroup(world);
      const late = await startNode(world, 'late', { bootstrap: ['sim://n0'], consensus: { founders: 3 } });
      expect(late.group.when().caughtUp().isMet).toBe(false);
      expect(await colourOf(late, 'weak')).toBe(7);
      expect(late.group.when().caughtUp().isMet).toBe(true);
      expect(nodes).toHaveLength(3);
    }));

  it('joins when it has caught up, if this is configured', () =>
    inWorld({ seed: 4 }, async (world) => {
      await idleGroup(world);
      const late = await startNode(world, 'late', {
        bootstrap: ['sim://n0'],
        consensus: { founders: 3 },
        join: { waitUntilCaughtUp: true },
      });
      expect(late.group.when().caughtUp().isMet).toBe(true);
      expect(late.group.why().code).toBe('ok');
    }));

  it('leaves again when the wait for the state is aborted', () =>
    inWorld({ seed: 5 }, async (world) => {
      const limit = new AbortController();
      world.runtime.setTimer(3_000, () => limit.abort());
      const joining = startNode(world, 'alone', {
        consensus: { founders: 3 },
        join: { waitUntilCaughtUp: true, signal: limit.signal },
      });
      await expect(joining).rejects.toMatchObject({
        code: expect.stringMatching(/ERR_(ABORTED|GROUP_CLOSED)/),
      });
    }));
});
