import type { Storage } from '@mosaik/raft-log';
import { simulated } from '@mosaik/raft-log/simulated';
import { keyValue } from '@mosaik/state-machine';
import { createDisk, type Disk, type World } from '@mosaik/testing';
import { createGroups, type Groups } from '../../src/groups.ts';
import { startBase } from '../support/world.ts';
import type { Values } from './cluster.ts';

export const KEYS = Array.from({ length: 12 }, (_, index) => `group ${index}`);

/** A machine with a disk for each group. */
export class Machine {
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

  join(key: string, storage: Storage = simulated(this.disks.get(key)!)): Promise<Values> {
    const consensus = { founders: this.#founders };
    return this.#groups!.join({ key, machine: keyValue<number>(), storage, consensus });
  }

  /** Joins each group after a write to the previous one. Returns the groups, and the time for each in ms. */
  async joinInOrder(keys = KEYS): Promise<{ groups: Values[]; timesMs: number[] }> {
    const groups: Values[] = [];
    const timesMs: number[] = [];
    for (const key of keys) {
      const sinceMs = this.#world.now;
      groups.push(await this.join(key));
      await groups.at(-1)?.execute({ put: this.#name, value: 1 });
      timesMs.push(this.#world.now - sinceMs);
    }
    return { groups, timesMs };
  }
}

export async function startMachines(
  world: World,
  count: number,
  founders = count,
): Promise<[Machine, ...Machine[]]> {
  const machines = Array.from({ length: count }, (_, index) => new Machine(world, index, founders));
  for (const machine of machines) await machine.start();
  return machines as [Machine, ...Machine[]];
}
