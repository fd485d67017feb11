import { DecodeError, type PeerId } from '@mosaik/primitives';
import type { Block } from '../wire/block.ts';
import type { Epoch, Finished, Sequence, SubscriptionStart } from '../wire/messages.ts';
import type { Gap } from './consumer.ts';

/**
 * How far a consumer has received the data of one producer. It detects missing data, and rejects blocks that are out of order.
 *
 * Invariant: all data of `epoch` below `next` was put into the inbox, was reported as a gap, did not match the criteria, or was sent
 * before the first subscription. So the position advances only after the data or gap is in the inbox.
 */
export class Position {
  readonly #producer: PeerId;
  #epoch: Epoch | undefined;
  #next: Sequence = 0;
  /** The highest value of `next` in this epoch. A member of a share may receive earlier data after later data. */
  #furthest: Sequence = 0;
  /** Whether the producer has reported the end of this epoch. */
  #isFinished = false;

  constructor(producer: PeerId) {
    this.#producer = producer;
  }

  /** The epoch of the subscription. Undefined before the first one. */
  get epoch(): Epoch | undefined {
    return this.#epoch;
  }

  /** Whether an epoch has begun, and its end was not received. */
  get isInterrupted(): boolean {
    return this.#epoch !== undefined && !this.#isFinished;
  }

  /** The first sequence number that has not been received. */
  get next(): Sequence {
    return this.#next;
  }

  /**
   * Returns the gaps between the previous subscription and one that begins at the given position. The first subscription has none.
   *
   * @throws {DecodeError} when the position lies before data of the same epoch that was already received.
   */
  missedBefore({ epoch, next }: SubscriptionStart): Gap[] {
    if (this.#epoch === undefined) return [];
    if (this.#epoch === epoch) {
      if (next < this.#next) throw outOfPlace('a subscription', next, this.#next);
      return next > this.#next ? [this.#gap(epoch, this.#next, next)] : [];
    }
    const gaps = this.#isFinished ? [] : [this.#gap(this.#epoch, this.#next, undefined)];
    return next > 0 ? [...gaps, this.#gap(epoch, 0, next)] : gaps;
  }

  /**
   * Like {@link Position.missedBefore} for a consumer that shares the data. Other members of the share receive what this one does not. `next` is
   * where the share began, and `lostFrom` is undefined if the producer knows no earlier share of that name.
   */
  missedByShare({ epoch, next, lostFrom }: SubscriptionStart): Gap[] {
    const isSame = this.#epoch === epoch;
    // The epoch of a retained stream survives a restart of its producer, but its shares do not.
    if (isSame && lostFrom === undefined && next > this.#furthest)
      return [this.#gap(epoch, this.#furthest, next)];
    const gaps = isSame ? [] : this.missedBefore({ epoch, next });
    return lostFrom === undefined || lostFrom >= next ? gaps : [...gaps, this.#gap(epoch, lostFrom, next)];
  }

  /** Returns the gap for a datum that no consumer of a share will process. */
  lostByShare(lost: Sequence): Gap {
    return this.#gap(this.#epoch as Epoch, lost, lost + 1);
  }

  /** Begins a subscription. Gaps before it must have been reported. */
  begin({ epoch, next }: SubscriptionStart): void {
    if (epoch !== this.#epoch) this.#furthest = 0;
    this.#epoch = epoch;
    this.advance(next);
    this.#isFinished = false;
  }

  /**
   * Checks that a block follows directly on the previous one, so that nothing is lost or duplicated within a subscription.
   *
   * @throws {DecodeError} when it does not.
   */
  check({ first }: Pick<Block, 'first'>): void {
    if (this.#isFinished) throw new DecodeError('malformed', 'a block after the end');
    if (first !== this.#next) throw outOfPlace('a block', first, this.#next);
  }

  /** Call this when everything below `next` is in the inbox or did not match the criteria. */
  advance(next: Sequence): void {
    this.#next = next;
    this.#furthest = Math.max(this.#furthest, next);
  }

  /**
   * Ends the epoch, as reported by the producer.
   *
   * @throws {DecodeError} when the producer did not send everything up to the end.
   */
  finish({ next }: Finished): void {
    if (next !== this.#next) throw outOfPlace('the end', next, this.#next);
    this.#isFinished = true;
  }

  #gap(epoch: Epoch, from: Sequence, to: Sequence | undefined): Gap {
    return { type: 'gap', producer: this.#producer, epoch, from, to };
  }
}

function outOfPlace(what: string, at: Sequence, expected: Sequence): DecodeError {
  return new DecodeError('malformed', `${what} at ${at}, not at ${expected}`);
}
