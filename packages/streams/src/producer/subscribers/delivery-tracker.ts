import { InFlightMap } from '@mosaik/primitives';
import type { Block, BlockDatum } from '../../wire/block.ts';
import { BlockCursor } from '../../wire/block-reader.ts';
import type { Sequence } from '../../wire/messages.ts';

/** Receives the undelivered data of a block. The iterator yields one cursor, which each step moves on. */
export type OnUndelivered = (data: Iterable<BlockDatum>) => void;

/** A shared block whose data may still be delivered. */
interface TrackedBlock {
  readonly first: Sequence;
  /** For each datum, the number of holders that have it or have delivered it. */
  readonly counts: Uint32Array;
  holders: number;
}

/**
 * Finds data that was handed to no connection, for `onUndelivered`. A datum is reported when its last holder drops it, so a consumer that lags
 * delays only its own data. A holder has a shared block, or a copy with a part of its data and the same end.
 */
export class DeliveryTracker {
  readonly #onUndelivered: OnUndelivered;
  /** By their ends. */
  readonly #blocks = new InFlightMap<Sequence, TrackedBlock>();

  constructor(onUndelivered: OnUndelivered) {
    this.#onUndelivered = onUndelivered;
  }

  /** Counts a holder. The first one must have the shared block, and keep it until it was offered to all consumers. */
  hold(block: Block): void {
    if (block.count === 0) return;
    const { first, next, count } = block;
    const tracked = this.#blocks.get(next) ?? { first, counts: new Uint32Array(count), holders: 0 };
    if (tracked.holders++ === 0) this.#blocks.set(next, tracked);
    addTo(tracked, block, 1);
  }

  /** Ends a hold, because the block was handed to a connection. */
  delivered(block: Block): void {
    this.#release(block);
  }

  /** Ends a hold without a delivery. */
  dropped(block: Block): void {
    const tracked = this.#release(block);
    const lost = tracked && addTo(tracked, block, -1);
    if (lost !== undefined) this.#onUndelivered(datumsOf(block, lost));
  }

  #release({ next, count }: Block): TrackedBlock | undefined {
    const tracked = count === 0 ? undefined : this.#blocks.get(next);
    if (tracked !== undefined && --tracked.holders === 0) this.#blocks.delete(next);
    return tracked;
  }
}

/** Changes the counts of the data of a block. If some have become 0, returns a 1 for each of these datums. */
function addTo({ first, counts }: TrackedBlock, block: Block, change: 1 | -1): Uint8Array | undefined {
  const cursor = block.count === counts.length ? undefined : new BlockCursor(block);
  let lost: Uint8Array | undefined;
  for (let index = 0; index < block.count; index++) {
    cursor?.advance();
    const at = cursor === undefined ? index : cursor.sequence - first;
    counts[at] = (counts[at] as number) + change;
    if (counts[at] !== 0) continue;
    lost ??= new Uint8Array(block.count);
    lost[index] = 1;
  }
  return lost;
}

function* datumsOf(block: Block, lost: Uint8Array): Generator<BlockDatum, void, void> {
  const cursor = new BlockCursor(block);
  for (const isLost of lost) {
    cursor.advance();
    if (isLost === 1) yield cursor;
  }
}
