import { decodeCbor, encodeCbor } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import { decodeState } from '../src/decode-state.ts';
import { StateCheck } from '../src/state-check.ts';

/** V8 hashes only the lowest 64 bits of a bigint. */
const SUBNETS = Array.from({ length: 100 }, (_, index) => BigInt(index) << 64n);

async function* streamOf(chunks: Iterable<Uint8Array>): AsyncGenerator<Uint8Array, void, void> {
  yield* chunks;
}

describe.each([
  ['small', ''],
  ['large', 'x'.repeat(2_000_000)],
])('the snapshot of a %s state', (_, padding) => {
  it.each([
    ['the key __proto__', ['__proto__']],
    ['keys whose hashes collide', SUBNETS],
  ])('restores a Map and a Set with %s', async (_, keys: readonly unknown[]) => {
    const state = {
      map: new Map([...keys.map((key) => [key, ''] as const), ['padding', padding]]),
      set: new Set(keys),
    };
    expect(await decodeState(streamOf(new StateCheck('test.keys').encode(state)))).toEqual(state);
  });

  it.each(['🎉🎉'.slice(0, 3), '🎉🎉'.slice(1), '\udc00\ud800', '\ufeff\ud7ff\udfff\ufeff\ufffd'])(
    'restores the string %j, which has a lone surrogate',
    async (text) => {
      const state = { text, [text]: { [text]: [text], padding }, map: new Map([[text, new Set([text])]]) };
      expect(await decodeState(streamOf(new StateCheck('test.keys').encode(state)))).toEqual(state);
    },
  );
});

it('refuses a snapshot that would set the prototype of an object', async () => {
  const pieces = [[0, 0, null], [0, 0, '__proto__'], [2], [2]];
  const chunks = pieces.map((piece) => Uint8Array.of(0, ...encodeCbor(piece)));
  await expect(decodeState(streamOf(chunks))).rejects.toThrow('__proto__');
});

it('other decoders refuse the encoding of a lone surrogate in a state', () => {
  for (const state of [['\ud800'], { '\ud800': 1 }]) {
    const [bytes] = new StateCheck('test.keys').encode(state);
    expect(() => decodeCbor(bytes as Uint8Array)).toThrow(/unsupported tag|cannot have/);
  }
});
