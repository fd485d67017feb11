import { DecodeError } from '@mosaik/primitives';
import { type Sequence, scanBlock } from '@mosaik/streams';
import type { RetainedBlock } from '../log/log-storage.ts';
import { isRun } from '../log/rules.ts';
import { decodeNumber, Kind } from '../wire/messages.ts';

/** A validated message of a replica. */
export type ReplicaMessage =
  /** A block. Data below `from` must be skipped. */
  | { readonly type: 'block'; readonly block: RetainedBlock; readonly from: Sequence }
  /** The replica does not have the data from `from` up to `to`. `isFirst` is true if it has sent no block before. */
  | { readonly type: 'skipped'; readonly from: Sequence; readonly to: Sequence; readonly isFirst: boolean }
  /** The replica has sent everything below `next`. */
  | { readonly type: 'reached'; readonly next: Sequence };

/**
 * Validates the messages in which one replica sends one log. Each block must begin where the previous one ended, and missing data must
 * be reported. So everything that passes is in order, complete and without duplicates.
 */
export class BlockValidator {
  #position: Sequence;
  #timeMs: number | undefined;
  /** The first block, and the first one after missing data, may begin before the requested offset. */
  #mayBeginBefore = true;

  constructor(from: Sequence) {
    this.#position = from;
  }

  get position(): Sequence {
    return this.#position;
  }

  /**
   * Validates a message. Returns undefined if it has no content of its own, or is an unknown message of a newer node.
   *
   * @throws {DecodeError} when the replica violates the protocol.
   */
  take(message: Uint8Array): ReplicaMessage | undefined {
    switch (message[0]) {
      case Kind.Block:
        return this.#block(message);
      case Kind.Time:
        this.#setTime(decodeNumber(message));
        return undefined;
      case Kind.Skipped:
        return this.#skip(decodeNumber(message));
      case Kind.Reached:
        return this.#reach(decodeNumber(message));
      default:
        return undefined;
    }
  }

  #block(message: Uint8Array): ReplicaMessage {
    const block = scanBlock(message);
    const from = this.#position;
    if (!isRun(block)) throw malformed('a block that skips offsets');
    if (this.#timeMs === undefined) throw malformed('a block without a time');
    const isInPlace = block.first === from || (this.#mayBeginBefore && block.first < from);
    if (!isInPlace || block.next <= from) throw malformed(`a block at ${block.first}, not at ${from}`);
    this.#position = block.next;
    this.#mayBeginBefore = false;
    return { type: 'block', block: { ...block, timeMs: this.#timeMs }, from };
  }

  #setTime(timeMs: number): void {
    if (this.#timeMs !== undefined && timeMs < this.#timeMs) throw malformed('time goes back');
    this.#timeMs = timeMs;
  }

  #skip(to: Sequence): ReplicaMessage {
    const from = this.#position;
    if (to <= from) throw malformed(`offsets are skipped up to ${to}, before ${from}`);
    this.#position = to;
    this.#mayBeginBefore = true;
    return { type: 'skipped', from, to, isFirst: this.#timeMs === undefined };
  }

  #reach(next: Sequence): ReplicaMessage {
    if (next !== this.#position) throw malformed(`the end at ${next}, not at ${this.#position}`);
    return { type: 'reached', next };
  }
}

function malformed(what: string): DecodeError {
  return new DecodeError('malformed', what);
}
