import { IndexedQueue, Queue, type QueueBounds, type WaitOptions } from '@mosaik/primitives';
import { renewedMessage } from '@mosaik/transport/link';
import type { Block } from '../wire/block.ts';
import { BlockCursor } from '../wire/block-reader.ts';

interface SourceQueueOptions<Item extends {}> extends QueueBounds<Item> {
  /** Called when the source has received an item. */
  readonly onReady: (source: SourceQueue<Item>) => void;
  /** Combines two items of a backlog to save memory. Returns undefined if they have to stay separate. */
  readonly join?: (last: Item, item: Item) => Item | undefined;
}

/** Number of datums of one source after which the next one has its turn. A block can have thousands, or a single one. */
const DATUMS_PER_TURN = 32;
/** Number of unread items from which on further ones are joined. */
const BACKLOG_ITEMS = 1024;

/** The unread items of one source, such as the blocks of a producer. */
export class SourceQueue<Item extends {}> {
  /** Whether the source waits for its turn in the {@link FairQueue}. */
  hasTurn = false;
  /** The item that was partly read in the last turn of this source. */
  begun: Item | undefined;
  readonly #queue: Queue<Item>;
  readonly #onReady: (source: SourceQueue<Item>) => void;
  readonly #join: SourceQueueOptions<Item>['join'];

  constructor({ onReady, join, ...limits }: SourceQueueOptions<Item>) {
    this.#onReady = onReady;
    this.#join = join;
    this.#queue = new Queue<Item>(limits);
  }

  get queuedBytes(): number {
    return this.#queue.bytes;
  }

  get isEmpty(): boolean {
    return this.begun === undefined && this.#queue.length === 0;
  }

  /**
   * Queues an item. Returns undefined if there was room, and otherwise a promise that resolves when there is. The caller does not read from
   * the link until then, so that the link fills up, and after it the queue at the sender.
   */
  put(item: Item, options: WaitOptions): Promise<void> | undefined {
    if (this.#queue.length >= BACKLOG_ITEMS && this.#queue.tryExtendLast((last) => this.#join?.(last, item)))
      return undefined;
    if (!this.#queue.tryPush(item)) return this.#queue.push(item, options).then(() => this.#onReady(this));
    this.#onReady(this);
    return undefined;
  }

  take(): Item | undefined {
    const item = this.begun ?? this.#queue.tryTake();
    this.begun = undefined;
    return item;
  }
}

/** Merges the items of several sources. The sources take turns by datums, so that a burst does not starve a source with single datums. */
export abstract class FairQueue<Item extends {}, Source extends SourceQueue<Item>> {
  /** The sources with unread items, in the order of their turns. A `Set` would allocate a new table for almost each item. */
  readonly #ready = new IndexedQueue<Source>();
  /** Called when something may have arrived or the queue is closed. */
  onArrival: () => void = () => {};
  /** The source of the last item. */
  protected source: Source | undefined;
  /** Number of datums that remain in the turn of that source. The subclass subtracts those that it takes. */
  protected left = 0;
  #isClosed = false;

  get isClosed(): boolean {
    return this.#isClosed;
  }

  readonly onReady = (source: SourceQueue<Item>): void => {
    this.enqueue(source as Source);
    this.onArrival();
  };

  /** Closes the queue. Reads that already wait end at the next call of `onArrival`. */
  close(): void {
    this.#isClosed = true;
    this.#ready.drain();
  }

  /** Returns the next item of the source whose turn it is. */
  protected next(): Item | undefined {
    let item = this.left > 0 ? this.source?.take() : undefined;
    while (item === undefined) {
      const source = this.#ready.shift();
      if (source === undefined) return undefined;
      source.hasTurn = false;
      item = source.take();
      if (!source.isEmpty) this.enqueue(source);
      if (item === undefined) continue;
      this.source = source;
      this.left = DATUMS_PER_TURN;
    }
    return item;
  }

  /** Begins to read a received block of the last item. Its `bytes` must not be used afterwards. */
  protected cursorOf({ bytes, count }: Pick<Block, 'bytes' | 'count'>): BlockCursor {
    return new BlockCursor({ bytes: this.source?.isEmpty ? bytes : renewedMessage(bytes), count });
  }

  /** Whether the source has used its turn and another one waits. Without another one, the source begins its next turn. */
  protected endsTurn(): boolean {
    if (this.left > 0) return false;
    if (this.#ready.length > (this.source?.hasTurn === true ? 1 : 0)) return true;
    this.left = DATUMS_PER_TURN;
    return false;
  }

  /** Keeps the rest of the last item for the next turn of its source. */
  protected putBack(rest: Item): void {
    const source = this.source as Source;
    source.begun = rest;
    this.enqueue(source);
  }

  protected enqueue(source: Source): void {
    if (!source.hasTurn) this.#ready.push(source);
    source.hasTurn = true;
  }
}
