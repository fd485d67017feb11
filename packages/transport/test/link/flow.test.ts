import { getEventListeners } from 'node:events';
import { AbortedError, bytesCodec, InvariantError } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import { CloseCode } from '../../src/codes.ts';
import { FrameTooLargeError, TooManyWaitingError } from '../../src/errors.ts';
import { FRAME_BYTES } from '../../src/link/outbox.ts';
import { protocol } from '../../src/protocol.ts';
import { Bytes, linkPair } from '../kit/links.ts';
import { settle } from '../kit/manual-runtime.ts';

const HEADER = 4;
const roomy = protocol({
  name: 'roomy',
  codec: bytesCodec,
  sendBufferBytes: 4_000_000,
  receiveBufferBytes: 4_000_000,
});

/** Returns the state of a promise after all others have settled. */
async function stateOf(promise: Promise<unknown>): Promise<'pending' | 'resolved' | 'rejected'> {
  let state: 'pending' | 'resolved' | 'rejected' = 'pending';
  promise.then(
    () => {
      state = 'resolved';
    },
    () => {
      state = 'rejected';
    },
  );
  await settle();
  return state;
}

describe('backpressure on the sender', () => {
  it('begins when sendBufferBytes are unsent', async () => {
    const { a, far, runtime } = linkPair(Bytes, Bytes, { highWaterBytes: 1 });
    far.pause();
    await a.send(new Uint8Array(1));
    await runtime.advance(0);
    expect(a.stats.unsentBytes).toBe(0);
    for (let n = 0; n < 10; n++)
      expect(await stateOf(a.send(new Uint8Array(1_000 - HEADER)))).toBe('resolved');
    expect(a.stats.unsentBytes).toBe(Bytes.sendBufferBytes);
    const waiting = a.send(new Uint8Array(1));
    expect(await stateOf(waiting)).toBe('pending');
    expect(a.trySend(new Uint8Array(1))).toBe(false);
    expect(a.stats.unsentBytes).toBe(Bytes.sendBufferBytes);
    far.resume();
    await runtime.advance(0);
    expect(await stateOf(waiting)).toBe('resolved');
  });

  it('admits waiting sends in their order', async () => {
    const { a, b, far, runtime } = linkPair(Bytes, Bytes, { highWaterBytes: 1 });
    far.pause();
    const order: number[] = [];
    for (let n = 0; n < 40; n++) {
      void a.send(new Uint8Array(1_000).fill(n)).then(() => order.push(n));
    }
    await runtime.advance(0);
    expect(order.length).toBeLessThan(40);
    far.resume();
    for (let n = 0; n < 40; n++) {
      await runtime.advance(0);
      expect((await b.receive())?.[0]).toBe(n);
    }
    expect(order).toEqual(Array.from({ length: 40 }, (_, n) => n));
  });

  it('limits how many sends can wait', async () => {
    const { a, far, runtime } = linkPair(Bytes, Bytes, { highWaterBytes: 1 });
    far.pause();
    await a.send(new Uint8Array(1));
    await runtime.advance(0);
    await a.send(new Uint8Array(20_000));
    const waiting = Array.from({ length: 1_000 }, () => a.send(new Uint8Array(1)).catch(() => 'ended'));
    await expect(a.send(new Uint8Array(1))).rejects.toBeInstanceOf(TooManyWaitingError);
    a.abort();
    expect(new Set(await Promise.all(waiting))).toEqual(new Set(['ended']));
  });

  it('ends a wait when it is aborted, and sends nothing of it', async () => {
    const { a, b, far, runtime } = linkPair(Bytes, Bytes, { highWaterBytes: 1 });
    far.pause();
    await a.send(Uint8Array.of(1));
    await runtime.advance(0);
    await a.send(new Uint8Array(20_000).fill(2));
    const abort = new AbortController();
    const waiting = a.send(Uint8Array.of(3), { signal: abort.signal });
    const after = a.send(Uint8Array.of(4));
    abort.abort();
    await expect(waiting).rejects.toBeInstanceOf(AbortedError);
    far.resume();
    await runtime.advance(0);
    await after;
    await runtime.advance(0);
    expect([await b.receive(), await b.receive(), await b.receive()].map((one) => one?.[0])).toEqual([
      1, 2, 4,
    ]);
    await expect(a.send(Uint8Array.of(5), { signal: AbortSignal.abort() })).rejects.toThrow(AbortedError);
  });

  it('refuses a message over the limit before it is queued, and continues', async () => {
    const { a, b } = linkPair(Bytes, Bytes);
    const tooLarge = new Uint8Array(Bytes.maxFrameBytes + 1);
    await expect(a.send(tooLarge)).rejects.toBeInstanceOf(FrameTooLargeError);
    expect(() => a.trySendEncoded(tooLarge)).toThrow(FrameTooLargeError);
    expect(a.stats.unsentBytes).toBe(0);
    await a.send(Uint8Array.of(1));
    expect(await b.receive()).toEqual(Uint8Array.of(1));
  });
});

describe('backpressure on the receiver', () => {
  it('pauses above receiveBufferBytes and resumes at half of it', async () => {
    const { a, b, far, runtime } = linkPair(roomy, Bytes);
    for (let n = 0; n < 10; n++) a.trySend(new Uint8Array(1_000 - HEADER));
    await runtime.advance(0);
    expect([far.pauses, b.stats.unreadBytes]).toEqual([0, 10_000]);
    await runtime.advance(1);
    a.trySend(new Uint8Array(1_000 - HEADER));
    await runtime.advance(0);
    expect([far.pauses, b.stats.unreadBytes]).toEqual([1, 11_000]);
    // Messages are decoded in batches, so the number of decoded ones counts.
    await b.receive();
    expect(b.stats.unreadBytes).toBe(0);
    expect([far.pauses, far.resumes]).toEqual([1, 1]);
  });

  it('does not resume above half', async () => {
    const big = { ...roomy, sendBufferBytes: 8_000_000 };
    const { a, b, far, runtime } = linkPair(big, roomy);
    for (let n = 0; n < 1_200; n++) a.trySend(new Uint8Array(4_000 - HEADER));
    await runtime.advance(1);
    expect(far.pauses).toBe(1);
    const held = b.stats.unreadBytes;
    const batches = b.batches();
    // A batch has 256 messages: 1,024,000 bytes.
    await batches.next();
    expect([b.stats.unreadBytes, far.resumes]).toEqual([held - 1_024_000, 0]);
    await batches.next();
    expect([b.stats.unreadBytes > 2_000_000, far.resumes]).toEqual([true, 0]);
    await batches.next();
    expect(far.resumes).toBe(1);
  });

  it('has one reader at a time', async () => {
    const { a, b } = linkPair(Bytes, Bytes);
    const first = b.receive();
    await expect(b.receive()).rejects.toBeInstanceOf(InvariantError);
    await a.send(Uint8Array.of(1));
    expect(await first).toEqual(Uint8Array.of(1));
  });

  it('ends a receive when it is aborted, without losing a message', async () => {
    const { a, b } = linkPair(Bytes, Bytes);
    const abort = new AbortController();
    const waiting = b.receive({ signal: abort.signal });
    abort.abort();
    await expect(waiting).rejects.toBeInstanceOf(AbortedError);
    await a.send(Uint8Array.of(1));
    expect(await b.receive()).toEqual(Uint8Array.of(1));
  });
});

describe('coalescing', () => {
  it('sends a single message within the turn, in a microtask', async () => {
    const { a, near } = linkPair(roomy, roomy);
    a.trySend(new Uint8Array(100));
    expect(near.frames).toHaveLength(0);
    await Promise.resolve();
    expect(near.frames).toHaveLength(1);
  });

  it('sends the messages of different turns in separate frames', async () => {
    const { a, near, runtime } = linkPair(roomy, roomy);
    for (let n = 0; n < 5; n++) {
      a.trySend(new Uint8Array(100));
      await runtime.advance(1);
    }
    expect(near.frames.map((frame) => frame.length)).toEqual([104, 104, 104, 104, 104]);
    expect(a.stats.sentFrames).toBe(5);
  });

  it.each([10, 100, 1_000])(
    'sends 1,000 messages of %i bytes of one turn in as few frames as possible',
    async (size) => {
      const { a, near, runtime } = linkPair(roomy, roomy);
      for (let n = 0; n < 1_000; n++) a.trySend(new Uint8Array(size));
      await runtime.advance(1);
      const total = 1_000 * (size + HEADER);
      expect(near.frames.reduce((sum, frame) => sum + frame.length, 0)).toBe(total);
      expect(near.frames).toHaveLength(Math.ceil(total / FRAME_BYTES));
    },
  );

  it('sends later messages of a turn together at the end of the turn', async () => {
    const { a, near, runtime } = linkPair(roomy, roomy);
    a.trySend(new Uint8Array(100));
    await Promise.resolve();
    for (let n = 0; n < 50; n++) {
      a.trySend(new Uint8Array(100));
      await Promise.resolve();
    }
    expect(near.frames).toHaveLength(1);
    await runtime.advance(0);
    expect(near.frames.map((frame) => frame.length)).toEqual([104, 50 * 104]);
  });

  it('writes at most four frames per turn, and then lets other work run', async () => {
    const { a, near, runtime } = linkPair(roomy, roomy, { highWaterBytes: 10_000_000 });
    for (let n = 0; n < 20; n++) a.trySend(new Uint8Array(65_536));
    await Promise.resolve();
    expect(near.frames).toHaveLength(4);
    await runtime.advance(0);
    expect(near.frames).toHaveLength(Math.ceil((20 * 65_540) / FRAME_BYTES));
  });
});

describe('batches with a signal', () => {
  it('reject when it is aborted, and leave later messages for the next reader', async () => {
    const { a, b, runtime } = linkPair(Bytes, Bytes);
    const controller = new AbortController();
    const waiting = b.batches({ signal: controller.signal }).next();
    controller.abort();
    await expect(waiting).rejects.toThrow(AbortedError);
    await a.send(Uint8Array.of(7));
    await runtime.advance(0);
    expect(await b.receive()).toEqual(Uint8Array.of(7));
  });

  it('reject when it is aborted in a second loop over the same iterator', async () => {
    const { b } = linkPair(Bytes, Bytes);
    const controller = new AbortController();
    const batches = b.batches({ signal: controller.signal });
    await batches.return?.();
    const waiting = batches.next();
    controller.abort();
    await expect(waiting).rejects.toThrow(AbortedError);
  });

  it.each(['the reader stops', 'the link ends', 'the link fails'])(
    'leave no listener on it when %s',
    async (how) => {
      const { a, b, runtime } = linkPair(Bytes, Bytes);
      const { signal } = new AbortController();
      const reading = (async () => {
        for await (const _ of b.batches({ signal })) if (how === 'the reader stops') break;
      })();
      const state = reading.then(
        () => 'ended',
        () => 'failed',
      );
      await a.send(Uint8Array.of(7));
      void a.close(how === 'the link fails' ? CloseCode.Malformed : undefined);
      await runtime.advance(0);
      expect(await state).toBe(how === 'the link fails' ? 'failed' : 'ended');
      expect(getEventListeners(signal, 'abort')).toEqual([]);
    },
  );
});
