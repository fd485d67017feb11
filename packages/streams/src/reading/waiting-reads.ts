import { AbortedError, DONE, IndexedQueue, onAbort, toError, type WaitOptions } from '@mosaik/primitives';

/** Marks the absence of a datum. A datum may be any value, including undefined. */
export const NONE: unique symbol = Symbol('none');

/** Returns what a read is waiting for, if it is available. May throw, and may run user code. */
export type Take<T> = () => T | typeof NONE;

interface WaitingRead {
  readonly take: Take<unknown>;
  /** Identifies the iterator or the call that reads. */
  readonly owner: WaitOptions;
  readonly resolve: (result: IteratorResult<never, void>) => void;
  readonly reject: (error: Error) => void;
  stopListening: (() => void) | undefined;
  hasEnded: boolean;
}

/** The reads of a reader that wait, in the order of the calls. A `Set` would allocate a new table for almost each read. */
export class WaitingReads {
  /** Number of reads that were answered without data. */
  withoutData = 0;
  readonly #source: { readonly isClosed: boolean };
  readonly #reads = new IndexedQueue<WaitingRead>();
  #size = 0;

  constructor(source: { readonly isClosed: boolean }) {
    this.#source = source;
  }

  get size(): number {
    return this.#size;
  }

  /** Returns the result of a read, or undefined if it has to wait. */
  resultOf<T>(take: Take<T>): IteratorResult<T, void> | undefined {
    const value = take();
    if (value !== NONE) return { done: false, value };
    return this.#source.isClosed ? DONE : undefined;
  }

  /** Adds a read. Rejects when the signal of its owner fires. */
  add<T>(take: Take<T>, owner: WaitOptions): Promise<IteratorResult<T, void>> {
    const { signal } = owner;
    if (signal?.aborted === true) return Promise.reject(abortedBy(signal));
    const { promise, resolve, reject } = Promise.withResolvers<IteratorResult<T, void>>();
    const read: WaitingRead = { take, owner, resolve, reject, stopListening: undefined, hasEnded: false };
    this.#reads.push(read);
    this.#size++;
    if (signal !== undefined) this.#listen(read, signal);
    return promise;
  }

  /** Tries to answer the oldest read. Returns false if there is none, or if it has to wait. */
  answerFirst(): boolean {
    const read = this.#reads.at(0);
    if (read === undefined) return false;
    try {
      const result = this.resultOf(read.take as Take<never>);
      if (result === undefined) return false;
      if (result.done === true) this.withoutData++;
      read.resolve(result);
    } catch (thrown) {
      this.withoutData++;
      read.reject(toError(thrown));
    }
    this.#remove(read);
    return true;
  }

  /** Ends the reads of an owner without data. */
  cancel(owner: object): void {
    const reads = Array.from({ length: this.#reads.length }, (_, index) => this.#reads.at(index));
    for (const read of reads) {
      if (read?.owner !== owner || read.hasEnded) continue;
      this.withoutData++;
      read.resolve(DONE);
      this.#remove(read);
    }
  }

  #listen(read: WaitingRead, signal: AbortSignal): void {
    read.stopListening = onAbort(signal, () => {
      this.#remove(read);
      // User code in `take` may abort the signal. The read rejects a microtask later, so that the data taken is returned.
      queueMicrotask(() => read.reject(abortedBy(signal)));
    });
  }

  /** Invariant: the first read has not ended, and at least half of all reads have not. */
  #remove(ended: WaitingRead): void {
    if (ended.hasEnded) return;
    ended.hasEnded = true;
    ended.stopListening?.();
    this.#size--;
    const reads = this.#reads;
    while (reads.at(0)?.hasEnded === true) reads.shift();
    if (reads.length <= 2 * this.#size) return;
    for (const read of reads.drain()) if (!read.hasEnded) reads.push(read);
  }
}

function abortedBy({ reason }: AbortSignal): AbortedError {
  return new AbortedError('waiting for a datum was aborted', { cause: reason });
}
