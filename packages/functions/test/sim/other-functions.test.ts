import { expect, it } from 'vitest';
import { fn } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Quick = fn<null, string>('quick');
const never = (): Promise<never> => new Promise(() => {});

it('spreads calls evenly, although one handler has many idle streams', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { caller, ...handlers } = await startNodes(world, 'caller', 'a', 'b');
    const Watch = fn<null, null, 'response'>('watch', { stream: 'response' });
    const watched = handlers.a.functions.handler(Watch, async function* () {
      yield await never();
    });
    for (const [name, { functions }] of Object.entries(handlers))
      functions.handler(Quick, () => world.sleep(20).then(() => name));
    const [watch, quick] = [caller.functions.caller(Watch), caller.functions.caller(Quick)];
    await quick.when().available().minimumOf(2);
    for (let count = 0; count < 200; count++) Array.fromAsync(watch(null)).catch(() => {});
    await world.until(() => watched.stats.running === 200);
    const names = await Promise.all(Array.from({ length: 100 }, () => quick(null)));
    expect(names.filter((name) => name === 'a')).toHaveLength(50);
  }));

it('avoids a handler that hangs in the calls of another function', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { caller, ...handlers } = await startNodes(world, 'caller', 'a', 'b');
    const Other = fn<null, never>('other');
    const hung = handlers.a.functions.handler(Other, never);
    for (const [name, { functions }] of Object.entries(handlers)) functions.handler(Quick, () => name);
    const quick = caller.functions.caller(Quick);
    await quick.when().available().minimumOf(2);
    for (let count = 0; count < 10; count++)
      caller.functions
        .caller(Other)(null)
        .catch(() => {});
    await world.until(() => hung.stats.running === 10);
    expect(await Promise.all([quick(null), quick(null), quick(null)])).toEqual(['b', 'b', 'b']);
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
