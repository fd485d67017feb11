/** @module-tag slow */

import { countPerTurn } from '@mosaik/testing';
import { describe, expect, it, vi } from 'vitest';
import { CallerNode } from '../../src/caller/caller-node.ts';
import { PendingCall } from '../../src/caller/pending-call.ts';
import { fn } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Work = fn<number, void>('work');
const LONG = { timeoutMs: 3_600_000 };

describe('thousands of calls that wait at their caller', () => {
  it('are not checked again for each local handler that a loop adds, and all of them run', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { functions } = (await startNodes(world, 'node')).node;
      const definitions = Array.from({ length: 1_000 }, (_, index) => fn<number, number>(`work ${index}`));
      const callers = definitions.map((definition) => functions.caller(definition));
      const calls = callers.map((call, index) => call(index));
      await world.sleep(100);
      using checks = vi.spyOn(CallerNode.prototype, 'candidates', 'get');
      for (const definition of definitions) functions.handler(definition, (value) => value);
      expect(checks.mock.calls.length).toBeLessThan(5 * calls.length);
      expect(callers.every((call) => call.when().available().isMet)).toBe(true);
      expect(await Promise.all(calls)).toEqual(definitions.map((_, index) => index));
    });
  });

  it('are not overtaken by a new call when their handler is added after another one', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { functions } = (await startNodes(world, 'node')).node;
      const work = functions.caller(Work);
      const early = work(1);
      await world.sleep(100);
      const order: number[] = [];
      functions.handler(fn('other'), () => {});
      functions.handler(Work, (value) => void order.push(value));
      await Promise.all([early, work(2)]);
      expect(order).toEqual([1, 2]);
    });
  });

  it('cause little traffic, and few of them are lost with a full handler', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { caller, failing, spare } = await startNodes(world, 'caller', 'failing', 'spare');
      failing.functions.handler(Work, (ms) => world.sleep(ms), { maxConcurrent: 1, maxQueued: 0 });
      const work = caller.functions.caller(Work);
      await work.when().available();
      const calls = Promise.allSettled(Array.from({ length: 2_000 }, () => work(60_000, LONG)));
      await world.sleep(5_000);
      const { packets } = world.stats;
      await world.sleep(1_000);
      expect(world.stats.packets - packets).toBeLessThan(400);
      failing.host.crash({ mode: 'powerLoss' });
      await world.sleep(10_000);
      spare.functions.handler(Work, () => {});
      expect((await calls).filter(({ status }) => status === 'rejected').length).toBeLessThan(10);
    });
  });

  it('make a limited number of attempts, and do not delay those of a call with a short timeout', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { caller, server } = await startNodes(world, 'caller', 'server');
      const run = vi.fn((ms: number) => world.sleep(ms));
      server.functions.handler(Work, run, { maxConcurrent: 1, maxQueued: 0 });
      const work = caller.functions.caller(Work);
      const backlog = new AbortController();
      const options = { ...LONG, signal: backlog.signal };
      const calls = Promise.allSettled(Array.from({ length: 20_000 }, () => work(500, options)));
      await world.sleep(2_000);
      using attempts = vi.spyOn(PendingCall.prototype, 'tryAgain');
      await world.sleep(1_000);
      // Without the spreading, each call makes two attempts in a second.
      expect(attempts.mock.calls.length).toBeLessThan(10_000);
      const isShort = (call: unknown): boolean => (call as PendingCall).timeoutMs === 400;
      // The handler stays full for the whole timeout only if it has just begun a call.
      run.mockClear();
      await world.until(() => run.mock.calls.length > 0);
      await Promise.allSettled([work(0, { timeoutMs: 400 })]);
      expect(attempts.mock.contexts.filter(isShort).length).toBeGreaterThan(2);
      backlog.abort();
      await calls;
    });
  });

  it('do not make calls with a short timeout miss a handler that has become idle', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { caller, server } = await startNodes(world, 'caller', 'server');
      server.functions.handler(Work, (ms) => world.sleep(ms), { maxConcurrent: 50, maxQueued: 0 });
      const work = caller.functions.caller(Work);
      await work.when().available();
      const backlog = new AbortController();
      const options = { ...LONG, signal: backlog.signal };
      const batches: Promise<unknown>[] = [];
      while (batches.length < 160) {
        batches.push(Promise.allSettled(Array.from({ length: 100 }, () => work(700, options))));
        await world.sleep(1);
      }
      await world.sleep(300);
      const short = Promise.allSettled(Array.from({ length: 50 }, () => work(1, { timeoutMs: 2_000 })));
      await world.sleep(100);
      backlog.abort();
      expect((await short).filter(({ status }) => status === 'rejected')).toHaveLength(0);
      await Promise.all(batches);
    });
  });

  it('go to their first handler over several turns of the event loop, in their order', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { caller, server } = await startNodes(world, 'caller', 'server');
      const work = caller.functions.caller(Work);
      const sent = Array.from({ length: 4_000 }, (_, index) => index);
      const calls = Promise.all(sent.map((index) => work(index)));
      await world.sleep(1_000);
      const attempts = countPerTurn(caller.host.runtime);
      const { tryAgain } = PendingCall.prototype;
      using _ = vi.spyOn(PendingCall.prototype, 'tryAgain').mockImplementation(function (
        this: PendingCall,
        isPoll,
      ) {
        attempts.count();
        tryAgain.call(this, isPoll);
      });
      const received: number[] = [];
      server.functions.handler(Work, (index) => void received.push(index), { maxQueued: 4_000 });
      await calls;
      expect(received).toEqual(sent);
      expect(attempts.max).toBeLessThan(2_100);
    });
  });

  it('fill a distant handler within a few seconds when the calls of another node end there', async () => {
    await inWorld({ seed: 1, network: { latencyMs: 50 } }, async (world) => {
      const { caller, other, server } = await startNodes(world, 'caller', 'other', 'server');
      const options = { maxConcurrent: 1_000, maxConcurrentPerCaller: 1_000, maxQueued: 0 };
      const handler = server.functions.handler(Work, (ms) => world.sleep(ms), options);
      const first = Promise.all(Array.from({ length: 1_000 }, () => other.functions.caller(Work)(20_000)));
      await world.sleep(5_000);
      const waiting = Array.from({ length: 1_000 }, () => caller.functions.caller(Work)(10_000, LONG));
      await first;
      await world.sleep(3_000);
      expect(handler.stats.running).toBe(1_000);
      await Promise.all(waiting);
    });
  });
});

describe('a burst of 12,000 calls', () => {
  it('loses at most 4,096 at a handler that has just lost power', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { caller, failing, steady } = await startNodes(world, 'caller', 'failing', 'steady');
      for (const { functions } of [failing, steady]) functions.handler(Work, (ms) => world.sleep(ms));
      const work = caller.functions.caller(Work);
      await work.when().available().minimumOf(2);
      await Promise.all([work(1), work(1)]);
      failing.host.crash({ mode: 'powerLoss' });
      const calls = await Promise.allSettled(Array.from({ length: 12_000 }, () => work(100)));
      expect(calls.filter(({ status }) => status === 'rejected')).toHaveLength(4_096);
    });
  });

  it('keeps its order, also between two callers of the node', async () => {
    await inWorld({ seed: 1, network: { latencyMs: 25 } }, async (world) => {
      const { caller, server } = await startNodes(world, 'caller', 'server');
      const received: number[] = [];
      server.functions.handler(Work, (index) => void received.push(index), { maxQueued: 20_000 });
      const work = caller.functions.caller(Work);
      const other = caller.functions.caller(Work, { requireIf: () => true });
      await work.when().available();
      const sent = Array.from({ length: 12_000 }, (_, index) => index);
      await Promise.all(sent.map((index) => (index === 6_000 ? other : work)(index)));
      expect(received).toEqual(sent);
    });
  });

  it('sends none of its waiting calls when it is aborted', async () => {
    await inWorld({ seed: 1, network: { latencyMs: 25 } }, async (world) => {
      const { caller, server } = await startNodes(world, 'caller', 'server');
      let runs = 0;
      server.functions.handler(Work, () => void runs++);
      const work = caller.functions.caller(Work);
      await work(0);
      const burst = new AbortController();
      const calls = Promise.allSettled(
        Array.from({ length: 12_000 }, () => work(0, { signal: burst.signal })),
      );
      await world.sleep(10);
      burst.abort();
      await calls;
      await world.sleep(1_000);
      expect(runs).toBeLessThanOrEqual(1 + 4_096);
    });
  });

  it('fills a distant handler with a large capacity within a few round trips', async () => {
    await inWorld({ seed: 1, network: { latencyMs: 25 } }, async (world) => {
      const { caller, server } = await startNodes(world, 'caller', 'server');
      const handler = server.functions.handler(Work, (ms) => world.sleep(ms), { maxConcurrent: 20_000 });
      const work = caller.functions.caller(Work);
      await work(1);
      const calls = Promise.all(Array.from({ length: 12_000 }, () => work(5_000)));
      await world.sleep(400);
      expect(handler.stats.running).toBe(12_000);
      await calls;
    });
  });
});

describe('calls in a slow queue', () => {
  it('move to a handler that starts later, and each runs once', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { caller, full, later } = await startNodes(world, 'caller', 'full', 'later');
      const first = full.functions.handler(Work, (ms) => world.sleep(ms), { maxConcurrent: 1 });
      const work = caller.functions.caller(Work);
      const calls = Promise.all(Array.from({ length: 301 }, () => work(600_000, LONG)));
      await world.sleep(10_000);
      expect(first.stats).toMatchObject({ queued: 300, refused: 0 });
      const second = later.functions.handler(Work, (ms) => world.sleep(ms));
      await world.sleep(15_000);
      expect([first.stats.running, second.stats.running]).toEqual([1, 300]);
      await calls;
      expect([first.stats.ended, second.stats.ended]).toEqual([1, 300]);
    });
  });

  it('are not lost in large numbers when the other handler has failed', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { caller, full, later } = await startNodes(world, 'caller', 'full', 'later');
      full.functions.handler(Work, (ms) => world.sleep(ms), { maxConcurrent: 1 });
      const work = caller.functions.caller(Work);
      const calls = Promise.allSettled(Array.from({ length: 300 }, () => work(10_000, LONG)));
      await world.sleep(1_000);
      const second = later.functions.handler(Work, () => {});
      while (second.stats.ended < 3) await world.sleep(100);
      later.host.crash({ mode: 'powerLoss' });
      expect((await calls).filter(({ status }) => status === 'rejected').length).toBeLessThan(20);
    });
  });

  it('mostly stay if the other queues are slow, too', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { caller, a, b, c } = await startNodes(world, 'caller', 'a', 'b', 'c');
      const handlers = [a, b, c].map(({ functions }) =>
        functions.handler(Work, (ms) => world.sleep(ms), { maxConcurrent: 1 }),
      );
      const work = caller.functions.caller(Work);
      await work.when().available().minimumOf(3);
      await Promise.all(Array.from({ length: 900 }, () => work(1_000, LONG)));
      expect(world.now).toBeLessThan(305_000);
      // Each handler returns one call in 6 s, and both others refuse it.
      for (const { stats } of handlers) expect(stats.refused).toBeLessThanOrEqual((300 / 6) * 3);
    });
  });
});
