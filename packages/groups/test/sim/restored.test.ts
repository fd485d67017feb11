import { setLogSink } from '@mosaik/primitives';
import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk, type Disk, type DiskCopy, type World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import type { ConsensusOptions } from '../../src/index.ts';
import { inWorld } from '../support/world.ts';
import { describe as describeNodes, isFormed, leaderOf, type Node, startNode } from './cluster.ts';

const ALL = [0, 1, 2];

/** Three members whose disks an operator copies and restores. */
class Machines {
  readonly nodes: Node[] = [];
  readonly disks: readonly Disk[];
  readonly #world: World;
  readonly #consensus: ConsensusOptions;
  #writes = 0;

  constructor(world: World, consensus: ConsensusOptions = {}) {
    this.#consensus = consensus;
    this.#world = world;
    setLogSink(() => {});
    this.disks = ALL.map((index) => createDisk(world.host(`n${index}`), { runtime: world.runtime }));
  }

  async start(...indexes: readonly number[]): Promise<void> {
    for (const index of indexes) {
      if (this.nodes[index] !== undefined) this.nodes[index].host.restart();
      this.nodes[index] = await startNode(this.#world, `n${index}`, {
        bootstrap: ALL.filter((other) => other !== index).map((other) => `sim://n${other}`),
        storage: simulated(this.disks[index]!),
        consensus: { founders: 3, demoteAfterMs: 3_600_000, compareStateEvery: 0, ...this.#consensus },
      });
    }
  }

  kill(...indexes: readonly number[]): void {
    for (const index of indexes) this.nodes[index]!.host.crash({ mode: 'kill' });
  }

  /** Writes new keys through a member. Returns them when all members that run know that they are committed. */
  async write(index: number, count: number): Promise<string[]> {
    const keys = Array.from({ length: count }, () => `key ${this.#writes++}`);
    for (const put of keys) await this.nodes[index]!.group.execute({ put, value: 1 });
    await this.#world.sleep(1_000);
    return keys;
  }

  /** Returns the keys of the group, and requires that all members have the same. */
  async keys(): Promise<string[]> {
    await this.#world
      .until(() => isFormed(this.nodes, 3), { withinMs: 120_000 })
      .catch((error) => expect.fail(`${error.message}\n${describeNodes(this.nodes)}`));
    await this.write(0, 1);
    const [first = [], ...others] = await Promise.all(
      this.nodes.map(async ({ group }) => {
        const { result } = await group.query({ from: '' }, 'weak');
        return result.entries.map(({ key }) => key);
      }),
    );
    expect(others).toEqual([first, first]);
    return first;
  }
}

describe('after two of three members were restored from backups, the third one', () => {
  it.each([
    { lost: 5, later: 12, elections: 0 },
    { lost: 12, later: 2, elections: 0 },
    { lost: 5, later: 12, elections: 3 },
  ])(
    'reports its $lost further commands and gets the $later later ones, also after $elections further elections',
    ({ lost, later, elections }) =>
      inWorld({ seed: 1 }, async (world) => {
        const machines = new Machines(world);
        await machines.start(...ALL);
        const before = await machines.write(0, 3);
        machines.kill(...ALL);
        const copies = machines.disks.map((disk) => disk.copy());
        await machines.start(...ALL);
        const lostKeys = await machines.write(2, lost);
        for (let count = 0; count < elections; count++) {
          const leader = machines.nodes.indexOf(leaderOf(machines.nodes)!);
          machines.kill(leader);
          await machines.start(leader);
          await world.until(() => isFormed(machines.nodes, 3), { withinMs: 10_000 });
        }
        machines.kill(...ALL);
        for (const index of [0, 1]) machines.disks[index]!.restore(copies[index]!);
        await machines.start(0, 1);
        const laterKeys = await machines.write(0, later);
        await machines.start(2);
        const keys = await machines.keys();
        expect(keys).toEqual(expect.arrayContaining([...before, ...laterKeys]));
        const reverted = machines.nodes[2]!.group.reverted().flatMap(({ commands }) => commands);
        expect(reverted).toMatchObject(lostKeys.map((put) => ({ command: { put }, wasCommitted: true })));
      }),
  );
});

it('restored members use no term twice, even after a start with clocks that were ahead', () =>
  inWorld({ seed: 1 }, async (world) => {
    const machines = new Machines(world);
    await machines.start(...ALL);
    await machines.write(0, 1);
    const restart = async (skewMs: number, ...indexes: readonly number[]): Promise<number> => {
      for (const host of world.hosts) host.setClock(skewMs);
      await machines.start(...indexes);
      await machines.write(0, 1);
      const { term } = machines.nodes[0]!.group.stats;
      machines.kill(...indexes);
      return term;
    };
    machines.kill(...ALL);
    await restart(86_400_000, ...ALL);
    const copies = machines.disks.map((disk) => disk.copy());
    const lostTerm = await restart(0, ...ALL);
    for (const index of [0, 1]) machines.disks[index]!.restore(copies[index]!);
    expect(await restart(0, 0, 1)).not.toBe(lostTerm);
  }));

it(
  'members that are restored from backups of different times reach the same state, and keep all later writes',
  { tags: 'slow' },
  () =>
    eachSeed({ count: 8, long: 1_000 }, (seed) =>
      inWorld({ seed }, async (world) => {
        const below = (limit: number): number => Math.floor(world.runtime.random() * limit);
        const machines = new Machines(world);
        await machines.start(...ALL);
        const before = await machines.write(0, 1);
        const copies: DiskCopy[] = [];
        for (const index of ALL) {
          const stopped = [[], [index], ALL][below(3)]!;
          machines.kill(...stopped);
          copies.push(machines.disks[index]!.copy());
          await machines.start(...stopped);
          await machines.write(below(3), below(8));
        }
        machines.kill(...ALL);
        for (const index of ALL) machines.disks[index]!.restore(copies[index]!);
        const last = below(3);
        await machines.start(...ALL.filter((index) => index !== last));
        const delayMs = [0, below(300), below(2_000)][below(3)]!;
        const third = world.sleep(delayMs).then(() => machines.start(last));
        const later = await machines.write((last + 1) % 3, below(12));
        await third;
        expect(await machines.keys()).toEqual(expect.arrayContaining([...before, ...later]));
      }),
    ),
);

it('a member reports lost commands although it has pruned the entries at which the restored logs end', () =>
  inWorld({ seed: 1 }, async (world) => {
    const machines = new Machines(world, { snapshotEvery: 20, retainEntries: 10 });
    await machines.start(...ALL);
    const before = await machines.write(0, 3);
    machines.kill(...ALL);
    const copies = machines.disks.map((disk) => disk.copy());
    await machines.start(...ALL);
    await machines.write(2, 300);
    machines.kill(...ALL);
    for (const index of [0, 1]) machines.disks[index]!.restore(copies[index]!);
    await machines.start(0, 1);
    const later = await machines.write(0, 1);
    await machines.start(2);
    const { group } = machines.nodes[2]!;
    await world.until(() => group.reverted().length > 0, { withinMs: 30_000 });
    expect(await machines.keys()).toEqual(expect.arrayContaining([...before, ...later]));
  }));
