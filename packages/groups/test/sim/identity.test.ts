import { memory, type Storage } from '@mosaik/raft-log';
import { simulated } from '@mosaik/raft-log/simulated';
import { keyValue } from '@mosaik/state-machine';
import { createDisk, type World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { createGroups } from '../../src/groups.ts';
import { inWorld, startBase } from '../support/world.ts';
import {
  describe as describeNodes,
  isFormed,
  leaderOf,
  type Node,
  type NodeOptions,
  startNode,
} from './cluster.ts';

/** Members that keep their logs, and get another key with each start. */
class Keyless {
  readonly nodes: Node[] = [];
  readonly #world: World;
  readonly #count: number;
  readonly #storages: Storage[] = [];
  #starts = 0;

  constructor(world: World, count: number) {
    this.#world = world;
    this.#count = count;
  }

  async start(index: number, options: NodeOptions = {}): Promise<void> {
    const host = this.#world.hosts[index] ?? this.#world.host(`n${index}`);
    this.#storages[index] ??= simulated(createDisk(host, { runtime: this.#world.runtime }));
    this.nodes[index] = await startNode(this.#world, `n${index}`, {
      secretKey: `start ${this.#starts++}`,
      bootstrap: [`sim://n${(index + 1) % this.#count}`],
      storage: this.#storages[index],
      ...options,
    });
  }

  async restart(indices: readonly number[]): Promise<void> {
    const hosts = indices.map((index) => (this.nodes[index] as Node).host);
    for (const host of hosts) if (host.isUp) host.crash({ mode: 'powerLoss' });
    for (const host of hosts) host.restart();
    await Promise.all(indices.map((index) => this.start(index)));
  }

  /** Sends a command to a node, which needs a quorum for it. */
  async put(index: number, key: string): Promise<void> {
    const { group } = this.nodes[index] as Node;
    await this.#orDescribe(group.execute({ put: key, value: index }));
  }

  async untilFormed(): Promise<void> {
    const { nodes } = this;
    await this.#orDescribe(this.#world.until(() => isFormed(nodes, this.#count), { withinMs: 20_000 }));
  }

  async #orDescribe(work: Promise<unknown>): Promise<void> {
    let isOver = false;
    const late = this.#world.until(() => isOver, { withinMs: 30_000 });
    await Promise.race([work, late.then(() => work)]).catch((error) => {
      throw new Error(`${error.message}\n${describeNodes(this.nodes)}`);
    });
    isOver = true;
  }
}

describe('a log whose node starts with another key', () => {
  it.each([1, 2, 3])('stays the same member when all %i restart', (count) =>
    inWorld({ seed: count }, async (world) => {
      const group = new Keyless(world, count);
      const all = Array.from({ length: count }, (_, index) => index);
      for (const index of all) await group.start(index);
      await group.untilFormed();
      const voters = group.nodes[0]?.group.stats.voters;
      for (let round = 0; round < 3; round++) {
        await group.put(0, `round ${round}`);
        await group.restart(all);
        await group.put(count - 1, `after ${round}`);
      }
      const [first] = group.nodes;
      const { result } = (await first?.group.query({ from: '' }, 'strong')) ?? {};
      expect(result?.entries).toHaveLength(6);
      expect(first?.group.stats.voters).toEqual(voters);
      const leader = leaderOf(group.nodes);
      expect(leader?.group.stats.leader).toBe(leader?.peer);
    }),
  );

  it('stays one of the first voters if it restarts before it has heard of them', () =>
    inWorld({ seed: 7, network: { latencyMs: 10 } }, async (world) => {
      const group = new Keyless(world, 3);
      for (const index of [0, 1, 2]) await group.start(index, { consensus: { founders: 3 } });
      const founders = (): Node[] => group.nodes.filter(({ group }) => group.stats.voters.length > 0);
      await world.until(() => founders().length > 0, { everyMs: 1 });
      expect(founders()).toHaveLength(1);
      await group.restart([0, 1, 2]);
      await group.put(0, 'first');
    }));

  it.each([{ founders: 3 }, {}])(
    'stays one of the first voters while the founder is away (%o)',
    (consensus) =>
      inWorld({ seed: 7, network: { latencyMs: 10 } }, async (world) => {
        const group = new Keyless(world, 3);
        for (const index of [0, 1, 2]) await group.start(index, { consensus });
        const findFounder = () => group.nodes.find(({ group }) => group.stats.voters.length > 0);
        await world.until(() => findFounder() !== undefined, { everyMs: 1 });
        // The others have then received its lineage, but not its first entry.
        await world.sleep(15);
        findFounder()?.host.crash();
        await world.sleep(20_000);
        expect(group.nodes.filter(({ group }) => group.stats.voters.length > 0)).toHaveLength(1);
        await group.restart([0, 1, 2]);
        await group.put(0, 'first');
      }),
  );

  it('waits for no founder if it has joined a group with commits', () =>
    inWorld({ seed: 7, network: { latencyMs: 10 } }, async (world) => {
      const group = new Keyless(world, 2);
      await group.start(0, { consensus: { founders: 1 }, bootstrap: ['sim://n0'] });
      await group.put(0, 'first');
      await group.start(1);
      const [founder, joiner] = group.nodes as [Node, Node];
      await world.until(() => joiner.group.why().code === 'electing', { everyMs: 1 });
      const { member, voters } = joiner.group.stats;
      expect(voters).toEqual([]);
      founder.host.crash();
      await world.until(() => joiner.group.stats.member !== member, { withinMs: 10_000 });
    }));

  it('keeps its vote while the others continue', () =>
    inWorld({ seed: 4 }, async (world) => {
      const group = new Keyless(world, 3);
      for (const index of [0, 1, 2]) await group.start(index);
      await group.untilFormed();
      const voters = group.nodes[0]?.group.stats.voters;
      for (const index of [0, 1, 2]) {
        await group.restart([index]);
        await group.put((index + 1) % 3, `without ${index}`);
        await group.untilFormed();
      }
      expect(group.nodes[0]?.group.stats.voters).toEqual(voters);
      // Leadership can be transferred to a node by its current peer id.
      const leader = leaderOf(group.nodes) as Node;
      const other = group.nodes.find(({ peer }) => peer !== leader.peer) as Node;
      await leader.group.transferLeadership(other.peer);
      await world.until(() => leaderOf(group.nodes)?.peer === other.peer, { withinMs: 5_000 });
    }));
});

describe('groups with one key', () => {
  it('are different groups if they have different names, on one node and on several', () =>
    inWorld({ seed: 5 }, async (world) => {
      const near = createGroups(await startBase(world.host('n0'), []));
      const far = createGroups(await startBase(world.host('n1'), ['sim://n0']));
      const join = (groups: typeof near, name?: string) =>
        groups.join({ key: 'one', machine: keyValue<string>(), storage: memory(), ...(name && { name }) });
      const config = await join(near, 'config');
      await config.execute({ put: 'colour', value: 'green' });
      const others = [await join(near, 'sessions'), await join(far, 'sessions'), await join(far)];
      for (const other of others) {
        await other.when().online();
        expect((await other.query({ get: 'colour' }, 'strong')).result.entries).toEqual([]);
      }
    }));

  it('refuse a second member on one node until the first one is closed, with a clear error', () =>
    inWorld({ seed: 6 }, async (world) => {
      const groups = createGroups(await startBase(world.host('n0'), []));
      const join = () => groups.join({ key: 'one', machine: keyValue<string>() });
      const refusal = {
        code: 'ERR_INVALID_ARGUMENT',
        message: expect.stringMatching(/not joined yet.*Use the group that the first join\(\) returned/),
      };
      const first = join();
      await expect(join()).rejects.toMatchObject(refusal);
      const group = await first;
      await expect(join()).rejects.toMatchObject(refusal);
      const closing = group.close();
      await expect(join()).rejects.toMatchObject(refusal);
      await closing;
      await expect(join()).resolves.toBeDefined();
    }));
});
