import type { PeerInfo } from '@mosaik/discovery';
import { keyValue } from '@mosaik/state-machine';
import type { World } from '@mosaik/testing';
import { expect, it, vi } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, type Node, startCluster, startNode } from './cluster.ts';

/** Starts three members, and a fourth node that they refuse until it has the tag `good` or `rule.isOpen` is set. */
async function startRefused(world: World, groupCount = 1) {
  const rule = { isOpen: true };
  const acceptIf = (peer: PeerInfo): boolean => rule.isOpen || peer.hasTag('good');
  const members = await startCluster(world, 3, { join: { acceptIf } });
  for (const { discovery } of members) discovery.addTags('good');
  await world.until(() => isFormed(members, 3));
  rule.isOpen = false;
  const joinOthers = async ({ groups }: Node): Promise<void> => {
    for (let count = 1; count < groupCount; count++)
      await groups.join({ key: `${count}`, machine: keyValue<number>(), acceptIf });
  };
  for (const member of members) await joinOthers(member);
  await world.sleep(10_000);
  const refused = await startNode(world, 'refused', { bootstrap: ['sim://n0'] });
  await joinOthers(refused);
  await world.sleep(20_000);
  return { members, refused, rule };
}

it('a node that 40 groups refuse causes little traffic, and keeps naming the refusal', { tags: 'slow' }, () =>
  inWorld({ seed: 1 }, async (world) => {
    const { refused } = await startRefused(world, 40);
    const measure = async (): Promise<{ packets: number; bytes: number }> => {
      const { packets, bytes } = world.stats;
      await world.sleep(120_000);
      return { packets: (world.stats.packets - packets) / 120, bytes: (world.stats.bytes - bytes) / 120 };
    };
    const withRefused = await measure();
    for (let seconds = 0; seconds < 70; seconds++) {
      expect(refused.group.why().code).toBe('refused');
      await world.sleep(1_000);
    }
    await refused.groups.close();
    const without = await measure();
    expect(withRefused.packets - without.packets).toBeLessThan(5);
    expect(withRefused.bytes - without.bytes).toBeLessThan(1_500);
  }),
);

it('the groups of a refused node start fewer than five timers a second', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { refused } = await startRefused(world);
    const timersPerSecond = async (): Promise<number> => {
      using timers = vi.spyOn(refused.transport.runtime, 'setTimer');
      await world.sleep(120_000);
      return timers.mock.calls.length / 120;
    };
    const withGroups = await timersPerSecond();
    await refused.groups.close();
    expect(withGroups - (await timersPerSecond())).toBeLessThan(5);
  }));

it('a refused node is admitted at once when it has the tag that the members require', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { refused } = await startRefused(world);
    refused.discovery.addTags('good');
    await world.until(() => refused.group.stats.bonds === 3, { withinMs: 1_000 });
  }));

it('a refused node is admitted within two seconds when acceptIf changes its answer by itself', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { members, refused, rule } = await startRefused(world);
    rule.isOpen = true;
    await world.until(() => refused.group.stats.bonds === 3, { withinMs: 2_000 });
    for (const { host } of members) world.faults.isolate(host);
    await world.until(() => refused.group.stats.bonds === 0);
    expect(refused.group.why().code).not.toBe('refused');
  }));

it('members that have refused each other at the same time bond soon after both accept again', () =>
  inWorld({ seed: 1, network: { latencyMs: 500 } }, async (world) => {
    let isOpen = true;
    const members = await startCluster(world, 2, { join: { acceptIf: () => isOpen } });
    const have = (bonds: number) => () => members.every(({ group }) => group.stats.bonds === bonds);
    for (let round = 0; round < 5; round++) {
      await world.until(have(1), { withinMs: round === 0 ? 30_000 : 8_000 });
      isOpen = false;
      await world.until(have(0));
      isOpen = true;
    }
  }));

it('a refused node founds the group soon after its members have left', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { members, refused } = await startRefused(world);
    const opens = vi.spyOn(refused.transport, 'open');
    await world.sleep(10_000);
    expect(opens.mock.calls.filter(([, { name }]) => name.includes('claims'))).toEqual([]);
    await Promise.all(members.map(({ groups }) => groups.close()));
    await world.until(() => refused.group.stats.role === 'leader', { withinMs: 3_000 });
  }));
