import { createScope, ITEMS_PER_TURN, type Runtime, systemRuntime } from '@mosaik/primitives';
import { createWorld } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { Ticker } from '../src/ticker.ts';

const items = Array.from({ length: 3 * ITEMS_PER_TURN }, (_, index) => index);

/** A runtime whose clock, timers and turns only the test advances. */
function scene() {
  const clock = { nowMs: 0 };
  const turns: (() => void)[] = [];
  const timers: (() => void)[] = [];
  const runtime: Runtime = {
    ...systemRuntime,
    now: () => clock.nowMs,
    yieldTo: (callback) => void turns.push(callback),
    setTimer: (_, callback) => {
      timers.push(callback);
      return { cancel: () => {} };
    },
  };
  return { runtime, clock, turns, timers };
}

const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

it('slow ticks take several turns, do not accumulate, and omit a group that has left meanwhile', async () => {
  const { runtime, clock, turns, timers } = scene();
  const ticker = new Ticker(createScope({ runtime, name: 'groups', onError: () => {} }), 10);
  const ticked: number[] = [];
  const groups = items.map((item) =>
    ticker.add({ tick: () => (clock.nowMs = ticked.push(item)), onPauseOver: () => {} }),
  );
  for (let tick = 0; tick < 2; tick++) {
    timers.shift()?.();
    await settle();
    expect(ticked).toHaveLength(ITEMS_PER_TURN);
  }
  groups.at(-1)?.[Symbol.dispose]();
  for (const turn of turns) {
    turn();
    await settle();
  }
  expect(ticked).toEqual(items.slice(0, -1));
});

it.each([
  { groups: 100, durationMs: 40_000, wakes: 2, firstMs: 40_000 },
  { groups: 2_500, durationMs: 40_000, wakes: 10, firstMs: 40_000 },
  { groups: 100, durationMs: 5_000, wakes: 20, firstMs: 6_000 },
])('$groups pauses of $durationMs ms that begin within 20 s end at $wakes times', async (given) => {
  const world = createWorld({ seed: 1 });
  await world.run(async () => {
    const { runtime } = world.host('node');
    await using scope = createScope({ runtime, name: 'groups', onError: () => {} });
    const ticker = new Ticker(scope, 1_000);
    const ends = new Set<number>();
    const all = Array.from({ length: given.groups }, () => {
      const ticking = ticker.add({ tick: () => {}, onPauseOver: () => ends.add(Math.round(runtime.now())) });
      ticking.pause(Number.POSITIVE_INFINITY);
      return ticking;
    });
    await world.sleep(10_001 - (runtime.now() % 10_000));
    const sinceMs = Math.round(runtime.now()) - 1;
    for (const ticking of all) {
      ticking.pause(given.durationMs);
      await world.sleep(20_000 / given.groups);
    }
    await world.sleep(given.durationMs + 1_000);
    expect([ends.size, Math.min(...ends) - sinceMs]).toEqual([given.wakes, given.firstMs]);
  });
});
