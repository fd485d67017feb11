import { cborCodec } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { BlockCursor, scanBlock } from '../../src/wire/block-reader.ts';
import { BlockWriter, encodeApart } from '../../src/wire/block-writer.ts';

const codec = cborCodec<{ n: number; body: Uint8Array }>();
const BYTES = 300_000;

it('a block uses the buffer of a large datum that had to wait', () => {
  const writer = new BlockWriter();
  const datum = { n: 1, body: new Uint8Array(BYTES).fill(7) };
  for (const sequence of [0, 1, 70_000]) {
    const encoded = encodeApart(datum, codec, BYTES + 20);
    writer.append(sequence, encoded);
    const block = writer.seal();
    expect(block.bytes.buffer).toBe(encoded.buffer);
    const received = scanBlock(block.bytes);
    expect(received).toMatchObject({ first: sequence, next: sequence + 1, count: 1 });
    expect(codec.decode(new BlockCursor(received).take())).toEqual(datum);
  }
  // A datum that is much smaller than expected does not keep the whole buffer.
  expect(encodeApart({ n: 1, body: new Uint8Array(10) }, codec, BYTES).buffer.byteLength).toBeLessThan(BYTES);
  // A datum is copied if it is larger than expected, or not the first one of its block.
  writer.append(1, encodeApart({ n: 2, body: new Uint8Array(2 * BYTES) }, codec, BYTES));
  writer.append(2, encodeApart(datum, codec, BYTES + 20));
  const cursor = new BlockCursor(scanBlock(writer.seal().bytes));
  expect([codec.decode(cursor.take()).n, codec.decode(cursor.take()).n]).toEqual([2, 1]);
});
