import type { RetainedBlock } from '../../log/log-storage.ts';

/** Fewer blocks are usually large, so they are transferred without a copy. */
const PACKED_BLOCKS_MIN = 32;
/** Numbers for each block: its first and next offset, its time, and the end of its bytes. */
const NUMBERS_PER_BLOCK = 4;

/** Blocks on their way to the main thread. Passing an object and a buffer takes as long as reading a small block, so many of them share one. */
export type PackedBlocks =
  readonly RetainedBlock[] | { readonly heads: Float64Array; readonly bytes: Uint8Array };

export function packBlocks(blocks: readonly RetainedBlock[]): PackedBlocks {
  if (blocks.length < PACKED_BLOCKS_MIN) return blocks;
  const heads = new Float64Array(NUMBERS_PER_BLOCK * blocks.length);
  const bytes = new Uint8Array(blocks.reduce((sum, block) => sum + block.bytes.length, 0));
  let end = 0;
  for (const [index, block] of blocks.entries()) {
    bytes.set(block.bytes, end);
    end += block.bytes.length;
    heads.set([block.first, block.next, block.timeMs, end], NUMBERS_PER_BLOCK * index);
  }
  return { heads, bytes };
}

export function unpackBlocks(packed: PackedBlocks): readonly RetainedBlock[] {
  if (!('heads' in packed)) return packed;
  const { heads, bytes } = packed;
  const blocks: RetainedBlock[] = [];
  for (let at = 0, start = 0; at < heads.length; at += NUMBERS_PER_BLOCK) {
    const first = heads[at] as number;
    const next = heads[at + 1] as number;
    const end = heads[at + 3] as number;
    blocks.push({
      first,
      next,
      count: next - first,
      timeMs: heads[at + 2] as number,
      bytes: bytes.subarray(start, end),
    });
    start = end;
  }
  return blocks;
}
