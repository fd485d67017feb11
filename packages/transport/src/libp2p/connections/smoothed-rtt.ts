/** Weight of a new sample in the smoothed round-trip time (RFC 6298 §2). */
const ALPHA = 1 / 8;

/**
 * Adds a sample to the smoothed round-trip time of a connection, which is undefined before the first one.
 *
 * A process that is starting answers late, so the first round trip on a busy machine can take a second. With the weight of RFC 6298 alone, it
 * would affect election timeouts for half a minute. The result is therefore at most twice the last sample.
 */
export function smoothedRtt(smoothedMs: number | undefined, sampleMs: number): number {
  if (smoothedMs === undefined) return sampleMs;
  return Math.min(smoothedMs + ALPHA * (sampleMs - smoothedMs), 2 * sampleMs);
}
