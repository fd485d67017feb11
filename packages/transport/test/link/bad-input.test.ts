import { cborCodec, encodeCbor } from '@mosaik/primitives';
import * as fc from 'fast-check';
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { CloseCode } from '../../src/codes.ts';
import { FrameTooLargeError, LinkEndedError } from '../../src/errors.ts';
import { ByteBudget } from '../../src/link/byte-budget.ts';
import { encodeClose, HEADER_BYTES, writeHeader } from '../../src/link/frame.ts';
import { Inbox } from '../../src/link/inbox.ts';
import { type Protocol, protocol } from '../../src/protocol.ts';
import { Bytes, linkAndPipe, linkPair, readAll, record } from '../kit/links.ts';
import { settle } from '../kit/manual-runtime.ts';
import { join } from '../kit/pipe.ts';

interface Price {
  readonly symbol: string;
  readonly price: number;
}

const Prices: Protocol<Price> = protocol({
  name: 'prices',
  codec: cborCodec({ schema: v.object({ symbol: v.string(), price: v.number() }) }),
  maxFrameBytes: 1_000,
});

const good: Price = { symbol: 'A', price: 1 };

/** A control record with this payload. */
function control(payload: Uint8Array): Uint8Array {
  const bytes = record(payload);
  bytes[0] = (bytes[0] as number) | 0x80;
  return bytes;
}

/** The beginning of a frame that never ends. */
function unfinished(length: number, sent: number): Uint8Array {
  const bytes = new Uint8Array(HEADER_BYTES + sent);
  writeHeader(bytes, 0, length);
  return bytes;
}

describe('incomplete frames', () => {
  it('use no more than their common budget, which is available again after the links have ended', () => {
    const budget = new ByteBudget(1_000_000);
    const inboxes = Array.from({ length: 100 }, () => new Inbox(16_000_000, () => {}, budget));
    expect(() => {
      for (const inbox of inboxes) inbox.push(unfinished(400_000, 300_000));
    }).toThrow(expect.objectContaining({ closeCode: CloseCode.TooMany }));
    expect(budget.usedBytes).toBeLessThanOrEqual(1_000_000);
  });

  it('get their whole memory at once only after a frame of a similar size', () => {
    const budget = new ByteBudget(20_000_000);
    const inbox = new Inbox(16_000_000, () => {}, budget);
    const memoryFor = (length: number): number => {
      inbox.push(unfinished(length, 1));
      const { usedBytes } = budget;
      inbox.push(new Uint8Array(length - 1));
      return usedBytes;
    };
    expect(memoryFor(1_000_000)).toBe(128 * 1024);
    expect(memoryFor(1_000_000)).toBe(HEADER_BYTES + 1_000_000);
    expect(memoryFor(16_000_000)).toBeLessThan(4_100_000);
  });

  it('release their memory when the link or the frame ends', () => {
    const budget = new ByteBudget(1_000_000);
    const inbox = new Inbox(1_000_000, () => {}, budget);
    inbox.push(unfinished(400_000, 399_999));
    expect(budget.usedBytes).toBeGreaterThanOrEqual(400_000);
    inbox.push(new Uint8Array(1));
    expect([budget.usedBytes, inbox.next()?.length]).toEqual([0, 400_000]);
    inbox.push(unfinished(400_000, 1_000));
    inbox.dropPartial();
    expect(budget.usedBytes).toBe(0);
  });
});

describe('the side that opened a link', () => {
  const Asymmetric = protocol({
    name: 'asymmetric',
    codec: Bytes.codec,
    maxFrameBytes: 5_000,
    maxRequestBytes: 100,
  });

  it('sends frames of maxRequestBytes, and the other side of maxFrameBytes', async () => {
    const { a, b } = linkPair(Asymmetric, Asymmetric);
    expect(() => a.trySend(new Uint8Array(101))).toThrow(FrameTooLargeError);
    expect([a.trySend(new Uint8Array(100)), b.trySend(new Uint8Array(5_000))]).toEqual([true, true]);
    expect([(await b.receive())?.length, (await a.receive())?.length]).toEqual([100, 5_000]);
  });

  it('is refused with 413 when it announces more', async () => {
    const { link, remote } = linkAndPipe(Asymmetric);
    remote.write([unfinished(101, 0)]);
    await settle();
    expect(link.end).toMatchObject({ kind: 'violation', code: CloseCode.FrameTooLarge });
  });
});

describe('the reason of a close', () => {
  it('arrives without control characters for a terminal', async () => {
    const { a, b } = linkPair(Bytes, Bytes);
    void a.close(20_000, '\u001b[2J\u001b]0;pwned\u0007 all is well\u202e');
    expect(await b.ended).toMatchObject({ reason: '\ufffd[2J\ufffd]0;pwned\ufffd all is well\ufffd' });
  });
});

describe('a link', () => {
  it('refuses a message that its codec cannot decode, with 400 on both sides', async () => {
    const { a, b } = linkPair(Bytes, Prices);
    await a.send(Uint8Array.of(0xff, 0x13));
    const { error } = await readAll(b);
    expect((error as LinkEndedError).end).toMatchObject({ kind: 'violation', code: 400 });
    expect(await a.ended).toMatchObject({ kind: 'closed', by: 'remote', code: 400 });
  });

  it('refuses a message with the wrong structure with 400 on both sides, and names the problem', async () => {
    const { a, b, runtime } = linkPair(Bytes, Prices);
    await a.send(encodeCbor(good));
    await a.send(encodeCbor({ symbol: 'A', price: 'high' }));
    const { messages, error } = await runtime.run(readAll(b));
    expect(messages).toEqual([good]);
    expect(error).toBeInstanceOf(LinkEndedError);
    expect(b.end).toMatchObject({ kind: 'violation', code: 400, reason: expect.stringContaining('price:') });
    expect(await a.ended).toMatchObject({
      by: 'remote',
      code: 400,
      reason: expect.stringContaining('price:'),
    });
  });

  it('refuses a frame over the limit with 413 on both sides, by its header alone', async () => {
    const { a, b, runtime } = linkPair(Bytes, Prices);
    void a.send(new Uint8Array(1_001));
    await runtime.advance(0);
    expect(b.end).toMatchObject({ kind: 'violation', code: CloseCode.FrameTooLarge });
    expect(b.stats.unreadBytes).toBe(0);
    expect(await a.ended).toMatchObject({ kind: 'closed', by: 'remote', code: CloseCode.FrameTooLarge });
  });

  it('accepts a frame of exactly the limit', async () => {
    const exact = protocol({ name: 'exact', codec: Bytes.codec, maxFrameBytes: 1_001 });
    const { a, b } = linkPair(Bytes, exact);
    await a.send(new Uint8Array(1_001));
    expect(await b.receive()).toHaveLength(1_001);
  });

  it('still returns the messages that it had received before', async () => {
    const { link, remote } = linkAndPipe(Prices);
    const tooLarge = new Uint8Array(HEADER_BYTES);
    writeHeader(tooLarge, 0, 1_001);
    remote.write([record(encodeCbor(good)), tooLarge, record(encodeCbor(good))]);
    const { messages } = await readAll(link);
    expect(messages).toEqual([good]);
    expect(link.end).toMatchObject({ kind: 'violation', code: 413 });
  });

  it('refuses a stream that ends within a frame, with 400', async () => {
    for (const keep of [1, 3, 4, 7]) {
      const { link, near, remote } = linkAndPipe(Prices);
      remote.write([record(encodeCbor(good)).subarray(0, keep)]);
      remote.closeWrite();
      await settle();
      expect(link.end).toMatchObject({ kind: 'violation', code: 400 });
      expect(near.isFinished).toBe(true);
    }
  });

  it.each([
    ['bytes that are not CBOR', Uint8Array.of(0xff)],
    ['nothing at all', new Uint8Array(0)],
    ['something else than an array', encodeCbor({ code: 0 })],
    ['a close without a code', encodeCbor([1])],
    ['a close with a code that is none', encodeCbor([1, -1, ''])],
    ['a close with a code in quotes', encodeCbor([1, '0', ''])],
    ['a close with a text that is none', encodeCbor([1, 0, 5])],
    ['more than a control record holds', new Uint8Array(1_025)],
  ])('refuses a control record of %s, with 400', async (_, payload) => {
    const { link, remote } = linkAndPipe(Prices);
    remote.write([control(payload)]);
    await settle();
    expect(link.end).toMatchObject({ kind: 'violation', code: 400 });
  });

  it('ignores a control record of an unknown kind, which a newer node may send', async () => {
    const { link, remote } = linkAndPipe(Prices);
    remote.write([control(encodeCbor([7, 'new'])), record(encodeCbor(good))]);
    expect(await link.receive()).toEqual(good);
    expect(link.end).toBeUndefined();
  });
});

/** Sends chunks to a link and reads at the same time. Returns the messages and the error. */
async function feed(chunks: readonly Uint8Array[], isEnding: boolean) {
  const { link, remote, runtime } = linkAndPipe(Prices);
  const reading = readAll(link);
  for (const chunk of chunks) {
    if (chunk.length > 0) remote.write([chunk]);
    await settle();
  }
  if (isEnding) remote.closeWrite();
  await settle();
  const end = link.end;
  if (end === undefined) link.abort();
  await runtime.advance(10_000);
  return { ...(await reading), end, held: link.stats.unreadBytes, timers: runtime.pendingTimers };
}

/** The possible ends of a link, whatever it receives. */
function expectSane(outcome: Awaited<ReturnType<typeof feed>>, isEnding: boolean): void {
  const { end, error, messages, held, timers } = outcome;
  if (error !== undefined) expect(error).toBeInstanceOf(LinkEndedError);
  if (end?.kind === 'violation') expect([400, 413]).toContain(end.code);
  else if (end?.kind === 'lost') expect(isEnding).toBe(true);
  else if (end !== undefined) expect(end).toMatchObject({ kind: 'closed', by: 'remote' });
  for (const message of messages) {
    expect(message).toEqual({ symbol: expect.any(String), price: expect.any(Number) });
  }
  expect([held, timers]).toEqual([0, 0]);
}

const price = fc.record({
  symbol: fc.string({ maxLength: 20 }),
  price: fc.double({ noNaN: true }).map((value) => value + 0),
});
/** The data of a correct peer: messages, with or without a close. */
const stream = fc
  .tuple(fc.array(price, { maxLength: 8 }), fc.option(fc.nat(20_000), { nil: undefined }))
  .map(([messages, code]) =>
    join([
      ...messages.map((message) => record(encodeCbor(message))),
      ...(code === undefined ? [] : [encodeClose({ code, reason: 'over' })]),
    ]),
  );

function cut(bytes: Uint8Array, points: readonly number[]): Uint8Array[] {
  const at = [...new Set(points.map((point) => point % (bytes.length + 1)))].sort((a, b) => a - b);
  return [0, ...at].map((start, index) => bytes.subarray(start, at[index] ?? bytes.length));
}

describe('a link that receives', () => {
  it('random bytes ends with 400 or 413, or continues', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.uint8Array({ maxLength: 60 }), { maxLength: 6 }),
        fc.boolean(),
        async (chunks, isEnding) => {
          expectSane(await feed(chunks, isEnding), isEnding);
        },
      ),
      { numRuns: 300 },
    );
  });

  it('a stream with changed bytes ends with 400 or 413, or continues', async () => {
    const mutations = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 4 });
    await fc.assert(
      fc.property(stream, mutations, fc.array(fc.nat(), { maxLength: 4 }), async (bytes, changes, points) => {
        const changed = bytes.slice();
        for (const [at, value] of changes) if (changed.length > 0) changed[at % changed.length] = value;
        expectSane(await feed(cut(changed, points), true), true);
      }),
      { numRuns: 300 },
    );
  });

  it('a truncated stream ends with 400 within a frame, and as lost between two', async () => {
    await fc.assert(
      fc.property(fc.array(price, { minLength: 1, maxLength: 5 }), fc.nat(), async (messages, at) => {
        const records = messages.map((message) => record(encodeCbor(message)));
        const bytes = join(records);
        const length = at % (bytes.length + 1);
        const outcome = await feed([bytes.subarray(0, length)], true);
        expectSane(outcome, true);
        let whole = 0;
        let end = 0;
        while (whole < records.length && end + (records[whole]?.length ?? 0) <= length)
          end += records[whole++]!.length;
        expect(outcome.messages).toEqual(messages.slice(0, whole));
        expect(outcome.end).toMatchObject(
          end === length ? { kind: 'lost' } : { kind: 'violation', code: 400 },
        );
      }),
      { numRuns: 300 },
    );
  });

  it('valid data returns all of it, wherever it is cut', async () => {
    await fc.assert(
      fc.property(
        fc.array(price, { maxLength: 8 }),
        fc.array(fc.nat(), { maxLength: 10 }),
        async (messages, points) => {
          const bytes = join([
            ...messages.map((message) => record(encodeCbor(message))),
            encodeClose({ code: 0, reason: '' }),
          ]);
          const outcome = await feed(cut(bytes, points), true);
          expect(outcome.messages).toEqual(messages);
          expect(outcome.end).toEqual({ kind: 'closed', by: 'remote', code: 0, reason: '' });
          expect(outcome.error).toBeUndefined();
        },
      ),
      { numRuns: 200 },
    );
  });
});

it('an undecodable message fails the reader, although the other side has already closed the link', async () => {
  const { a, b } = linkPair(Bytes, Prices);
  for (const message of [good, 'no price', good]) a.trySend(encodeCbor(message));
  void a.close();
  await settle();
  expect(b.end?.kind).toBe('closed');
  expect(await b.receive()).toEqual(good);
  await expect(b.receive()).rejects.toMatchObject({ end: { kind: 'violation', code: CloseCode.Malformed } });
});

it('a codec that throws its own error fails the reader after the earlier messages', async () => {
  const decode = (bytes: Uint8Array): Uint8Array => JSON.parse(new TextDecoder().decode(bytes));
  const { a, b } = linkPair(Bytes, { ...Bytes, codec: { ...Bytes.codec, decode } });
  for (const text of ['1', '{', '2']) a.trySend(new TextEncoder().encode(text));
  await settle();
  expect(await b.receive()).toBe(1);
  await expect(b.receive()).rejects.toMatchObject({ end: { kind: 'violation', code: CloseCode.Malformed } });
});
