import { randomInt } from '@mosaik/primitives';
import type { World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import { type HeldLock, lock } from '../../src/index.ts';
import { lockRules } from '../../src/kinds/lock-rules.ts';
import { inWorld, type Node, startNode, withPauses } from '../support/cluster.ts';

const Migration = lock('migration');
const leaseMs = 3_000;

/** Three nodes that all vote, and their handles. */
async function openThree(world: World) {
  const nodes: Node[] = [];
  for (const name of ['a', 'b', 'c']) nodes.push(await startNode(world, name));
  const locks = await Promise.all(nodes.map(({ collections }) => collections.open(Migration)));
  await world.until(() => locks.every(({ stats }) => stats.group.voters.length === 3), { withinMs: 20_000 });
  return { nodes, locks };
}

/** What a lock protects: it refuses tokens that are smaller than the largest one it has seen. */
class Resource {
  #largest = 0;

  write(token: number): boolean {
    if (token < this.#largest) return false;
    this.#largest = token;
    return true;
  }
}

describe('a lock', () => {
  it.each(['acquire', 'tryAcquire'] as const)(
    'from %s is lost before the next call gets it in an older log',
    (method) =>
      inWorld({ seed: 1 }, async (world) => {
        await (await startNode(world, 'old')).collections.open(Migration);
        await world.sleep(100);
        const { collections, discovery } = await startNode(world, 'young', []);
        const young = await collections.open(Migration);
        const first = await young[method]({ leaseMs: 60_000 });
        const second = young.acquire();
        await discovery.dial('sim://old');
        await second;
        expect(first?.signal.reason).toMatchObject({ message: expect.stringContaining('another log') });
      }),
  );

  it('that is free is acquired by tryAcquire after a pause that is longer than the lease', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { nodes, locks } = await openThree(world);
      const trying = locks[2]?.tryAcquire({ leaseMs });
      nodes[2]?.host.stall(2 * leaseMs);
      expect(await trying).toBeDefined();
    }));

  it('continues with larger tokens after all processes have closed it and lost its state', () =>
    inWorld({ seed: 5 }, async (world) => {
      const { collections } = await startNode(world, 'node');
      const tokens: number[] = [];
      for (let founding = 0; founding < 3; founding++) {
        await using own = await collections.open(Migration);
        for (let use = 0; use < 2; use++) {
          await using held = await own.acquire({ leaseMs });
          expect(own.holder?.token).toBe(held.token);
          tokens.push(held.token);
        }
        await world.sleep(1);
      }
      expect(tokens).toEqual([...new Set(tokens)].sort((x, y) => x - y));
      expect(tokens.every(Number.isSafeInteger)).toBe(true);
    }));

  it('is held by one at a time, in the order of calls, with growing tokens', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { locks } = await openThree(world);
      const order: number[] = [];
      const tokens: number[] = [];
      const first = await locks[0]!.acquire();
      const waiting: Promise<void>[] = [];
      for (const [index, own] of [...locks, ...locks].entries()) {
        const use = async (): Promise<void> => {
          await using held = await own.acquire();
          order.push(index);
          tokens.push(held.token);
          await world.sleep(100);
          expect(order.at(-1)).toBe(index);
        };
        waiting.push(use());
        await world.until(() => locks[0]!.waiting === index + 1, { withinMs: 5_000 });
      }
      expect(await locks[1]!.tryAcquire()).toBeUndefined();
      expect(locks[0]!.holder).toMatchObject({ token: first.token });
      await first.release();
      expect(first.signal.aborted).toBe(true);
      await Promise.all(waiting);
      expect(order).toEqual([0, 1, 2, 3, 4, 5]);
      expect([first.token, ...tokens]).toEqual([first.token, ...tokens].sort((x, y) => x - y));
      await using again = await locks[1]!.tryAcquire();
      expect(again?.token).toBeGreaterThan(tokens.at(-1)!);
    }));

  it('passes to the next running process when its holder crashes', () =>
    inWorld({ seed: 2 }, async (world) => {
      const { nodes, locks } = await openThree(world);
      const held = await locks[1]!.acquire({ leaseMs });
      void locks[1]!.acquire({ leaseMs });
      await world.until(() => locks[2]!.waiting === 1, { withinMs: 5_000 });
      const next = locks[2]!.acquire({ leaseMs });
      nodes[1]!.host.crash({ mode: 'powerLoss' });
      expect((await next).token).toBeGreaterThan(held.token);
    }));

  it('passes on at once when the handle or the node of its holder is closed, after its signal has fired', () =>
    inWorld({ seed: 6 }, async (world) => {
      const { nodes, locks } = await openThree(world);
      const closings = [() => locks[0]!.close(), () => nodes[1]!.collections.close()];
      for (const [index, close] of closings.entries()) {
        const held = await locks[index]!.acquire();
        const next = locks[2]!.acquire();
        await world.until(() => locks[2]!.waiting === 1, { withinMs: 5_000 });
        const fromMs = world.now;
        const closed = close();
        expect(held.signal.aborted).toBe(true);
        await (await next).release();
        expect(world.now - fromMs).toBeLessThan(1_000);
        await closed;
      }
    }));

  it.each(['its handle', 'its node', 'its handle and node', 'its signal and handle'] as const)(
    'is not blocked by a call that is in transit when %s ends',
    (ending) =>
      inWorld({ seed: 6 }, async (world) => {
        const { nodes, locks } = await openThree(world);
        world.faults.slow(world.hosts, world.hosts, { latencyMs: 20 });
        const call = new AbortController();
        const refused = expect(locks[1]!.acquire({ leaseMs: 60_000, signal: call.signal })).rejects.toThrow();
        if (ending.includes('signal')) call.abort();
        await Promise.all([
          ending.includes('handle') && locks[1]!.close(),
          ending.includes('node') && nodes[1]!.collections.close(),
          refused,
        ]);
        const fromMs = world.now;
        await locks[2]!.acquire();
        expect(world.now - fromMs).toBeLessThan(1_000);
      }),
  );

  it('stays with its holder if the leader of the group fails immediately after it was acquired', () =>
    inWorld({ seed: 3 }, async (world) => {
      const { nodes, locks } = await openThree(world);
      const leading = locks.findIndex(({ stats }) => stats.group.role === 'leader');
      const [holder, other] = locks.filter((_, index) => index !== leading);
      const held = await holder!.acquire({ leaseMs });
      nodes[leading]!.host.crash({ mode: 'powerLoss' });
      const limit = new AbortController();
      const stolen = other!.acquire({ leaseMs, signal: limit.signal });
      await world.sleep(20_000);
      expect(held.signal.aborted).toBe(false);
      limit.abort();
      await expect(stolen).rejects.toMatchObject({ code: 'ERR_ABORTED' });
      await held.release();
      await (await other!.acquire({ leaseMs })).release();
    }));

  it('notifies a disconnected holder before another node acquires it', () =>
    inWorld({ seed: 4 }, async (world) => {
      const { nodes, locks } = await openThree(world);
      const held = await locks[1]!.acquire({ leaseMs });
      let lostAtMs = Number.POSITIVE_INFINITY;
      held.signal.addEventListener('abort', () => {
        lostAtMs = world.now;
      });
      const next = locks[2]!.acquire({ leaseMs });
      world.faults.isolate(nodes[1]!.host);
      await next;
      expect(lostAtMs).toBeLessThan(world.now);
      expect(held.signal.reason).toMatchObject({ message: expect.stringContaining('was lost') });
    }));

  it('notifies a disconnected holder in time although its timers wait behind many others', () =>
    inWorld({ seed: 4 }, async (world) => {
      const { nodes, locks } = await openThree(world);
      const { runtime } = nodes[1]!.host;
      const setTimer = runtime.setTimer.bind(runtime);
      runtime.setTimer = (delayMs, callback, options) =>
        setTimer(options?.isUrgent === true ? delayMs : delayMs + leaseMs, callback);
      const held = await locks[1]!.acquire({ leaseMs });
      world.faults.isolate(nodes[1]!.host);
      await world.sleep(leaseMs);
      expect(held.signal.aborted).toBe(true);
    }));

  it('passes on soon after its holder has lost it, although a renewal arrives late and it is never released', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { nodes, locks } = await openThree(world);
      const place = locks.findIndex(({ stats }) => stats.group.role !== 'leader');
      const held = await locks[place]!.acquire({ leaseMs });
      const next = locks[(place + 1) % 3]!.acquire({ leaseMs });
      const others = nodes.filter((_, index) => index !== place).map(({ host }) => host);
      // Renewals arrive, but their confirmations do not.
      const cut = world.faults.oneWay(others, nodes[place]!.host);
      await aborted(held.signal);
      const lostAtMs = world.now;
      cut.heal();
      await next;
      expect(world.now - lostAtMs).toBeGreaterThanOrEqual(0.09 * leaseMs);
      expect(world.now - lostAtMs).toBeLessThan(0.25 * leaseMs);
    }));

  it('has a token by which a resource can reject a holder that was suspended', () =>
    inWorld({ seed: 5 }, async (world) => {
      const { nodes, locks } = await openThree(world);
      const resource = new Resource();
      const held = await locks[1]!.acquire({ leaseMs });
      expect(resource.write(held.token)).toBe(true);
      nodes[1]!.host.stall(60_000);
      const next = await locks[2]!.acquire({ leaseMs });
      expect(resource.write(next.token)).toBe(true);
      expect(resource.write(held.token)).toBe(false);
    }));

  it('has at most one holder whose signal has not fired, in all failures', async () => {
    await eachSeed({ count: 1, long: 300 }, (seed) =>
      seed % 2 === 1 ? withPauses(() => contend(seed)) : contend(seed),
    );
  }, 600_000);

  it('has two holders if they rely on their leases for too long, which the simulation detects', async () => {
    const { safeShare } = lockRules;
    lockRules.safeShare = 2;
    try {
      const attempts = Array.from({ length: 20 }, (_, seed) => () => contend(seed));
      await expect(attempts.reduce((before, next) => before.then(next), Promise.resolve())).rejects.toThrow(
        'holders beside a new one',
      );
    } finally {
      lockRules.safeShare = safeShare;
    }
  }, 600_000);
});

/** Three nodes want a lock again and again while they are cut off from each other. */
async function contend(seed: number): Promise<void> {
  await inWorld({ seed }, async (world) => {
    const { locks, nodes } = await openThree(world);
    const { runtime } = world;
    const grants: HeldLock[] = [];
    let isOver = false;
    const use = async (own: (typeof locks)[number]): Promise<void> => {
      while (!isOver) {
        const held = await own.acquire({ leaseMs });
        const others = grants.filter(({ signal }) => !signal.aborted);
        expect(others, 'holders beside a new one').toEqual([]);
        expect(held.token).toBeGreaterThan(grants.at(-1)?.token ?? 0);
        grants.push(held);
        await Promise.race([world.sleep(6_000 * runtime.random()), aborted(held.signal)]);
        void held.release();
      }
    };
    const users = Promise.all(locks.map(use));
    const disturb = async (): Promise<void> => {
      for (let fault = 0; fault < 6; fault++) {
        const { host } = nodes[randomInt(runtime, nodes.length)]!;
        if (runtime.random() < 0.8) world.faults.isolate(host);
        else world.faults.loseConnections({ perMinute: 20 });
        await world.sleep(8_000 * runtime.random());
        world.faults.clear();
        await world.sleep(2_000 * runtime.random());
      }
      isOver = true;
    };
    await Promise.all([users, disturb()]);
    expect(grants.length).toBeGreaterThan(2);
  });
}

function aborted(signal: AbortSignal): Promise<unknown> {
  return new Promise((resolve) => signal.addEventListener('abort', resolve));
}

it('an acquire that is aborted after its command was sent does not block the lock', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { locks } = await openThree(world);
    for (const own of locks) {
      const stop = new AbortController();
      const aborted = own.acquire({ leaseMs: 60_000, signal: stop.signal });
      await world.sleep(0);
      stop.abort();
      await expect(aborted).rejects.toMatchObject({ code: 'ERR_ABORTED', cause: stop.signal.reason });
      const startedAtMs = world.now;
      await using _ = await own.acquire();
      expect(world.now - startedAtMs).toBeLessThan(1_000);
    }
  }));
