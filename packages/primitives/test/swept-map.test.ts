import type { FunctionId } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { PerFunction } from '../../src/link/per-function.ts';
import { UnconfirmedCalls } from '../../src/link/unconfirmed-calls.ts';

it('a link keeps the state of functions with unconfirmed calls, and of a few others', () => {
  const states = new PerFunction(() => new UnconfirmedCalls());
  const ids = Array.from({ length: 10_000 }, (_, index) => `function ${index}` as FunctionId);
  const busy = new Map<FunctionId, UnconfirmedCalls>();
  for (const [index, functionId] of ids.entries()) {
    const [calls, call] = [states.getOrCreate(functionId), { functionId, begin: () => {} }];
    calls.add(call);
    if (index % 20 === 0) busy.set(functionId, calls);
    else calls.delete(call);
  }
  for (const [id, calls] of busy) expect(states.get(id)).toBe(calls);
  expect(ids.filter((id) => states.get(id) !== undefined).length).toBeLessThanOrEqual(2 * busy.size);
});
