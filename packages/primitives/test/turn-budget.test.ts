import { describe, expect, it, vi } from 'vitest';
import { systemRuntime } from '../src/runtime/system.ts';
import { ITEMS_PER_TURN, inTurns, TurnBudget } from '../src/runtime/turn-budget.ts';
import { PACED, yieldNow } from '../src/runtime/wait.ts';
import { manualRuntime, settle } from './manual-runtime.ts';

const items = Array.from({ length: 2 * ITEMS_PER_TURN + 1 }, (_, index) => index);

describe('a turn budget', () => {
  /** A runtime whose clock also advances by work. */
  function busyRuntime() {
    const clock = { nowMs: 0 };
    return { clock, runtime: Object.assign(manualRuntime(), { now: () => clock.nowMs }) };
  }

  it('handles any number of fast items in one turn', async () => {
    const runtime = manualRuntime();
    const handled: number[] = [];
    await new TurnBudget(runtime).forEach(items, (item) => handled.push(item));
    expect([handled, runtime.pendingTimers]).toEqual([items, 0]);
  });

  it('passes its options to the yield of a pause', () => {
    const yieldTo = vi.fn();
    void new TurnBudget(Object.assign(manualRuntime(), { yieldTo }), 1, PACED).spendItems();
    expect(yieldTo).toHaveBeenCalledExactlyOnceWith(expect.any(Function), { isPaced: true });
  });

  it('lets concurrent callers take turns, with one slice in each turn', async () => {
    const yields: (() => void)[] = [];
    const runtime = Object.assign(manualRuntime(), { yieldTo: (next: () => void) => void yields.push(next) });
    const budget = new TurnBudget(runtime, ITEMS_PER_TURN);
    const handled: string[] = [];
    const slices = items.slice(0, 2 * ITEMS_PER_TURN);
    for (const caller of ['a', 'b', 'c']) void budget.forEach(slices, () => handled.push(caller));
    const turns: string[] = [];
    for (await settle(); handled.length > 0; await settle()) {
      turns.push([...new Set(handled.splice(0))].join());
      yields.shift()?.();
    }
    expect(turns).toEqual(['a', 'b', 'c', 'a', 'b', 'c']);
  });

  it('waits for the next turn when the microtasks of an earlier batch have used it up', async () => {
    const { runtime, clock } = busyRuntime();
    const budget = new TurnBudget(runtime);
    await budget.forEach([10], (costMs) => queueMicrotask(() => (clock.nowMs += costMs)));
    const handled: number[] = [];
    const done = budget.forEach(items, (item) => handled.push(item));
    await settle();
    expect(handled).toEqual([]);
    await runtime.advance(0);
    await done;
    expect(handled).toEqual(items);
  });

  it('handles slow items in one turn if it may not pause', async () => {
    const { runtime, clock } = busyRuntime();
    await new TurnBudget(runtime).forEach(
      items,
      () => clock.nowMs++,
      () => false,
    );
    expect(clock.nowMs).toBe(items.length);
  });

  it('gives all callers the same pause from its last item on, and is renewed afterwards', async () => {
    const runtime = manualRuntime();
    const budget = new TurnBudget(runtime, 3);
    for (let turn = 0; turn < 2; turn++) {
      expect([budget.spendItems(2), budget.spendMs(4), budget.pause]).toEqual([
        undefined,
        undefined,
        undefined,
      ]);
      const pause = budget.spendItems();
      expect(pause).toBeInstanceOf(Promise);
      for (const other of [budget.spendItems(), budget.spendMs(0), budget.pause]) expect(other).toBe(pause);
      await runtime.advance(0);
    }
  });

  it('admits concurrent callers in order, and only its number of items in each turn', async () => {
    const turns: (() => void)[] = [];
    const budget = new TurnBudget({ ...manualRuntime(), yieldTo: (callback) => turns.push(callback) }, 3);
    const admitted: number[] = [];
    for (const item of items) void budget.admit().then(() => admitted.push(item));
    for (const count of [2, 5, 8]) {
      await settle();
      expect(admitted).toEqual(items.slice(0, count));
      turns.shift()?.();
    }
  });
});

describe('inTurns', () => {
  it('handles the first items at once, and the others in later turns of the event loop', async () => {
    const runtime = manualRuntime();
    const handled: number[] = [];
    const done = inTurns(runtime, items, (item) => handled.push(item));
    expect(handled).toHaveLength(ITEMS_PER_TURN);
    await settle();
    expect(handled).toHaveLength(ITEMS_PER_TURN);
    await runtime.advance(0);
    await done;
    expect(handled).toEqual(items);
  });

  it('handles all items before it reports that the promise of one was rejected', async () => {
    const runtime = manualRuntime();
    const handled: number[] = [];
    const done = inTurns(runtime, items, async (item) => {
      handled.push(item);
      if (item === 0) throw new Error('failed');
    });
    await Promise.all([expect(done).rejects.toThrow('failed'), runtime.advance(0)]);
    expect(handled).toEqual(items);
  });
});

it('spendInTurn pauses only if a single turn reaches the limit', async () => {
  const budget = new TurnBudget(systemRuntime, 4);
  const spend = (count: number) => Array.from({ length: count }, () => budget.spendInTurn() !== undefined);
  for (let turn = 0; turn < 5; turn++) {
    expect(spend(3)).toEqual([false, false, false]);
    await yieldNow(systemRuntime);
  }
  expect(spend(5)).toEqual([false, false, false, true, true]);
});
