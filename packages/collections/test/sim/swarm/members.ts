import { type Runtime, randomInt } from '@mosaik/primitives';
import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk, type Disk, type Host, type World } from '@mosaik/testing';
import { expect } from 'vitest';
import { type Node, startNode } from '../../support/cluster.ts';
import type { AnySubject } from './subject.ts';

const COUNT = 3;

interface Member {
  readonly host: Host;
  readonly disk: Disk;
  node: Node | undefined;
  /** Undefined while it is down, or opening. */
  // biome-ignore lint/suspicious/noExplicitAny: see AnySubject
  handle: any;
  /** What the changes since the member opened the collection add up to. */
  copy: readonly unknown[];
}

/** The nodes of a swarm, each with the same collection. */
export class Members {
  readonly #world: World;
  readonly #subject: Pick<AnySubject, 'definition' | 'contents' | 'replay'>;
  readonly #run: ((handle: Member['handle'], runtime: Runtime) => Promise<void>) | undefined;
  readonly #isDurable: boolean;
  readonly #members: Member[] = [];

  /** @param run runs in each process once it has opened the collection, until the collection is closed. */
  constructor(
    world: World,
    subject: Pick<AnySubject, 'definition' | 'contents' | 'replay'>,
    run?: (handle: Member['handle'], runtime: Runtime) => Promise<void>,
  ) {
    this.#run = run;
    this.#world = world;
    this.#subject = subject;
    this.#isDurable = world.runtime.random() < 0.6;
  }

  async start(): Promise<void> {
    const { runtime } = this.#world;
    for (let index = 0; index < COUNT; index++) {
      const clock = { skewMs: 4_000 * (runtime.random() - 0.5), driftPpm: 400 * (runtime.random() - 0.5) };
      const host = this.#world.host(`n${index}`, clock);
      const disk = createDisk(host, { runtime });
      this.#members.push({ host, disk, node: undefined, handle: undefined, copy: [] });
    }
    await Promise.all(this.#members.map((member) => this.#open(member)));
    await this.untilWhole();
  }

  /** The collection on a random node that is up. */
  any(): Member['handle'] {
    const open = this.#members.filter(({ handle }) => handle !== undefined);
    return open[randomInt(this.#world.runtime, Math.max(1, open.length))]?.handle;
  }

  /** The two followers, in the order in which {@link Members.checkEqual} reads them. */
  followers(): readonly [Member, Member] {
    return this.#members.filter(({ handle }) => handle.stats.group.role !== 'leader') as [Member, Member];
  }

  /** Kills a node, and restarts it some time later. With its log in memory, only while all others have it. */
  async crash({ isLeader }: { readonly isLeader: boolean }): Promise<void> {
    const { runtime } = this.#world;
    if (!this.#isDurable && !this.#isWhole()) return;
    const leader = this.#members.find(({ handle }) => handle?.stats.group.role === 'leader');
    const member = (isLeader ? leader : undefined) ?? this.#members[randomInt(runtime, COUNT)]!;
    member.handle = undefined;
    member.host.crash({ mode: runtime.random() < 0.5 ? 'kill' : 'powerLoss' });
    await this.#world.sleep(2_000 * runtime.random());
    member.host.restart();
    void this.#open(member);
  }

  #isWhole(): boolean {
    return this.#members.every(({ handle }) => {
      const { voters, member, leader } = handle?.stats.group ?? {};
      return leader !== undefined && voters.length === COUNT && voters.includes(member);
    });
  }

  async untilWhole(): Promise<void> {
    await this.#world.until(() => this.#isWhole(), { withinMs: 60_000 });
  }

  async checkEqual(): Promise<void> {
    // A write whose client has given up may still be applied, even between the reads of two members.
    const isSettled = () => this.#members.every(({ handle }) => handle.stats.group.pendingCommands === 0);
    await this.#world.until(isSettled, { withinMs: 60_000 });
    for (const { handle } of this.#members) await handle.fresh();
    const [first, ...others] = this.#members.map(({ handle }) => this.#subject.contents(handle));
    for (const other of others) expect(other).toEqual(first);
    await this.#world.until(() => this.#members.every(({ copy }) => isSame(copy, first)), {
      withinMs: 1_000,
    });
    for (const { handle } of this.#members) expect(handle.stats.group.divergence).toBeUndefined();
  }

  async close(): Promise<void> {
    await Promise.all(this.#members.map(({ node }) => node?.collections.close()));
  }

  async #open(member: Member): Promise<void> {
    const { host, disk } = member;
    const life = host.incarnation;
    const node = await startNode(this.#world, host.name);
    const handle = await node.collections.open(this.#subject.definition, {
      storage: this.#isDurable ? simulated(disk) : undefined,
      consensus: { compareStateEvery: 16, snapshotEvery: 40, retainEntries: 10, retainBytes: 1 },
    });
    if (host.incarnation !== life) return;
    Object.assign(member, { node, handle, copy: this.#subject.contents(handle) });
    void this.#follow(member, handle.changes());
    void this.#run?.(handle, node.transport.runtime);
  }

  async #follow(member: Member, changes: AsyncIterable<{ readonly type: string }>): Promise<void> {
    const life = member.host.incarnation;
    for await (const change of changes) {
      if (member.host.incarnation !== life) return;
      // The differences follow.
      if (change.type === 'reset') continue;
      expect(['reverted', 'invalid']).not.toContain(change.type);
      member.copy = this.#subject.replay(member.copy, change);
    }
  }
}

function isSame(a: unknown, b: unknown): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}
