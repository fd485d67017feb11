import { DecodeError, encodeCbor, idToBytes } from '@mosaik/primitives';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MAX_ENTRY_BYTES } from '../../src/entry/signed-entry.ts';
import { decodeGossip, encodeGossip, type GossipMessage } from '../../src/gossip/messages.ts';
import { peerId } from '../support/entries.ts';

const peers = fc.nat({ max: 100 }).map(peerId);
const times = fc.oneof(fc.nat(), fc.maxSafeInteger().map(Math.abs));

const versions = fc.tuple(times, times).map(([a, b]) => ({ start: Math.min(a, b), update: Math.max(a, b) }));

const messages: fc.Arbitrary<GossipMessage> = fc.oneof(
  fc.record({
    kind: fc.constant('entry' as const),
    bytes: fc.uint8Array({ maxLength: 300 }),
  }),
  fc.record({
    kind: fc.constant('delta' as const),
    peer: peers,
    version: versions,
    delta: fc.uint8Array({ maxLength: 300 }),
  }),
  fc.record({
    kind: fc.constant('hint' as const),
    version: versions,
    offers: fc
      .nat({ max: 256 })
      .chain((count) => fc.uint8Array({ minLength: 5 * count, maxLength: 5 * count })),
  }),
  fc.record({ kind: fc.constant('request' as const), peer: peers }),
  fc.record({
    kind: fc.constant('rumour' as const),
    rumour: fc.record({
      kind: fc.constantFrom('suspect' as const, 'dead' as const),
      peer: peers,
      version: versions,
      by: peers,
    }),
  }),
  fc.record({
    kind: fc.constant('revocation' as const),
    bytes: fc.uint8Array({ maxLength: 300 }),
  }),
);

describe('a gossip message', () => {
  it('is decoded as it was encoded', async () => {
    await fc.assert(
      fc.property(messages, (message) => {
        expect(decodeGossip(encodeGossip(message))).toEqual(message);
      }),
    );
  });

  it('can contain the largest entry', () => {
    const bytes = new Uint8Array(MAX_ENTRY_BYTES).fill(1);
    const message = { kind: 'entry', bytes } as const;
    expect(decodeGossip(encodeGossip(message))).toEqual(message);
  });

  it('with additional fields of a later version is decoded without them', () => {
    const peer = idToBytes(peerId('a'));
    expect(decodeGossip(encodeCbor([2, peer, 1, 2, peer, 'more']))).toMatchObject({ kind: 'rumour' });
  });
});

describe('a DecodeError is thrown for', () => {
  const id = idToBytes(peerId('a'));
  const variants: [what: string, value: unknown][] = [
    ['no array', { 0: 1 }],
    ['an empty array', []],
    ['an unknown kind', [9, id]],
    ['a kind as text', ['1', id]],
    ['an entry that is not bytes', [1, 'entry']],
    ['an entry that is missing', [1]],
    ['a hint with a part of a prefix', [7, new Uint8Array(7), 1, 2]],
    ['a hint with too many offers', [7, new Uint8Array(5 * 257), 1, 2]],
    ['an entry that is too large', [1, new Uint8Array(MAX_ENTRY_BYTES + 100)]],
    ['a rumour without a speaker', [2, id, 1, 2]],
    ['a rumour of a short id', [2, id.subarray(1), 1, 2, id]],
    ['a rumour of a text', [3, 'peer', 1, 2, id]],
    ['a rumour with a start below 0', [3, id, -1, 2, id]],
    ['a rumour with an update that is no number', [3, id, 1, Number.NaN, id]],
    ['a rumour with a fraction of a millisecond', [3, id, 1, 2.5, id]],
    ['a rumour for ever', [3, id, 1, Number.POSITIVE_INFINITY, id]],
    ['a delta that is not bytes', [5, id, 1, 2, 'delta']],
    ['a request without a peer', [6]],
    ['a revocation that is not bytes', [4, 'revocation']],
  ];

  it.each(variants)('%s', (_, value) => {
    expect(() => decodeGossip(encodeCbor(value))).toThrow(DecodeError);
  });

  it('random bytes and changed messages, unless they are valid messages', async () => {
    const isSafe = (bytes: Uint8Array): void => {
      try {
        decodeGossip(bytes);
      } catch (error) {
        expect(error).toBeInstanceOf(DecodeError);
      }
    };
    await fc.assert(fc.property(fc.uint8Array({ maxLength: 128 }), isSafe), { numRuns: 1_000 });
    await fc.assert(
      fc.property(
        messages,
        fc.array(fc.tuple(fc.nat(), fc.nat({ max: 255 })), { minLength: 1, maxLength: 6 }),
        (message, changes) => {
          const bytes = encodeGossip(message);
          for (const [at, byte] of changes) bytes[at % bytes.length] = byte;
          isSafe(bytes);
        },
      ),
      { numRuns: 1_000 },
    );
  });
});
