import { map, type Space, space } from '@mosaik/collections';
import { type Runtime, randomInt } from '@mosaik/primitives';
import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk, type Disk, type Host, type World } from '@mosaik/testing';
import { expect } from 'vitest';
import { type ActiveJob, type JobContext, queue } from '../../src/index.ts';
import { inWorld, startNode } from '../support/cluster.ts';

const NODES = 3;
const Work = space('work', {
  jobs: queue<number, string>('jobs', {
    attempts: 1_000,
    maxStalls: 1_000,
    backoff: { baseMs: 100, maxMs: 1_000 },
  }),
  /** How often the effect of each job was applied. */
  effects: map<number>('effects'),
});
type Handle = Space<(typeof Work)['parts']>;

interface Member {
  readonly host: Host;
  readonly disk: Disk;
  /** Undefined while the node is down or opens the space. */
  handle: Handle | undefined;
}

export interface SwarmResult {
  readonly jobs: number;
  readonly attempts: number;
}

/**
 * Workers on all nodes process jobs while nodes crash, pause, get wrong clocks and are disconnected. Each acknowledged job must be completed, no
 * two attempts of a job may have valid leases, and the effect that a handler records with the completion must be applied exactly once.
 */
export async function runSwarm(seed: number): Promise<SwarmResult> {
  let result: SwarmResult | undefined;
  await inWorld({ seed }, async (world) => {
    result = await new Swarm(world).run();
  });
  return result as SwarmResult;
}

class Swarm {
  readonly #world: World;
  readonly #members: Member[] = [];
  readonly #isDurable: boolean;
  /** Jobs whose addition was acknowledged. */
  readonly #added = new Set<string>();
  /** The largest token of each job that was started. */
  readonly #tokens = new Map<string, number>();
  #attempts = 0;
  #isOver = false;

  constructor(world: World) {
    this.#world = world;
    this.#isDurable = world.runtime.random() < 0.6;
  }

  get #runtime(): Runtime {
    return this.#world.runtime;
  }

  async run(): Promise<SwarmResult> {
    await this.#start();
    const producer = this.#produce();
    const faults = 3 + randomInt(this.#runtime, 6);
    for (let fault = 0; fault < faults; fault++) {
      await this.#world.sleep(4_000 * this.#runtime.random());
      await this.#disturb();
    }
    this.#world.faults.clear();
    // A few faults can be over before any job was acknowledged.
    await this.#world.until(() => this.#added.size > 3, { withinMs: 120_000 });
    this.#isOver = true;
    await producer;
    await this.#world.until(() => this.#isWhole(), { withinMs: 120_000 });
    await this.#check();
    return { jobs: this.#added.size, attempts: this.#attempts };
  }

  async #start(): Promise<void> {
    const { runtime } = this.#world;
    for (let index = 0; index < NODES; index++) {
      const clock = { skewMs: 20_000 * (runtime.random() - 0.5), driftPpm: 400 * (runtime.random() - 0.5) };
      const host = this.#world.host(`n${index}`, clock);
      this.#members.push({ host, disk: createDisk(host, { runtime }), handle: undefined });
    }
    await Promise.all(this.#members.map((member) => this.#open(member)));
    await this.#world.until(() => this.#isWhole(), { withinMs: 60_000 });
  }

  async #open(member: Member): Promise<void> {
    const { host, disk } = member;
    const life = host.incarnation;
    const { collections } = await startNode(this.#world, host.name);
    const handle = await collections.open(Work, {
      storage: this.#isDurable ? simulated(disk) : undefined,
      consensus: { compareStateEvery: 16, snapshotEvery: 40, retainEntries: 10, retainBytes: 1 },
    });
    if (host.incarnation !== life) return;
    member.handle = handle;
    const concurrency = 1 + randomInt(this.#runtime, 4);
    handle.jobs.work((job, context) => this.#process(member, job, context), { concurrency, leaseMs: 3_000 });
  }

  async #process({ host, handle }: Member, job: ActiveJob<number>, context: JobContext): Promise<string> {
    const life = host.incarnation;
    this.#attempts++;
    expect(job.token, 'tokens grow').toBeGreaterThan(this.#tokens.get(job.id) ?? 0);
    this.#tokens.set(job.id, job.token);
    const steps = randomInt(this.#runtime, 4);
    for (let step = 0; step < steps; step++) {
      await this.#sleep(host, 3_000 * this.#runtime.random() ** 2);
      if (host.incarnation !== life || context.signal.aborted) throw new Error('the attempt has ended');
      context.requireLease();
      expect(this.#tokens.get(job.id), 'attempts with a valid lease').toBe(job.token);
    }
    if (this.#runtime.random() < 0.1) throw new Error('a failure');
    await handle?.transact((tx) => {
      tx.effects.set(job.id, (tx.effects.get(job.id) ?? 0) + 1);
      tx.jobs.complete(job, 'done');
    });
    return 'done';
  }

  /** Time passes for a program as its host runs it, so not during a pause. */
  #sleep(host: Host, delayMs: number): Promise<void> {
    return new Promise((resolve) => host.runtime.setTimer(delayMs, resolve));
  }

  async #produce(): Promise<void> {
    const { runtime } = this.#world;
    for (let data = 0; !this.#isOver; data++) {
      await this.#world.sleep(800 * runtime.random());
      const open = this.#members.filter(({ handle }) => handle !== undefined);
      const member = open[randomInt(runtime, Math.max(1, open.length))];
      const id = `job ${data}`;
      const key = runtime.random() < 0.3 ? `key ${randomInt(runtime, 3)}` : undefined;
      const options = { id, key, priority: randomInt(runtime, 3), delayMs: randomInt(runtime, 2) * 1_000 };
      void member?.handle?.jobs.add(data, options).then(
        () => this.#added.add(id),
        () => {},
      );
    }
  }

  async #disturb(): Promise<void> {
    const { faults, hosts } = this.#world;
    const { runtime } = this.#world;
    const host = hosts[randomInt(runtime, hosts.length)]!;
    const draw = runtime.random();
    if (draw < 0.35) await this.#crash();
    else if (draw < 0.6) host.stall(12_000 * runtime.random());
    else if (draw < 0.75) host.setClock(120_000 * (runtime.random() - 0.5));
    else {
      faults.clear();
      faults.isolate(host);
    }
  }

  /** Kills a node, and restarts it some time later. With its log in memory, only while all others have it. */
  async #crash(): Promise<void> {
    const { runtime } = this.#world;
    if (!this.#isDurable && !this.#isWhole()) return;
    const member = this.#members[randomInt(runtime, NODES)]!;
    member.handle = undefined;
    member.host.crash({ mode: runtime.random() < 0.5 ? 'kill' : 'powerLoss' });
    await this.#world.sleep(2_000 * runtime.random());
    member.host.restart();
    void this.#open(member);
  }

  #isWhole(): boolean {
    return this.#members.every(({ handle }) => {
      const { voters, member, leader } = handle?.jobs.stats.group ?? {};
      return (
        leader !== undefined && member !== undefined && voters?.length === NODES && voters.includes(member)
      );
    });
  }

  async #check(): Promise<void> {
    const { jobs, effects } = this.#members[0]!.handle!;
    // The node may still be suspended, and its state outdated.
    await jobs.fresh();
    const isDone = (): boolean => jobs.counts.waiting + jobs.counts.delayed + jobs.counts.active === 0;
    await this.#world.until(isDone, { withinMs: 600_000 });
    for (const id of this.#added)
      expect(jobs.get(id), `${id} was acknowledged`).toMatchObject({ state: 'completed' });
    for (const { id } of jobs.jobs()) expect(effects.get(id), `effects of ${id}`).toBe(1);
    for (const { handle } of this.#members) expect(handle!.jobs.stats.group.divergence).toBeUndefined();
  }
}
