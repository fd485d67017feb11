import { ITEMS_PER_TURN, type PeerId, type Runtime, TurnBudget } from '@mosaik/primitives';
import type { World } from '@mosaik/testing';
import { describe, expect, it, vi } from 'vitest';
import type { Bond, BondedGroup } from '../../src/bonds/bond.ts';
import { BondConnection } from '../../src/bonds/connection.ts';
import { safeCallbacks } from '../../src/bonds/safe-callbacks.ts';
import { GroupCode } from '../../src/codes.ts';
import { inWorld } from '../support/world.ts';
import { idOf, type Member, type Node, startNodes } from './members.ts';
import { counted } from './scene.ts';

const COUNT = 5 * ITEMS_PER_TURN;

/** Joins many groups on two nodes. Returns the members of the first one. */
async function joinMany(
  world: World,
): Promise<{ node: Node; other: Node; members: Member[]; others: Member[] }> {
  const [node, other] = (await startNodes(world, 2)) as [Node, Node];
  const names = Array.from({ length: COUNT }, (_, index) => `group ${index}`);
  const others = names.map((name) => other.join(name));
  return { node, other, others, members: names.map((name) => node.join(name)) };
}

const areBonded = (members: readonly Member[]): boolean =>
  members.every(({ handle }) => handle.bonds.size === 1);

/** Counts the calls of a method of the members in each turn of the event loop. */
function callsPerTurn(
  runtime: Runtime,
  members: Member[],
  method: 'onBonded' | 'onEnded' | 'onSuspected',
): number[] {
  const counts = [0];
  for (const member of members)
    member[method] = () => {
      counts.push((counts.pop() ?? 0) + 1);
      if (counts.at(-1) === 1) runtime.yieldTo(() => counts.push(0));
    };
  return counts;
}

/** Delays the bulk links of these sides by 500 ms. */
function delayBulkLinks(world: World, roles: readonly BondConnection['role'][]): Disposable {
  const attach = BondConnection.prototype.attachBulkLink;
  return vi.spyOn(BondConnection.prototype, 'attachBulkLink').mockImplementation(function (
    this: BondConnection,
    link,
  ) {
    void world.sleep(roles.includes(this.role) ? 500 : 0).then(() => attach.call(this, link));
  });
}

describe('the many groups of one connection', () => {
  it.for(['onSuspected', 'onEnded'] as const)('receive %s over several turns of the event loop', (method) =>
    inWorld({ seed: 1 }, async (world) => {
      const { node, other, members } = await joinMany(world);
      await world.until(() => areBonded(members));
      const counts = callsPerTurn(node.host.runtime, members, method);
      world.faults.partition([node.host], [other.host]);
      await world.until(() => counts.reduce((sum, count) => sum + count) === COUNT, { withinMs: 10_000 });
      expect(Math.max(...counts)).toBeLessThanOrEqual(2 * ITEMS_PER_TURN);
    }),
  );

  it('are not all bonded in the turn in which a late bulk link opens', () =>
    inWorld({ seed: 1 }, async (world) => {
      using _late = delayBulkLinks(world, ['dialler', 'acceptor']);
      const { node, members } = await joinMany(world);
      const counts = callsPerTurn(node.host.runtime, members, 'onBonded');
      await world.until(() => areBonded(members));
      expect(Math.max(...counts)).toBeLessThan(COUNT);
    }));

  it('receive the messages that were sent before a late bulk link arrived', () =>
    inWorld({ seed: 1 }, async (world) => {
      using _late = delayBulkLinks(world, ['acceptor']);
      const { members, others } = await joinMany(world);
      const all = [...members, ...others];
      for (const member of all)
        member.onBonded = ({ peer }) => void world.sleep(0).then(() => member.send(peer, 'first'));
      await world.until(() => all.every(({ received }) => received.length === 1), { withinMs: 2_000 });
    }));

  it('do not end it when they are joined just after the peer has left them', () =>
    inWorld({ seed: 1 }, async (world) => {
      const [node, other] = (await startNodes(world, 2)) as [Node, Node];
      const lasting = [node.join('lasting'), other.join('lasting')];
      const names = Array.from({ length: COUNT }, (_, index) => `group ${index}`);
      const leaving = names.map((name) => other.join(name));
      await world.until(() => areBonded(lasting));
      await world.sleep(1_000);
      // The catalog still lists the groups.
      for (const { handle } of leaving) handle.leave('leaving');
      const members = names.map((name) => node.join(name));
      await world.sleep(500);
      expect(lasting.flatMap(({ ends }) => ends)).toEqual([]);
      expect(members.filter(({ refusals }) => refusals.length === 0)).toHaveLength(0);
    }));

  it('do not count a peer that has closed it as one that does not read', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { node, other, members, others } = await joinMany(world);
      await world.until(() => areBonded(members));
      for (const member of members) member.onEnded = () => members.at(-1)?.setStatus('changed');
      for (const member of others) member.leave();
      other.hub.close('closing');
      await world.sleep(100);
      expect(counted({ nodes: [node] }, GroupCode.TooMany)).toBe(0);
    }));

  it('learn of a lost bond before they have left', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { node, members } = await joinMany(world);
      await world.until(() => areBonded(members));
      node.hub.close('closing');
      const waiting = members.find(({ ends }) => ends.length === 0) as Member;
      waiting.leave();
      expect(waiting.ends).toMatchObject([{ kind: 'closed', reason: 'closing' }]);
      await world.sleep(1);
      expect(members.map(({ ends }) => ends.length)).toEqual(members.map(() => 1));
    }));
});

it('a group learns of the end of a bond before the next bond with the same peer, also if the budget is used up', () =>
  inWorld({ seed: 1 }, async (world) => {
    const events: string[] = [];
    const group = {
      id: idOf('g'),
      onBonded: () => events.push('bonded'),
      onEnded: () => events.push('ended'),
    };
    const { runtime, local } = world.host('node').transport();
    const bonds = new Map<PeerId, Bond>();
    const safe = safeCallbacks(group as unknown as BondedGroup, {
      bonds,
      budget: new TurnBudget(runtime, 1),
      onBonded: () => {},
    });
    const [first, second] = [{ peer: local.peerId }, { peer: local.peerId }] as [Bond, Bond];
    safe.onBonded(first);
    safe.onEnded(first, { kind: 'lost', code: 0, reason: 'lost' });
    expect(events).toEqual(['bonded']);
    safe.onBonded(second);
    await world.sleep(1);
    expect(events).toEqual(['bonded', 'ended', 'bonded']);
    expect(bonds.get(local.peerId)).toBe(second);
  }));
