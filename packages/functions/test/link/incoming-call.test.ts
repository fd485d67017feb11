import { systemRuntime } from '@mosaik/primitives';
import { expect, it, vi } from 'vitest';
import { createBudgets } from '../../src/budgets.ts';
import { FunctionCode } from '../../src/codes.ts';
import { fn } from '../../src/index.ts';
import { decodeFailure, decodeFrame, Flag, Kind } from '../../src/link/frame.ts';
import { IncomingCall } from '../../src/link/incoming-call.ts';
import { Multiplexer } from '../../src/link/multiplexer.ts';
import { REQUEST_BYTES_MAX } from '../../src/link/window.ts';

it('a handler refuses the request of a caller that ignores the limit of 64 MiB', () => {
  const multiplexer = new Multiplexer(systemRuntime, createBudgets(systemRuntime), () => undefined);
  multiplexer.requestBytes = REQUEST_BYTES_MAX;
  const listener = { onRequest: vi.fn(), onCancelled: vi.fn() };
  const call = new IncomingCall({ id: 1, functionId: fn('upload').id, multiplexer, listener });
  call.begin(new Uint8Array(1), Flag.Last);
  expect(listener.onRequest).not.toHaveBeenCalled();
  expect(decodeFailure(decodeFrame(call.next() as Uint8Array).body).code).toBe(FunctionCode.Overloaded);
});

it('the handler of a stream is cancelled when its requests exceed that limit', () => {
  const multiplexer = new Multiplexer(systemRuntime, createBudgets(systemRuntime), () => undefined);
  const listener = { onRequest: vi.fn(), onCancelled: vi.fn() };
  const call = new IncomingCall({ id: 1, functionId: fn('upload').id, multiplexer, listener });
  call.begin(new Uint8Array(0), Flag.Empty);
  call.acceptStream((bytes) => bytes);
  multiplexer.requestBytes = REQUEST_BYTES_MAX;
  call.receive({ kind: Kind.Data, id: 1, flags: 0, body: new Uint8Array(1_000_000) });
  expect(listener.onCancelled).toHaveBeenCalledOnce();
});

it('a cancelled call no longer waits for its turn to send', async () => {
  const multiplexer = new Multiplexer(systemRuntime, createBudgets(systemRuntime), () => undefined);
  const listener = { onRequest: vi.fn(), onCancelled: vi.fn() };
  const call = new IncomingCall({ id: 1, functionId: fn('download').id, multiplexer, listener });
  call.begin(new Uint8Array(1), Flag.Last);
  void call.respond(new Uint8Array(1_000));
  call.receive({ kind: Kind.Cancel, id: 1, flags: 0, body: new Uint8Array(0) });
  const next = vi.spyOn(call, 'next');
  const link = {
    batches: () => [],
    close: () => {},
    ended: Promise.resolve({ kind: 'lost', reason: 'test' }),
  };
  await multiplexer.run(link as never);
  expect(next).not.toHaveBeenCalled();
});
