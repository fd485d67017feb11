import type { Block, BlockDatum } from '../../wire/block.ts';
import { BlockCursor } from '../../wire/block-reader.ts';
import type { Sequence } from '../../wire/messages.ts';

/** Receives the undelivered data of a block. The iterator yields one cursor, which each step moves on. */
export type OnUndelivered = (data: Iterable<BlockDatum>) => void;

/** A block whose data may still be delivered. */
interface TrackedBlock {
  readonly block: Block;
  /** One byte for each datum: 1 if it was handed to a connection. */
  readonly isDelivered: Uint8Array;
  /** Number of consumers that still have data of the block in their queue. */
  holders: number;
}

/**
 * Finds data that was handed to no connection, for `onUndelivered`. It keeps each block until all consumers are done with it, so it is
 * only created if `onUndelivered` is set.
 */
export class DeliveryTracker {
  readonly #onUndelivered: OnUndelivered;
  readonly #pages: TrackedBlock[] = [];

  constructor(onUndelivered: OnUndelivered) {
    this.#onUndelivered = onUndelivered;
  }

  /** Adds a block that was queued for `holders` consumers, in full or in part. */
  open(block: Block, holders: number): void {
    this.#pages.push({ block, isDelivered: new Uint8Array(block.count), holders });
    this.#settleFirst();
  }

  /** Marks data as delivered. `sent` is a block, or the matching part of blocks, that was handed to a connection. */
  delivered(sent: Block): void {
    let at = this.#indexOf(sent.first);
    if (this.#pages[at]?.block === sent) return void this.#pages[at]?.isDelivered.fill(1);
    const cursor = new BlockCursor(sent);
    while (!cursor.isDone) {
      cursor.advance();
      while (this.#isBefore(at, cursor.sequence)) at++;
      const page = this.#pages[at];
      if (page !== undefined) page.isDelivered[cursor.sequence - page.block.first] = 1;
    }
  }

  /** Call this when a consumer has sent or dropped everything from `from` up to `next`. */
  released(from: Sequence, next: Sequence): void {
    for (let at = this.#indexOf(from); at < this.#pages.length; at++) {
      const page = this.#pages[at] as TrackedBlock;
      if (page.block.next > next) break;
      page.holders--;
    }
    this.#settleFirst();
  }

  #settleFirst(): void {
    while (this.#pages[0]?.holders === 0) {
      const page = this.#pages.shift() as TrackedBlock;
      if (page.isDelivered.includes(0)) this.#onUndelivered(undeliveredOf(page));
    }
  }

  /** Index of the page that contains `sequence`, or of the next page. Pages are in ascending order. */
  #indexOf(sequence: Sequence): number {
    let low = 0;
    let high = this.#pages.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#pages[middle] as TrackedBlock).block.next > sequence) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  #isBefore(at: number, sequence: Sequence): boolean {
    const page = this.#pages[at];
    return page !== undefined && page.block.next <= sequence;
  }
}

function* undeliveredOf({ block, isDelivered }: TrackedBlock): Generator<BlockDatum, void, void> {
  const cursor = new BlockCursor(block);
  for (let index = 0; index < block.count; index++) {
    cursor.advance();
    if (isDelivered[index] === 0) yield cursor;
  }
}
