/** Maximum number of datums that a member gets at once. They all wait if one of them takes long. */
export const BATCH_MAX = 64;
/** Time that a nearby member should need for a block, in ms. */
const BLOCK_MS = 20;
/** The same for a distant member, in round trips. It is idle for one round trip after each block. */
const BLOCK_ROUND_TRIPS = 4;
/** The extended time for a block, in multiples of the shortest one, and its limit in ms. */
const EXTENSION_FACTOR = 2.5;
const EXTENDED_MS_MAX = 250;
/** Limit of the extended time for a member that reads batches, in ms. One write to a database may take a second. */
const BATCH_MS_MAX = 2_500;
/** A larger block pays if each of its datums takes less than this part of the shortest time. */
const DATUM_TIME_RATIO_MAX = 0.75;
/** Limits for the number of blocks after which an extension that did not pay is tried again. */
const BACKOFF_BLOCKS_MIN = 16;
const BACKOFF_BLOCKS_MAX = 256;

/**
 * Chooses the number of datums in the blocks for one member of a share. It follows the speed of the member, and at most doubles with each block.
 *
 * The time for a block may hardly depend on its size, for example on a busy event loop, or if the consumer stores each batch at once. Such a member
 * would get single datums for ever. The time is therefore extended for as long as larger blocks pay.
 */
export class BatchSize {
  count = 1;
  readsBatches = false;
  /** Shortest time for a block since the last one with a single datum, in ms. */
  #shortestMs = 0;
  /** Time for the previous block if it had a single datum, in ms. Otherwise infinite. */
  #singleMs = Number.POSITIVE_INFINITY;
  #isExtended = false;
  #backoffBlocks = BACKOFF_BLOCKS_MIN;
  #blocksUntilExtension = 0;

  /** Records that the member has processed a block with `datums` datums. `elapsedMs` includes a round trip. */
  record(datums: number, elapsedMs: number, rttMs: number): void {
    const workMs = Math.max(Number.EPSILON, elapsedMs - rttMs);
    if (this.#isExtended && datums > 1) this.#assessExtension(workMs / datums);
    this.#shortestMs = datums === 1 ? workMs : Math.min(this.#shortestMs, workMs);
    const usualMs = Math.max(BLOCK_MS, BLOCK_ROUND_TRIPS * rttMs);
    // One slow datum may be an exception, such as the first one of a new consumer.
    const isTypical = datums > 1 || Math.abs(workMs - this.#singleMs) < workMs / 2;
    this.#singleMs = datums === 1 ? workMs : Number.POSITIVE_INFINITY;
    const limitMs = this.readsBatches && isTypical ? BATCH_MS_MAX : EXTENDED_MS_MAX;
    const extendedMs = Math.min(EXTENSION_FACTOR * this.#shortestMs, limitMs);
    this.#isExtended = this.#blocksUntilExtension-- <= 0 && extendedMs > usualMs;
    const fitting = Math.floor((datums * (this.#isExtended ? extendedMs : usualMs)) / workMs);
    this.count = Math.max(1, Math.min(fitting, 2 * this.count, BATCH_MAX));
  }

  #assessExtension(datumMs: number): void {
    if (datumMs > DATUM_TIME_RATIO_MAX * this.#shortestMs) {
      this.#blocksUntilExtension = this.#backoffBlocks;
      this.#backoffBlocks = Math.min(4 * this.#backoffBlocks, BACKOFF_BLOCKS_MAX);
    } else {
      this.#backoffBlocks = Math.max(this.#backoffBlocks / 2, BACKOFF_BLOCKS_MIN);
    }
  }
}
