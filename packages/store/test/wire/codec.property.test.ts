import {
  DecodeError,
  type PeerId,
  runAtOnce,
  type StoreId,
  type StreamId,
  uniqueId,
} from '@mosaik/primitives';
import type { Epoch } from '@mosaik/streams';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { BlockValidator } from '../../src/fetch/block-validator.ts';
import { checkCursor } from '../../src/replay/cursor.ts';
import { decodeSaved, encodeSaved, hashesOf, offerOf, readSnapshot } from '../../src/view/snapshot.ts';
import {
  decodeList,
  decodeLogs,
  decodeNumber,
  decodeOpened,
  decodeRead,
  decodeStored,
  encodeList,
  encodeLogs,
  encodeOpened,
  encodeReached,
  encodeRead,
  encodeSkipped,
  encodeStored,
  encodeTime,
} from '../../src/wire/messages.ts';
import {
  decodeAskSnapshot,
  decodeChunk,
  decodeSnapshotHead,
  encodeAskSnapshot,
  encodeChunk,
  encodeSnapshotHead,
} from '../../src/wire/snapshots.ts';
import { blockOf } from '../compliance/kit.ts';

const offset = fc.maxSafeNat();
const id = fc.string().map((text) => uniqueId(text));
const epoch = fc
  .bigInt({ min: 0n, max: (1n << 64n) - 1n })
  .map((n) => n.toString(16).padStart(16, '0') as Epoch);
const entry = fc.uint8Array({ maxLength: 200 });
const identity = fc.record({ stream: id, producer: id, log: epoch }) as fc.Arbitrary<{
  stream: StreamId;
  producer: PeerId;
  log: Epoch;
}>;
const extent = fc.tuple(offset, offset).map(([a, b]) => ({ first: Math.min(a, b), next: Math.max(a, b) }));
const offers = fc.array(
  fc
    .tuple(identity, extent, offset, offset, fc.boolean(), fc.option(offset, { nil: undefined }))
    .map(([{ producer, log }, bounds, bytes, newestMs, isOwn, since]) => ({
      producer,
      log,
      ...bounds,
      bytes,
      newestMs,
      isOwn,
      since,
    })),
  { maxLength: 20 },
);

const savedOf = (data: Uint8Array): Uint8Array =>
  runAtOnce(encodeSaved({ version: '1', hash: runAtOnce(hashesOf(data)).hash, data }));

const decoders: Record<string, (message: Uint8Array) => unknown> = {
  decodeList,
  decodeRead,
  decodeLogs,
  decodeOpened,
  decodeStored,
  decodeNumber,
  decodeAskSnapshot,
  decodeSnapshotHead,
  decodeChunk,
  decodeSaved: (saved) => runAtOnce(decodeSaved(saved)),
  readSnapshot,
  gate: (message) => new BlockValidator(5).take(message),
};

describe('messages', () => {
  it('are decoded as they were encoded', async () => {
    await fc.assert(
      fc.property(id, entry, fc.option(offset, { nil: undefined }), (stream, bytes, sinceMs) => {
        const list = { stream: stream as StreamId, entry: bytes, sinceMs };
        expect(decodeList(encodeList(list))).toEqual({ kind: 'list', ...list });
      }),
    );
    const reads = fc.record({
      identity,
      entry,
      from: offset,
      lastHash: fc.option(fc.uint8Array({ minLength: 8, maxLength: 8 }), { nil: undefined }),
    });
    await fc.assert(
      fc.property(reads, (request) => {
        expect(decodeRead(encodeRead(request))).toEqual(request);
      }),
    );
    await fc.assert(
      fc.property(offers, (logs) => {
        expect(decodeLogs(encodeLogs(logs))).toEqual(logs);
      }),
    );
    await fc.assert(
      fc.property(extent, offset, (opened, confirmed) => {
        expect(decodeOpened(encodeOpened(opened))).toEqual(opened);
        expect(decodeOpened(encodeOpened({ ...opened, confirmed }))).toEqual({ ...opened, confirmed });
        const run = { from: opened.first, next: opened.next };
        expect(decodeStored(encodeStored(run))).toEqual(run);
      }),
    );
    await fc.assert(
      fc.property(offset, (n) => {
        for (const encode of [encodeTime, encodeSkipped, encodeReached])
          expect(decodeNumber(encode(n))).toBe(n);
      }),
    );
  });

  it('of snapshots are decoded as they were encoded', async () => {
    const positions = fc
      .array(fc.tuple(identity, offset, fc.boolean()), { maxLength: 10 })
      .map((list) => list.map(([{ producer, log }, next, isOver]) => ({ producer, log, next, isOver })));
    await fc.assert(
      fc.property(positions, fc.uint8Array({ maxLength: 5_000 }), (places, state) => {
        const { head, data } = runAtOnce(offerOf({ positions: places, state }));
        expect(decodeSnapshotHead(encodeSnapshotHead(head))).toEqual(head);
        expect(readSnapshot(data).state).toEqual(state);
        expect(runAtOnce(offerOf({ positions: [...places].reverse(), state })).head.bytes).toBe(head.bytes);
        expect(runAtOnce(decodeSaved(savedOf(data)))).toEqual({
          version: '1',
          hash: head.hash,
          chunks: head.chunks,
          data,
        });
        expect(decodeChunk(encodeChunk(state))).toEqual(state);
      }),
    );
    await fc.assert(
      fc.property(
        id,
        entry,
        fc.option(fc.uint8Array({ minLength: 32, maxLength: 32 }), { nil: undefined }),
        (view, bytes, hash) => {
          const ask = {
            view: view as StoreId,
            entry: bytes,
            hash,
            from: 1,
            to: 9,
            wantsFresh: hash === undefined,
          };
          expect(decodeAskSnapshot(encodeAskSnapshot(ask))).toEqual(ask);
        },
      ),
    );
  });

  it.each(Object.keys(decoders))(
    'of any content are decoded or refused by %s with a DecodeError',
    async (name) => {
      const decode = decoders[name] as (message: Uint8Array) => unknown;
      const honest = [
        encodeList({ stream: uniqueId('s'), entry: new Uint8Array(5), sinceMs: 7 }),
        encodeRead({
          identity: { stream: uniqueId('s'), producer: uniqueId('p'), log: '00000000000000aa' as Epoch },
          entry: new Uint8Array(3),
          from: 1,
        }),
        encodeLogs([]),
        encodeOpened({ first: 1, next: 2 }),
        encodeSnapshotHead(runAtOnce(offerOf({ positions: [], state: new Uint8Array(9) })).head),
        savedOf(new Uint8Array(20)),
        blockOf(5, 20).bytes,
      ];
      const mutated = fc
        .tuple(fc.constantFrom(...honest), fc.nat(), fc.nat({ max: 255 }), fc.nat())
        .map(([message, at, byte, cut]) => {
          const copy = message.slice(0, Math.max(1, message.length - (cut % 4)));
          copy[at % copy.length] = byte;
          return copy;
        });
      const isRefused = (message: Uint8Array): void => {
        try {
          decode(message);
        } catch (error) {
          expect(error).toBeInstanceOf(DecodeError);
        }
      };
      await fc.assert(fc.property(fc.oneof(fc.uint8Array({ maxLength: 300 }), mutated), isRefused), {
        numRuns: 2_000,
      });
    },
  );

  it('saved with a changed byte are refused', () => {
    const saved = savedOf(runAtOnce(offerOf({ positions: [], state: new Uint8Array(100).fill(5) })).data);
    for (let at = 0; at < saved.length; at++) {
      const damaged = saved.slice();
      damaged[at] = (damaged[at] as number) ^ 0x10;
      let version: string | undefined;
      try {
        version = runAtOnce(decodeSaved(damaged)).version;
      } catch (error) {
        expect(error).toBeInstanceOf(DecodeError);
      }
      // A snapshot with another version is ignored, and the view is rebuilt from the log.
      expect(version).not.toBe('1');
    }
  });
});

describe('cursors', () => {
  it('of any content are decoded or refused with a CursorError', async () => {
    const stream = uniqueId<StreamId>('s');
    await fc.assert(
      fc.property(fc.anything(), (value) => {
        expect(() => checkCursor(value, stream)).toThrowError(
          expect.objectContaining({ code: 'ERR_CURSOR' }),
        );
      }),
    );
    const good = { version: 1, stream, positions: [] };
    expect(checkCursor(good, stream)).toEqual(good);
    expect(() => checkCursor(good, uniqueId<StreamId>('t'))).toThrow('belongs to another stream');
  });
});
