import { ITEMS_PER_TURN, type Runtime } from '@mosaik/primitives';
import type { World } from '@mosaik/testing';
import { expect, it, vi } from 'vitest';
import { Dialer } from '../../src/bonds/dialer.ts';
import { inWorld } from '../support/world.ts';
import { type Member, type Node, startNodes } from './members.ts';

const COUNT = 5 * ITEMS_PER_TURN;

interface SlowChecks {
  readonly runtime: Runtime;
  readonly members: readonly Member[];
  /** Replaceable `acceptIf` of all groups. It receives the index of the group. */
  accepts: (index: number) => boolean;
}

/** Bonds many groups on two nodes. On the first one, each call of `acceptIf` then takes a millisecond. */
async function withSlowChecks(world: World): Promise<SlowChecks> {
  const [node, other] = (await startNodes(world, 2)) as [Node, Node];
  const { runtime } = node.transport;
  const members: Member[] = [];
  const checks: SlowChecks = { runtime, members, accepts: () => true };
  let calls = 0;
  for (let index = 0; index < COUNT; index++) {
    const acceptIf = (): boolean => {
      calls++;
      return checks.accepts(index);
    };
    other.join(`group ${index}`);
    members.push(node.join(`group ${index}`, { acceptIf }));
  }
  await world.until(() => members.every(({ handle }) => handle.bonds.size === 1));
  await world.sleep(5_000);
  const now = runtime.now.bind(runtime);
  calls = 0;
  vi.spyOn(runtime, 'now').mockImplementation(() => now() + calls);
  return checks;
}

it('a review checks the peer of many groups over several turns of the event loop', () =>
  inWorld({ seed: 1 }, async (world) => {
    const checks = await withSlowChecks(world);
    const checked = new Set<number>();
    let inTurn = 0;
    let mostInTurn = 0;
    checks.accepts = (index) => {
      checked.add(index);
      if (inTurn === 0) checks.runtime.yieldTo(() => (inTurn = 0));
      mostInTurn = Math.max(mostInTurn, ++inTurn);
      return true;
    };
    await world.sleep(1_000);
    expect(checked.size).toBe(COUNT);
    expect(mostInTurn).toBeLessThanOrEqual(2 * ITEMS_PER_TURN);
  }));

it('a peer loses access within a second of its last check, also if a review takes long', () =>
  inWorld({ seed: 1 }, async (world) => {
    const checks = await withSlowChecks(world);
    const { runtime, members } = checks;
    const acceptedAtMs = new Map<number, number>();
    const delaysMs: number[] = [];
    checks.accepts = (index) => {
      acceptedAtMs.set(index, runtime.now());
      return true;
    };
    await world.until(() => acceptedAtMs.size === COUNT);
    members.forEach((member, index) => {
      member.onEnded = () => delaysMs.push(runtime.now() - (acceptedAtMs.get(index) ?? 0));
    });
    // The first group stays, so that the peer remains wanted.
    checks.accepts = (index) => index === 0;
    await world.until(() => delaysMs.length === COUNT - 1);
    expect(Math.max(...delaysMs)).toBeLessThan(1_000);
  }));

it('a review does not search an unchanged large entry again, until this node joins a group', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [node, other, third] = (await startNodes(world, 3)) as [Node, Node, Node];
    for (let index = 0; index < COUNT; index++) {
      node.join(`own ${index}`);
      other.join(`foreign ${index}`);
    }
    await world.sleep(5_000);
    const foreign = node.discovery.catalog.get(other.peer);
    expect(foreign?.listsAllOffers).toBe(false);
    using searches = vi.spyOn(Object.getPrototypeOf(foreign), 'offers');
    third.discovery.addTags('changed');
    await world.sleep(1_000);
    expect(searches.mock.calls.length).toBeLessThan(COUNT);
    const joined = [node.join('foreign 0'), other.join('own 0')];
    await world.until(() => joined.every(({ handle }) => handle.bonds.size === 1), { withinMs: 1_000 });
  }));

it('an unreachable member causes at most three reviews a second, and is bonded soon after the fault', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [hub, node, other] = (await startNodes(world, 3)) as [Node, Node, Node];
    await world.until(() => [hub, node, other].every(({ discovery }) => discovery.catalog.size === 2));
    const cut = world.faults.partition([node.host], [other.host]);
    const members = [node.join('group'), other.join('group')];
    await world.sleep(60_000);
    using reviews = vi.spyOn(Dialer.prototype, 'want');
    await world.sleep(30_000);
    expect(reviews.mock.calls.filter(([peers]) => peers.length > 0).length / members.length).toBeLessThan(90);
    expect(members.map(({ handle }) => handle.bonds.size)).toEqual([0, 0]);
    cut.heal();
    await world.until(() => members.every(({ handle }) => handle.bonds.size === 1), { withinMs: 20_000 });
  }));
