import type { GroupStats } from '@mosaik/groups';

/** Approximate time in which all members apply one batch of maintenance, such as expired entries or due jobs, in ms. */
export const BATCH_MS = 20;
const BATCHES_MAX = 16;

/**
 * Returns the number of batches to send without waiting for their commits. A distant group would otherwise be idle for most of each round trip.
 * In a near one, a second batch would only delay other commands.
 */
export function batchesPerRoundTrip({ stats }: { readonly stats: GroupStats }): number {
  return Math.min(BATCHES_MAX, 1 + Math.floor(stats.roundTripMs / BATCH_MS));
}
