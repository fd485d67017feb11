import { createDelta as createFossilDelta } from 'fossil-delta';

/** Returns the difference between two byte strings. Undefined on a platform that creates none. */
export function createDelta(previous: Uint8Array, next: Uint8Array): Uint8Array | undefined {
  return createFossilDelta(previous, next);
}
