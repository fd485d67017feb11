import type { ClaimRecord, Discovery } from '@mosaik/discovery';
import { randomInt, sample } from '@mosaik/primitives';
import { memory } from '@mosaik/raft-log';
import { simulated } from '@mosaik/raft-log/simulated';
import { keyValue } from '@mosaik/state-machine';
import { createDisk, type Disk, type Host, type World } from '@mosaik/testing';
import type { Address, Transport } from '@mosaik/transport';
import { GroupClosedError } from '../../../src/errors.ts';
import { createGroups, type Groups } from '../../../src/groups.ts';
import { voterTarget } from '../../../src/membership/reconfiguration.ts';
import type { JoinOptions } from '../../../src/options.ts';
import { inWorld, startBase } from '../../support/world.ts';
import type { Values } from '../cluster.ts';
import { bootstrapOf, type Fault, type Plan, planOf } from './plan.ts';

/** An acknowledged command is missing, or a group does not work again after everything was healed. */
export class FoundingError extends Error {
  override readonly name = 'FoundingError';
  readonly promise: 'durability' | 'progress';

  constructor(promise: FoundingError['promise'], message: string) {
    super(`${promise}: ${message}`);
    this.promise = promise;
  }
}

/** A planted bug. */
export interface Mutant {
  readonly plan?: Partial<Plan>;
  /** Seed at which the search begins, because it has last found the bug. Default 1. */
  readonly firstSeed?: number;
  readonly transport?: (transport: Transport) => Transport;
  readonly discovery?: (discovery: Discovery) => Discovery;
  readonly settleMs?: number;
  /** Replaces the bootstrap addresses of all nodes. */
  readonly bootstrap?: readonly Address[];
  /** Restarted nodes forget which claims they have granted. */
  readonly forgetsClaims?: boolean;
}

export interface FoundingResult {
  readonly acknowledged: number;
  /** Virtual time from the last start until all nodes had an acknowledged command. */
  readonly readyMs: number;
  readonly plan: Plan;
}

interface Node {
  readonly host: Host;
  readonly groups: Groups;
  readonly joined: Map<string, Values>;
}

/** Starts nodes with default options in any order, while they are cut off from each other, and restarts some of them later. */
export async function runFounding(seed: number, mutant: Mutant = {}): Promise<FoundingResult> {
  let result: FoundingResult | undefined;
  await inWorld({ seed: `founding ${seed}` }, async (world) => {
    const plan = { ...planOf(world.runtime), ...mutant.plan };
    const swarm = new Swarm(world, plan, mutant);
    try {
      result = await swarm.run();
    } catch (error) {
      throw new Error(`${(error as Error).message}\n${JSON.stringify(plan)}\n${swarm.describe()}`, {
        cause: error,
      });
    }
  });
  return result as FoundingResult;
}

const short = (member = 'none'): string => member.slice(0, 4);

const forgetful: ClaimRecord = { read: async () => undefined, write: async () => {} };

class Swarm {
  readonly #world: World;
  readonly #plan: Plan;
  readonly #mutant: Mutant;
  readonly #nodes: (Node | undefined)[] = [];
  /** The disks of each host. A simulated disk has room for the log of one group. */
  readonly #disks: Map<string, Disk>[] = [];
  readonly #records: ClaimRecord[] = [];
  readonly #keys = ['first'];
  /** Acknowledged commands by group. */
  readonly #acknowledged = new Map<string, Set<string>>([['first', new Set()]]);
  readonly #log: string[] = [];
  #written = 0;
  #areWriting = true;
  /** Virtual time before which nothing is written. */
  #idleUntilMs = 0;

  constructor(world: World, plan: Plan, mutant: Mutant) {
    this.#world = world;
    this.#plan = plan;
    this.#mutant = mutant;
  }

  async run(): Promise<FoundingResult> {
    const { count, startsMs, cutOff, cutMs, kills, faults } = this.#plan;
    for (let index = 0; index < count; index++) this.#addHost();
    const cut = this.#world.faults.partition(...this.#sides(cutOff));
    const starting = startsMs.map(async (startMs, index) => {
      await this.#world.sleep(startMs);
      await this.#start(index);
    });
    const killing = Array.from({ length: kills }, () => this.#kill());
    await this.#world.sleep(cutMs);
    cut.heal();
    // The start of a process that was killed meanwhile never ends.
    await Promise.all(kills === 0 ? starting : killing);
    const startedAtMs = this.#world.now;
    await this.#untilWhole();
    const readyMs = this.#world.now - startedAtMs;
    for (const fault of faults) {
      this.#note(fault);
      await this.#inject(fault);
      await this.#untilWhole();
    }
    this.#areWriting = false;
    await this.#world.sleep(7_000);
    for (const key of this.#keys) await this.#verify(key);
    const acknowledged = [...this.#acknowledged.values()].reduce((sum, { size }) => sum + size, 0);
    return { acknowledged, readyMs, plan: this.#plan };
  }

  async #kill(): Promise<void> {
    const { runtime } = this.#world;
    const index = randomInt(runtime, this.#plan.count);
    await this.#world.sleep(500 + 5_000 * runtime.random());
    if (this.#nodes[index] === undefined) return;
    this.#stop(index);
    await this.#world.sleep(3_000 * runtime.random());
    void this.#start(index);
  }

  describe(): string {
    const members = this.#nodes.map((node, index) => {
      const reasons = [...(node?.joined ?? [])].map(([key, group]) => {
        const { member, role, bonds, voters, learners } = group.stats;
        const counts = `${bonds} bonds, voters ${voters.map(short).join(' ')}, learners ${learners.map(short).join(' ')}`;
        return `${key}: ${short(member)} ${role}, ${counts}: ${group.why().text}`;
      });
      return `n${index}: ${node === undefined ? 'down' : reasons.join('; ')}`;
    });
    return [...this.#log, ...members].join('\n');
  }

  #note(what: string): void {
    this.#log.push(`${this.#world.now.toFixed(0)} ${what}`);
  }

  #addHost(): number {
    const index = this.#nodes.length;
    this.#world.host(`n${index}`);
    this.#disks.push(new Map());
    this.#records.push(this.#mutant.forgetsClaims ? forgetful : this.#createRecord());
    this.#nodes.push(undefined);
    return index;
  }

  /** A file that survives the processes of a host. */
  #createRecord(): ClaimRecord {
    let kept: string | undefined;
    return {
      read: async () => kept,
      write: async (text) => {
        await this.#world.sleep(1);
        kept = text;
      },
    };
  }

  #sides(cutOff: readonly number[]): [Host[], Host[]] {
    const { hosts } = this.#world;
    return [
      hosts.filter((_, index) => cutOff.includes(index)),
      hosts.filter((_, index) => !cutOff.includes(index)),
    ];
  }

  async #start(index: number): Promise<void> {
    const { transport = (same) => same, discovery = (same) => same, settleMs } = this.#mutant;
    const host = this.#world.hosts[index] as Host;
    host.restart();
    this.#note(`start n${index}`);
    const isFirst = host.incarnation === 1 && index < this.#plan.count;
    // A log belongs to one identity. Without a log, each process has a new identity.
    const identity = this.#plan.isDurable ? `${index}` : `${index} ${host.incarnation}`;
    const base = await startBase(
      host,
      this.#mutant.bootstrap ?? bootstrapOf(this.#plan, index).map((other) => `sim://n${other}`),
      {
        ...(this.#plan.hasRecord ? { claimRecord: this.#records[index] } : {}),
        isNewNetwork: this.#plan.hasRecord && isFirst,
        transport: transport(host.transport({ secretKey: `key ${identity}` })),
        ...(settleMs === undefined ? {} : { settleMs }),
      },
    );
    const groups = createGroups({ ...base, discovery: discovery(base.discovery) });
    const node: Node = { host, groups, joined: new Map() };
    this.#nodes[index] = node;
    for (const key of this.#keys) await this.#join(node, key);
  }

  async #join(node: Node, key: string): Promise<void> {
    const { founders, isDurable } = this.#plan;
    const options: JoinOptions<never, never, never, never> = {
      key,
      machine: keyValue<number>() as never,
      storage: isDurable ? simulated(this.#diskOf(node.host, key)) : memory(),
      ...(founders === undefined ? {} : { consensus: { founders } }),
    };
    const group = (await node.groups.join(options)) as unknown as Values;
    node.joined.set(key, group);
    this.#write(node, key, group).catch((thrown: unknown) => {
      if (!(thrown instanceof GroupClosedError)) throw thrown;
    });
  }

  #diskOf(host: Host, key: string): Disk {
    const disks = this.#disks[this.#world.hosts.indexOf(host)] as Map<string, Disk>;
    const disk = disks.get(key) ?? createDisk(host, { runtime: this.#world.runtime });
    disks.set(key, disk);
    return disk;
  }

  /** Writes and reads from time to time while the process lives. */
  async #write(node: Node, key: string, group: Values): Promise<void> {
    const { incarnation } = node.host;
    const acknowledged = this.#acknowledged.get(key) as Set<string>;
    const known = (): Set<string> => new Set(acknowledged);
    while (this.#areWriting && node.host.incarnation === incarnation) {
      const name = `${key} ${++this.#written}`;
      await group.execute({ put: name, value: 1 });
      acknowledged.add(name);
      const before = known();
      const { result } = await group.query({ from: '', limit: 100_000 }, 'strong');
      this.#compare(`n${this.#world.hosts.indexOf(node.host)}`, before, result.entries);
      await this.#world.sleep(3_000 * this.#world.runtime.random());
      await this.#world.sleep(Math.max(0, this.#idleUntilMs - this.#world.now));
    }
  }

  /** A strong answer contains everything that was acknowledged before the query. */
  #compare(who: string, before: ReadonlySet<string>, entries: readonly { readonly key: string }[]): void {
    const present = new Set(entries.map(({ key }) => key));
    const missing = [...before].filter((name) => !present.has(name));
    if (missing.length === 0) return;
    this.#failure ??= new FoundingError('durability', `${who} lacks ${missing.join(', ')}`);
  }
  #failure: FoundingError | undefined;

  /** Whether all nodes run, are in one group each, and have the same voters. */
  async #untilWhole(): Promise<void> {
    const isWhole = (): boolean =>
      this.#failure !== undefined ||
      this.#keys.every((key) => {
        const groups = this.#nodes.map((node) => node?.joined.get(key));
        const members = new Set(groups.map((group) => group?.stats.member));
        return groups.every((group) => {
          if (!group?.when().online().isMet || group.stats.bonds < groups.length - 1) return false;
          const { voters } = group.stats;
          return (
            voters.length === voterTarget(groups.length, 5) && voters.every((voter) => members.has(voter))
          );
        });
      });
    await this.#world.until(isWhole, { withinMs: 60_000, everyMs: 100 }).catch(() => {
      throw new FoundingError('progress', 'the group does not work within a minute');
    });
    if (this.#failure !== undefined) throw this.#failure;
  }

  async #inject(fault: Fault): Promise<void> {
    switch (fault) {
      case 'idle':
        return await this.#idle();
      case 'restart':
        return await this.#restart();
      case 'restart alone':
        return await this.#restartAlone();
      case 'lost disks':
        return await this.#loseDisks();
      case 'newcomers':
        return await this.#addNewcomers();
      case 'cut off':
        return await this.#cutOff();
      case 'second group':
        return await this.#foundAnother();
      case 'full stop':
        return await this.#stopAll();
    }
  }

  /** Number of members that may lose their logs. */
  get #minority(): number {
    return Math.floor((Math.min(5, this.#nodes.length) - 1) / 2);
  }

  /** Waits without writes until the group is idle. */
  async #idle(): Promise<void> {
    this.#idleUntilMs = this.#world.now + 20_000;
    await this.#world.sleep(20_000);
  }

  /** Kills one process, usually that of the bootstrap node, and restarts it after a while. */
  async #restart(): Promise<void> {
    if (this.#nodes.length < 3) return;
    const index = this.#world.runtime.random() < 0.7 ? 0 : randomInt(this.#world.runtime, this.#nodes.length);
    this.#stop(index);
    await this.#world.sleep(8_000 * this.#world.runtime.random());
    await this.#start(index);
  }

  /** Restarts the bootstrap node, and sometimes a minority with it, where it cannot reach the others. */
  async #restartAlone(): Promise<void> {
    const { runtime } = this.#world;
    if (this.#nodes.length < 3) return;
    const others = this.#nodes.map((_, index) => index).slice(1);
    const alone = [0, ...sample(runtime, others, randomInt(runtime, this.#minority))];
    const cut = this.#world.faults.partition(...this.#sides(alone));
    for (const index of alone) this.#stop(index);
    await this.#world.sleep(1_000 * runtime.random());
    for (const index of alone) await this.#start(index);
    await this.#world.sleep(12_000 * runtime.random());
    cut.heal();
  }

  /** A minority loses its logs, and is restarted where it cannot reach the others. */
  async #loseDisks(): Promise<void> {
    const { runtime } = this.#world;
    const all = this.#nodes.map((_, index) => index);
    const lost = sample(runtime, all, this.#minority);
    if (lost.length === 0) return;
    for (const index of lost) this.#stop(index);
    const cut = this.#world.faults.partition(...this.#sides(lost));
    for (const index of lost) {
      this.#disks[index]?.clear();
      await this.#start(index);
    }
    await this.#world.sleep(12_000 * runtime.random());
    cut.heal();
  }

  /**
   * All processes end. A minority, usually with the bootstrap node, has lost its logs and starts first. Some of the nodes cannot reach the
   * others at first.
   */
  async #stopAll(): Promise<void> {
    const { runtime } = this.#world;
    if (!this.#plan.isDurable) return;
    const all = this.#nodes.map((_, index) => index);
    const order =
      runtime.random() < 0.7
        ? [0, ...sample(runtime, all.slice(1), all.length)]
        : sample(runtime, all, all.length);
    for (const index of all) this.#stop(index);
    const lost = order.slice(0, this.#minority);
    for (const index of lost) this.#disks[index]?.clear();
    const cut = this.#world.faults.partition(...this.#sides(all.filter(() => runtime.random() < 0.3)));
    for (const index of order) {
      await this.#start(index);
      await this.#world.sleep(10_000 * runtime.random());
    }
    cut.heal();
  }

  /** New nodes join while they are cut off from some of the others. */
  async #addNewcomers(): Promise<void> {
    const { runtime } = this.#world;
    if (this.#nodes.length > 5) return;
    const index = this.#addHost();
    const others = this.#nodes.map((_, other) => other).filter((other) => other !== index);
    const near = sample(runtime, others, randomInt(runtime, Math.ceil(others.length / 2)));
    const cut = this.#world.faults.partition(...this.#sides([index, ...near]));
    await this.#start(index);
    await this.#world.sleep(10_000 * runtime.random());
    cut.heal();
  }

  /** The bootstrap node is alone with a new one, which finds no member of the group. */
  async #cutOff(): Promise<void> {
    const { runtime } = this.#world;
    if (this.#nodes.length > 5) return;
    await Promise.all([...(this.#nodes[0]?.joined.values() ?? [])].map((group) => group.close()));
    const index = this.#addHost();
    const cut = this.#world.faults.partition(...this.#sides([0, index]));
    await this.#start(index);
    await this.#world.sleep(20_000 * runtime.random());
    cut.heal();
    this.#stop(0);
    await this.#start(0);
  }

  /** All nodes join another group at once. */
  async #foundAnother(): Promise<void> {
    const key = `group ${this.#keys.length + 1}`;
    this.#keys.push(key);
    this.#acknowledged.set(key, new Set());
    await Promise.all(this.#nodes.map((node) => this.#join(node as Node, key)));
  }

  #stop(index: number): void {
    this.#note(`kill n${index}`);
    this.#nodes[index]?.host.crash();
    this.#nodes[index] = undefined;
  }

  async #verify(key: string): Promise<void> {
    const acknowledged = this.#acknowledged.get(key) as Set<string>;
    for (const [index, node] of this.#nodes.entries()) {
      const answer = (node as Node).joined.get(key)?.query({ from: '', limit: 100_000 }, 'strong');
      const outcome = await Promise.race([answer, this.#world.sleep(20_000)]);
      if (outcome === undefined) throw new FoundingError('progress', `n${index} does not answer`);
      this.#compare(`n${index}`, acknowledged, outcome.result.entries);
    }
    if (this.#failure !== undefined) throw this.#failure;
  }
}
