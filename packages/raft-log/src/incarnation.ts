import type { Runtime } from '@mosaik/primitives';
import { bytesToHex } from '@noble/hashes/utils.js';
import type { Incarnation } from './storage.ts';

/** Length of an incarnation in bytes. Among a million logs, the probability that two have the same one is 10^-27. */
export const INCARNATION_BYTES = 16;

/** Draws a random incarnation for a new log. */
export function createIncarnation(runtime: Pick<Runtime, 'randomBytes'>): Incarnation {
  return bytesToHex(runtime.randomBytes(INCARNATION_BYTES)) as Incarnation;
}

/** End of the incarnation of a log in memory. One in 2^32 other logs has it by chance. */
const IN_MEMORY = '00000000';

/** Draws an incarnation that {@link isMemoryIncarnation} recognises. */
export function createMemoryIncarnation(runtime: Pick<Runtime, 'randomBytes'>): Incarnation {
  return (createIncarnation(runtime).slice(0, -IN_MEMORY.length) + IN_MEMORY) as Incarnation;
}

/** Whether `memory()` has created the log with this incarnation. False for the logs of earlier releases. */
export function isMemoryIncarnation(incarnation: Incarnation): boolean {
  return incarnation.endsWith(IN_MEMORY);
}
