import { setLogSink } from '@mosaik/primitives';
import type { World } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { z } from 'zod';
import { fn } from '../../src/index.ts';
import { inWorld, type Node, startNode, startNodes } from '../support/cluster.ts';

/** Returns the name of the host. The request is the name of the host that throws instead. */
const Name = fn<string, string>('name');

function serve(world: World, { functions, host }: Node): void {
  functions.handler(Name, async (failing) => {
    await world.sleep(5);
    if (failing === host.name) throw new Error('planned failure');
    return host.name;
  });
}

async function start(world: World) {
  setLogSink(() => {});
  const { caller, steady, disturbed } = await startNodes(world, 'caller', 'steady', 'disturbed');
  for (const node of [steady, disturbed]) serve(world, node);
  await world.sleep(2_000);
  const name = caller.functions.caller(Name);
  /** Calls until the disturbed handler throws. */
  const failOnce = async (): Promise<void> => {
    const outcomes = await Promise.allSettled([name('disturbed'), name('disturbed')]);
    expect(outcomes.filter(({ status }) => status === 'rejected')).toHaveLength(1);
    await world.sleep(100);
  };
  const usedHandlers = async (): Promise<string[]> => {
    const names = await Promise.all(Array.from({ length: 10 }, () => name('')));
    return [...new Set(names)].sort();
  };
  return { caller, disturbed, failOnce, usedHandlers };
}

it('a handler keeps receiving calls after single errors', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { failOnce, usedHandlers } = await start(world);
    for (let round = 0; round < 3; round++) {
      await failOnce();
      expect(await usedHandlers()).toEqual(['disturbed', 'steady']);
    }
  }));

it('a handler receives no calls for 5 s after two errors in a row', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { failOnce, usedHandlers } = await start(world);
    await failOnce();
    await failOnce();
    await world.sleep(4_500);
    expect(await usedHandlers()).toEqual(['steady']);
    await world.sleep(500);
    expect(await usedHandlers()).toEqual(['disturbed', 'steady']);
  }));

it('an avoided handler receives calls again as soon as it has restarted', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { disturbed, failOnce, usedHandlers } = await start(world);
    await failOnce();
    await failOnce();
    disturbed.host.crash({ mode: 'kill' });
    disturbed.host.restart();
    serve(world, await startNode(world, disturbed.host));
    await world.sleep(500);
    expect(await usedHandlers()).toEqual(['disturbed', 'steady']);
  }));

it('a handler receives no calls for 5 s after an error within its stream of responses', () =>
  inWorld({ seed: 1 }, async (world) => {
    setLogSink(() => {});
    const Names = fn<null, string, 'response'>('names', { stream: 'response' });
    const { caller, steady, broken } = await startNodes(world, 'caller', 'steady', 'broken');
    for (const node of [steady, broken])
      node.functions.handler(Names, async function* () {
        yield node.host.name;
        await world.sleep(5);
        if (node === broken) throw new Error('planned failure');
      });
    await world.sleep(2_000);
    const names = caller.functions.caller(Names);
    let failures = 0;
    for (let round = 0; round < 20; round++) {
      const outcomes = await Promise.allSettled([Array.fromAsync(names(null)), Array.fromAsync(names(null))]);
      failures += outcomes.filter(({ status }) => status === 'rejected').length;
      await world.sleep(100);
    }
    expect(failures).toBe(1);
  }));

it.each([undefined, 1_000])(
  'a handler whose responses the caller cannot read is avoided (hedgeAfterMs: %s)',
  (hedgeAfterMs) =>
    inWorld({ seed: 1 }, async (world) => {
      const { caller, steady, odd } = await startNodes(world, 'caller', 'steady', 'odd');
      const Count = fn('count', { request: z.null(), response: z.number(), idempotent: true });
      steady.functions.handler(Count, () => world.sleep(50).then(() => 1));
      odd.functions.handler(fn<null, string>('count', { idempotent: true }), () => 'one');
      await world.sleep(2_000);
      const count = caller.functions.caller(Count, { hedgeAfterMs });
      const calls = Array.from({ length: 200 }, (_, index) =>
        world.sleep(10 * index).then(() => count(null)),
      );
      expect((await Promise.allSettled(calls)).filter(({ status }) => status === 'rejected')).toHaveLength(8);
    }),
);

it.each([
  { newEvery: 4, oldCallsAtUpgraded: 120, refusals: 130 },
  { newEvery: 1, oldCallsAtUpgraded: 0, refusals: 70 },
])(
  'during an upgrade, calls with new requests do not drive the others to the upgraded handler (%o)',
  (limits) =>
    inWorld({ seed: 1 }, async (world) => {
      const { caller, upgraded, ...others } = await startNodes(world, 'caller', 'upgraded', 'a', 'b', 'c');
      const Any = fn<string, null>('work');
      let [refusals, oldCallsAtUpgraded] = [0, 0];
      const Old = fn('work', {
        request: z.string().refine((format) => format === 'old' || ++refusals < 0),
        response: z.null(),
      });
      const work = () => world.sleep(200).then(() => null);
      for (const { functions } of Object.values(others)) functions.handler(Old, work);
      upgraded.functions.handler(Any, (format) => {
        if (format === 'old') oldCallsAtUpgraded++;
        return work();
      });
      await world.sleep(2_000);
      const call = caller.functions.caller(Any);
      const formats = Array.from({ length: 400 }, (_, index) =>
        index % limits.newEvery === 0 ? 'new' : 'old',
      );
      await Promise.all(formats.map((format, index) => world.sleep(10 * index).then(() => call(format))));
      expect(oldCallsAtUpgraded).toBeLessThanOrEqual(limits.oldCallsAtUpgraded);
      expect(refusals).toBeLessThanOrEqual(limits.refusals);
    }),
);

it('a handler that only this caller cannot reach delays calls only once, and receives calls again afterwards', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { caller, disturbed, usedHandlers } = await start(world);
    const cut = world.faults.partition([caller.host], [disturbed.host]);
    await world.sleep(60_000);
    let slowRounds = 0;
    for (let round = 0; round < 10; round++) {
      await world.sleep(20_000);
      const sinceMs = world.now;
      expect(await usedHandlers()).toEqual(['steady']);
      if (world.now - sinceMs > 100) slowRounds++;
    }
    expect(slowRounds).toBe(1);
    cut.heal();
    await world.sleep(75_000);
    expect(await usedHandlers()).toEqual(['disturbed', 'steady']);
  }));
