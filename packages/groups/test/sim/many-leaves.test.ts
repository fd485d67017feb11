/** @module-tag slow */

import { simulated } from '@mosaik/raft-log/simulated';
import { keyValue } from '@mosaik/state-machine';
import { createDisk, type World } from '@mosaik/testing';
import { expect, it, vi } from 'vitest';
import { createGroups } from '../../src/groups.ts';
import { GracefulLeave } from '../../src/member/leaving/graceful-leave.ts';
import { Member } from '../../src/member/member.ts';
import { inWorld, startBase } from '../support/world.ts';

const GROUPS = 24;

/** Starts three nodes that vote in many groups on disk. The first one leads them all. */
async function threeNodes(world: World) {
  const start = async (name: string) => {
    const host = world.host(name);
    const groups = createGroups(await startBase(host, name === 'n0' ? [] : ['sim://n0']));
    const join = (_: unknown, index: number) =>
      groups.join({
        key: `tenant ${index}`,
        machine: keyValue<number>(),
        storage: simulated(createDisk(host, { runtime: world.runtime, syncMs: 1 })),
        consensus: { founders: 1 },
        waitUntilCaughtUp: true,
      });
    return { host, groups, joined: await Promise.all(Array.from({ length: GROUPS }, join)) };
  };
  const nodes = [await start('n0'), await start('n1'), await start('n2')] as const;
  await world.until(
    () => nodes[0].joined.every(({ stats }) => stats.isResting && stats.voters.length === 3),
    { withinMs: 10_000 },
  );
  return nodes;
}

it('a closing node hands over eight groups at a time', () =>
  inWorld({ seed: 1, network: { latencyMs: 1, jitterMs: 0 } }, async (world) => {
    const [leaver] = await threeNodes(world);
    using leaves = vi.spyOn(Member.prototype, 'leave');
    const startMs = world.now;
    const closed = leaver.groups.close();
    await world.sleep(1);
    expect(leaves).toHaveBeenCalledTimes(8);
    await closed;
    expect(world.now - startMs).toBeLessThan(500);
  }));

it('the groups of a node choose different successors if these have the same entries', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [leader, ...others] = await threeNodes(world);
    await Promise.all(leader.joined.map((group) => group.transferLeadership()));
    for (const { joined } of others)
      expect(joined.filter(({ stats }) => stats.role === 'leader').length).toBeGreaterThan(GROUPS / 4);
  }));

it('a signal ends the wait of groups for a slot to leave', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [{ host, groups }] = await threeNodes(world);
    world.faults.isolate(host);
    const hurry = new AbortController();
    host.runtime.setTimer(100, () => hurry.abort());
    const startMs = world.now;
    await groups.close({ signal: hurry.signal });
    expect(world.now - startMs).toBeLessThan(200);
  }));

it('the wait of a group for a slot counts towards leaveTimeoutMs', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [{ groups }] = await threeNodes(world);
    // Each handover takes as long as it may.
    using _ = vi.spyOn(GracefulLeave.prototype, 'awaitsDemotions').mockReturnValue(true);
    const startMs = world.now;
    await groups.close();
    expect(world.now - startMs).toBeGreaterThan(4_900);
    expect(world.now - startMs).toBeLessThan(5_100);
  }));

it('groups with distant voters all begin to leave at once', () =>
  inWorld({ seed: 1, network: { latencyMs: 40 } }, async (world) => {
    const [{ groups }] = await threeNodes(world);
    using leaves = vi.spyOn(Member.prototype, 'leave');
    const closed = groups.close();
    await world.sleep(1);
    expect(leaves).toHaveBeenCalledTimes(GROUPS);
    await closed;
  }));

it('a group does not wait for a slot once another of its voters leaves', () =>
  inWorld({ seed: 1, network: { latencyMs: 5, jitterMs: 0 } }, async (world) => {
    const [first, second] = await threeNodes(world);
    using leaves = vi.spyOn(Member.prototype, 'leave');
    const closed = Promise.all([first.groups.close(), second.joined.at(-1)?.close()]);
    await world.sleep(7);
    expect(leaves).toHaveBeenCalledTimes(8 + 2);
    await closed;
  }));
