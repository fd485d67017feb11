import { type PeerId, systemRuntime } from '@mosaik/primitives';
import { describe, expect, it, vi } from 'vitest';
import { createBudgets } from '../../src/budgets.ts';
import { SingleResponse } from '../../src/caller/single-response.ts';
import { fn } from '../../src/index.ts';
import { decodeCall, decodeFrame, Flag, type Frame, NOTHING } from '../../src/link/frame.ts';
import { IncomingCall } from '../../src/link/incoming-call.ts';
import { IncomingParts } from '../../src/link/message-parts.ts';
import { Multiplexer } from '../../src/link/multiplexer.ts';
import { OutgoingCall } from '../../src/link/outgoing-call.ts';

const BYTES = 100_000;
const { id: functionId } = fn('large');
const createMultiplexer = () => new Multiplexer(systemRuntime, createBudgets(systemRuntime), () => undefined);
const createMessage = () => new Uint8Array(BYTES).fill(7);

function framesOf(call: IncomingCall | OutgoingCall) {
  const frames: Frame[] = [];
  for (let frame = call.next(); frame !== undefined; frame = call.next()) frames.push(decodeFrame(frame));
  return frames;
}

describe('the memory of a large message of a function', () => {
  it('is freed when all parts of a response are in frames', () => {
    const listener = { onRequest: vi.fn(), onCancelled: vi.fn() };
    const call = new IncomingCall({ id: 1, functionId, multiplexer: createMultiplexer(), listener });
    call.begin(new Uint8Array(1), Flag.Last);
    const response = createMessage();
    void call.respond(response);
    expect(Buffer.concat(framesOf(call).map(({ body }) => body)).equals(createMessage())).toBe(true);
    expect(response.length).toBe(0);
  });

  it('is kept for another attempt until a request has its response', () => {
    const request = createMessage();
    const output = new SingleResponse(vi.fn(), vi.fn(), vi.fn());
    output.request = request;
    const call = new OutgoingCall({
      multiplexer: createMultiplexer(),
      functionId,
      idBytes: new Uint8Array(32),
      trace: undefined,
      request,
      expectsStream: false,
      listener: {
        remainingMs: 1,
        onAccepted: vi.fn(),
        onResponse: vi.fn(),
        onFailure: vi.fn(),
        onLost: vi.fn(),
      },
    });
    const parts = framesOf(call).map((frame, index) => (index === 0 ? decodeCall(frame).part : frame.body));
    expect(Buffer.concat(parts).equals(request)).toBe(true);
    expect(request.length).toBe(BYTES);
    output.onResponse(NOTHING, true, 'handler' as PeerId);
    expect(request.length).toBe(0);
  });

  it('is freed for each received part that shares its buffer with no other frame', () => {
    const partOf = (before: number, after: number) =>
      new Uint8Array(before + 10_000 + after).fill(7).subarray(before, before + 10_000);
    const [alone, second, first] = [partOf(9, 0), partOf(18, 0), partOf(9, 9)] as const;
    const parts = new IncomingParts();
    parts.add(alone, Flag.Continued);
    parts.add(second, Flag.Continued);
    expect(parts.add(first, Flag.Last)).toEqual(new Uint8Array(30_000).fill(7));
    expect([alone.length, second.length, first.length]).toEqual([0, 10_000, 10_000]);
  });
});
