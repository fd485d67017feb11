import { Violation } from '@mosaik/raft/sim';
import { type Incarnation, type LogStorage, memory, type Storage } from '@mosaik/raft-log';
import { simulated } from '@mosaik/raft-log/simulated';
import { keyValue } from '@mosaik/state-machine';
import { createDisk, type Disk, type DiskCopy, type World } from '@mosaik/testing';
import { voterTarget } from '../../../src/membership/reconfiguration.ts';
import { describe as describeNodes, leaderOf, type Node, startNode } from '../cluster.ts';
import type { Mutant, Plan } from './plan.ts';
import { Watch } from './watch.ts';

/** Leaders move to the fastest voter every second, even if it is hardly faster. */
const MOVING = { surveyEveryMs: 1_000, surveys: 1, minGainMs: 0 };

/** The nodes of a swarm, running or stopped, each with its disk. */
export class Nodes {
  readonly world: World;
  readonly plan: Plan;
  readonly watch: Watch = new Watch();
  readonly #mutant: Mutant;
  readonly #nodes: (Node | undefined)[] = [];
  readonly #disks: Disk[] = [];
  /** Earlier copies of the disks, by node. */
  readonly #copies = new Map<number, DiskCopy>();
  /** Nodes with a log in memory, even if the plan is durable. */
  readonly #inMemory = new Set<number>();
  readonly #log: string[] = [];
  #leaderChanges = 0;

  constructor(world: World, plan: Plan, mutant: Mutant) {
    this.world = world;
    this.plan = plan;
    this.#mutant = mutant;
  }

  /** The running nodes. */
  get live(): Node[] {
    return this.#nodes.filter((node) => node !== undefined);
  }

  /** All nodes, running or stopped. */
  get size(): number {
    return this.#nodes.length;
  }

  get leaderChanges(): number {
    return this.#leaderChanges + Math.max(0, ...this.live.map(({ group }) => group.stats.leaderChanges));
  }

  /** Number of voters without faults. */
  get voters(): number {
    const { preferences } = this.plan;
    const observers = preferences.slice(0, this.size).filter((preference) => preference === 'observer');
    return voterTarget(this.size - observers.length, 5);
  }

  /** Nodes without a history, running or stopped. */
  get beginners(): number {
    const isNew = (node: Node | undefined): boolean =>
      node === undefined ? !this.plan.isDurable : node.group.stats.log.lastIndex === 0;
    return this.#nodes.filter(isNew).length;
  }

  get(index: number): Node | undefined {
    return this.#nodes[index];
  }

  disk(index: number): Disk | undefined {
    return this.#disks[index];
  }

  /** Copies the disk of a node, as a snapshot of a virtual machine does. */
  copy(index: number): void {
    const disk = this.#disks[index];
    if (disk !== undefined) this.#copies.set(index, disk.copy());
  }

  /** Running nodes with a copy of their disk. */
  get copied(): number[] {
    return [...this.#copies.keys()].filter((index) => this.#nodes[index] !== undefined);
  }

  /** Replaces the disk of a stopped node by its earlier copy. */
  rollBack(index: number): void {
    const copy = this.#copies.get(index);
    if (copy !== undefined) this.#disks[index]?.restore(copy);
  }

  /** Adds a node on a new host. */
  async add({ isInMemory = false } = {}): Promise<void> {
    const index = this.size;
    if (isInMemory) this.#inMemory.add(index);
    const { runtime } = this.world;
    const clock = { skewMs: 4_000 * (runtime.random() - 0.5), driftPpm: 400 * (runtime.random() - 0.5) };
    const host = this.world.host(`n${index}`, clock);
    this.#disks.push(createDisk(host, { runtime, syncMs: this.plan.syncMs }));
    this.#nodes.push(undefined);
    await this.#start(index);
  }

  /** Ends a node in any way, and removes it from the running ones. */
  take(index: number): Node | undefined {
    const node = this.#nodes[index];
    this.#leaderChanges += node?.group.stats.leaderChanges ?? 0;
    this.#nodes[index] = undefined;
    return node;
  }

  /** Replaces a disk by an empty one. Its node must be stopped. */
  replaceDisk(index: number): void {
    const host = this.world.hosts[index];
    const { runtime } = this.world;
    if (host !== undefined) this.#disks[index] = createDisk(host, { runtime, syncMs: this.plan.syncMs });
  }

  async restart(index: number): Promise<void> {
    this.note(`start n${index}`);
    this.world.hosts[index]?.restart();
    await this.#start(index);
  }

  async restartAll(): Promise<void> {
    for (let index = 0; index < this.size; index++)
      if (this.#nodes[index] === undefined) await this.restart(index);
  }

  /** Whether all nodes run, agree on the leader, belong to the configuration, and the expected number votes. */
  isWhole(): boolean {
    this.look();
    const { live, voters: target } = this;
    if (live.length < this.size || leaderOf(live) === undefined) return false;
    // A voter on disk does not promote a single member in memory.
    const mayHaveOne = target === 2 && this.plan.isDurable && this.#inMemory.size > 0;
    return live.every((node) => {
      const { voters, learners, bonds } = node.group.stats;
      const isObserver = ({ discovery }: Node): boolean => discovery.me.observed.length > 0;
      const optional = live.length > 8 && isObserver(node) ? live.filter(isObserver).length : 1;
      const isAll = voters.length + learners.length === live.length && bonds >= live.length - optional;
      return isAll && (voters.length === target || (voters.length === 1 && mayHaveOne));
    });
  }

  async untilWhole(withinMs: number): Promise<void> {
    await this.until(() => this.isWhole(), { withinMs, everyMs: 10, what: 'the group is whole' });
  }

  /** A condition and its deadline. */
  async until(
    predicate: () => boolean,
    options: { readonly withinMs: number; readonly what: string; readonly everyMs?: number },
  ): Promise<void> {
    const { what, withinMs } = options;
    const inTime = this.world.until(predicate, options).then(
      () => true,
      () => false,
    );
    if (!(await inTime)) throw new Violation('progress', `not within ${withinMs} ms: ${what}`);
  }

  /** Reports of members that must not occur. */
  look(): void {
    for (const { group, host } of this.live) {
      const { divergence } = group.stats;
      const { code, text } = group.why();
      this.watch.judge(() => {
        if (divergence !== undefined)
          throw new Violation('equal states', `${host.name} diverged at ${divergence.index}`);
        if (code === 'failed') throw new Violation('soundness', `${host.name}: ${text}`);
      });
    }
  }

  note(what: string): void {
    const line = `${this.world.now.toFixed(0)} ${what}`;
    this.#log.push(line);
    if (process.env['SWARM_VERBOSE'] === 'all') process.stderr.write(`${line}\n`);
  }

  describe(): string {
    return `${this.#log.join('\n')}\n${describeNodes(this.live)}`;
  }

  async #start(index: number): Promise<void> {
    const { count, preferences, demoteBehindEntries } = this.plan;
    const { snapshotEvery, retainEntries, retainBytes, retainFetchedEntries } = this.plan;
    const { rules } = this.#mutant;
    const watch = this.watch.node();
    const others = Array.from({ length: this.size }, (_, other) => `sim://n${other}`);
    this.#nodes[index] = await startNode(this.world, `n${index}`, {
      bootstrap: others.filter((_, other) => other !== index),
      storage: this.#storageOf(index),
      tickMs: this.plan.tickMs,
      rules: { ...rules, placement: MOVING, quiescence: { restMs: this.plan.restMs, ...rules?.quiescence } },
      watchCore: (raft, began) => watch.core(raft, began),
      consensus: {
        founders:
          count - preferences.slice(0, count).filter((preference) => preference === 'observer').length,
        demoteBehindEntries,
        snapshotEvery,
        retainEntries,
        retainBytes,
        retainFetchedEntries,
        compareStateEvery: 16,
      },
      join: { machine: { ...watch.machine(keyValue<number>()), leadership: preferences[index] } },
    });
  }

  #storageOf(index: number): Storage {
    const { syncsFirst = true, keepsIdentity = false } = this.#mutant;
    const disk = this.#disks[index] as Disk;
    const isDurable = this.plan.isDurable && !this.#inMemory.has(index);
    const storage = isDurable ? simulated(disk, { rules: { syncsFirst } }) : memory();
    if (!keepsIdentity) return storage;
    const incarnation = `${index}`.padStart(32, 'a') as Incarnation;
    return {
      durability: storage.durability,
      description: storage.description,
      quarantine: (reason) => storage.quarantine(reason),
      open: async (options) => withIncarnation(await storage.open(options), incarnation),
    };
  }
}

/** The same log under another name. */
function withIncarnation(log: LogStorage, incarnation: Incarnation): LogStorage {
  return new Proxy(log, {
    get(target, name) {
      if (name === 'incarnation') return incarnation;
      const value: unknown = Reflect.get(target, name, target);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}
