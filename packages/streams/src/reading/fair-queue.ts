import { IndexedQueue, Queue, type QueueBounds, type WaitOptions } from '@mosaik/primitives';

interface SourceQueueOptions<Item extends {}> extends QueueBounds<Item> {
  /** Called when the source has received an item. */
  readonly onReady: (source: SourceQueue<Item>) => void;
}

/** The unread items of one source, such as the blocks of a producer. */
export class SourceQueue<Item extends {}> {
  /** Whether the source waits for its turn in the {@link FairQueue}. */
  hasTurn = false;
  readonly #queue: Queue<Item>;
  readonly #onReady: (source: SourceQueue<Item>) => void;

  constructor({ onReady, ...limits }: SourceQueueOptions<Item>) {
    this.#onReady = onReady;
    this.#queue = new Queue<Item>(limits);
  }

  get queuedBytes(): number {
    return this.#queue.bytes;
  }

  get isEmpty(): boolean {
    return this.#queue.length === 0;
  }

  /**
   * Queues an item. Returns undefined if there was room, and otherwise a promise that resolves when there is. The caller does not read from
   * the link until then, so that the link fills up, and after it the queue at the sender.
   */
  put(item: Item, options: WaitOptions): Promise<void> | undefined {
    if (!this.#queue.tryPush(item)) return this.#queue.push(item, options).then(() => this.#onReady(this));
    this.#onReady(this);
    return undefined;
  }

  take(): Item | undefined {
    return this.#queue.tryTake();
  }
}

/** Merges the items of several sources. It takes one item of each in turn, so that no source is preferred. */
export abstract class FairQueue<Item extends {}, Source extends SourceQueue<Item>> {
  /** The sources with unread items, in the order of their turns. A `Set` would allocate a new table for almost each item. */
  readonly #ready = new IndexedQueue<Source>();
  /** Called when something may have arrived or the queue is closed. */
  onArrival: () => void = () => {};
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

  protected next(): { readonly source: Source; readonly item: Item } | undefined {
    for (let source = this.#ready.shift(); source !== undefined; source = this.#ready.shift()) {
      source.hasTurn = false;
      const item = source.take();
      if (!source.isEmpty) this.enqueue(source);
      if (item !== undefined) return { source, item };
    }
    return undefined;
  }

  protected isAnotherReady(source: Source): boolean {
    return this.#ready.length > (source.hasTurn ? 1 : 0);
  }

  protected enqueue(source: Source): void {
    if (!source.hasTurn) this.#ready.push(source);
    source.hasTurn = true;
  }
}
