import { randomInt, sample } from '@mosaik/primitives';
import type { Host } from '@mosaik/testing';
import { leaderOf, type Node } from '../cluster.ts';
import type { Nodes } from './nodes.ts';
import { FAULT_KINDS, type FaultKind } from './plan.ts';
import { recoverNodes } from './recovery.ts';

/** Causes the faults of the plan in a swarm. */
export class Faults {
  readonly #nodes: Nodes;
  /** Number of faults by kind. Faults without an effect do not count. */
  readonly done: Record<FaultKind, number> = Object.fromEntries(
    FAULT_KINDS.map((kind) => [kind, 0]),
  ) as Record<FaultKind, number>;
  /** Members that found their log damaged while they were running, and continued as new members. */
  discards = 0;
  /** Members that found out that their log was an earlier copy. */
  rollbacks = 0;

  constructor(nodes: Nodes) {
    this.#nodes = nodes;
  }

  async one(): Promise<void> {
    if (this.#nodes.plan.isDurable) this.#nodes.copy(this.#below(this.#nodes.size));
    const kind = this.#draw();
    if (await this.#do(kind)) this.done[kind]++;
    this.#nodes.look();
  }

  #draw(): FaultKind {
    const { weights } = this.#nodes.plan;
    const total = FAULT_KINDS.reduce((sum, kind) => sum + weights[kind], 0);
    let left = this.#random() * total;
    for (const kind of FAULT_KINDS) {
      left -= weights[kind];
      if (left < 0) return kind;
    }
    return 'heal';
  }

  async #do(kind: FaultKind): Promise<boolean> {
    switch (kind) {
      case 'blackout':
        return await this.#blackout();
      case 'cut':
        return this.#cut();
      case 'rotate':
        return this.#rotate();
      case 'reconnect':
        return this.#reconnect();
      case 'heal':
        return this.#heal();
      case 'crash':
        return await this.#crash();
      case 'stall':
        return this.#stall();
      case 'stallDisk':
        return this.#stallDisk();
      case 'damage':
        return await this.#damage();
      case 'rot':
        return await this.#rot();
      case 'rollback':
        return await this.#rollBack();
      case 'splitRollback':
        return await this.#splitRollBack();
      case 'leave':
        return await this.#leave();
      case 'update':
        return await this.#update();
      case 'join':
        return await this.#join();
      case 'transfer':
        return await this.#transfer();
      case 'failDisk':
        return await this.#failDisk();
      case 'recover':
        return await this.#recover();
    }
  }

  get #world() {
    return this.#nodes.world;
  }

  #random(): number {
    return this.#world.runtime.random();
  }

  #below(count: number): number {
    return randomInt(this.#world.runtime, count);
  }

  /**
   * Number of logs that may be lost at once. A lost log is a voter that does not return. The group survives the loss of a minority, once it has
   * replaced earlier losses.
   */
  #losable(): number {
    const { plan, voters } = this.#nodes;
    if (plan.isCareless) return 1;
    if (!this.#nodes.isWhole()) return 0;
    return Math.min(Math.floor((voters - 1) / 2), this.#beginners());
  }

  /**
   * Number of members that may be new at the same time. If they were enough to found a group, they could found another one while cut off together.
   */
  #beginners(): number {
    return Math.floor(this.#nodes.plan.count / 2) - this.#nodes.beginners;
  }

  /** Only disks survive it, with their synced data. */
  async #blackout(): Promise<boolean> {
    if (!this.#nodes.plan.isDurable) return false;
    this.#nodes.note('blackout');
    for (let index = 0; index < this.#nodes.size; index++)
      this.#nodes.take(index)?.host.crash({ mode: 'powerLoss' });
    await this.#world.sleep(this.#random() * 1_000);
    await this.#nodes.restartAll();
    return true;
  }

  #cut(): boolean {
    const { runtime, faults } = this.#world;
    const hosts = sample(runtime, this.#world.hosts, this.#world.hosts.length);
    const [a, b] = [hosts.slice(0, this.#below(hosts.length) + 1), hosts.slice(this.#below(hosts.length))];
    const kind = this.#below(4);
    this.#nodes.note(`fault ${kind}: ${a.map(({ name }) => name)} | ${b.map(({ name }) => name)}`);
    // Overlapping groups cause a partition that is not transitive.
    if (kind === 0) faults.partition(a, b);
    else if (kind === 1)
      faults.oneWay(
        a,
        hosts.filter((host) => !a.includes(host)),
      );
    else if (kind === 2) faults.isolate(hosts[0] as Host);
    else faults.delaySome({ share: 0.2, byMs: 300 });
    return true;
  }

  /** Cuts one node off, and reconnects the previous one. */
  #rotate(): boolean {
    const host = this.#world.hosts[this.#below(this.#world.hosts.length)] as Host;
    this.#nodes.note(`only ${host.name} is cut off`);
    this.#world.faults.clear();
    this.#world.faults.isolate(host);
    return true;
  }

  /** Connections break and are restored from now on, so pending messages are sent twice. */
  #reconnect(): boolean {
    const perMinute = 1 + 30 * this.#random();
    this.#nodes.note(`connections are lost ${perMinute.toFixed(1)} times a minute`);
    this.#world.faults.loseConnections({ perMinute });
    return true;
  }

  #heal(): boolean {
    this.#world.faults.clear();
    return true;
  }

  async #crash(): Promise<boolean> {
    const index = this.#below(this.#nodes.size);
    if (this.#nodes.get(index) === undefined) {
      await this.#nodes.restart(index);
      return true;
    }
    // Data in memory is lost with its process.
    if (!this.#nodes.plan.isDurable && this.#losable() < 1) return false;
    const mode = this.#random() < 0.5 ? 'kill' : 'powerLoss';
    this.#nodes.note(`${mode} n${index}`);
    this.#nodes.take(index)?.host.crash({ mode });
    if (this.#random() < 0.5) {
      await this.#world.sleep(this.#random() * 4_000);
      await this.#nodes.restart(index);
    }
    return true;
  }

  #stall(): boolean {
    const { live } = this.#nodes;
    const node = live[this.#below(live.length)];
    if (node === undefined) return false;
    const durationMs = this.#random() * 6_000;
    this.#nodes.note(`stall ${node.host.name} for ${durationMs.toFixed(0)}`);
    node.host.stall(durationMs);
    return true;
  }

  #stallDisk(): boolean {
    const index = this.#below(this.#nodes.size);
    const share = this.#random();
    // A quarter of the stalls last so long that the member reports them, and the group rests without its acknowledgements.
    const durationMs = share * (share < 0.75 ? 4_000 : 12_000);
    this.#nodes.note(`the disk of n${index} stalls for ${durationMs.toFixed(0)}`);
    this.#nodes.disk(index)?.stall(durationMs);
    return true;
  }

  /** Writes or syncs fail for a while. The member stops, and is started again. */
  async #failDisk(): Promise<boolean> {
    const index = this.#below(this.#nodes.size);
    const disk = this.#nodes.disk(index);
    const node = this.#nodes.plan.isDurable ? this.#nodes.take(index) : undefined;
    if (disk === undefined || node === undefined) return false;
    const isFull = this.#random() < 0.5;
    this.#nodes.note(`the disk of n${index} ${isFull ? 'is full' : 'fails'}`);
    const failing = disk.failSyncs();
    if (isFull) disk.limit(0);
    await this.#world.sleep(this.#random() * 2_000);
    failing[Symbol.dispose]();
    disk.limit(undefined);
    await this.#world.sleep(this.#random() * 200);
    node.host.crash({ mode: this.#random() < 0.5 ? 'kill' : 'powerLoss' });
    await this.#nodes.restart(index);
    return true;
  }

  async #recover(): Promise<boolean> {
    if (!this.#nodes.plan.isDurable || !this.#nodes.isWhole()) return false;
    await recoverNodes(this.#nodes);
    return true;
  }

  /** Damages as many logs as allowed at once. Damage is found reliably only after a kill: see `simulated`. */
  async #damage(): Promise<boolean> {
    const { plan, size } = this.#nodes;
    const losable = this.#losable();
    if (!plan.isDurable || losable < 1) return false;
    const count = 1 + this.#below(losable);
    const { runtime } = this.#world;
    const damaged = sample(runtime, [...Array(size).keys()], count);
    for (const index of damaged) {
      this.#nodes.take(index)?.host.crash({ mode: 'kill' });
      const where = this.#nodes.disk(index)?.damage();
      this.#nodes.note(`kill n${index}, and damage ${where?.file} at ${where?.offset}`);
    }
    for (const index of damaged) {
      await this.#world.sleep(this.#random() * 500);
      await this.#nodes.restart(index);
    }
    return true;
  }

  /** Damages a log in use, while another one is lost, whose node then requests all entries. */
  async #rot(): Promise<boolean> {
    const { plan, size } = this.#nodes;
    if (!plan.isDurable || this.#losable() < 2) return false;
    const [index = 0, other = 0] = sample(this.#world.runtime, [...Array(size).keys()], 2);
    this.#nodes.note(`damage the log of n${index}, kill n${other}, and damage its mark`);
    const { group } = this.#nodes.get(index) as Node;
    const before = group.stats.damagedLog;
    for (let places = 0; places < 50; places++) this.#nodes.disk(index)?.damage({ file: 'log' });
    this.#nodes.take(other)?.host.crash({ mode: 'kill' });
    this.#nodes.disk(other)?.damage({ file: 'log-mark' });
    await this.#nodes.restart(other);
    await this.#world.sleep(1_500);
    if (group.stats.damagedLog !== before && group.why().code !== 'failed') {
      this.discards++;
      this.#nodes.note(`n${index} has found it, and is another member`);
      return true;
    }
    // It must be removed, because other logs may be damaged next.
    this.#nodes.take(index)?.host.crash({ mode: 'kill' });
    this.#nodes.disk(index)?.damage({ file: 'log-mark' });
    await this.#nodes.restart(index);
    return true;
  }

  /** Replaces all files of a node by an earlier copy. */
  async #rollBack(): Promise<boolean> {
    const [index] = sample(this.#world.runtime, this.#nodes.copied, 1);
    if (index === undefined || this.#losable() < 1) return false;
    const { lastIndex, term } = (this.#nodes.get(index) as Node).group.stats.log;
    this.#nodes.note(`kill n${index}, at ${lastIndex} in term ${term}, and restore an older disk`);
    this.#nodes.take(index)?.host.crash({ mode: 'kill' });
    this.#nodes.rollBack(index);
    await this.#nodes.restart(index);
    await this.#world.sleep(1_000);
    if (this.#nodes.get(index)?.group.stats.damagedLog !== undefined) this.rollbacks++;
    return true;
  }

  /**
   * Restores an earlier copy of a member's files while the member can reach only one that lacks the latest entries. In a group of three,
   * they are a majority that would elect a leader without these entries.
   */
  async #splitRollBack(): Promise<boolean> {
    const { runtime, faults } = this.#world;
    faults.clear();
    await this.#nodes.untilWhole(20_000);
    const [restored = 0, lagging = 0, ...others] = sample(runtime, [...Array(this.#nodes.size).keys()], 3);
    this.#nodes.copy(restored);
    // The leader reports to all members which entries the restored member acknowledged after the copy was made.
    await this.#world.sleep(1_500);
    const hostOf = (index: number): Host => this.#world.hosts[index] as Host;
    this.#nodes.note(`n${lagging} lags behind, then n${restored} is restored, and reaches only n${lagging}`);
    const isolation = faults.isolate(hostOf(lagging));
    await this.#world.sleep(2_000);
    this.#nodes.take(restored)?.host.crash({ mode: 'kill' });
    this.#nodes.rollBack(restored);
    faults.partition([restored, lagging].map(hostOf), others.map(hostOf));
    isolation.heal();
    await this.#nodes.restart(restored);
    await this.#world.sleep(5_000);
    faults.clear();
    return true;
  }

  /** Closes a node, and starts it again. */
  async #leave(): Promise<boolean> {
    const { live, plan, size } = this.#nodes;
    if (live.length < 3 || (!plan.isDurable && this.#losable() < 1)) return false;
    const index = this.#below(size);
    if (this.#nodes.get(index) === undefined) return false;
    this.#nodes.note(`leave n${index}`);
    const node = this.#nodes.take(index) as Node;
    await Promise.race([node.close(), this.#world.sleep(10_000)]);
    this.#nodes.note(`left n${index}`);
    node.host.crash();
    await this.#world.sleep(this.#random() * 2_000);
    await this.#nodes.restart(index);
    return true;
  }

  /** While one member is restarted, another one loses its disk. The first one returns, and the group has to go on without the second. */
  async #update(): Promise<boolean> {
    const { plan, size } = this.#nodes;
    if (!plan.isDurable || this.#losable() < 1) return false;
    const [updated = 0, lost = 0] = sample(this.#world.runtime, [...Array(size).keys()], 2);
    this.#nodes.note(`restart n${updated}, and lose the disk of n${lost}`);
    const node = this.#nodes.take(updated) as Node;
    await Promise.race([node.close(), this.#world.sleep(10_000)]);
    node.host.crash();
    await this.#world.sleep(this.#random() * 6_000);
    this.#nodes.take(lost)?.host.crash({ mode: 'powerLoss' });
    this.#nodes.replaceDisk(lost);
    await this.#world.sleep(this.#random() * 6_000);
    await this.#nodes.restart(updated);
    const { faults } = this.#world;
    faults.clear();
    const rest = this.#nodes.live;
    await this.#nodes.until(() => leaderOf(rest) !== undefined, {
      withinMs: 10_000,
      what: 'the group goes on without a member that has lost its disk',
    });
    await this.#nodes.restart(lost);
    return true;
  }

  /** Starts a node that was not there from the beginning, at any time. */
  async #join(): Promise<boolean> {
    const { plan, size } = this.#nodes;
    if (size >= plan.count + plan.newcomers || this.#beginners() < 1) return false;
    this.#nodes.note(`join n${size}`);
    await this.#nodes.add();
    return true;
  }

  async #transfer(): Promise<boolean> {
    const leader = leaderOf(this.#nodes.live);
    if (leader === undefined) return false;
    this.#nodes.note(`transfer from ${leader.host.name}`);
    const limit = new AbortController();
    const moving = leader.group.transferLeadership(undefined, { signal: limit.signal }).catch(() => {});
    await Promise.race([moving, this.#world.sleep(2_000)]);
    limit.abort();
    return true;
  }
}
