/** @module-tag slow */

import type { Message } from '@mosaik/raft';
import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk, type World } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { openLog } from '../../src/member/incarnation/log-recovery.ts';
import { inWorld } from '../support/world.ts';
import { isFormed, leaderOf, type Node, type NodeOptions, startCluster, startNode } from './cluster.ts';

const OBSERVERS = 16;
const OBSERVER: NodeOptions = { bootstrap: ['sim://n0'], consensus: { mayVote: false } };

/** Starts three voters and observers, and waits until they rest. */
async function observedGroup(world: World, count: number, consensus: NodeOptions['consensus'] = {}) {
  const sent: Message[] = [];
  const watchCore: NodeOptions['watchCore'] = (raft) => {
    const { takeOutput } = raft;
    raft.takeOutput = (options) => {
      const output = takeOutput(options);
      sent.push(...output.messages);
      return output;
    };
    return raft;
  };
  const voters = await startCluster(world, 3, { consensus: { ...consensus, founders: 3 }, watchCore });
  const observers: Node[] = [];
  for (let index = 0; index < count; index++) observers.push(await startNode(world, `o${index}`, OBSERVER));
  const all = [...voters, ...observers];
  const untilResting = () =>
    world.until(() => isFormed(all, 3) && all.every(({ group }) => group.stats.isResting), {
      withinMs: 10_000,
    });
  await untilResting();
  const leader = leaderOf(all) as Node;
  await leader.group.execute({ put: 'first', value: 0 });
  await untilResting();
  sent.length = 0;
  const countOf = (type: Message['type'], { group }: Node): number =>
    sent.filter((message) => message.type === type && message.to === group.stats.member).length;
  return { leader, voters, observers, last: observers.at(-1) as Node, countOf, untilResting };
}

type GroupTest = (world: World, group: Awaited<ReturnType<typeof observedGroup>>) => Promise<void>;

function withObservers(count: number, test: GroupTest) {
  return inWorld({ seed: 1, network: { latencyMs: 0.2, jitterMs: 0 } }, async (world) =>
    test(world, await observedGroup(world, count)),
  );
}

const inLargeGroup = (test: GroupTest) => withObservers(OBSERVERS, test);

function haveApplied(nodes: readonly Node[], { group: leader }: Node): boolean {
  return nodes.every(({ group }) => group.stats.log.applied === leader.stats.log.applied);
}

it('an observer of a large group connects to few other observers, and follows a new leader', () =>
  inLargeGroup(async (_, { leader, voters, last }) => {
    expect(last.group.stats.bonds).toBeLessThan(3 + OBSERVERS / 2);
    expect(last.group.why().code).toBe('ok');
    for (const { group } of voters) expect(group.stats.bonds).toBe(2 + OBSERVERS);
    leader.host.crash({ mode: 'powerLoss' });
    await last.group.execute({ put: 'colour', value: 1 });
  }));

it('a strong query sends no heartbeat to other observers', () =>
  inLargeGroup(async (_, { observers, last, countOf }) => {
    for (let count = 0; count < 50; count++) await last.group.query({ get: 'first' }, 'strong');
    expect(countOf('heartbeat', observers[0] as Node)).toBeLessThanOrEqual(1);
  }));

it('observers of a large group receive a single command at once, in one message', () =>
  inLargeGroup(async (world, { leader, observers, last, countOf }) => {
    await leader.group.execute({ put: 'colour', value: 1 });
    await world.until(() => haveApplied(observers, leader), { withinMs: 1 });
    expect(countOf('append', last)).toBe(1);
  }));

it('observers of a large group receive frequent commands in batches, and rest afterwards', () =>
  inLargeGroup(async (world, { leader, observers, last, countOf, untilResting }) => {
    for (let value = 0; value < 100; value++) await leader.group.execute({ put: 'colour', value });
    await world.until(() => haveApplied(observers, leader), { withinMs: 10 });
    expect(countOf('append', last)).toBeLessThan(20);
    await untilResting();
  }));

it('an observer of a small group receives each of many commands at once', () =>
  withObservers(1, async (world, { leader, last }) => {
    for (let value = 0; value < 200; value++) {
      await leader.group.execute({ put: 'colour', value });
      await world.until(() => haveApplied([last], leader), { withinMs: 1 });
    }
  }));

it('an observer of a small group receives batches while it is behind, and rests afterwards', () =>
  withObservers(1, async (world, { leader, last, countOf, untilResting }) => {
    const write = async (count: number): Promise<void> => {
      for (let value = 0; value < count; value++) await leader.group.execute({ put: 'colour', value });
    };
    await last.group.execute({ put: 'colour', value: 0 });
    last.host.stall(200);
    await write(40);
    const before = countOf('append', last);
    await write(300);
    expect(countOf('append', last) - before).toBeLessThan(60);
    await world.until(() => haveApplied([last], leader), { withinMs: 200 });
    await untilResting();
  }));

it('the commands and strong queries of observers do not wait for batches', () =>
  inLargeGroup(async (world, { observers, last }) => {
    const reader = observers[0] as Node;
    const startMs = world.now;
    for (let value = 0; value < 50; value++) {
      await last.group.execute({ put: 'colour', value });
      const { result } = await reader.group.query({ get: 'colour' }, 'strong');
      expect(result.entries[0]?.value).toBe(value);
    }
    expect((world.now - startMs) / 50).toBeLessThan(2);
  }));

it.for([{ snapshotEvery: 50, retainEntries: 0 }, { retainBytes: 1 }])(
  'observers receive their batch before the leader drops it because of %o',
  (consensus) =>
    inWorld({ seed: 1, network: { latencyMs: 0.2, jitterMs: 0 } }, async (world) => {
      const { leader, last, countOf, untilResting } = await observedGroup(world, OBSERVERS, consensus);
      for (let value = 0; value < 120; value++) await leader.group.execute({ put: 'colour', value });
      await untilResting();
      expect(countOf('catchUp', last)).toBe(0);
    }),
);

it('an observer that joins after all voters have failed learns of the group from other observers', () =>
  inLargeGroup(async (world, { voters }) => {
    for (const { host } of voters) host.crash();
    const late = await startNode(world, 'late', { bootstrap: ['sim://o0'], consensus: { mayVote: false } });
    await world.until(() => late.group.why().code === 'noQuorum', { withinMs: 20_000 });
    await world.until(() => late.group.stats.bonds === 3, { withinMs: 1_000 });
  }));

it('an observer chooses its neighbours among the peers that it accepts', () =>
  inLargeGroup(async (world, { observers }) => {
    const refused = new Set(observers.slice(2).map(({ peer }) => peer));
    const { group } = await startNode(world, 'late', {
      ...OBSERVER,
      join: { acceptIf: ({ peer }) => !refused.has(peer) },
    });
    await world.sleep(5_000);
    expect(group.stats.bonds).toBe(3 + 2);
    refused.clear();
    await world.until(() => group.stats.bonds === 3 + 3, { withinMs: 2_000 });
  }));

it('an observer replaces the neighbours that it no longer accepts', () =>
  inLargeGroup(async (world, { observers }) => {
    const refused = new Set<string>();
    const late = await startNode(world, 'late', {
      ...OBSERVER,
      join: { acceptIf: ({ peer }) => !refused.has(peer) },
    });
    const before = observers.map(({ group }) => group.stats.bonds);
    const neighbours = () => observers.filter(({ group }, index) => group.stats.bonds !== before[index]);
    await world.sleep(5_000);
    for (const { peer } of neighbours()) refused.add(peer);
    expect(refused.size).toBe(3);
    await world.until(() => neighbours().filter(({ peer }) => !refused.has(peer)).length === 3, {
      withinMs: 3_000,
    });
    expect(late.group.stats.bonds).toBeLessThanOrEqual(3 + 3);
  }));

it('observers that start together choose the one that has the state as a neighbour', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [voter] = (await startCluster(world, 1)) as [Node];
    const first = await startNode(world, 'first', OBSERVER);
    await first.group.execute({ put: 'colour', value: 1 });
    await world.sleep(2_000);
    voter.host.crash();
    for (let index = 0; index < OBSERVERS; index++)
      await startNode(world, `o${index}`, { ...OBSERVER, bootstrap: ['sim://first'] });
    await world.until(() => first.group.stats.bonds === OBSERVERS, { withinMs: 5_000 });
  }));

it('an observer stores the addresses of the voters although other observers have left', () =>
  inLargeGroup(async (world, { voters, observers }) => {
    const storageOf = (name: string) => simulated(createDisk(world.host(name), { runtime: world.runtime }));
    const departed = await startNode(world, 'departed', { ...OBSERVER, storage: storageOf('departed') });
    await departed.group.execute({ put: 'colour', value: 1 });
    departed.host.crash();
    await world.until(() => observers.every(({ discovery }) => !discovery.catalog.has(departed.peer)), {
      withinMs: 10_000,
    });
    const storage = storageOf('late');
    const late = await startNode(world, 'late', { ...OBSERVER, storage });
    await late.group.execute({ put: 'colour', value: 2 });
    await world.sleep(6_000);
    await late.close();
    const { opened } = await openLog({
      storage,
      group: late.group.id,
      peer: late.peer,
      runtime: world.runtime,
    });
    for (const { peer } of voters)
      expect(opened.log.recovered.addresses).toContainEqual(expect.stringContaining(peer));
  }));
