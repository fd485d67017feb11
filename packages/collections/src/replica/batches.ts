/** Approximate time in which all members apply one batch of a queue's maintenance, such as due jobs, in ms. */
export const BATCH_MS = 20;
const BATCHES_MAX = 16;

/**
 * Returns the number of batches that a group can apply in a round trip. A distant group would otherwise be idle for most of it.
 * Use this only for small commands. On a slow connection, several large ones would delay the renewals of leases.
 */
export function batchesPerRoundTrip({ roundTripMs }: { readonly roundTripMs: number }): number {
  return Math.min(BATCHES_MAX, 1 + Math.floor(roundTripMs / BATCH_MS));
}
