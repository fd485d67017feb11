import { applyDelta, createDelta, getDeltaTargetSize } from 'fossil-delta';
import { MAX_ENTRY_BYTES } from '../entry/signed-entry.ts';

/** Maximum size of an entry that is always sent whole. It fits into one packet. */
const WHOLE_BYTES = 1_280;

/** Returns the difference between two signed entries in the delta format of Fossil. Undefined if it would save little. */
export function deltaOf(previous: Uint8Array | undefined, next: Uint8Array): Uint8Array | undefined {
  if (previous === undefined || next.length <= WHOLE_BYTES) return undefined;
  const delta = createDelta(previous, next);
  return delta.length <= next.length / 2 ? delta : undefined;
}

/** Restores a signed entry from a delta. Undefined if the delta is invalid, or was made from another entry. */
export function restore(previous: Uint8Array | undefined, delta: Uint8Array): Uint8Array | undefined {
  try {
    const isUsable = previous !== undefined && getDeltaTargetSize(delta) <= MAX_ENTRY_BYTES;
    return isUsable ? applyDelta(previous, delta) : undefined;
  } catch {
    return undefined;
  }
}
