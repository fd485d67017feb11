import { freeMemory, reuseMemory } from '@mosaik/primitives';

/** Size of slabs for busy streams. */
export const SLAB_BYTES: number = 256 * 1024;

/** Maximum number of unused slabs to keep. Enough for a few busy producers. */
const SPARES_MAX = 16;

/**
 * Unused slabs. They are reused because the system provides new memory of this size page by page and clears each, which took a sixth of
 * the time of a producer with eight consumers.
 */
const spares: Uint8Array<ArrayBuffer>[] = [];

/** Returns memory for blocks. It may contain old data. */
export function takeSlab(bytes: number): Uint8Array<ArrayBuffer> {
  return (bytes === SLAB_BYTES ? spares.pop() : undefined) ?? new Uint8Array(bytes);
}

/** Releases a slab that is no longer in use. Remaining views of it become empty, so that they never show data of other streams. */
export function returnSlab(slab: Uint8Array): void {
  if (slab.length === SLAB_BYTES && spares.length < SPARES_MAX) spares.push(reuseMemory(slab));
  else freeMemory(slab);
}
