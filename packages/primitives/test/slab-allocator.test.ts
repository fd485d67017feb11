import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { SlabAllocator, viewOf } from '../src/index.ts';

it('a slab allocator copies spans with and without a view, and later copies do not change earlier ones', async () => {
  const span = fc.record({ start: fc.nat(20), length: fc.nat(280), hasView: fc.boolean() });
  const bytes = Uint8Array.from({ length: 303 }, (_, index) => index * 7).subarray(3);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  await fc.assert(
    fc.property(fc.array(span, { maxLength: 30, size: 'max' }), (spans) => {
      const allocator = new SlabAllocator(256);
      const copies = spans.map(({ start, length, hasView }) =>
        allocator.copy({ bytes, start, end: start + length, ...(hasView && { view }) }),
      );
      expect(copies.map(viewOf)).toEqual(
        spans.map(({ start, length }) => bytes.slice(start, start + length)),
      );
    }),
  );
});
