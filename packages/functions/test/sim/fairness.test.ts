/** @module-tag slow */

import type { World } from '@mosaik/testing';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import { fn } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const MIB = 1024 * 1024;
const Busy = fn<Uint8Array, unknown>('busy');
const Quiet = fn<Uint8Array, unknown>('quiet');
const NOTHING = new Uint8Array(0);

/** Repeats a call in `count` loops for `forMs`. Returns the longest duration of a call. */
async function longestMsOf(
  world: World,
  { count, forMs }: { readonly count: number; readonly forMs: number },
  call: () => Promise<unknown>,
): Promise<number> {
  const endMs = world.now + forMs;
  let longestMs = 0;
  const loop = async (): Promise<void> => {
    for (let startMs = world.now; startMs < endMs; startMs = world.now) {
      await call();
      longestMs = Math.max(longestMs, world.now - startMs);
    }
  };
  await Promise.all(Array.from({ length: count }, loop));
  return longestMs;
}

describe('calls that wait for a full handler', () => {
  const FULL = { maxConcurrent: 10, maxConcurrentPerCaller: 10, maxQueued: 10 };

  it.each(['one caller', 'a caller each'])('are not overtaken by newer calls, with %s', (callers) =>
    inWorld({ seed: 1 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      handler.functions.handler(Busy, () => world.sleep(50), FULL);
      const shared = caller.functions.caller(Busy);
      await shared(NOTHING);
      const call = (): Promise<unknown> =>
        (callers === 'one caller' ? shared : caller.functions.caller(Busy))(NOTHING);
      // In their order, 60 calls take 300 ms.
      expect(await longestMsOf(world, { count: 60, forMs: 10_000 }, call)).toBeLessThan(600);
    }),
  );

  it('keep the handler busy although no new calls follow', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      handler.functions.handler(Busy, () => world.sleep(10), FULL);
      const busy = caller.functions.caller(Busy);
      await busy(NOTHING);
      const startMs = world.now;
      await Promise.all(Array.from({ length: 1_000 }, () => busy(NOTHING)));
      expect(world.now - startMs).toBeLessThan(1_100);
    }));

  it('do not delay new calls when the handler has room again', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      handler.functions.handler(Busy, ({ length }) => world.sleep(length === 0 ? 10 : 3_000), FULL);
      const busy = caller.functions.caller(Busy);
      const long = Array.from({ length: 10 }, () => busy(new Uint8Array(1)));
      const early = longestMsOf(world, { count: 5, forMs: 10_000 }, () => busy(NOTHING));
      const waiting = Array.from({ length: 50 }, () => busy(NOTHING));
      await Promise.all([...long, ...waiting]);
      await world.sleep(1_000);
      expect(await longestMsOf(world, { count: 2, forMs: 1_000 }, () => busy(NOTHING))).toBeLessThan(15);
      await early;
    }));

  it.each([
    ['timeoutMs', 10, 2_000],
    ['timeoutMs', 10, 500],
    ['timeoutMs', 1_000, 2_000],
    ['a signal', 10, 2_000],
    ['a signal', 1_000, 2_000],
  ])(
    'do not all end by %s under lasting overload, with %d places in the queue and %d ms',
    (limit, maxQueued, timeoutMs) =>
      inWorld({ seed: 1 }, async (world) => {
        const { caller, handler } = await startNodes(world, 'caller', 'handler');
        handler.functions.handler(Busy, () => world.sleep(200), { ...FULL, maxQueued });
        const busy = caller.functions.caller(Busy);
        const calls: Promise<unknown[]>[] = [];
        // The handler has the capacity for a third of these calls.
        for (let count = 0; count < 3_000; count++) {
          const deadline = new AbortController();
          void world.sleep(timeoutMs).then(() => deadline.abort());
          const options = limit === 'a signal' ? { signal: deadline.signal } : { timeoutMs };
          calls.push(busy(NOTHING, options).then(Array.of, () => []));
          await world.sleep(20 / 3);
        }
        expect((await Promise.all(calls)).flat().length).toBeGreaterThan(800);
      }),
  );

  it('do not keep a call with a short timeout from its own attempts', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      handler.functions.handler(Busy, () => world.sleep(50), FULL);
      const busy = caller.functions.caller(Busy);
      await busy(NOTHING);
      const backlog = Array.from({ length: 4_000 }, () => busy(NOTHING, { timeoutMs: 600_000 }));
      await world.sleep(2_000);
      let succeeded = 0;
      for (let count = 0; count < 20; count++)
        await busy(NOTHING, { timeoutMs: 500 }).then(
          () => succeeded++,
          () => {},
        );
      // They compete with the backlog for each free place.
      expect(succeeded).toBeGreaterThan(2);
      await Promise.all(backlog);
    }));

  it('do not delay a caller that accepts other handlers', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { caller, full, free } = await startNodes(world, 'caller', 'full', 'free');
      full.functions.handler(Busy, () => world.sleep(2_000), FULL);
      free.functions.handler(Busy, () => 0);
      const [toFull, toFree] = [full, free].map(({ transport }) =>
        caller.functions.caller(Busy, { requireIf: ({ peer }) => peer === transport.local.peerId }),
      );
      await toFree?.(NOTHING);
      const waiting = Array.from({ length: 50 }, () => toFull?.(NOTHING));
      await world.sleep(1_000);
      expect(await longestMsOf(world, { count: 1, forMs: 500 }, async () => toFree?.(NOTHING))).toBeLessThan(
        5,
      );
      await Promise.all(waiting);
    }));
});

describe('while the requests of a function fill a link', () => {
  it.runIf(isLongSimulation).each([
    ['another function', 4 * MIB, Quiet, 100],
    ['the same function', 4 * MIB, Busy, 3_500],
    ['the same function', 100_000, Busy, 1_550],
    ['the same function', 2_000, Busy, 1_550],
  ])('a request of %s with %d bytes is sent', (_, bytes, definition, limitMs) =>
    inWorld({ seed: 1 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      let calls = 0;
      handler.functions.handler(Busy, () => world.sleep(500 + ((calls++ * 37) % 1_000)));
      handler.functions.handler(Quiet, () => 0);
      const [busy, request] = [caller.functions.caller(Busy), new Uint8Array(MIB)];
      const endMs = world.now + 8_000;
      let isSent = false;
      const load = Array.from({ length: 80 }, async () => {
        while (!isSent && world.now < endMs) await busy(request);
      });
      await world.sleep(2_000);
      const startMs = world.now;
      await caller.functions.caller(definition)(new Uint8Array(bytes));
      expect(world.now - startMs).toBeLessThan(limitMs);
      isSent = true;
      await Promise.all(load);
    }),
  );
});

it.each([
  [30_000, 10],
  [500_000, 300_000],
])(
  'a backlog of responses with %d bytes hardly delays one of another function with %d bytes',
  (large, small) =>
    inWorld({ seed: 1, network: { bytesPerSecond: 10 * MIB } }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      handler.functions.handler(Busy, () => new Uint8Array(large));
      handler.functions.handler(Quiet, () => new Uint8Array(small));
      const [busy, quiet] = [caller.functions.caller(Busy), caller.functions.caller(Quiet)];
      await Promise.all([busy(NOTHING), quiet(NOTHING)]);
      // Sending the backlog takes 2.5 s.
      const backlog = Array.from({ length: (25 * MIB) / large }, () => busy(NOTHING));
      await world.sleep(100);
      const startMs = world.now;
      await quiet(NOTHING);
      expect(world.now - startMs).toBeLessThan(400);
      await Promise.all(backlog);
    }),
);

it('many small calls keep their rate beside large responses of another function on a slow link', () =>
  inWorld({ seed: 1, network: { bytesPerSecond: 1_000_000 } }, async (world) => {
    const { caller, handler } = await startNodes(world, 'caller', 'handler');
    handler.functions.handler(Busy, () => new Uint8Array(MIB));
    handler.functions.handler(Quiet, () => 0);
    const [busy, quiet] = [caller.functions.caller(Busy), caller.functions.caller(Quiet)];
    const [longestMs] = await Promise.all([
      longestMsOf(world, { count: 100, forMs: 5_000 }, () => quiet(NOTHING)),
      longestMsOf(world, { count: 2, forMs: 5_000 }, () => busy(NOTHING)),
    ]);
    expect(longestMs).toBeLessThan(700);
  }));
