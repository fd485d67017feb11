import { systemRuntime, yieldNow } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { SendBudget } from '../../src/producer/send-budget.ts';

it.each([
  { datumMs: 0.001, first: 4_096, datums: 4_096 },
  { datumMs: 0.1, first: 256, datums: 256 },
  { datumMs: 5, first: 8, datums: 4 },
  { datumMs: 50, first: 8, datums: 2 },
])('producers whose datums take $datumMs ms let other events run after $datums of them', async (expected) => {
  let nowMs = 0;
  const budget = new SendBudget({ ...systemRuntime, now: () => nowMs });
  const sendUntilPause = async (): Promise<number> => {
    let count = 1;
    for (; budget.spendDatums(1, 100) === undefined; count++) nowMs += expected.datumMs;
    await budget.pause;
    // Other events take long, which must not shorten the next turn.
    nowMs += 100;
    return count;
  };
  expect(await sendUntilPause()).toBe(expected.first);
  expect([await sendUntilPause(), await sendUntilPause()]).toEqual([expected.datums, expected.datums]);
});

it('producers do not pause because of the time in which they were idle', async () => {
  let nowMs = 0;
  const budget = new SendBudget({ ...systemRuntime, now: () => nowMs });
  for (; nowMs < 10_000; nowMs += 20) {
    expect(budget.spendDatums(1, 100)).toBeUndefined();
    await yieldNow(systemRuntime);
  }
});
