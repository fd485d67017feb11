import type { Block } from '../../wire/block.ts';
import { BlockCursor } from '../../wire/block-reader.ts';
import type { Sequence } from '../../wire/messages.ts';
import type { Receivers } from './receivers.ts';
import type { Subscriber } from './subscriber.ts';

/** The data that has matched criteria, until its block is passed to the consumers. With a journal, it may belong to several blocks. */
export class Matches {
  /** In ascending order. A datum that matches several criteria occurs several times. */
  readonly #sequences: Sequence[] = [];
  /** The subscribers for each item of `#sequences`. */
  readonly #subscribers: ReadonlySet<Subscriber>[] = [];
  readonly #receivers: Receivers;

  constructor(receivers: Receivers) {
    this.#receivers = receivers;
  }

  add(sequence: Sequence, subscribers: ReadonlySet<Subscriber>): void {
    this.#sequences.push(sequence);
    this.#subscribers.push(subscribers);
  }

  /** Gives each subscriber its data of the next block, in a single pass over the block. */
  distribute(block: Block): void {
    const sequences = this.#sequences;
    if (sequences.length === 0) return;
    const cursor = new BlockCursor(block);
    let count = 0;
    for (; count < sequences.length && (sequences[count] as Sequence) < block.next; count++) {
      while (cursor.sequence < (sequences[count] as Sequence)) cursor.advance();
      for (const subscriber of this.#subscribers[count] as ReadonlySet<Subscriber>) {
        if (subscriber.isDormant) this.#receivers.wake(subscriber);
        if (subscriber.covers(block)) subscriber.copy(cursor);
      }
    }
    sequences.splice(0, count);
    this.#subscribers.splice(0, count);
  }
}
