import { type Codec, EncodeError } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { protocol } from '../../src/protocol.ts';
import { linkPair } from '../kit/links.ts';

function pairWith(encode: (value: number) => unknown) {
  const codec = { name: 'own', encode, decode: (bytes) => bytes.at(-1) } as Codec<number>;
  const Numbers = protocol({ name: 'numbers', codec, sendBufferBytes: 10_000 });
  return linkPair(Numbers, Numbers);
}

it.each([
  { type: 'a string', encoded: 'text' },
  { type: 'an ArrayBuffer', encoded: new ArrayBuffer(4) },
  { type: 'an array', encoded: [1, 2] },
  { type: 'undefined', encoded: undefined },
])('a link refuses a message that its codec encodes as $type, and stays usable', async ({ encoded }) => {
  const { a, b } = pairWith((value) => (value === 0 ? encoded : Uint8Array.of(value)));
  await expect(a.send(0)).rejects.toThrow(EncodeError);
  expect(() => a.trySend(0)).toThrow(EncodeError);
  await a.send(1);
  expect(await b.receive()).toBe(1);
});

it('a link sends each message unchanged if its codec reuses a buffer', async () => {
  const buffer = new Uint8Array(20_000);
  const { a, b, runtime } = pairWith((value) => buffer.fill(value));
  await Promise.all([a.send(1), a.send(2), runtime.advance(10)]);
  expect([await b.receive(), await b.receive()]).toEqual([1, 2]);
});
