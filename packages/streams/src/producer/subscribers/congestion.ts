import type { Link } from '@mosaik/transport';
import { BLOCK_BYTES } from '../../wire/block.ts';

/** Number of waiting producers that may each fill their queues up to the soft limit. */
const FULL_QUEUES = 16;

/**
 * Tracks whether a producer waits for a link. If many producers of a node do, they share the soft limits of a few.
 *
 * Accepting data is faster than sending it. A thousand busy producers would otherwise queue gigabytes, and deliver little until then.
 */
export class Congestion {
  readonly #waitingProducers: Set<Congestion>;
  /** Number of its waits. Its subscriptions share their blocks, so the producer counts once. */
  #waits = 0;

  /** @param waitingProducers Shared by all producers of the node. */
  constructor(waitingProducers: Set<Congestion>) {
    this.#waitingProducers = waitingProducers;
  }

  /** Whether many producers of the node wait. */
  get isHigh(): boolean {
    return this.#waitingProducers.size > FULL_QUEUES;
  }

  /** Returns the part of its soft limit that a queue may use now, in bytes. It is not reduced below the size of a block. */
  limit(softBytes: number): number {
    const partBytes = (softBytes * FULL_QUEUES) / this.#waitingProducers.size;
    return Math.min(softBytes, Math.max(BLOCK_BYTES, partBytes));
  }

  /** Passes a block to a link. Returns a promise if the block has to wait. */
  send(link: Link<Uint8Array>, block: Uint8Array): Promise<void> | undefined {
    if (link.stats.isWaitingForTurn) {
      // The buffers of a thousand links would take hundreds of megabytes, too.
      if (this.isHigh) return this.#waitFor(link.flushed().then(() => link.sendEncoded(block)));
      if (this.#waits === 0) void this.#waitFor(link.flushed());
    }
    return link.trySendEncoded(block) ? undefined : this.#waitFor(link.sendEncoded(block));
  }

  /** Counts the producer as waiting until a promise settles. Returns that promise. */
  #waitFor(wait: Promise<void>): Promise<void> {
    const end = (): void => {
      if (--this.#waits === 0) this.#waitingProducers.delete(this);
    };
    if (this.#waits++ === 0) this.#waitingProducers.add(this);
    wait.then(end, end);
    return wait;
  }
}
