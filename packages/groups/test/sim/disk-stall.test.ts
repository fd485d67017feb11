import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk, type Disk, type World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, leaderOf, type Node, startNode } from './cluster.ts';

const STALL_MS = 4_000;
const ELECTION_TIMEOUT_MS = 600;

interface Scene {
  readonly nodes: readonly Node[];
  readonly leader: Node;
  readonly others: readonly Node[];
  diskOf(node: Node): Disk;
}

async function threeOnDisks(world: World, syncMs?: () => number): Promise<Scene> {
  const nodes: Node[] = [];
  const disks = new Map<Node, Disk>();
  for (const name of ['n0', 'n1', 'n2']) {
    const disk = createDisk(world.host(name), { runtime: world.runtime, ...(syncMs && { syncMs }) });
    const consensus = { electionTimeoutMs: ELECTION_TIMEOUT_MS };
    const node = await startNode(world, name, {
      bootstrap: ['sim://n0'],
      storage: simulated(disk),
      consensus,
    });
    nodes.push(node);
    disks.set(node, disk);
  }
  await world.until(() => isFormed(nodes, 3), { withinMs: 10_000 });
  const leader = leaderOf(nodes) as Node;
  const others = nodes.filter((node) => node !== leader);
  return { nodes, leader, others, diskOf: (node) => disks.get(node) as Disk };
}

/** Executes one command after the other. Returns the longest duration. */
async function slowestOf(world: World, { group }: Node, untilMs: number): Promise<number> {
  let slowestMs = 0;
  for (let value = 0; world.now < untilMs; value++) {
    const sinceMs = world.now;
    expect((await group.execute({ put: 'y', value })).result.before).toBe(
      value === 0 ? undefined : value - 1,
    );
    slowestMs = Math.max(slowestMs, world.now - sinceMs);
    await world.sleep(20);
  }
  return slowestMs;
}

describe('a blocked disk', () => {
  it('of a leader does not delay its commands, and makes it transfer leadership in one election', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { nodes, leader, others, diskOf } = await threeOnDisks(world);
      const [witness] = others as [Node];
      const { term } = witness.group.stats;
      const bonds = nodes.map(({ group }) => group.bonds().value.map(({ bondedAtMs }) => bondedAtMs));
      diskOf(leader).stall(STALL_MS);
      const stalledAtMs = world.now;
      // The disks of the other members are a majority.
      expect((await leader.group.execute({ put: 'x', value: 1 })).result).toEqual({ done: true });
      expect(world.now - stalledAtMs).toBeLessThan(20);
      await world.until(() => others.some(isLeading), { withinMs: 2 * ELECTION_TIMEOUT_MS });
      // It has requested an election from the other member, which did not have to notice its absence first.
      expect(world.now - stalledAtMs).toBeLessThan(ELECTION_TIMEOUT_MS + 200);
      expect(witness.group.stats.term).toBe(term + 1);
      const slowestMs = await slowestOf(world, witness, stalledAtMs + STALL_MS - 500);
      expect(slowestMs).toBeLessThan(200);
      await world.until(() => world.now > stalledAtMs + STALL_MS, { withinMs: STALL_MS });
      // No member was considered dead meanwhile.
      expect(nodes.map(({ group }) => group.bonds().value.map(({ bondedAtMs }) => bondedAtMs))).toEqual(
        bonds,
      );
      expect(witness.group.stats.term).toBe(term + 1);
      await world.until(() => isFormed(nodes, 3), { withinMs: 10_000 });
      for (const { group } of nodes) {
        await group.when().online();
        expect((await group.query({ get: 'x' }, 'strong')).result.entries[0]?.value).toBe(1);
      }
    }));

  it('of a follower does not delay the others', () =>
    inWorld({ seed: 2 }, async (world) => {
      const { nodes, leader, others, diskOf } = await threeOnDisks(world);
      const [slow, witness] = others as [Node, Node];
      const { term } = leader.group.stats;
      diskOf(slow).stall(STALL_MS);
      const slowestMs = await slowestOf(world, witness, world.now + STALL_MS - 500);
      expect(slowestMs).toBeLessThan(100);
      expect(isLeading(leader)).toBe(true);
      expect(slow.group.stats).toMatchObject({ term, bonds: 2 });
      await world.until(() => isFormed(nodes, 3), { withinMs: 10_000 });
      expect(leader.group.stats.term).toBe(term);
    }));
});

describe.each([700, 1_500])('a group whose disks all take %i ms for a sync', (slowMs) => {
  it('keeps its leader while it executes commands', () =>
    inWorld({ seed: 3 }, async (world) => {
      let syncMs = 1;
      const { leader, others } = await threeOnDisks(world, () => syncMs);
      const { term } = leader.group.stats;
      syncMs = slowMs;
      let slowestMs: number | undefined;
      void slowestOf(world, others[0] as Node, world.now + 10_000).then(
        (ms) => (slowestMs = ms),
        () => {},
      );
      await world.until(() => slowestMs !== undefined, { withinMs: 20_000 });
      expect(slowestMs).toBeLessThan(4 * slowMs);
      expect(leader.group.stats.term).toBe(term);
    }));

  it('elects a new leader when the old one is cut off', () =>
    inWorld({ seed: 4 }, async (world) => {
      let syncMs = 1;
      const { leader, others } = await threeOnDisks(world, () => syncMs);
      syncMs = slowMs;
      world.faults.isolate(leader.host);
      await world.until(() => others.some(isLeading), { withinMs: 20 * slowMs });
    }));
});

function isLeading({ group }: Node): boolean {
  return group.stats.role === 'leader';
}
