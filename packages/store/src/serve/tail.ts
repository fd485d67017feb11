import { IndexedQueue, invariant } from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import type { RetainedBlock } from '../log/log-storage.ts';

/** Maximum size of the newest blocks that are held in memory for readers near the end of a log. */
const TAIL_BYTES_MAX = 2 * 1024 * 1024;
/** Maximum number of these blocks. */
const TAIL_BLOCKS_MAX = 8_192;
/** Approximate size of a block on the heap, even if it has a single small datum. */
const BLOCK_HEAP_BYTES = 200;
/** Maximum size of the tails of all logs of a node. */
const ALL_TAILS_BYTES_MAX = 32 * 1024 * 1024;

/** Limits the memory of all tails of a node. It clears those that were written least recently. */
export class TailBudget {
  /** The size of each tail, in the order of their last writes. */
  readonly #tails = new Map<Tail, number>();
  #bytes = 0;

  /** Records the size of a tail after a write. */
  set(tail: Tail, bytes: number): void {
    this.delete(tail);
    this.#tails.set(tail, bytes);
    this.#bytes += bytes;
    while (this.#bytes > ALL_TAILS_BYTES_MAX) this.#tails.keys().next().value?.clear();
  }

  delete(tail: Tail): void {
    this.#bytes -= this.#tails.get(tail) ?? 0;
    this.#tails.delete(tail);
  }
}

/** The newest blocks of a log, without gaps, so that readers near its end do not need the storage. */
export class Tail {
  readonly #blocks = new IndexedQueue<RetainedBlock>();
  readonly #budget: TailBudget;
  #bytes = 0;

  constructor(budget: TailBudget) {
    this.#budget = budget;
  }

  push(block: RetainedBlock): void {
    const last = this.#blocks.at(this.#blocks.length - 1);
    invariant(last === undefined || block.first >= last.next, 'a block is put before the end of a log');
    if (last !== undefined && block.first > last.next) this.clear();
    this.#blocks.push(block);
    this.#bytes += block.bytes.length;
    while (this.#blocks.length > (this.#bytes > TAIL_BYTES_MAX ? 1 : TAIL_BLOCKS_MAX))
      this.#bytes -= this.#blocks.shift()?.bytes.length ?? 0;
    this.#budget.set(this, this.#bytes + this.#blocks.length * BLOCK_HEAP_BYTES);
  }

  /** Reads about `maxBytes`, beginning with the block that contains `from`. Returns undefined if that block is no longer in memory. */
  read(from: Sequence, maxBytes: number): readonly RetainedBlock[] | undefined {
    const head = this.#blocks.at(0);
    if (head === undefined || from < head.first) return undefined;
    let index = this.#blocks.length;
    while (index > 0 && (this.#blocks.at(index - 1) as RetainedBlock).next > from) index--;
    const blocks: RetainedBlock[] = [];
    for (let bytes = 0; index < this.#blocks.length && (blocks.length === 0 || bytes < maxBytes); index++) {
      const block = this.#blocks.at(index) as RetainedBlock;
      bytes += block.bytes.length;
      blocks.push(block);
    }
    return blocks;
  }

  clear(): void {
    this.#budget.delete(this);
    this.#blocks.drain();
    this.#bytes = 0;
  }
}
