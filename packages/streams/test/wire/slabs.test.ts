import { expect, it } from 'vitest';
import { datumCodec } from '../../src/definition.ts';
import { BlockWriter } from '../../src/wire/block-writer.ts';
import { returnSlab, SLAB_BYTES, takeSlab } from '../../src/wire/slabs.ts';

it('returned slabs are reused, and former views of them are empty', () => {
  const slab = takeSlab(SLAB_BYTES).fill(7);
  const view = slab.subarray(100, 200);
  returnSlab(slab);
  expect([slab.length, view.length]).toEqual([0, 0]);
  const again = takeSlab(SLAB_BYTES);
  expect([again.length, again[100]]).toEqual([SLAB_BYTES, 7]);
});

it('only a few returned slabs are kept, and no smaller ones', () => {
  const slabs = Array.from({ length: 100 }, () => takeSlab(SLAB_BYTES).fill(7));
  const other = takeSlab(SLAB_BYTES / 4);
  for (const slab of [...slabs, other]) returnSlab(slab);
  const taken = Array.from({ length: 100 }, () => takeSlab(SLAB_BYTES));
  expect(taken.filter(([first]) => first === 7)).toHaveLength(16);
  expect(takeSlab(SLAB_BYTES / 4)[0]).toBe(0);
});

it('the memory of a large block is released when it was sent, without a further block', async () => {
  const writer = new BlockWriter({ isLending: true });
  writer.append(0, new Uint8Array(4 * SLAB_BYTES));
  const { bytes, lease } = writer.seal();
  const { length } = bytes;
  lease?.give(length);
  await Promise.resolve();
  expect(bytes).toHaveLength(length);
  lease?.returned(length);
  expect(bytes).toHaveLength(0);
});

it('a large datum uses the slab that a small one has left almost empty', () => {
  const writer = new BlockWriter();
  const [, small, large] = [4 * SLAB_BYTES, 10, 4 * SLAB_BYTES].map((bytes, sequence) => {
    writer.encode(sequence, new Uint8Array(bytes), datumCodec);
    return writer.seal().bytes;
  });
  expect(large?.byteOffset).toBe(small?.length);
});
