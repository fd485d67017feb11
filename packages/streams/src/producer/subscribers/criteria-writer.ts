import type { Block } from '../../wire/block.ts';
import type { BlockCursor } from '../../wire/block-reader.ts';
import { BlockWriter, type BlockWriterOptions } from '../../wire/block-writer.ts';
import type { Sequence } from '../../wire/messages.ts';

/** After this many datums that did not match, the consumer receives an empty block with the producer's current position. */
const SKIPPED_MAX = 1_024;

/** Builds the blocks for one consumer with criteria from the blocks for all consumers. */
export class CriteriaWriter {
  readonly #writer: BlockWriter;

  constructor(from: Sequence, options: Pick<BlockWriterOptions, 'isLending'> = {}) {
    this.#writer = new BlockWriter({ ...options, from });
  }

  /** Adds the current datum of a shared block. All data until the next call of `seal` must be from that block. */
  copy(cursor: BlockCursor): void {
    this.#writer.copy(cursor.sequence, cursor);
  }

  /**
   * Returns a block with the copied data of a shared block that ends at `next`. Without such data, it returns an empty block from time to time,
   * so that the consumer knows the producer's position, and undefined otherwise.
   */
  seal(next: Sequence): Block | undefined {
    const mustSend = !this.#writer.isEmpty || next - this.#writer.next >= SKIPPED_MAX;
    return mustSend ? this.#writer.seal(next) : undefined;
  }

  /** Returns an empty block up to `next` if the consumer does not know that position yet. */
  rest(next: Sequence): Block | undefined {
    return this.#writer.next < next ? this.#writer.seal(next) : undefined;
  }
}
