import { IndexedQueue } from './indexed-queue.ts';
import { type WaitOptions, waitFor } from './runtime/wait.ts';

/** Options of a {@link Queue}. */
export interface QueueBounds<T> {
  /** Maximum number of items. Default: no limit. */
  readonly maxItems?: number | undefined;
  /** Maximum total size of the items, as measured by `sizeOf`. A larger item is accepted when the queue is empty. Default: no limit. */
  readonly maxBytes?: number | undefined;
  /** Returns the size of an item in bytes. Default: 0. */
  readonly sizeOf?: ((item: T) => number) | undefined;
}

/**
 * A first-in, first-out queue with limits on the number and the total size of its items. All operations are O(1).
 *
 * Iterating a queue takes items until it is closed and empty.
 */
export class Queue<T extends {}> implements AsyncIterable<T> {
  readonly #maxItems: number;
  readonly #maxBytes: number;
  readonly #sizeOf: (item: T) => number;
  readonly #items = new IndexedQueue<T>();
  readonly #sizes = new IndexedQueue<number>();
  /** Resumes the callers that wait for a change. */
  readonly #waiting = new Set<() => void>();
  #bytes = 0;
  #isClosed = false;

  constructor({ maxItems, maxBytes, sizeOf }: QueueBounds<T> = {}) {
    this.#maxItems = maxItems ?? Number.POSITIVE_INFINITY;
    this.#maxBytes = maxBytes ?? Number.POSITIVE_INFINITY;
    this.#sizeOf = sizeOf ?? (() => 0);
  }

  /** Number of items. */
  get length(): number {
    return this.#items.length;
  }

  /** Total size of the items, in bytes. */
  get bytes(): number {
    return this.#bytes;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Adds an item if the queue is open and has room for it. Returns whether it did. */
  tryPush(item: T): boolean {
    const size = this.#sizeOf(item);
    const hasRoom = this.length < this.#maxItems && this.#bytes + size <= this.#maxBytes;
    if (this.#isClosed || !(hasRoom || this.length === 0)) return false;
    this.#items.push(item);
    this.#sizes.push(size);
    this.#bytes += size;
    this.#changed();
    return true;
  }

  /** Replaces the last item with what `extend` returns for it, if that is an item and there is room. Returns whether it did. */
  tryExtendLast(extend: (last: T) => T | undefined): boolean {
    const last = this.#items.at(this.length - 1);
    const item = last === undefined || this.#isClosed ? undefined : extend(last);
    if (item === undefined) return false;
    const size = this.#sizeOf(item);
    const bytes = this.#bytes + size - (this.#sizes.at(this.length - 1) as number);
    if (bytes > this.#maxBytes) return false;
    this.#items.replaceLast(item);
    this.#sizes.replaceLast(size);
    this.#bytes = bytes;
    return true;
  }

  /** Adds an item when the queue has room for it. A single caller may wait, because others could overtake it. */
  async push(item: T, options?: WaitOptions): Promise<void> {
    while (!this.tryPush(item)) await this.#change(options);
  }

  /** Removes and returns the oldest item, or returns undefined when the queue is empty. */
  tryTake(): T | undefined {
    const item = this.#items.shift();
    if (item === undefined) return undefined;
    this.#bytes -= this.#sizes.shift() ?? 0;
    this.#changed();
    return item;
  }

  /** Ends iterations after the remaining items. No more items are accepted. */
  close(): void {
    this.#isClosed = true;
    this.#changed();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<T, void, void> {
    while (this.length > 0 || !this.#isClosed) {
      const item = this.tryTake();
      if (item === undefined) await this.#change();
      else yield item;
    }
  }

  #change(options: WaitOptions = {}): Promise<void> {
    return waitFor<void>('waiting for a queue', options.signal, (resolve) => {
      this.#waiting.add(resolve);
      return () => void this.#waiting.delete(resolve);
    });
  }

  #changed(): void {
    for (const resume of this.#waiting) resume();
  }
}
