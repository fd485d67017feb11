import { encodeCbor } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import { StateCheck } from '../src/state-check.ts';
import { decodeState } from '../src/state-pieces.ts';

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
});

it('refuses a snapshot that would set the prototype of an object', async () => {
  const pieces = [[0, 0, null], [0, 0, '__proto__'], [2], [2]];
  const chunks = pieces.map((piece) => Uint8Array.of(0, ...encodeCbor(piece)));
  await expect(decodeState(streamOf(chunks))).rejects.toThrow('__proto__');
});
