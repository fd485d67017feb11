/** @module-tag slow */

import type { World } from '@mosaik/testing';
import { describe, expect, it, vi } from 'vitest';
import { map } from '../../src/index.ts';
import { AppliedTimes } from '../../src/replica/leases/applied-times.ts';
import { LeaseDeadlines } from '../../src/replica/leases/lease-deadlines.ts';
import { CHECK_MS, LeaseSchedule } from '../../src/replica/leases/lease-schedule.ts';
import { LEASES_AT_ONCE } from '../../src/state/lease.ts';
import { inWorld, startNode } from '../support/cluster.ts';

const Sessions = map<number>('sessions');
const HOUR_MS = 3_600_000;
const keys = Array.from({ length: 2 * LEASES_AT_ONCE + 500 }, (_, index) => `key ${index}`);

describe('the schedule of leases', () => {
  it('checks no lease before its deadline, also when an unrelated node joins', () =>
    inWorld({ seed: 1 }, async (world) => {
      const sessions = await (await startNode(world, 'writer')).collections.open(Sessions);
      await Promise.all(keys.map((key) => sessions.set(key, 0, { forMs: 60_000 })));
      await sessions.set('tied', 0, { whileAlive: true });
      await world.sleep(1_000);
      using checks = vi.spyOn(LeaseDeadlines.prototype, 'of');
      await startNode(world, 'unrelated');
      await world.sleep(58_000);
      expect(checks).not.toHaveBeenCalled();
      await world.until(() => sessions.size === 1, { withinMs: 1_500 });
    }));

  it('follows the catalog only while the collection has tied leases', () =>
    inWorld({ seed: 1 }, async (world) => {
      const sessions = await (await startNode(world, 'writer')).collections.open(Sessions);
      const { discovery } = await startNode(world, 'unrelated');
      const checksAfterTag = async (tag: string): Promise<number> => {
        await world.sleep(5_000);
        using checks = vi.spyOn(LeaseDeadlines.prototype, 'hasOwners', 'get');
        discovery.addTags(tag);
        await world.sleep(5_000);
        return checks.mock.calls.length;
      };
      expect(await checksAfterTag('before')).toBe(0);
      await sessions.set('tied', 0, { whileAlive: true });
      expect(await checksAfterTag('tied')).toBeGreaterThan(0);
      await sessions.delete('tied');
      await checksAfterTag('forgets the owner');
      expect(await checksAfterTag('after')).toBe(0);
    }));

  it('checks only the tied leases of a node that crashes', () =>
    inWorld({ seed: 1 }, async (world) => {
      const sessions = await (await startNode(world, 'leader')).collections.open(Sessions);
      const owner = await startNode(world, 'owner');
      const owned = await owner.collections.open(Sessions, { consensus: { mayVote: false } });
      await Promise.all(keys.map((key) => owned.set(`timed ${key}`, 0, { forMs: HOUR_MS })));
      await sessions.set('tied to the leader', 0, { whileAlive: true });
      await Promise.all(keys.map((key) => owned.set(key, 0, { whileAlive: true })));
      await world.sleep(1_000);
      using checks = vi.spyOn(LeaseDeadlines.prototype, 'of');
      owner.host.crash();
      await world.until(() => sessions.size === keys.length + 1, { withinMs: 60_000 });
      const checked = new Set(checks.mock.calls.map(([lease]) => lease));
      expect(checked.size).toBe(keys.length);
      expect(keys.filter((key) => sessions.has(key))).toEqual([]);
    }));

  it('stays small while one entry with a long lease is overwritten', () =>
    inWorld({ seed: 1 }, async (world) => {
      const sessions = await (await startNode(world, 'writer')).collections.open(Sessions);
      using added = vi.spyOn(LeaseSchedule.prototype, 'add');
      await sessions.set('short', 0, { forMs: 5_000 });
      for (let round = 0; round < 20; round++) {
        await Promise.all(keys.slice(0, 500).map(() => sessions.set('long', round, { forMs: HOUR_MS })));
        await world.sleep(100);
        expect((added.mock.contexts.at(-1) as LeaseSchedule).size).toBeLessThan(2 * LEASES_AT_ONCE);
      }
      // A new schedule keeps the ages of the leases.
      await world.until(() => !sessions.has('short'), { withinMs: 3_300 });
    }));

  it('forgets the times of leases that have ended, and keeps that of a remaining one', () =>
    inWorld({ seed: 1 }, async (world) => {
      const sessions = await (await startNode(world, 'writer')).collections.open(Sessions);
      using read = vi.spyOn(AppliedTimes.prototype, 'of');
      await sessions.set('long', 0, { forMs: 30_000 });
      const startMs = world.now;
      for (const key of keys) {
        await sessions.set(key, 0, { forMs: 100 });
        await world.sleep(10);
      }
      expect((read.mock.contexts[0] as AppliedTimes).size).toBeLessThan(1.1 * LEASES_AT_ONCE);
      await world.until(() => sessions.size === 0, { withinMs: 5_000 + 2 * CHECK_MS });
      expect(world.now - startMs).toBeGreaterThanOrEqual(30_000);
    }));

  it('ends earlier and new leases during a scan, also those with large keys', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { collections, host } = await startNode(world, 'writer');
      const sessions = await collections.open(Sessions);
      const refreshAll = () =>
        Promise.all(
          Array.from({ length: 9 * LEASES_AT_ONCE }, (_, key) =>
            sessions.set(`${key}`, 0, { forMs: 60_000 }),
          ),
        );
      // Each slice of the scan takes 100 ms.
      const setTimer = host.runtime.setTimer.bind(host.runtime);
      host.runtime.setTimer = (ms, callback) => setTimer(Math.max(ms, 100), callback);
      using begun = vi.spyOn(AppliedTimes.prototype, 'beginScan');
      using ended = vi.spyOn(AppliedTimes.prototype, 'endScan');
      for (let round = 0; round < 3; round++) await refreshAll();
      const earlier = 'earlier'.repeat(100);
      await sessions.set(earlier, 0, { forMs: 200 });
      await world.until(() => begun.mock.calls.length > 0, { withinMs: 150 });
      await sessions.set('new', 0, { forMs: 100 });
      await world.until(() => !sessions.has(earlier) && !sessions.has('new'), { withinMs: 500 });
      expect(ended).not.toHaveBeenCalled();
    }));

  it('counts a lease of another state from the start, although it has a known position', () => {
    const replica = { state: { at: 10 } };
    const times = new AppliedTimes(replica);
    expect([times.of(5, 1_000), times.of(10, 2_000)]).toEqual([1_000, 1_000]);
    replica.state = { at: 10 };
    expect(times.of(5, 3_000)).toBe(3_000);
  });

  it('removes entries with different durations each at its time', () =>
    inWorld({ seed: 1 }, async (world) => {
      const sessions = await (await startNode(world, 'writer')).collections.open(Sessions);
      const startMs = world.now;
      const durations = keys.map((_, index) => 100 + ((index * 7_919) % 20_000));
      await Promise.all(keys.map((key, index) => sessions.set(key, index, { forMs: durations[index]! })));
      const delays: number[] = [];
      for await (const change of sessions.changes()) {
        if (change.type === 'delete') delays.push(world.now - startMs - durations[keys.indexOf(change.key)]!);
        if (delays.length === keys.length) break;
      }
      expect(Math.min(...delays)).toBeGreaterThanOrEqual(0);
      expect(Math.max(...delays)).toBeLessThan(300);
    }));
});

describe('leases that expire while the command for earlier ones is pending', () => {
  /** Grants leases on a leader with a distant follower. Returns the longest delay between a deadline and the removal, in ms. */
  async function longestDelay(
    world: World,
    latencyMs: number,
    durations: readonly number[],
  ): Promise<number> {
    const [leader, follower] = [await startNode(world, 'leader'), await startNode(world, 'follower')];
    const sessions = await leader.collections.open(Sessions);
    await follower.collections.open(Sessions);
    await world.until(() => sessions.stats.group.voters.length === 2, { withinMs: 20_000 });
    // Timers of real platforms fire late.
    const { runtime } = leader.host;
    const setTimer = runtime.setTimer.bind(runtime);
    using _ = vi.spyOn(runtime, 'setTimer').mockImplementation((ms, callback) => setTimer(ms + 1, callback));
    await Promise.all(durations.map((forMs, index) => sessions.set(`${index}`, 0, { forMs })));
    const startMs = world.now;
    world.faults.slow(leader.host, follower.host, { latencyMs });
    let longestMs = 0;
    let left = durations.length;
    for await (const change of sessions.changes()) {
      if (change.type !== 'delete') continue;
      longestMs = Math.max(longestMs, world.now - startMs - durations[Number(change.key)]!);
      if (--left === 0) break;
    }
    return longestMs;
  }

  it('end with the next command if a commit takes longer than the interval between checks', () =>
    inWorld({ seed: 1 }, async (world) => {
      const durations = Array.from({ length: 200 }, (_, index) => 1_000 + 100 * index);
      expect(await longestDelay(world, 150, durations)).toBeLessThan(1_000);
    }));

  it('end with the next commands if there are too many for one', () =>
    inWorld({ seed: 1 }, async (world) => {
      const durations = Array.from({ length: 4 * LEASES_AT_ONCE }, () => 1_000);
      expect(await longestDelay(world, 25, durations)).toBeLessThan(600);
    }));
});

describe('a follower with more expired leases than the leader can end soon', () => {
  const count = 4 * LEASES_AT_ONCE;

  /** Lets leases expire while commands take seconds to reach the follower. */
  async function withBacklog(world: World) {
    const [first, second] = [await startNode(world, 'leader'), await startNode(world, 'follower')];
    const leader = await first.collections.open(Sessions);
    const follower = await second.collections.open(Sessions);
    await world.until(() => leader.stats.group.voters.length === 2, { withinMs: 20_000 });
    await Promise.all(Array.from({ length: count }, (_, key) => leader.set(`${key}`, 0, { forMs: 1_000 })));
    await follower.fresh();
    const slowness = world.faults.slow(first.host, second.host, { bytesPerSecond: 20_000 });
    await world.sleep(1_500);
    return { leader, follower, slowness };
  }

  it('schedules one slice of them again in each interval, and not all', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { follower } = await withBacklog(world);
      using taken = vi.spyOn(LeaseSchedule.prototype, 'takeDue');
      await world.sleep(5 * CHECK_MS);
      expect(follower.size).toBeGreaterThanOrEqual(count - LEASES_AT_ONCE);
      // Postponed leases have a schedule of their own, in which all times are 0.
      const due = taken.mock.results.flatMap(({ value }, call) =>
        taken.mock.calls[call]?.[0] === 0 ? [] : value,
      ).length;
      expect(due).toBeLessThanOrEqual(6 * LEASES_AT_ONCE);
    }));

  it('ends all of them at once when it becomes the leader', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { leader, follower, slowness } = await withBacklog(world);
      const closed = leader.close();
      slowness.heal();
      await world.until(() => follower.stats.group.role === 'leader');
      expect(follower.size).toBeGreaterThan(2 * LEASES_AT_ONCE);
      await world.until(() => follower.size === 0, { withinMs: 2 * CHECK_MS });
      await closed;
    }));
});
