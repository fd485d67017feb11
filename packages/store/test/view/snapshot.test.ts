import { bytesCodec, EncodeError, encodeCbor, equalBytes, runAtOnce } from '@mosaik/primitives';
import { blake3 } from '@noble/hashes/blake3.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { concatBytes } from '@noble/hashes/utils.js';
import { expect, it } from 'vitest';
import { trimGapLists } from '../../src/view/gap-list.ts';
import { decodeSaved, encodeSaved, hashesOf, offerOf, readSnapshot } from '../../src/view/snapshot.ts';
import { canonicalCodec, inOneSlice } from '../../src/view/state-codec.ts';
import { decodeSnapshotHead, encodeSnapshotHead } from '../../src/wire/snapshots.ts';

it('saves the snapshot of a view that is larger than a message', () => {
  const data = new Uint8Array(17 * 1024 * 1024);
  const saved = runAtOnce(encodeSaved({ version: '1', hash: runAtOnce(hashesOf(data)).hash, data }));
  expect(runAtOnce(decodeSaved(saved)).data.length).toBe(data.length);
});

it('refuses the snapshot of a view whose codec returns a string', () => {
  const codec = inOneSlice({ ...bytesCodec, encode: () => 'text' as never });
  expect(() => runAtOnce(codec.encode(new Uint8Array(1)))).toThrow(EncodeError);
});

const threeChunks = new Uint8Array(600 * 1024).map((_, index) => index % 251);

it('hashes each chunk of a snapshot in a slice, and identifies the snapshot by these hashes', () => {
  const chunks = [0, 256, 512].map((kib) => sha256(threeChunks.subarray(kib * 1024, (kib + 256) * 1024)));
  expect([...hashesOf(threeChunks)]).toHaveLength(3);
  expect(runAtOnce(hashesOf(threeChunks))).toEqual({ chunks, hash: sha256(concatBytes(...chunks)) });
});

it.each([
  [1, blake3(threeChunks)],
  [2, runAtOnce(hashesOf(threeChunks)).hash],
])('reads a saved snapshot of format %i, and detects damage in it', (format, stored) => {
  const saved = encodeCbor([format, '1', stored, threeChunks]);
  const { data, ...about } = runAtOnce(decodeSaved(saved));
  expect(equalBytes(data, threeChunks)).toBe(true);
  expect(about).toEqual({ version: '1', ...runAtOnce(hashesOf(threeChunks)) });
  expect(() => runAtOnce(decodeSaved(saved.with(-1, 255)))).toThrow('damaged');
});

it.each([0, 23, 24, 256, 65_536, 2_500_000])(
  'saves %i bytes as a plain CBOR list, one MiB in each slice',
  (length) => {
    const saved = { version: '1', hash: new Uint8Array(32), data: new Uint8Array(length).fill(7, 1) };
    expect(equalBytes(runAtOnce(encodeSaved(saved)), encodeCbor([2, '1', saved.hash, saved.data]))).toBe(
      true,
    );
    expect([...encodeSaved(saved)]).toHaveLength(length >> 20);
  },
);

it.each([
  0n,
  { sums: [5, 5n, -1n, 2n ** 60n, -(2n ** 70n)] },
  new Map<unknown, bigint>([
    [1, 1n],
    [1n, 2n],
  ]),
])('the snapshot of a view restores the bigints of the state %o', (state) => {
  const codec = canonicalCodec<unknown>(() => state);
  expect(runAtOnce(codec.decode(runAtOnce(codec.encode(state))))).toEqual(state);
});

it('refuses the snapshot of a view with a bigint that is too large to be restored', () => {
  expect(() => runAtOnce(canonicalCodec(() => 0n).encode(2n ** 2_048n))).toThrow('more than 2048 bits');
});

it('reads and serves the snapshot of a view with as many logs as it can make one of', () => {
  const lack = {
    missing: 2 ** 39,
    invalid: 2 ** 38,
    gaps: [{ from: 2 ** 38, to: 2 ** 39, isInvalid: true }],
  };
  const log = { producer: 'ab'.repeat(32), log: 'cd'.repeat(8) };
  const position = { ...log, next: 2 ** 40, isOver: true, ...lack } as never;
  const offerWith = (count: number) =>
    runAtOnce(offerOf({ positions: trimGapLists(Array(count).fill(position)), state: Uint8Array.of(0) }));
  const { head, data } = offerWith(20_000);
  expect(readSnapshot(data).positions).toHaveLength(20_000);
  expect(decodeSnapshotHead(encodeSnapshotHead(head))?.positions).toHaveLength(20_000);
  expect(() => offerWith(20_001)).toThrow(EncodeError);
});

it('the snapshot of a view restores objects without a prototype where the initial state has them', () => {
  const codec = canonicalCodec(() => ({ counts: Object.create(null), totals: {} }));
  const state = { counts: Object.assign(Object.create(null), { word: 1 }), totals: {} };
  const { counts, totals } = runAtOnce(codec.decode(runAtOnce(codec.encode(state))));
  expect([counts.word, counts.constructor, totals.constructor]).toEqual([1, undefined, Object]);
});

it('the snapshot of a view restores objects without a prototype within arrays', () => {
  const initial = () => ({ shards: [{}, Object.create(null)] });
  const codec = canonicalCodec(initial);
  const { shards } = runAtOnce(codec.decode(runAtOnce(codec.encode(initial()))));
  expect(shards.map(Object.getPrototypeOf)).toEqual([Object.prototype, null]);
});

it.each([
  '\ud83d',
  { names: ['a\udc00b', '😀'.repeat(40).slice(0, -1)], 'half \ud83d': 1, 'half \ud83e': 2 },
  new Map([['\ud83d', { text: '\ude00\ud83d' }]]),
])('the snapshot of a view restores the lone surrogates of the state %j', (state) => {
  const codec = canonicalCodec<unknown>(() => state);
  expect(runAtOnce(codec.decode(runAtOnce(codec.encode(state))))).toEqual(state);
});

it('the snapshot of a view restores the key __proto__ as a field, and does not change prototypes', () => {
  const codec = canonicalCodec<Record<string, object>>(() => ({ counts: Object.create(null) }));
  const json = '{"user":{"__proto__":{"isAdmin":true}},"counts":{"__proto__":2}}';
  const restored = runAtOnce(codec.decode(runAtOnce(codec.encode(JSON.parse(json)))));
  expect(JSON.stringify(restored)).toBe(json);
  expect(Object.values(restored).map(Object.getPrototypeOf)).toEqual([Object.prototype, null]);
});

it('a key __proto__ within a tagged value of a snapshot does not set a prototype', () => {
  const state = encodeCbor(new Set([{ __Proto__: { isAdmin: true } }]));
  state[state.indexOf('P'.charCodeAt(0))] = 'p'.charCodeAt(0);
  const [member] = runAtOnce(canonicalCodec(() => new Set<object>()).decode(state));
  expect(Object.getPrototypeOf(member)).toBe(Object.prototype);
  expect(Object.keys(member as object)).toEqual(['__proto__']);
});
