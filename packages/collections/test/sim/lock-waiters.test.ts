import { ITEMS_PER_TURN } from '@mosaik/primitives';
import { simulated } from '@mosaik/raft-log/simulated';
import { countPerTurn, createDisk, type World } from '@mosaik/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import {
  type Collection,
  type LockChange,
  type LockReads,
  type LockWrites,
  leader,
  lock,
} from '../../src/index.ts';
import { lockRules } from '../../src/kinds/lock-rules.ts';
import { inWorld, type Node, startNode } from '../support/cluster.ts';

const Door = lock('door');
const leaseMs = 3_000;

interface Member extends Node {
  readonly door: Collection<LockReads, LockChange> & LockWrites & LockReads;
}

/** Starts nodes that open the lock. Only the first one votes, so that the others can fail. */
async function startMembers(world: World, count: number): Promise<[Member, Member, Member, ...Member[]]> {
  const members: Member[] = [];
  for (let index = 0; index < count; index++) {
    const node = await startNode(world, `n${index}`);
    const door = await node.collections.open(Door, { consensus: { mayVote: index === 0 } });
    members.push({ ...node, door });
  }
  return members as [Member, Member, Member, ...Member[]];
}

async function untilWaiting(world: World, { door }: Member, count: number): Promise<void> {
  await world.until(() => door.waiting === count, { withinMs: 10_000, everyMs: 10 });
}

describe('processes that wait for a lock', () => {
  it('send no renewals, and keep their order for many leases', { tags: 'slow' }, () =>
    inWorld({ seed: 1 }, async (world) => {
      const [first, ...others] = await startMembers(world, 8);
      const held = await first.door.acquire({ leaseMs });
      const order: number[] = [];
      const waits: Promise<void>[] = [];
      for (const [index, { door }] of others.entries()) {
        const use = async (): Promise<void> => {
          await using own = await door.acquire({ leaseMs });
          await world.sleep(2 * leaseMs);
          if (!own.signal.aborted) order.push(index);
        };
        waits.push(use());
        await untilWaiting(world, first, index + 1);
      }
      const before = first.door.stats.group.log.lastIndex;
      await world.sleep(10 * leaseMs);
      // The holder renews three times in each lease, and slightly early.
      expect(first.door.stats.group.log.lastIndex - before).toBeLessThanOrEqual(32);
      await held.release();
      await Promise.all(waits);
      expect(order).toEqual(others.map((_, index) => index));
    }),
  );

  it('keep their positions in an election without renewals', () =>
    inWorld({ seed: 2 }, async (world) => {
      const node = await startNode(world, 'a');
      const chief = await node.collections.open(leader('chief'));
      const task = (): Promise<void> => world.sleep(11 * leaseMs);
      const leads = [1, 2, 3].map(() => chief.whileLeading(task, { leaseMs }));
      await world.sleep(100);
      const before = chief.stats.group.log.lastIndex;
      await world.sleep(10 * leaseMs);
      expect(chief.stats.group.log.lastIndex - before).toBeLessThanOrEqual(32);
      await Promise.all(leads);
    }));

  it.each(['kill', 'powerLoss'] as const)('are removed before their turn if they fail by %s', (mode) =>
    inWorld({ seed: 3 }, async (world) => {
      const [first, ...others] = await startMembers(world, 4);
      await first.door.acquire({ leaseMs });
      for (const { door } of others) door.acquire({ leaseMs }).catch(() => {});
      await untilWaiting(world, first, 3);
      for (const { host } of others.slice(1)) host.crash({ mode });
      await untilWaiting(world, first, 1);
    }),
  );

  it('are removed if their node restarts at once with the same catalog entry', () =>
    inWorld({ seed: 4 }, async (world) => {
      const [first] = await startMembers(world, 3);
      const disk = createDisk(world.host('disk'), { runtime: world.runtime });
      const open = async () => {
        const { collections } = await startNode(world, 'disk');
        return await collections.open(Door, { storage: simulated(disk), consensus: { mayVote: false } });
      };
      await first.door.acquire({ leaseMs });
      (await open()).acquire({ leaseMs }).catch(() => {});
      await untilWaiting(world, first, 1);
      await world.sleep(15_000);
      const host = world.hosts.at(-1) as Node['host'];
      host.crash({ mode: 'kill' });
      await world.sleep(300);
      host.restart();
      await open();
      await untilWaiting(world, first, 0);
    }));

  it('are skipped one lease after their turn has come if they run but cannot write', () =>
    inWorld({ seed: 5 }, async (world) => {
      const [first, stuck, next] = await startMembers(world, 3);
      const held = await first.door.acquire({ leaseMs });
      let isStuckServed = false;
      stuck.door.acquire({ leaseMs }).then(
        () => {
          isStuckServed = true;
        },
        () => {},
      );
      await untilWaiting(world, first, 1);
      const acquiring = next.door.acquire({ leaseMs });
      await untilWaiting(world, first, 2);
      world.faults.partition([first.host, next.host], [stuck.host, next.host]);
      await world.sleep(5 * leaseMs);
      await held.release();
      const releasedAtMs = world.now;
      await acquiring;
      expect(world.now - releasedAtMs).toBeLessThan(leaseMs + 500);
      expect(isStuckServed).toBe(false);
    }));

  it.each([true, false])(
    'that learn of their turn too late get the lock only without a renewal (renews: %s)',
    (renews) =>
      inWorld({ seed: 6 }, async (world) => {
        onTestFinished(() => void Object.assign(lockRules, { renewsAtTurn: true }));
        lockRules.renewsAtTurn = renews;
        const [first, late, next] = await startMembers(world, 3);
        const held = await first.door.acquire({ leaseMs: 1_000 });
        const acquiringLate = late.door.acquire({ leaseMs: 1_000 });
        await untilWaiting(world, first, 1);
        const acquiring = next.door.acquire({ leaseMs: 1_000 });
        await untilWaiting(world, first, 2);
        await world.sleep(5_000);
        world.faults.slow(first.host, late.host, { latencyMs: 1_500 });
        await held.release();
        const { token } = await acquiring;
        const outcome = await Promise.race([acquiringLate.catch(() => {}), world.sleep(5_000)]);
        expect(first.door.holder?.token).toBe(token);
        expect(outcome === undefined).toBe(renews);
      }),
  );

  it('leave the queue after a wait that was aborted while they could not write', () =>
    inWorld({ seed: 7 }, async (world) => {
      const [first, second, third] = await startMembers(world, 3);
      await first.door.acquire({ leaseMs });
      const waiting = new AbortController();
      const acquiring = second.door.acquire({ leaseMs, signal: waiting.signal });
      await untilWaiting(world, first, 1);
      const cut = world.faults.partition([first.host, third.host], [second.host, third.host]);
      await world.sleep(70_000);
      waiting.abort();
      await expect(acquiring).rejects.toMatchObject({ code: 'ERR_ABORTED' });
      await world.sleep(3 * leaseMs);
      expect(first.door.waiting).toBe(1);
      cut.heal();
      await untilWaiting(world, first, 0);
    }));

  it('stop waiting without a quorum when their handle closes beside another one, and leave no entry', () =>
    inWorld({ seed: 8 }, async (world) => {
      const [first, second, third] = await startMembers(world, 3);
      const own = await second.collections.open(Door, { consensus: { mayVote: false } });
      const cut = world.faults.partition([first.host, third.host], [second.host, third.host]);
      const acquiring = own.acquire({ leaseMs: 600_000 }).catch((error: unknown) => error);
      await world.sleep(1_000);
      void own.close();
      expect(await Promise.race([acquiring, world.sleep(100)])).toMatchObject({ code: 'ERR_CLOSED' });
      await world.sleep(20_000);
      cut.heal();
      await world.sleep(20_000);
      expect(await first.door.tryAcquire()).toBeDefined();
    }));

  it('end over several turns if one signal aborts the calls of many handles', () =>
    inWorld({ seed: 9 }, async (world) => {
      const { collections, host } = await startNode(world, 'a');
      await (await collections.open(Door)).acquire();
      const request = new AbortController();
      const ended = countPerTurn(host.runtime);
      const waits: Promise<unknown>[] = [];
      for (let count = 0; count < 3 * ITEMS_PER_TURN; count++)
        waits.push((await collections.open(Door)).acquire({ signal: request.signal }).catch(ended.count));
      await world.sleep(100);
      request.abort();
      await Promise.all(waits);
      expect(ended.max).toBeLessThan(1.5 * ITEMS_PER_TURN);
    }));
});

describe('ten unused entries of a running process', () => {
  /** Lets the first member hold the lock and another one wait. Returns how long the next call takes after a fault. */
  async function timeOfHandover(
    world: World,
    [first, waiter]: readonly [Member, Member],
    fault: (waits: AbortController) => Promise<unknown>,
  ): Promise<number> {
    const held = await first.door.acquire();
    const waits = new AbortController();
    for (let wait = 0; wait < 10; wait++) waiter.door.acquire({ signal: waits.signal }).catch(() => {});
    await untilWaiting(world, first, 10);
    await fault(waits);
    await world.sleep(20_000);
    await held.release();
    const sinceMs = world.now;
    await first.door.acquire();
    return world.now - sinceMs;
  }

  it('block the lock for one lease in all if it cannot write', () =>
    inWorld({ seed: 1 }, async (world) => {
      const [first, waiter, other] = await startMembers(world, 3);
      const cut = async () => world.faults.partition([first.host, other.host], [waiter.host, other.host]);
      expect(await timeOfHandover(world, [first, waiter], cut)).toBeLessThan(10_500);
    }));

  it('do not block the lock if their handle was closed without a connection, and is opened again', () =>
    inWorld({ seed: 2 }, async (world) => {
      const [first, waiter, other] = await startMembers(world, 3);
      const reopen = async (): Promise<void> => {
        const cut = world.faults.partition([first.host, other.host], [waiter.host, other.host]);
        await world.until(() => waiter.door.stats.group.bonds === 1, { withinMs: 70_000, everyMs: 100 });
        await waiter.door.close();
        cut.heal();
        await waiter.collections.open(Door, { consensus: { mayVote: false } });
      };
      expect(await timeOfHandover(world, [first, waiter], reopen)).toBeLessThan(500);
    }));

  it('do not block the lock if their waits were aborted before a recovery', () =>
    inWorld({ seed: 3 }, async (world) => {
      const members: Member[] = [];
      for (const name of ['a', 'b']) {
        const node = await startNode(world, name);
        members.push({ ...node, door: await node.collections.open(Door) });
      }
      const [first, second] = members as [Member, Member];
      await world.until(() => first.door.stats.group.voters.length === 2, { withinMs: 10_000 });
      const recover = async (waits: AbortController): Promise<void> => {
        second.host.crash({ mode: 'powerLoss' });
        await world.sleep(8_000);
        waits.abort();
        await world.sleep(20_000);
        await first.door.recover();
      };
      expect(await timeOfHandover(world, [first, first], recover)).toBeLessThan(500);
    }));
});

it('a release does not wait if the group of the lock has closed', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { collections, groups } = await startNode(world, 'a');
    const held = await (await collections.open(Door)).acquire();
    await groups.close();
    const sinceMs = world.now;
    await held.release();
    expect(world.now - sinceMs).toBeLessThan(100);
  }));

it('a process that has waited through a recovery gets a larger token than the holders that it has missed', () =>
  inWorld({ seed: 1 }, async (world) => {
    const members: Member[] = [];
    for (const name of ['a', 'b', 'c']) {
      const node = await startNode(world, name);
      members.push({ ...node, door: await node.collections.open(Door) });
    }
    const [survivor, first, later] = members as [Member, Member, Member];
    await world.until(() => first.door.stats.group.voters.length === 3, { withinMs: 10_000 });
    const held = await first.door.acquire({ leaseMs });
    const waiting = survivor.door.acquire({ leaseMs });
    await untilWaiting(world, first, 1);
    const next = later.door.acquire({ leaseMs });
    await untilWaiting(world, survivor, 2);
    world.faults.isolate(survivor.host);
    await held.release();
    const { token } = await next;
    for (const { host } of [first, later]) host.crash({ mode: 'kill' });
    await world.sleep(10_000);
    await survivor.door.recover();
    expect((await waiting).token).toBeGreaterThan(token);
  }));

it('a call that began without a quorum gets the lock after a recovery', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [survivor, other] = [await startNode(world, 'a'), await startNode(world, 'b')];
    const door = await survivor.collections.open(Door);
    await other.collections.open(Door);
    await world.until(() => door.stats.group.voters.length === 2, { withinMs: 10_000 });
    other.host.crash({ mode: 'kill' });
    const acquiring = door.acquire({ leaseMs });
    await world.sleep(10_000);
    await door.recover();
    expect((await acquiring).token).toBe(door.holder?.token);
  }));
