import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { CloseCode } from '../../src/codes.ts';
import { encodeClose, HEADER_BYTES, writeHeader } from '../../src/link/frame.ts';
import { FramingError, Inbox } from '../../src/link/inbox.ts';
import { FRAME_BYTES, Outbox, SPARE_BYTES } from '../../src/link/outbox.ts';
import { join } from '../kit/pipe.ts';

setFlagsFromString('--expose-gc');
const collectGarbage: () => void = runInNewContext('gc');

function takeAll(inbox: Inbox): Uint8Array[] {
  const payloads: Uint8Array[] = [];
  for (let payload = inbox.next(); payload; payload = inbox.next()) payloads.push(payload);
  return payloads;
}

/** Cuts `bytes` at the given positions. */
function cut(bytes: Uint8Array, points: readonly number[]): Uint8Array[] {
  const at = [...new Set(points.map((point) => point % (bytes.length + 1)))].sort((a, b) => a - b);
  return [0, ...at].map((start, index) => bytes.subarray(start, at[index] ?? bytes.length));
}

function framesOf(messages: readonly Uint8Array[]): Uint8Array[] {
  const outbox = new Outbox();
  for (const message of messages) outbox.append(message);
  const frames: Uint8Array[] = [];
  while (outbox.bytes > 0) frames.push(join(outbox.takeFrame()));
  return frames;
}

/** Position of each record in the sent bytes, and its length with the header. */
function recordStarts(messages: readonly Uint8Array[]): Map<number, number> {
  let offset = 0;
  return new Map(
    messages.map(({ length }) => {
      const start = offset;
      offset += 4 + length;
      return [start, 4 + length];
    }),
  );
}

/** All frames but the last are full, unless the next one begins with a record that it contains completely. */
function expectWellFilled(frames: readonly Uint8Array[], messages: readonly Uint8Array[]): void {
  const starts = recordStarts(messages);
  let end = 0;
  for (const frame of frames.slice(0, -1)) {
    end += frame.length;
    if (frame.length === FRAME_BYTES) continue;
    expect(frame.length).toBeGreaterThanOrEqual(FRAME_BYTES - SPARE_BYTES);
    const record = starts.get(end) ?? Number.POSITIVE_INFINITY;
    expect(record).toBeLessThanOrEqual(FRAME_BYTES);
    expect(record).toBeGreaterThan(FRAME_BYTES - frame.length);
  }
}

const noControl = (): never => {
  throw new Error('no control record was sent');
};

const payloads = fc.array(
  fc.oneof(
    fc.uint8Array({ maxLength: 40 }),
    fc.integer({ min: 0, max: 200_000 }).map((size) => new Uint8Array(size).fill(size)),
  ),
  { maxLength: 30 },
);

describe('outbox and inbox', () => {
  it('do not split a record that fits into one frame, if that wastes little', () => {
    const block = new Uint8Array(60 * 1024).fill(1);
    const frames = framesOf([block, block, block]);
    expect(frames.map(({ length }) => length)).toEqual([4, 4, 4].map((head) => head + block.length));
  });

  it('fill a frame if the next record would leave too much of it empty', () => {
    const frames = framesOf([new Uint8Array(40_000), new Uint8Array(40_000)]);
    expect(frames.map(({ length }) => length)).toEqual([FRAME_BYTES, 2 * 40_004 - FRAME_BYTES]);
  });

  it('return every message, complete and in order, wherever the bytes are cut', async () => {
    await fc.assert(
      fc.property(payloads, fc.array(fc.nat(), { maxLength: 50 }), (messages, points) => {
        const frames = framesOf(messages);
        expectWellFilled(frames, messages);
        expect(frames.at(-1)?.length ?? 0).toBeLessThanOrEqual(FRAME_BYTES);
        const inbox = new Inbox(1_000_000, noControl);
        const received: Uint8Array[] = [];
        for (const [index, part] of cut(join(frames), points).entries()) {
          const chunk = part.slice();
          const isStable = index % 3 === 2;
          inbox.push(chunk, isStable);
          if (!isStable) chunk.fill(0xee);
          if (index % 2 === 0) received.push(...takeAll(inbox));
        }
        received.push(...takeAll(inbox));
        expect(received).toEqual(messages);
        expect([inbox.bytes, inbox.isMidFrame]).toEqual([0, false]);
      }),
      { numRuns: 100 },
    );
  });

  it('never write to bytes that were sent', () => {
    const outbox = new Outbox();
    outbox.append(new Uint8Array(100).fill(1));
    const first = outbox.takeFrame();
    const before = join(first);
    for (let count = 0; count < 1000; count++) outbox.append(new Uint8Array(100).fill(2));
    outbox.takeFrame();
    expect(join(first)).toEqual(before);
  });

  it('release sent data, although the outbox is never empty', () => {
    const outbox = new Outbox();
    const message = (): Uint8Array => new Uint8Array(FRAME_BYTES);
    // Counts the memory, because the view itself is replaced when a frame takes a part of it.
    const first = new WeakRef(message().buffer);
    outbox.append(new Uint8Array(first.deref() as ArrayBuffer));
    for (let count = 0; count < 10; count++) {
      outbox.append(message());
      outbox.takeFrame();
      expect(outbox.bytes).toBeGreaterThan(0);
    }
    return new Promise<void>((resolve) => setImmediate(resolve)).then(() => {
      collectGarbage();
      expect(first.deref()).toBeUndefined();
      expect(outbox.bytes).toBeGreaterThan(0);
    });
  });

  it('keep no headers of sent messages that filled a frame each', async () => {
    const outbox = new Outbox();
    const send = (): Uint8Array => {
      outbox.append(new Uint8Array(60_000));
      return outbox.takeFrame()[0] as Uint8Array;
    };
    const header = new WeakRef(send());
    await new Promise<void>((resolve) => setImmediate(resolve));
    collectGarbage();
    expect(header.deref()).toBeUndefined();
    expect(send()).toHaveLength(HEADER_BYTES);
  });

  it('keep the order of small and large messages', () => {
    const outbox = new Outbox();
    const sizes = [10, 8_192, 8_193, 100_000, 3, 0];
    for (const size of sizes) outbox.append(new Uint8Array(size));
    const inbox = new Inbox(1_000_000, noControl);
    while (outbox.bytes > 0) for (const piece of outbox.takeFrame()) inbox.push(piece);
    expect(takeAll(inbox).map((payload) => payload.length)).toEqual(sizes);
  });
});

describe('an inbox', () => {
  it('refuses a frame over the limit by its header alone', () => {
    const inbox = new Inbox(1000, noControl);
    const header = new Uint8Array(HEADER_BYTES);
    writeHeader(header, 0, 1001);
    expect(() => inbox.push(header)).toThrow(expect.objectContaining({ closeCode: CloseCode.FrameTooLarge }));
  });

  it('refuses it as well if the header arrives in pieces', () => {
    const header = new Uint8Array(HEADER_BYTES);
    writeHeader(header, 0, 1001);
    for (let at = 1; at < HEADER_BYTES; at++) {
      const inbox = new Inbox(1000, noControl);
      inbox.push(header.subarray(0, at));
      expect(() => inbox.push(header.subarray(at))).toThrow(FramingError);
    }
  });

  it('recognizes a control record between data, wherever the chunks end', () => {
    const record = encodeClose({ code: 413, reason: 'too large' });
    const data = new Uint8Array([0, 0, 0, 2, 7, 8]);
    const bytes = join([data, record, data]);
    for (let at = 0; at <= bytes.length; at++) {
      const controls: number[] = [];
      const inbox = new Inbox(1000, (payload) => controls.push(payload.length));
      inbox.push(bytes.subarray(0, at));
      inbox.push(bytes.subarray(at));
      expect(takeAll(inbox)).toEqual([new Uint8Array([7, 8]), new Uint8Array([7, 8])]);
      expect(controls).toEqual([record.length - HEADER_BYTES]);
    }
  });

  it('accepts any bytes or throws a framing error, and buffers no more than it was given', async () => {
    await fc.assert(
      fc.property(fc.array(fc.uint8Array({ maxLength: 300 }), { maxLength: 20 }), (chunks) => {
        const inbox = new Inbox(500, () => {});
        try {
          for (const chunk of chunks) inbox.push(chunk);
        } catch (error) {
          expect(error).toBeInstanceOf(FramingError);
        }
        expect(inbox.bytes).toBeLessThanOrEqual(join(chunks).length);
        for (const payload of takeAll(inbox)) expect(payload.length).toBeLessThanOrEqual(500);
      }),
    );
  });
});

it('an inbox keeps a growing backlog of tiny messages in few buffers, and returns them in order', () => {
  const inbox = new Inbox(100, () => {});
  const sent = Array.from({ length: 9_000 }, (_, index) => Uint8Array.of(index >> 8, index));
  const received: Uint8Array[] = [];
  for (const [index, message] of sent.entries()) {
    for (const frame of framesOf([message])) inbox.push(frame);
    if (index % 3 === 0) received.push(inbox.next() as Uint8Array);
  }
  const backlog = takeAll(inbox);
  expect(new Set(backlog.map(({ buffer }) => buffer)).size).toBeLessThan(200);
  expect([...received, ...backlog]).toEqual(sent);
});
