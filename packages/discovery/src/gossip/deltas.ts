import { applyDelta, getDeltaTargetSize } from 'fossil-delta';
import { createDelta } from '#platform/create-delta';
import { MAX_ENTRY_BYTES } from '../entry/signed-entry.ts';

/** Maximum size of an entry that is always sent whole. One with a token is larger, and a renewal changes less than half of it. */
const WHOLE_BYTES = 512;

/**
 * Returns the difference between two signed entries in the delta format of Fossil. Undefined if it would save little. Only pass entries of this
 * node: crafted ones can take half a second.
 */
export function deltaOf(previous: Uint8Array | undefined, next: Uint8Array): Uint8Array | undefined {
  if (previous === undefined || next.length <= WHOLE_BYTES) return undefined;
  // More than half of this entry is new. The search for common parts takes 8 ms if a node has created 1,000 producers.
  if (next.length > 2 * previous.length) return undefined;
  const delta = createDelta(previous, next);
  return delta !== undefined && delta.length <= next.length / 2 ? delta : undefined;
}

/** Returns the size of the entry that a delta claims to restore. Infinite if the delta is invalid, or if no entry is that large. */
export function restoredBytes(delta: Uint8Array): number {
  try {
    const bytes = getDeltaTargetSize(delta);
    return bytes <= MAX_ENTRY_BYTES ? bytes : Number.POSITIVE_INFINITY;
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}

/** Restores a signed entry from a delta. Undefined if the delta is invalid, or was made from another entry. */
export function restore(previous: Uint8Array, delta: Uint8Array): Uint8Array | undefined {
  try {
    return Number.isFinite(restoredBytes(delta)) ? applyDelta(previous, delta) : undefined;
  } catch {
    return undefined;
  }
}
