import type { Block } from '../../wire/block.ts';
import type { Sequence } from '../../wire/messages.ts';
import type { Subscriber } from './subscriber.ts';

/** Number of datums after which a block is offered to dormant consumers as well, so that they can report the position of the producer. */
const WAKE_ALL_DATUMS = 256;

/**
 * Chooses the consumers to which a block is offered. A consumer with criteria is dormant while it has no data, and is left out until a datum
 * matches. A single datum for one of thousands of consumers then takes as long as for the only one.
 */
export class Receivers {
  readonly #all: ReadonlySet<Subscriber>;
  /** The consumers that are not dormant. Undefined after consumers were added or removed. */
  #awake: Subscriber[] | undefined;
  /** Infinite while no consumer is dormant. */
  #wakeAllAt: Sequence = Number.POSITIVE_INFINITY;

  constructor(all: ReadonlySet<Subscriber>) {
    this.#all = all;
  }

  /** Call this when a consumer was added or removed. */
  changed(): void {
    this.#awake = undefined;
  }

  /** Includes a dormant consumer in the next block. */
  wake(subscriber: Subscriber): void {
    subscriber.isDormant = false;
    this.#awake?.push(subscriber);
  }

  /** Returns the consumers that receive a block. Most blocks go to all that are awake, and share one array. */
  of(block: Block): readonly Subscriber[] {
    if (block.next >= this.#wakeAllAt) {
      this.#wakeAllAt = Number.POSITIVE_INFINITY;
      for (const subscriber of this.#all) if (subscriber.isDormant) this.wake(subscriber);
    }
    this.#awake ??= [...this.#all].filter(({ isDormant }) => !isDormant);
    let later = 0;
    for (const subscriber of this.#awake) if (!subscriber.covers(block)) later++;
    return later === 0 ? this.#awake : withoutLater(block, this.#awake);
  }

  /** Call this after a block was offered, if any consumer has criteria. */
  offered(block: Block): void {
    const before = this.#awake ?? [];
    for (const subscriber of before) subscriber.isDormant = subscriber.mayBeDormant;
    if (!before.some(({ isDormant }) => isDormant)) return;
    this.#awake = before.filter(({ isDormant }) => !isDormant);
    this.#wakeAllAt = Math.min(this.#wakeAllAt, block.next + WAKE_ALL_DATUMS);
  }
}

/** Leaves out the consumers that were added while the journal was writing the block. They begin after it. */
function withoutLater(block: Block, all: readonly Subscriber[]): readonly Subscriber[] {
  const covering = all.filter((channel) => channel.covers(block));
  for (const channel of all) if (!channel.covers(block)) channel.begin(block.next);
  return covering;
}
