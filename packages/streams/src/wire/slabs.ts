import { freeMemory, reuseMemory } from '@mosaik/primitives';

/** Size of slabs for busy streams. */
export const SLAB_BYTES: number = 256 * 1024;

/** Maximum number of unused slabs to keep. Enough for a few busy producers. */
const SPARES_MAX = 16;
const LARGE_SPARES_MAX = 2;
/** Factor by which reused memory may be larger than necessary. */
const LARGE_EXCESS = 1.25;

/**
 * Unused slabs. They are reused because the system provides new memory of this size page by page and clears each, which took a sixth of
 * the time of a producer with eight consumers.
 */
const spares: Uint8Array<ArrayBuffer>[] = [];

/**
 * Unused memory of large data. With new memory for each datum of 10 MiB, V8 collected its whole heap for each. The references are weak, so
 * that a process does not keep the memory after the last such datum.
 */
const largeSpares: WeakRef<Uint8Array<ArrayBuffer>>[] = [];

/** Returns memory for blocks, of this size or slightly more. It may contain old data. */
export function takeSlab(bytes: number): Uint8Array<ArrayBuffer> {
  if (bytes > SLAB_BYTES) return takeLarge(bytes);
  return (bytes === SLAB_BYTES ? spares.pop() : undefined) ?? new Uint8Array(bytes);
}

function takeLarge(bytes: number): Uint8Array<ArrayBuffer> {
  const spare = largeSpares.pop()?.deref();
  if (spare === undefined) return new Uint8Array(bytes);
  if (spare.length >= bytes && spare.length <= bytes * LARGE_EXCESS) return spare;
  freeMemory(spare);
  return new Uint8Array(bytes);
}

/** Releases a slab that is no longer in use. Remaining views of it become empty, so that they never show data of other streams. */
export function returnSlab(slab: Uint8Array): void {
  if (slab.length === SLAB_BYTES && spares.length < SPARES_MAX) spares.push(reuseMemory(slab));
  else if (slab.length > SLAB_BYTES && largeSpares.length < LARGE_SPARES_MAX)
    largeSpares.push(new WeakRef(reuseMemory(slab)));
  else freeMemory(slab);
}
