import { type Scope, type Timer, type WaitOptions, waitFor } from '@mosaik/primitives';
import type { Sequence } from '../../wire/messages.ts';

interface Flush {
  /** Number of messages that were sent to the share before the flush. */
  readonly messages: number;
  /** End of the data in these messages, once the share has taken them. */
  end: Sequence;
  readonly resolve: () => void;
}

export interface ShareProgress {
  /** Number of messages that the share has taken. */
  readonly messages: number;
  /** Sequence number after the last datum that it has taken. */
  readonly next: Sequence;
  /** The first datum that still has to be given to a member. Infinite if there is none. */
  readonly firstLeft: Sequence;
}

/** The flushes that wait for a share. They end in order, so a check does not visit all of them. */
export class ShareFlushes {
  readonly #scope: Scope;
  readonly #checkEveryMs: number;
  readonly #progress: () => ShareProgress;
  /** The flushes whose messages the share has not taken yet. */
  readonly #untaken = new Set<Flush>();
  readonly #taken = new Set<Flush>();
  #timer: Timer | undefined;

  /** @param checkEveryMs interval of checks without progress, because a member that hangs causes no event. */
  constructor(scope: Scope, checkEveryMs: number, progress: () => ShareProgress) {
    this.#scope = scope;
    this.#checkEveryMs = checkEveryMs;
    this.#progress = progress;
  }

  /** Resolves when the data of the first `messages` was given to members. */
  wait(messages: number, { signal }: WaitOptions = {}): Promise<void> {
    return waitFor<void>('flushing a stream', signal, (resolve) => {
      const flush = { messages, end: 0, resolve };
      this.#timer ??= this.#scope.every(this.#checkEveryMs, () => this.check());
      this.#untaken.add(flush);
      this.check();
      return () => this.#remove(flush);
    });
  }

  /** Call this when the share has made progress. */
  check(): void {
    if (this.#timer === undefined) return;
    const { messages, next, firstLeft } = this.#progress();
    for (const flush of this.#untaken) {
      if (flush.messages > messages) break;
      flush.end = next;
      this.#untaken.delete(flush);
      this.#taken.add(flush);
    }
    for (const flush of this.#taken) {
      if (flush.end > firstLeft) break;
      flush.resolve();
    }
  }

  #remove(flush: Flush): void {
    this.#untaken.delete(flush);
    this.#taken.delete(flush);
    if (this.#untaken.size + this.#taken.size > 0) return;
    this.#timer?.cancel();
    this.#timer = undefined;
  }
}
