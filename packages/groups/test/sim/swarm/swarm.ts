import { randomInt, sample } from '@mosaik/primitives';
import { Violation } from '@mosaik/raft/sim';
import type { Host, World } from '@mosaik/testing';
import { inWorld } from '../../support/world.ts';
import { leaderOf, type Node, type Values } from '../cluster.ts';
import { Clients } from './clients.ts';
import { Faults } from './faults.ts';
import { Nodes } from './nodes.ts';
import { type FaultKind, type Mutant, type Plan, planOf } from './plan.ts';

/** Statistics of a run. */
export interface SwarmResult {
  readonly operations: number;
  readonly answered: number;
  /** Number of answers to operations that had been aborted. */
  readonly answeredLate: number;
  readonly pulledSnapshots: number;
  readonly pulledEntries: number;
  readonly leaderChanges: number;
  /** Number of idle members when a fault happened. */
  readonly rests: number;
  readonly faults: Readonly<Record<FaultKind, number>>;
  /** Members that found their log damaged while they were running, and continued as new members. */
  readonly discards: number;
  /** Members that found out that their log was an earlier copy, and continued as new members. */
  readonly rollbacks: number;
  /** Hash of all events. The same seed gives the same hash. */
  readonly trace: string;
}

/**
 * Runs a cluster of whole nodes under faults, all of which follow from the seed. Clients use random members, while hosts are cut off, killed, lose
 * power, stall and return, and others join. Then all faults are healed, and the group has to work again with equal states. The actions of cores and
 * machines are checked against the guarantees at once.
 *
 * @throws {Error} caused by a {@link Violation} if a guarantee was violated.
 */
export async function runSwarm(seed: number, mutant: Mutant = {}): Promise<SwarmResult> {
  let result: SwarmResult | undefined;
  await inWorld(
    { seed: `swarm ${seed}`, network: { linkStallMs: () => mutant.linkStallMs ?? 0 } },
    async (world) => {
      const plan = { ...planOf(world.runtime), ...mutant.plan };
      const swarm = new Swarm(world, plan, mutant);
      try {
        result = await swarm.run();
      } catch (error) {
        throw new Error(`${(error as Error).message}\n${JSON.stringify(plan)}\n${swarm.describe()}`, {
          cause: error,
        });
      }
    },
  );
  return result as SwarmResult;
}

class Swarm {
  readonly #world: World;
  readonly #plan: Plan;
  readonly #nodes: Nodes;
  readonly #clients: Clients;
  readonly #faults: Faults;
  #rests = 0;

  constructor(world: World, plan: Plan, mutant: Mutant) {
    this.#world = world;
    this.#plan = plan;
    this.#nodes = new Nodes(world, plan, mutant);
    this.#clients = new Clients(this.#nodes);
    this.#faults = new Faults(this.#nodes);
  }

  describe(): string {
    return this.#nodes.describe();
  }

  /** Ends the run at the first violation, because later events could not be interpreted. */
  async run(): Promise<SwarmResult> {
    return await Promise.race([this.#run(), this.#nodes.watch.violated]);
  }

  async #run(): Promise<SwarmResult> {
    for (let index = 0; index < this.#plan.count; index++) await this.#nodes.add();
    await this.#nodes.untilWhole(20_000);
    this.#clients.start(this.#plan.clients);
    await this.#disturb();
    this.#nodes.note('healed');
    this.#world.faults.clear();
    await this.#nodes.restartAll();
    await this.#nodes.untilWhole(60_000);
    await this.#world.sleep(500);
    await this.#clients.stop();
    await this.#checkEnd();
    await this.#checkRest();
    await this.#checkPartialPartition();
    this.#clients.check();
    return await this.#close();
  }

  async #close(): Promise<SwarmResult> {
    const { live, leaderChanges } = this.#nodes;
    const { operations, answered, answeredLate } = this.#clients;
    const pulledSnapshots = sum(live.map(({ group }) => group.stats.snapshotsFetched));
    const pulledEntries = sum(live.map(({ group }) => group.stats.entriesFetched));
    await this.#checkMixedShutdown();
    await Promise.all(this.#nodes.live.map((node) => node.close()));
    return {
      operations,
      answered,
      answeredLate,
      pulledSnapshots,
      pulledEntries,
      leaderChanges,
      rests: this.#rests,
      faults: this.#faults.done,
      discards: this.#faults.discards,
      rollbacks: this.#faults.rollbacks,
      trace: this.#world.trace.hash(),
    };
  }

  async #disturb(): Promise<void> {
    const { runtime } = this.#world;
    for (let fault = 0; fault < this.#plan.faults; fault++) {
      await this.#world.sleep(this.#plan.pauseMs * (0.1 + runtime.random()));
      const isHushed = runtime.random() < this.#plan.hushes;
      if (isHushed) await this.#hush();
      await this.#faults.one();
      if (isHushed) await this.#world.sleep(runtime.random() * 4_000);
      this.#clients.areHushed = false;
    }
    await this.#world.sleep(runtime.random() * 3_000);
  }

  /** Pauses the clients, so that the next fault finds an idle group, or one that is about to become idle. */
  async #hush(): Promise<void> {
    this.#clients.areHushed = true;
    await this.#world.sleep(this.#world.runtime.random() * 5_000);
    const resting = this.#nodes.live.filter(({ group }) => group.stats.isResting).length;
    this.#rests += resting;
    this.#nodes.note(`hushed, ${resting} rest`);
  }

  async #checkEnd(): Promise<void> {
    const { live } = this.#nodes;
    // After a recovery, members return with logs of the former epoch.
    for (const { group, host } of live)
      if (group.reverted().some(({ commands }) => commands.some(({ wasCommitted }) => wasCommitted)))
        throw new Violation('soundness', `${host.name} was reverted`);
    for (const { group } of live) await group.execute({ put: 'end', value: this.#clients.nextValue() });
    const last = Math.max(...live.map(({ group }) => group.stats.log.applied));
    await this.#nodes.until(() => live.every(({ group }) => group.stats.log.applied >= last), {
      withinMs: 5_000,
      what: 'all have applied the last command',
    });
    await this.#nodes.until(() => live.every(({ group }) => group.why().code === 'ok'), {
      withinMs: 5_000,
      what: 'all are well',
    });
    this.#nodes.look();
    const states = await Promise.all(
      live.map(async ({ group }) => JSON.stringify((await group.query({ from: '' }, 'weak')).result)),
    );
    if (new Set(states).size !== 1) throw new Violation('equal states', `\n${states.join('\n')}`);
  }

  /** A member is restarted, or cut off for a moment, while no client writes, so no later entry shows it what it missed. */
  async #checkIdleRecovery(): Promise<void> {
    const { runtime, faults, hosts } = this.#world;
    const index = randomInt(runtime, this.#nodes.size);
    if (this.#plan.isDurable) {
      this.#nodes.note(`kill n${index} while the group is idle`);
      this.#nodes.take(index)?.host.crash({ mode: runtime.random() < 0.5 ? 'kill' : 'powerLoss' });
      await this.#nodes.restart(index);
    } else {
      this.#nodes.note(`n${index} is cut off while the group is idle`);
      const cut = faults.isolate(hosts[index] as Host);
      await this.#world.sleep(runtime.random() * 1_500);
      cut.heal();
    }
    let waiting = this.#nodes.size;
    for (const { group } of this.#nodes.live)
      void group.query({ from: '' }, 'strong').then(
        () => waiting--,
        () => {},
      );
    await this.#nodes.until(() => waiting === 0 && this.#nodes.live.every(({ group }) => isWell(group)), {
      withinMs: 10_000,
      what: 'an idle group answers at every member',
    });
    await this.#nodes.until(() => this.#nodes.live.every(({ group }) => group.stats.isResting), {
      withinMs: 20_000,
      what: 'the group rests again',
    });
  }

  /** Pauses the clients permanently. The idle group still has to notice the loss of its leader. */
  async #checkRest(): Promise<void> {
    await this.#nodes.until(() => this.#nodes.live.every(({ group }) => group.stats.isResting), {
      withinMs: 10_000,
      what: 'the group rests',
    });
    await this.#checkIdleRecovery();
    // After a fault, discovery waits up to four times as long for answers. Only answers end this, so a node without peers is exempt.
    const isHealthy = ({ discovery }: Node): boolean =>
      discovery.stats.health === 0 || discovery.catalog.size === 0;
    await this.#nodes.until(() => this.#nodes.live.every(isHealthy), {
      withinMs: 30_000,
      what: 'discovery is healthy',
    });
    await this.#nodes.until(() => this.#nodes.live.every(({ group }) => group.stats.isResting), {
      withinMs: 10_000,
      what: 'the group rests',
    });
    const leader = leaderOf(this.#nodes.live) as Node;
    const others = this.#nodes.live.filter((node) => node !== leader);
    if (others.length === 0 || this.#nodes.voters < 2) return;
    this.#nodes.note(`${leader.host.name} is cut off`);
    const cut = this.#world.faults.isolate(leader.host);
    await this.#nodes.until(() => leader.group.stats.role !== 'leader', {
      // Discovery suspects a peer within three seconds, and then an election timeout passes. This is earlier than the end of the bond.
      withinMs: 4_200,
      what: 'a leader that is cut off steps down',
    });
    if (this.#nodes.voters > 2)
      await this.#nodes.until(() => leaderOf(others) !== undefined, {
        withinMs: 10_000,
        what: 'the others have another leader',
      });
    cut.heal();
    await this.#nodes.untilWhole(20_000);
  }

  /** Members in memory join a small group on disk, and all close at once. The members on disk have to continue without them. */
  async #checkMixedShutdown(): Promise<void> {
    const { size } = this.#nodes;
    if (!this.#plan.isDurable || size > 2) return;
    for (let left = randomInt(this.#world.runtime, 3 - size); left >= 0; left--)
      await this.#nodes.add({ isInMemory: true });
    await this.#nodes.untilWhole(20_000);
    const value = this.#clients.nextValue();
    await this.#nodes.live.at(-1)?.group.execute({ put: 'end', value });
    this.#nodes.note('all close');
    const closing = this.#nodes.live.map((_, index) => this.#nodes.take(index) as Node);
    await Promise.all(closing.map((node) => node.close()));
    for (const { host } of closing) host.crash();
    for (let index = 0; index < size; index++) await this.#nodes.restart(index);
    await this.#nodes.until(() => this.#nodes.live.every(({ group }) => isWell(group)), {
      withinMs: 20_000,
      everyMs: 100,
      what: 'the members on disk continue without those in memory',
    });
    const { result } = await (this.#nodes.get(0) as Node).group.query({ get: 'end' }, 'strong');
    if (result.entries[0]?.value !== value) throw new Violation('soundness', 'the last command is lost');
  }

  /** A member that is cut off only from its leader has to write and read, if a third member can lead. */
  async #checkPartialPartition(): Promise<void> {
    const { live } = this.#nodes;
    const leader = leaderOf(live) as Node;
    const others = live.filter((node) => node !== leader);
    const [member] = sample(this.#world.runtime, others, 1);
    const canLead = (node: Node): boolean =>
      node.group.stats.role === 'voter' && this.#plan.preferences[live.indexOf(node)] === 'normal';
    if (member === undefined || !others.some((node) => node !== member && canLead(node))) return;
    this.#nodes.note(`${member.host.name} is cut off from ${leader.host.name}`);
    const cut = this.#world.faults.partition([leader.host], [member.host]);
    let isAnswered = false;
    void member.group
      .execute({ put: 'end', value: this.#clients.nextValue() })
      .then(() => member.group.query({ from: '' }, 'strong'))
      .then(
        () => {
          isAnswered = true;
        },
        () => {},
      );
    await this.#nodes.until(() => isAnswered, {
      withinMs: 20_000,
      everyMs: 100,
      what: 'a member that is cut off only from its leader writes and reads',
    });
    cut.heal();
  }
}

function isWell(group: Values): boolean {
  return group.why().code === 'ok' && group.when().caughtUp().isMet;
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
