// The former epoch of a recovered group may have numbered commands that the survivor's log lacks (see `ApplyContext.sequence`). The new epoch
// leaves out more numbers than that.

import type { Lineage } from './wire/lineage.ts';

/** As many as 100,000 commands per second take in four months. */
const SKIPPED_ON_DISK = 2 ** 40;
/** Commands per ms that an earlier recovery of the same log may have numbered since. */
const COMMANDS_PER_MS = 100;
/** Limits the effect of a clock that is far ahead, so that a hundred recoveries remain possible. */
const SKIPPED_MAX = 2 ** 46;
const SKIPPED_IN_MEMORY_MIN = 2 ** 20;

/** Suffices with any clock. With a correct one, a later recovery from the same backup also continues above the numbers of an earlier one. */
export function skippedOnDisk({ foundedAtMs }: Lineage, wallNowMs: number): number {
  const ageMs = Math.max(0, Math.floor(wallNowMs - foundedAtMs));
  return Math.min(SKIPPED_ON_DISK + ageMs * COMMANDS_PER_MS, SKIPPED_MAX);
}

/**
 * One number for each µs since the survivor's last entry. More would move the tokens of locks ahead of the clock, and they would fall back when the
 * group ends with its processes and is founded again.
 */
export function skippedInMemory(lastEntryAtMs: number, wallNowMs: number): number {
  const microseconds = Math.floor((wallNowMs - lastEntryAtMs) * 1_000);
  return Math.min(Math.max(microseconds, SKIPPED_IN_MEMORY_MIN), SKIPPED_ON_DISK);
}
