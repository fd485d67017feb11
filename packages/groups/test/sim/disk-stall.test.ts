import { setLogSink } from '@mosaik/primitives';
import { type Storage, StorageFailedError } from '@mosaik/raft-log';
import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk, type Disk, type World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import type { ConsensusOptions } from '../../src/index.ts';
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

interface SceneOptions {
  /** Returns the duration of the next sync on a host. */
  readonly syncMs?: (host: string) => number;
  readonly learners?: number;
  readonly consensus?: ConsensusOptions;
}

async function threeOnDisks(world: World, options: SceneOptions = {}): Promise<Scene> {
  const { syncMs, learners = 0 } = options;
  const nodes: Node[] = [];
  const disks = new Map<Node, Disk>();
  for (const name of Array.from({ length: 3 + learners }, (_, index) => `n${index}`)) {
    const disk = createDisk(world.host(name), {
      runtime: world.runtime,
      ...(syncMs && { syncMs: () => syncMs(name) }),
    });
    const consensus = { electionTimeoutMs: ELECTION_TIMEOUT_MS, maxVoters: 3, ...options.consensus };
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

  it('of a leader makes it transfer leadership although a burst has stopped its state machine', () =>
    inWorld({ seed: 1 }, async (world) => {
      let durations: number[] = [];
      let slowHost = '';
      const syncMs = (host: string): number => (host === slowHost ? (durations.shift() ?? 1) : 1);
      const { leader, others } = await threeOnDisks(world, { syncMs });
      const [witness] = others as [Node];
      [slowHost, durations] = [leader.host.name, [300, 600_000]];
      void leader.group.execute({ put: 'first', value: 0 }).catch(() => {});
      await world.sleep(10);
      for (let index = 0; index < 24; index++)
        void witness.group.execute({ put: `${index}`.repeat(200_000), value: index }).catch(() => {});
      await world.sleep(500);
      const sinceMs = world.now;
      await witness.group.execute({ put: 'x', value: 1 });
      expect(world.now - sinceMs).toBeLessThan(5_000);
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

  it('of a voter is reported, and a learner takes its vote unless the disk only pauses', () =>
    inWorld({ seed: 2 }, async (world) => {
      const { leader, others, diskOf } = await threeOnDisks(world, { learners: 1 });
      const votes = ({ group }: Node): boolean =>
        leader.group.stats.voters.some((id) => id === group.stats.member);
      const stalled = others.find(votes) as Node;
      diskOf(stalled).stall(60_000);
      await leader.group.execute({ put: 'x', value: 1 });
      await world.sleep(STALL_MS);
      expect([votes(stalled), stalled.group.why().code]).toEqual([true, 'ok']);
      await world.until(() => !votes(stalled), { withinMs: 10_000 });
      expect(stalled.group.why().code).toBe('diskStalled');
      leader.host.crash({ mode: 'kill' });
      const sinceMs = world.now;
      await others.find((node) => node !== stalled)?.group.execute({ put: 'x', value: 2 });
      expect(world.now - sinceMs).toBeLessThan(3_000);
      await world.until(() => stalled.group.why().code === 'ok', { withinMs: 60_000 });
    }));

  it('that has made elections fail does not delay the next one when another voter returns', () =>
    eachSeed({ count: 3, long: 100 }, (seed) =>
      inWorld({ seed }, async (world) => {
        const { leader, others, diskOf } = await threeOnDisks(world);
        const [stalled, healthy] = others as [Node, Node];
        diskOf(stalled).stall(600_000);
        await leader.group.execute({ put: 'x', value: 1 });
        const partition = world.faults.isolate(leader.host);
        await world.sleep(40_000);
        partition.heal();
        await world.until(() => healthy.group.stats.bonds === 2, { withinMs: 60_000 });
        await world.until(() => [leader, healthy].some(isLeading), { withinMs: 3_000 });
      }),
    ));

  it('of the only voter that stays does not keep the others from handing over to learners', () =>
    inWorld({ seed: 2 }, async (world) => {
      const { leader, others, diskOf } = await threeOnDisks(world, { learners: 2 });
      const votes = ({ group }: Node): boolean =>
        leader.group.stats.voters.some((id) => id === group.stats.member);
      const [stalled, leaving] = others.filter(votes) as [Node, Node];
      const learner = others.find((node) => !votes(node)) as Node;
      diskOf(stalled).stall(600_000);
      await leader.group.execute({ put: 'x', value: 1 });
      await Promise.all([leader, leaving].map(({ group }) => group.close({ forGood: true })));
      await learner.group.execute({ put: 'x', value: 2 });
      expect(world.now).toBeLessThan(15_000);
    }));

  it('does not keep its member from closing', () =>
    inWorld({ seed: 2 }, async (world) => {
      const lines: string[] = [];
      using _sink = { [Symbol.dispose]: setLogSink(({ message }) => lines.push(message)) };
      const { leader, others, diskOf } = await threeOnDisks(world);
      const [stalled] = others as [Node];
      diskOf(stalled).stall(60_000);
      await leader.group.execute({ put: 'x', value: 1 });
      const sinceMs = world.now;
      await stalled.close();
      expect(world.now - sinceMs).toBeLessThan(6_000);
      expect(lines.filter((line) => line.includes('its disk does not respond'))).toHaveLength(1);
    }));
});

it('a member fails if its disk fails while it stores a snapshot of other members', () =>
  inWorld({ seed: 1 }, async (world) => {
    const consensus = { snapshotEvery: 100 };
    const { leader } = await threeOnDisks(world, { consensus });
    for (let value = 0; value < 200; value++) await leader.group.execute({ put: 'x', value });
    await world.sleep(1_000);
    const storage = simulated(createDisk(world.host('new'), { runtime: world.runtime }));
    const open: typeof storage.open = async (options) => {
      const log = await storage.open(options);
      const stage = log.stageSnapshot.bind(log);
      log.stageSnapshot = (meta, fetched) =>
        fetched?.manifest === undefined
          ? stage(meta, fetched)
          : Promise.reject(new StorageFailedError('the disk', 'io'));
      return log;
    };
    const { group } = await startNode(world, 'new', {
      bootstrap: ['sim://n0'],
      storage: { ...storage, open },
      consensus,
    });
    await world.until(() => group.why().code === 'failed', { withinMs: 5_000 });
  }));

describe('one slow disk', () => {
  it.each([1_000, 3_000])(
    'that takes %i ms for a sync does not prevent an election that needs it',
    (slowMs) =>
      inWorld({ seed: 5 }, async (world) => {
        let slow: Node | undefined;
        const syncMs = (host: string): number => (host === slow?.host.name ? slowMs : 1);
        const { leader, others } = await threeOnDisks(world, { syncMs });
        [slow] = others;
        // With a shorter log, the slow member cannot be the candidate.
        world.faults.partition([leader.host], [(slow as Node).host]);
        await leader.group.execute({ put: 'x', value: 1 });
        leader.host.crash({ mode: 'kill' });
        await world.until(() => others.some(isLeading), { withinMs: 10 * slowMs });
      }),
  );

  it('keeps up with the commands that follow a snapshot', { tags: 'slow' }, () =>
    inWorld({ seed: 5 }, async (world) => {
      let slow: Node | undefined;
      const syncMs = (host: string): number => (host === slow?.host.name ? 100 : 1);
      const consensus = { snapshotEvery: 1_000, retainEntries: 10, retainBytes: 1_000 };
      const { leader, others } = await threeOnDisks(world, { syncMs, consensus });
      const [returning, other] = others as [Node, Node];
      const partition = world.faults.isolate(returning.host);
      for (let value = 0; value < 1_100; value++) await leader.group.execute({ put: 'x', value });
      await world.sleep(1_000);
      slow = returning;
      partition.heal();
      await slowestOf(world, leader, world.now + 15_000);
      expect(returning.group.stats.snapshotsFetched).toBe(1);
      other.host.crash({ mode: 'kill' });
      const sinceMs = world.now;
      await leader.group.execute({ put: 'x', value: 0 });
      expect(world.now - sinceMs).toBeLessThan(1_000);
    }),
  );
});

describe.each([700, 1_500])('a group whose disks all take %i ms for a sync', (slowMs) => {
  it('keeps its leader while it executes commands', () =>
    inWorld({ seed: 3 }, async (world) => {
      let syncMs = 1;
      const { leader, others } = await threeOnDisks(world, { syncMs: () => syncMs });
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

  it('keeps its leader if the syncs of the members end at different times', () =>
    inWorld({ seed: 3 }, async (world) => {
      let syncMs = 1;
      const varying = (): number => syncMs * (0.9 + 0.2 * world.runtime.random());
      const { leader } = await threeOnDisks(world, { syncMs: varying });
      const { term } = leader.group.stats;
      syncMs = slowMs;
      const commands: Promise<unknown>[] = [];
      for (let value = 0; value < 600; value++) {
        commands.push(leader.group.execute({ put: 'x', value }));
        await world.sleep(100);
      }
      await Promise.all(commands);
      expect(leader.group.stats.term).toBe(term);
    }));

  it('elects a new leader when the old one is cut off', () =>
    inWorld({ seed: 4 }, async (world) => {
      let syncMs = 1;
      const { leader, others } = await threeOnDisks(world, { syncMs: () => syncMs });
      syncMs = slowMs;
      world.faults.isolate(leader.host);
      await world.until(() => others.some(isLeading), { withinMs: 20 * slowMs });
    }));
});

function isLeading({ group }: Node): boolean {
  return group.stats.role === 'leader';
}

it.each(['keeps', 'replaces'])(
  'a member that %s its log closes although its disk has filled up during a snapshot',
  (what) =>
    inWorld({ seed: 1 }, async (world) => {
      const old = await startNode(world, 'old');
      await old.group.execute({ put: 'x', value: 1 });
      await world.sleep(100);
      const inner = simulated(createDisk(world.host('n0'), { runtime: world.runtime }));
      const closed = Promise.withResolvers<never>();
      let isFull = false;
      const storage: Storage = {
        description: inner.description,
        durability: inner.durability,
        quarantine: (reason) => inner.quarantine(reason),
        open: async (options) => {
          const log = await inner.open(options);
          const [close, stage] = [log.close.bind(log), log.stageSnapshot.bind(log)];
          log.stageSnapshot = (meta, ...rest) => {
            isFull = meta.index >= 5;
            return isFull ? closed.promise : stage(meta, ...rest);
          };
          log.close = () => close().finally(() => closed.reject(new Error('the disk is full')));
          return Object.defineProperty(log, 'fullForMs', { get: () => (isFull ? 1 : undefined) });
        },
      };
      const consensus = { founders: 1, snapshotEvery: 5, leaveTimeoutMs: 100 };
      const { group } = await startNode(world, 'n0', { bootstrap: ['sim://n0'], storage, consensus });
      while (!isFull) await group.execute({ put: 'x', value: 1 });
      if (what === 'replaces') await old.discovery.dial('sim://n0');
      await world.sleep(1_000);
      const closingAtMs = world.now;
      await group.close();
      expect(world.now - closingAtMs).toBeLessThan(1_000);
    }),
);

it('a node closes although its disk has stalled while its member replaces its log', () =>
  inWorld({ seed: 1 }, async (world) => {
    const old = await startNode(world, 'old');
    await old.group.execute({ put: 'x', value: 1 });
    await world.sleep(100);
    const disk = createDisk(world.host('young'), { runtime: world.runtime });
    const young = await startNode(world, 'young', { storage: simulated(disk), consensus: { founders: 1 } });
    await young.group.execute({ put: 'x', value: 2 });
    disk.stall(600_000);
    await old.discovery.dial('sim://young');
    await world.sleep(1_000);
    const sinceMs = world.now;
    await young.close();
    expect(world.now - sinceMs).toBeLessThan(40_000);
    // The log closes in the background.
    await world.sleep(600_000);
    await (await simulated(disk).open({ group: young.group.id, runtime: world.runtime })).close();
  }));

it('a node closes although its disk has stalled while its member writes the beginning of its log', () =>
  inWorld({ seed: 1 }, async (world) => {
    const disk = createDisk(world.host('late'), { runtime: world.runtime });
    const late = await startNode(world, 'late', { bootstrap: ['sim://n0'], storage: simulated(disk) });
    disk.stall(600_000);
    await startNode(world, 'n0');
    await world.until(() => late.group.stats.bonds === 1, { withinMs: 20_000 });
    await world.sleep(1_000);
    const sinceMs = world.now;
    await late.close();
    expect(world.now - sinceMs).toBeLessThan(40_000);
  }));
