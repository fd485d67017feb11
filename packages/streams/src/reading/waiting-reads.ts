import { IndexedQueue } from '@mosaik/primitives';

interface WaitingRead {
  /** Answers the read if possible, and returns whether it did. A cancelled read gets no data. Undefined when the read has ended. */
  answer: ((isCancelled: boolean) => boolean) | undefined;
  /** Identifies the iterator or the call that reads. */
  readonly owner: object;
}

/** The reads of a reader that wait, in the order of the calls. A `Set` would allocate a new table for almost each read. */
export class WaitingReads {
  readonly #reads = new IndexedQueue<WaitingRead>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** Adds a read. Returns a function that removes it, and that must be called once. */
  add(answer: (isCancelled: boolean) => boolean, owner: object): () => void {
    const read: WaitingRead = { answer, owner };
    this.#reads.push(read);
    this.#size++;
    return () => {
      read.answer = undefined;
      this.#size--;
      this.#removeEnded();
    };
  }

  /** Tries to answer the oldest read. Returns false if there is none, or if it has to wait. */
  answerFirst(): boolean {
    return this.#reads.at(0)?.answer?.(false) ?? false;
  }

  /** Ends the reads of an owner without data. */
  cancel(owner: object): void {
    const reads = Array.from({ length: this.#reads.length }, (_, index) => this.#reads.at(index));
    for (const read of reads) if (read?.owner === owner) read.answer?.(true);
  }

  /** Invariant: the first read has not ended, and at least half of all reads have not. */
  #removeEnded(): void {
    const reads = this.#reads;
    while (reads.length > 0 && reads.at(0)?.answer === undefined) reads.shift();
    if (reads.length <= 2 * this.#size) return;
    for (const read of reads.drain()) if (read.answer !== undefined) reads.push(read);
  }
}
