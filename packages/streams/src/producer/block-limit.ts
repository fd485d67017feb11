import { BLOCK_BYTES } from '../wire/block.ts';

/** Time for criteria after which a block is full, so that other events run. Hundreds of different criteria take 0.1 ms for each datum. */
const CRITERIA_MS_MAX = 10;
/** Size of a block that is not sent itself, but only divided among consumers with criteria. Each of hundreds then receives more than a few datums. */
const DIVIDED_BYTES = 4 * BLOCK_BYTES;
/** Number of blocks whose copies fit into the limit of one peer. Senders wait from half of that limit on, but only between blocks. */
const BLOCKS_PER_PEER_LIMIT = 8;

interface BlockLimitOptions {
  /** Limit for the copies that are queued for one peer, in bytes. */
  readonly copiedBytes: number;
  readonly hasJournal: boolean;
}

/** Decides when a block is full if some consumers have criteria. They receive copies, so the work depends on how much data matches. */
export class BlockLimit {
  /** Size of the matching data in the current block, for all consumers together. */
  copiedBytes = 0;
  /** Estimated time that criteria have taken for the current block. */
  criteriaMs = 0;
  readonly #options: BlockLimitOptions;
  #bytesMax = BLOCK_BYTES;
  #copiedBytesMax = BLOCK_BYTES;

  constructor(options: BlockLimitOptions) {
    this.#options = options;
  }

  /** Sets the number of consumers, and of those that have criteria. */
  setConsumers({ all, withCriteria }: { readonly all: number; readonly withCriteria: number }): void {
    const { copiedBytes, hasJournal } = this.#options;
    this.#bytesMax = withCriteria === all && !hasJournal ? DIVIDED_BYTES : BLOCK_BYTES;
    this.#copiedBytesMax = Math.min(withCriteria * BLOCK_BYTES, copiedBytes / BLOCKS_PER_PEER_LIMIT);
  }

  /** Whether the current block is full if it has this size. */
  isReached(bytes: number): boolean {
    return (
      bytes >= this.#bytesMax ||
      this.copiedBytes >= this.#copiedBytesMax ||
      this.criteriaMs >= CRITERIA_MS_MAX
    );
  }

  /** Begins the next block. */
  reset(): void {
    this.copiedBytes = 0;
    this.criteriaMs = 0;
  }
}
