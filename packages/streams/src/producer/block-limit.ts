import { BLOCK_BYTES } from '../wire/block.ts';
import { RUN_BYTES_MAX } from '../wire/trace-contexts.ts';

/** Time for criteria after which a block is full, so that other events run. Hundreds of different criteria take 0.1 ms for each datum. */
const CRITERIA_MS_MAX = 10;
/** Number of copied datums after which a block is full. The copies are made in one step, which takes up to 0.5 µs for each. */
const COPIES_MAX = 32_768;
/** Number of copied datums after which the first block is full. It doubles with each full block, because copies are slow until V8 has compiled the code. */
const COPIES_FIRST = 2_048;
/** Size of a block that is not sent itself, but only divided among consumers with criteria. Each of hundreds then receives more than a few datums. */
const DIVIDED_BYTES = 4 * BLOCK_BYTES;
/** Number of blocks whose copies fit into the limit of one peer. Senders wait from half of that limit on, but only between blocks. */
const BLOCKS_PER_PEER_LIMIT = 8;
/** Maximum size of the numbers that precede a datum in a block that is not full. */
const FRAMING_BYTES = 6;

interface BlockLimitOptions {
  /** Limit for the copies that are queued for one peer, in bytes. */
  readonly copiedBytes: number;
  readonly hasJournal: boolean;
}

/** Decides when a block is full if some consumers have criteria. They receive copies, so the work depends on how much data matches. */
export class BlockLimit {
  /** Estimated time that criteria have taken for the current block. */
  criteriaMs = 0;
  readonly #options: BlockLimitOptions;
  /** Size of the copies of the current block, for all consumers together. */
  #copiedBytes = 0;
  #copiedDatums = 0;
  #copiedDatumsMax = COPIES_FIRST;
  /** Size of the copy of the current block, for each set of consumers with equal criteria. */
  readonly #copies = new Map<ReadonlySet<unknown>, number>();
  /** A copy must end like any other block. Otherwise a large datum at its end would exceed the maximum size of a message. */
  #hasFullCopy = false;
  /** Maximum size of the current datum in a copy. */
  #datumBytes = 0;
  #bytesMax = BLOCK_BYTES;
  #copiedBytesMax = BLOCK_BYTES;

  constructor(options: BlockLimitOptions) {
    this.#options = options;
  }

  get copiedBytes(): number {
    return this.#copiedBytes;
  }

  /** Sets the number of consumers, and of those that have criteria. */
  setConsumers({ all, withCriteria }: { readonly all: number; readonly withCriteria: number }): void {
    const { copiedBytes, hasJournal } = this.#options;
    this.#bytesMax = withCriteria === all && !hasJournal ? DIVIDED_BYTES : BLOCK_BYTES;
    this.#copiedBytesMax = Math.min(withCriteria * BLOCK_BYTES, copiedBytes / BLOCKS_PER_PEER_LIMIT);
  }

  /** Sets the encoded size of the datum that the following matches refer to, and whether it has a trace context. */
  setDatum(bytes: number, isTraced: boolean): void {
    this.#datumBytes = bytes + FRAMING_BYTES + (isTraced ? RUN_BYTES_MAX : 0);
  }

  /** Counts the copies of the current datum for consumers with equal criteria. */
  addMatch(consumers: ReadonlySet<unknown>): void {
    const bytes = (this.#copies.get(consumers) ?? 0) + this.#datumBytes;
    this.#copies.set(consumers, bytes);
    this.#hasFullCopy ||= bytes >= BLOCK_BYTES;
    this.#copiedBytes += consumers.size * this.#datumBytes;
    this.#copiedDatums += consumers.size;
  }

  /** Whether the current block is full if it has this size. */
  isReached(bytes: number): boolean {
    return (
      bytes >= this.#bytesMax ||
      this.#hasFullCopy ||
      this.#copiedBytes >= this.#copiedBytesMax ||
      this.#copiedDatums >= this.#copiedDatumsMax ||
      this.criteriaMs >= CRITERIA_MS_MAX
    );
  }

  /** Begins the next block. */
  reset(): void {
    if (this.#copiedDatums >= this.#copiedDatumsMax)
      this.#copiedDatumsMax = Math.min(2 * this.#copiedDatumsMax, COPIES_MAX);
    this.#copiedBytes = 0;
    this.#copiedDatums = 0;
    // Clearing a map allocates memory, even if it is empty.
    if (this.#copies.size > 0) this.#copies.clear();
    this.#hasFullCopy = false;
    this.criteriaMs = 0;
  }
}
