import { createWorld } from '@mosaik/testing';
import { expect, it, vi } from 'vitest';
import type { CallOutput } from '../src/caller/call-contract.ts';
import { HedgeDelay } from '../src/caller/hedge-delay.ts';
import { HedgedCall } from '../src/caller/hedged-call.ts';
import type { PendingCall } from '../src/caller/pending-call.ts';
import { CallError } from '../src/errors.ts';

it('a hedge that times out without a handler does not report the running call as not started', async () => {
  const world = createWorld({ seed: 1 });
  await world.run(async () => {
    const calls: CallOutput[] = [];
    const output = { onResponse: vi.fn(), onError: vi.fn() };
    const start = (own: CallOutput) => {
      const isFirst = calls.push(own) === 1;
      if (isFirst) own.onHandler?.();
      return { handler: isFirst ? 'slow' : undefined, cancel: () => {} } as unknown as PendingCall;
    };
    new HedgedCall({ runtime: world.runtime, delay: new HedgeDelay(10), start, output }).start();
    await world.until(() => calls.length === 2);
    calls[1]?.onError(new CallError('ERR_CALL_TIMEOUT', 'no capacity', 'notStarted'));
    calls[0]?.onError(new CallError('ERR_CALL_TIMEOUT', 'no answer', 'unknown'));
    expect(output.onError.mock.calls).toMatchObject([[{ outcome: 'unknown' }]]);
  });
});
