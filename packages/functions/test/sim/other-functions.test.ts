import { expect, it } from 'vitest';
import { fn } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Quick = fn<null, string>('quick');
const never = (): Promise<never> => new Promise(() => {});

it('spreads calls evenly, although one handler has many waiting calls of another function', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { caller, ...handlers } = await startNodes(world, 'caller', 'a', 'b');
    const Poll = fn<null, never>('poll');
    handlers.a.functions.handler(Poll, never);
    for (const [name, { functions }] of Object.entries(handlers))
      functions.handler(Quick, () => world.sleep(20).then(() => name));
    const [poll, quick] = [caller.functions.caller(Poll), caller.functions.caller(Quick)];
    await quick.when().available().minimumOf(2);
    for (let count = 0; count < 200; count++) poll(null).catch(() => {});
    await world.sleep(1_000);
    const names = await Promise.all(Array.from({ length: 100 }, () => quick(null)));
    expect(names.filter((name) => name === 'a')).toHaveLength(50);
    // Between equal numbers, the calls of the other function still decide.
    expect(await quick(null)).toBe('b');
  }));

it('runs a call although the backlogs of other functions fill the link', { tags: 'slow' }, () =>
  inWorld({ seed: 1 }, async (world) => {
    const { caller, handler } = await startNodes(world, 'caller', 'handler');
    const Slow = fn<null, never>('slow');
    const slowHandler = handler.functions.handler(Slow, never, { maxConcurrent: 1, maxQueued: 20_000 });
    handler.functions.handler(Quick, () => 'done');
    const slow = caller.functions.caller(Slow);
    await slow.when().available();
    for (let count = 0; count < 16_400; count++) slow(null).catch(() => {});
    await world.sleep(1_000);
    expect(slowHandler.stats.queued).toBe(16_383);
    expect(await caller.functions.caller(Quick)(null, { timeoutMs: 100 })).toBe('done');
  }),
);
