import { DecodeError, idFromBytes, systemRuntime, TRACE_BYTES } from '@mosaik/primitives';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createBudgets } from '../../src/budgets.ts';
import { fn } from '../../src/index.ts';
import type { CallSide } from '../../src/link/call-side.ts';
import {
  Attempt,
  decodeCall,
  decodeCredit,
  decodeFailure,
  decodeFrame,
  encodeCall,
  encodeCredit,
  encodeFailure,
  encodeFrame,
  Flag,
  Kind,
} from '../../src/link/frame.ts';
import { IncomingCall } from '../../src/link/incoming-call.ts';
import { IncomingParts } from '../../src/link/message-parts.ts';
import { Multiplexer } from '../../src/link/multiplexer.ts';
import { OutgoingCall } from '../../src/link/outgoing-call.ts';

const calls = fc.integer({ min: 0, max: 2 ** 32 - 1 });
const ignored = (): void => {};

/** Creates a call on a link that is not open yet. */
function callWith(request: Uint8Array | undefined): OutgoingCall {
  const events = { onAccepted: ignored, onResponse: ignored, onFailure: ignored, onLost: ignored };
  return new OutgoingCall({
    multiplexer: new Multiplexer(systemRuntime, createBudgets(systemRuntime), () => undefined),
    functionId: fn('upload').id,
    idBytes: new Uint8Array(32),
    trace: undefined,
    request,
    expectsStream: false,
    listener: { ...events, remainingMs: 1 },
  });
}

describe('a frame', () => {
  it('is decoded as it was encoded', async () => {
    await fc.assert(
      fc.property(calls, fc.uint8Array(), fc.integer({ min: 0, max: 2 ** 31 }), (id, body, remainingMs) => {
        expect(decodeFrame(encodeFrame(Kind.Data | Flag.Last, id, body))).toEqual({
          kind: Kind.Data,
          flags: Flag.Last,
          id,
          body,
        });
        const functionId = systemRuntime.randomBytes(32);
        const call = decodeFrame(encodeCall(Flag.Continued, id, { functionId, remainingMs }, body));
        expect(call).toMatchObject({ kind: Kind.Call, flags: Flag.Continued, id });
        const head = { functionId: idFromBytes(functionId), remainingMs, part: body };
        expect(decodeCall(call)).toEqual({ ...head, attempt: Attempt.Ordinary, trace: undefined });
        const trace = systemRuntime.randomBytes(TRACE_BYTES);
        const attempt = Attempt.Move;
        const traced = decodeFrame(encodeCall(0, id, { functionId, remainingMs, attempt, trace }, body));
        expect(decodeCall(traced)).toEqual({ ...head, attempt, trace });
        expect(decodeCredit(decodeFrame(encodeCredit(id, remainingMs)).body)).toBe(remainingMs);
      }),
    );
  });

  it('carries the failure of a call', () => {
    const failures = [
      { code: 50422, message: 'too large', reason: 'tooLarge', data: new Uint8Array([1, 2]) },
      { code: 50404, message: 'not here', reason: undefined, data: undefined },
    ];
    for (const failure of failures)
      expect(decodeFailure(decodeFrame(encodeFailure(1, failure)).body)).toEqual(failure);
  });

  it('with other content is decoded or refused with a DecodeError', async () => {
    const orRefused = (decode: () => unknown): void => {
      try {
        decode();
      } catch (error) {
        expect(error).toBeInstanceOf(DecodeError);
      }
    };
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 64 }), (bytes) => {
        for (const decode of [decodeFrame, decodeCredit, decodeFailure]) orRefused(() => decode(bytes));
        for (const flags of [0, Flag.Traced])
          orRefused(() => decodeCall({ kind: Kind.Call, flags, id: 1, body: bytes }));
      }),
    );
  });
});

describe('the parts of a message', () => {
  it.each([0, 1, 32 * 1024, 32 * 1024 + 1, 300_000])('restore one of %i bytes', (length) => {
    const message = systemRuntime.randomBytes(length);
    const outgoing = callWith(message);
    const incoming = new IncomingParts();
    let received: Uint8Array | undefined;
    while (received === undefined) {
      const frame = decodeFrame(outgoing.next() as Uint8Array);
      const part = frame.kind === Kind.Call ? decodeCall(frame).part : frame.body;
      received = incoming.add(part, frame.flags);
      expect((frame.flags & Flag.Last) !== 0).toBe(received !== undefined);
    }
    expect(outgoing.next()).toBeUndefined();
    expect(Buffer.from(received).equals(message)).toBe(true);
  });

  it('of a message without end are refused', () => {
    const incoming = new IncomingParts();
    const part = new Uint8Array(4 * 1024 * 1024);
    const add = (): unknown => incoming.add(part, Flag.Continued);
    for (let count = 0; count < 4; count++) add();
    expect(add).toThrow('a message of more than 16777216 bytes');
  });

  it('are refused if they are smaller than necessary', () => {
    expect(() => new IncomingParts().add(new Uint8Array(1), Flag.Continued)).toThrow('too small');
  });
});

describe('a peer that ignores the credit of a stream', () => {
  const message = { kind: Kind.Data, flags: 0, id: 1, body: new Uint8Array(64 * 1024) };
  const end = { ...message, flags: Flag.Last | Flag.Empty, body: new Uint8Array(0) };

  /** Sends as many messages as the credit allows, and a further one. */
  const exceed = (call: CallSide): void => {
    for (let count = 0; count < 4; count++) call.receive(message);
    expect(() => call.receive(message)).toThrow('more than the 262144 bytes of messages that were allowed');
    // The end needs no credit.
    call.receive(end);
  };

  it('is refused by the caller', () => {
    exceed(callWith(undefined));
  });

  it('is refused by the handler, also before the call runs', () => {
    const listener = { onRequest: ignored, onCancelled: ignored };
    const call = new IncomingCall({
      id: 1,
      functionId: fn('upload').id,
      multiplexer: new Multiplexer(systemRuntime, createBudgets(systemRuntime), () => undefined),
      listener,
    });
    call.begin(new Uint8Array(0), Flag.Empty);
    expect(() => call.receive(message)).toThrow('that were allowed');
    call.acceptStream((bytes) => bytes);
    exceed(call);
  });
});
