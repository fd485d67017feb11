/**
 * Small unread blocks are packed into one buffer, each after a byte with its length. A block with a single number has 10 bytes, and its
 * objects would take 30 times as much.
 */
import type { Block } from '../wire/block.ts';
import { scanBlock } from '../wire/block-reader.ts';

const BLOCK_BYTES_MAX = 255;
const PACKED_BYTES_MAX = 1024;

/** Returns a copy of `packed` with a further block. Undefined if the block is too large. */
export function packBlock(packed: Uint8Array | undefined, { bytes }: Block): Uint8Array | undefined {
  const start = packed?.length ?? 0;
  if (bytes.length > BLOCK_BYTES_MAX || start + bytes.length >= PACKED_BYTES_MAX) return undefined;
  const longer = new Uint8Array(start + 1 + bytes.length);
  longer.set(packed ?? []);
  longer[start] = bytes.length;
  longer.set(bytes, start + 1);
  return longer;
}

/** Returns the first block, and the remaining ones if there are any. */
export function unpackBlock(packed: Uint8Array): [Block, Uint8Array | undefined] {
  const end = 1 + (packed[0] as number);
  return [scanBlock(packed.subarray(1, end)), end < packed.length ? packed.subarray(end) : undefined];
}
