import { setLogSink } from '@mosaik/primitives';
import { simulated } from '@mosaik/raft-log/simulated';
import { keyValue } from '@mosaik/state-machine';
import { createDisk, type Disk, type World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import { createGroups, type Groups } from '../../src/groups.ts';
import { inWorld, startBase } from '../support/world.ts';
import type { Values } from './cluster.ts';

const ELECTION_TIMEOUT_MS = 600;
const KEYS = Array.from({ length: 12 }, (_, index) => `group ${index}`);

/** A machine with a disk for each group. */
class Machine {
  readonly disks: ReadonlyMap<string, Disk>;
  readonly #world: World;
  readonly #name: string;
  readonly #founders: number;
  #groups: Groups | undefined;

  constructor(world: World, index: number, founders: number) {
    this.#world = world;
    this.#name = `n${index}`;
    this.#founders = founders;
    const host = world.host(this.#name);
    this.disks = new Map(KEYS.map((key) => [key, createDisk(host, { runtime: world.runtime })]));
  }

  get host(): World['hosts'][number] {
    return this.#world.hosts.find(({ name }) => name === this.#name)!;
  }

  /** Starts a new process. */
  async start(): Promise<void> {
    if (this.#groups !== undefined) this.host.restart();
    this.#groups = createGroups(await startBase(this.host, this.#name === 'n0' ? [] : ['sim://n0']));
  }

  join(key: string): Promise<Values> {
    const storage = simulated(this.disks.get(key)!);
    const consensus = { founders: this.#founders };
    return this.#groups!.join({ key, machine: keyValue<number>(), storage, consensus });
  }

  /** Joins each group after a write to the previous one. Returns the groups, and the time for each in ms. */
  async joinInOrder(): Promise<{ groups: Values[]; timesMs: number[] }> {
    const groups: Values[] = [];
    const timesMs: number[] = [];
    for (const key of KEYS) {
      const sinceMs = this.#world.now;
      groups.push(await this.join(key));
      await groups.at(-1)?.execute({ put: this.#name, value: 1 });
      timesMs.push(this.#world.now - sinceMs);
    }
    return { groups, timesMs };
  }
}

async function startMachines(
  world: World,
  count: number,
  founders = count,
): Promise<[Machine, ...Machine[]]> {
  const machines = Array.from({ length: count }, (_, index) => new Machine(world, index, founders));
  for (const machine of machines) await machine.start();
  return machines as [Machine, ...Machine[]];
}

/** Founds all groups, and ends all processes. */
async function foundAndKill(world: World, machines: readonly Machine[]): Promise<void> {
  await Promise.all(machines.map((machine) => machine.joinInOrder()));
  await world.sleep(2_000);
  for (const { host } of machines) host.crash({ mode: 'kill' });
}

/** Returns the longest time for a group after the first two, which wait for other nodes to start. */
async function slowestLaterGroupMs(machines: readonly Machine[]): Promise<number> {
  const results = await Promise.all(machines.map((machine) => machine.joinInOrder()));
  return Math.max(...results.flatMap(({ timesMs }) => timesMs.slice(2)));
}

describe('groups that are joined one after the other need no election timeout', () => {
  it.each([2, 3, 5])('when %d members found them', (count) =>
    eachSeed({ count: 3 }, (seed) =>
      inWorld({ seed }, async (world) => {
        const machines = await startMachines(world, count);
        expect(await slowestLaterGroupMs(machines)).toBeLessThan(ELECTION_TIMEOUT_MS / 2);
      }),
    ),
  );

  it.each([
    { count: 1, running: 1 },
    { count: 3, running: 3 },
    { count: 3, running: 2 },
    { count: 5, running: 5 },
  ])('when $running of $count members have restarted', ({ count, running }) =>
    eachSeed({ count: 3 }, (seed) =>
      inWorld({ seed }, async (world) => {
        const machines = await startMachines(world, count);
        await foundAndKill(world, machines);
        const restarted = machines.slice(0, running);
        for (const machine of restarted) await machine.start();
        expect(await slowestLaterGroupMs(restarted)).toBeLessThan(ELECTION_TIMEOUT_MS / 2);
      }),
    ),
  );
});

it('members that connect during the first election do not wait for the next review of the leader', () =>
  eachSeed({ count: 3 }, (seed) =>
    inWorld({ seed }, async (world) => {
      // Reviews are 100 ms apart.
      expect(await slowestLaterGroupMs(await startMachines(world, 5, 3))).toBeLessThan(70);
    }),
  ));

it('groups whose members have restarted get their leaders at once when the majority returns', () =>
  inWorld({ seed: 1 }, async (world) => {
    const machines = await startMachines(world, 2);
    await foundAndKill(world, machines);
    for (const machine of machines) await machine.start();
    const [early, late] = machines as [Machine, Machine];
    const groups = await Promise.all(KEYS.map((key) => early.join(key)));
    await world.sleep(5_000);
    const { timesMs } = await late.joinInOrder();
    expect(Math.max(...timesMs)).toBeLessThan(ELECTION_TIMEOUT_MS / 2);
    expect(new Set(groups.map(({ stats }) => stats.leader)).size).toBe(2);
  }));

it.each([0, 5_000])(
  'an old copy of the only voter that is opened %d ms after the start acknowledges nothing while the newer group runs',
  (afterMs) =>
    eachSeed({ count: 3 }, (seed) =>
      inWorld({ seed }, async (world) => {
        setLogSink(() => {});
        const [key] = KEYS as [string];
        const [first, ...others] = await startMachines(world, 3, 1);
        await (await first.join(key)).execute({ put: 'old', value: 1 });
        await world.sleep(1_000);
        const copy = first.disks.get(key)!.copy();
        const [running] = (await Promise.all(others.map((machine) => machine.join(key)))) as [Values];
        await world.until(() => running.stats.voters.length === 3);
        await running.execute({ put: 'newer', value: 2 });
        await world.sleep(1_000);
        first.host.crash({ mode: 'kill' });
        first.disks.get(key)!.restore(copy);
        await world.sleep(1_000);
        for (const { host } of others) world.faults.slow(first.host, host, { latencyMs: 10 });
        await first.start();
        await world.sleep(afterMs);
        await (await first.join(key)).execute({ put: 'latest', value: 3 });
        const { result } = await running.query({ from: '' }, 'strong');
        expect(result.entries.map((entry) => entry.key)).toEqual(['latest', 'newer', 'old']);
      }),
    ),
);
