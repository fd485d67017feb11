import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { systemRuntime, yieldNow } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { fn } from '../../src/index.ts';
import { UnconfirmedCalls } from '../../src/link/unconfirmed-calls.ts';

function addAndAbort(unconfirmed: UnconfirmedCalls): WeakRef<object>[] {
  const functionId = fn('work').id;
  const calls = Array.from({ length: 10_000 }, () => ({ functionId, begin() {} }));
  for (const call of calls) unconfirmed.add(call);
  for (const call of calls) unconfirmed.delete(call);
  return calls.map((call) => new WeakRef(call));
}

it('calls that are aborted while they wait for a link do not stay in memory', async () => {
  const unconfirmed = new UnconfirmedCalls();
  const aborted = addAndAbort(unconfirmed);
  // A weak reference keeps its object until the current task has ended.
  await yieldNow(systemRuntime);
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  expect(aborted.filter((call) => call.deref() !== undefined).length).toBeLessThan(5);
  expect(unconfirmed.isFull).toBe(false);
});
