import { shortId } from '@mosaik/primitives';
import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk, type World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, leaderOf, type Node, type NodeOptions, startNode } from './cluster.ts';

const OBSERVER: NodeOptions = { leadership: 'observer' };

interface Voters {
  /** The leader comes first. */
  readonly nodes: readonly [Node, Node, Node];
  /** Starts a node again with its identity and its disk. */
  restart(node: Node, options?: NodeOptions): Promise<Node>;
}

async function startVoters(world: World, count: number): Promise<Voters> {
  const hosts = Array.from({ length: count }, (_, index) => world.host(`n${index}`));
  const storages = new Map(
    hosts.map((host) => [host.name, simulated(createDisk(host, { runtime: world.runtime }))]),
  );
  const start = (name: string, options: NodeOptions = {}): Promise<Node> => {
    const bootstrap = hosts.filter((host) => host.name !== name).map((host) => `sim://${host.name}`);
    const storage = storages.get(name);
    return startNode(world, name, { bootstrap, ...(storage && { storage }), ...options });
  };
  const started: Node[] = [];
  for (const { name } of hosts) started.push(await start(name));
  await world.until(() => isFormed(started, count), { withinMs: 20_000 });
  const leader = leaderOf(started) as Node;
  await leader.group.execute({ put: 'x', value: 1 });
  return {
    nodes: [leader, ...started.filter((node) => node !== leader)] as [Node, Node, Node],
    restart: ({ host }, options) => {
      host.crash({ mode: 'kill' });
      host.restart();
      return start(host.name, options);
    },
  };
}

function expectBlockedBy(observer: Node, { group }: Node): void {
  expect(group.why()).toMatchObject({
    code: 'electing',
    text: expect.stringContaining(`voters that run as observers cannot lead: ${shortId(observer.peer)}`),
    remedy: expect.stringContaining('restart them as members that may vote'),
  });
}

describe('a voter that restarts as an observer', () => {
  it('votes for a member with a complete log, which then demotes it', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { nodes, restart } = await startVoters(world, 3);
      const [leader, follower, staying] = nodes;
      await world.until(() => staying.group.stats.isResting, { withinMs: 30_000 });
      leader.host.crash({ mode: 'kill' });
      const observer = await restart(follower, OBSERVER);
      await observer.group.execute({ put: 'x', value: 2 });
      await restart(leader);
      await world.until(() => observer.group.stats.role === 'learner', { withinMs: 10_000 });
    }));

  it('is named by why() while its longer log prevents an election, which ends when the third voter returns', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { nodes, restart } = await startVoters(world, 3);
      const [leader, complete, behind] = nodes;
      behind.host.crash({ mode: 'kill' });
      await leader.group.execute({ put: 'x', value: 2 });
      leader.host.crash({ mode: 'kill' });
      const observer = await restart(complete, OBSERVER);
      const candidate = await restart(behind);
      await world.sleep(30_000);
      for (const node of [observer, candidate]) expectBlockedBy(observer, node);
      expect(candidate.group.why().remedy).toContain(shortId(leader.peer));

      await restart(leader);
      await candidate.group.execute({ put: 'x', value: 3 });
      await world.until(() => observer.group.stats.role === 'learner', { withinMs: 10_000 });
    }));

  it.each([OBSERVER, { consensus: { mayVote: false } }])(
    'is named by why() if it is the only voter, and leads again after a restart without %j',
    (options) =>
      inWorld({ seed: 1 }, async (world) => {
        const { nodes, restart } = await startVoters(world, 1);
        const observer = await restart(nodes[0], options);
        const newcomer = await startNode(world, 'newcomer', { bootstrap: ['sim://n0'] });
        await world.sleep(30_000);
        expectBlockedBy(observer, observer);

        await restart(observer);
        await newcomer.group.execute({ put: 'x', value: 2 });
      }),
  );
});
