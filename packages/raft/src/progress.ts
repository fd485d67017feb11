import { invariant } from './invariant.ts';
import type { LogIndex, MemberId } from './types.ts';

/**
 * How a leader replicates to a follower.
 * - `probe`: the position where the logs match is unknown. The leader sends one append at a time to find it.
 * - `replicate`: the logs match. The leader sends appends ahead of the acknowledgements, limited by the window.
 * - `catchingUp`: the follower needs entries that the leader no longer has in memory. It fetches them from other
 *   members and reports when it has them.
 */
export type ProgressState = 'probe' | 'replicate' | 'catchingUp';

/** Factor by which the messages in a window may exceed their limit. Each is a pending write of the follower. */
const EXCESS_FACTOR = 4;

export interface Window {
  readonly messagesMax: number;
  readonly bytesMax: number;
}

/**
 * What a leader knows about a follower.
 *
 * Invariant: `match < next`. In state `replicate`, all entries between them were sent and are not acknowledged.
 */
export class Progress {
  readonly id: MemberId;
  state: ProgressState = 'probe';
  /** The follower has durably stored the leader's log up to this index. */
  match: LogIndex = 0 as LogIndex;
  /** Index of the next entry to send. */
  next: LogIndex;
  /** A probe was sent. No other append is sent until it is answered or considered lost. */
  isPaused = false;
  /** Whether this follower gets a heartbeat with the next output, before the regular one. */
  isHeartbeatDue = false;
  /** Ticks for which the last probe may still be in transit because of its size. It is not considered lost before. */
  transitTicks = 0;
  /** Last index of a large probe that is not known to be lost. It may wait in a queue for much longer than its size suggests. */
  probeEnd: LogIndex | undefined;
  /** The highest commit index that was sent to the follower. */
  reportedCommit: LogIndex = 0 as LogIndex;
  /** The last heartbeat round that the follower answered. */
  answeredRound = 0;
  /** Ticks since the last message of this term from the follower. */
  silentTicks = 0;
  /** Whether the next append may exceed the number of messages in the window. */
  mayExceedWindow = false;
  readonly #window: Window;
  /** Last index and size of each unacknowledged append, oldest first. */
  #inflight: { readonly last: LogIndex; readonly bytes: number }[] = [];
  #inflightBytes = 0;

  constructor(id: MemberId, next: LogIndex, window: Window) {
    this.id = id;
    this.next = next;
    this.#window = window;
  }

  /** Whether entries were sent that are not acknowledged yet. */
  get isWaiting(): boolean {
    return this.match + 1 < this.next;
  }

  get appendsInFlight(): number {
    return this.#inflight.length;
  }

  get hasRoom(): boolean {
    const messagesMax = this.#window.messagesMax * (this.mayExceedWindow ? EXCESS_FACTOR : 1);
    return this.#inflight.length < messagesMax && this.#inflightBytes < this.#window.bytesMax;
  }

  becomeProbe(next: LogIndex): void {
    invariant(next > this.match, `probing ${this.id} at ${next}, which it has acknowledged`);
    this.#become('probe', next);
  }

  becomeReplicate(): void {
    this.#become('replicate', (this.match + 1) as LogIndex);
  }

  becomeCatchingUp(): void {
    this.#become('catchingUp', (this.match + 1) as LogIndex);
  }

  /** Records that the last probe is no longer in transit. */
  forgetProbe(): void {
    this.transitTicks = 0;
    this.probeEnd = undefined;
  }

  sent(last: LogIndex, bytes: number): void {
    invariant(this.state === 'replicate' && last >= this.next, 'appends are sent in order');
    this.next = (last + 1) as LogIndex;
    this.mayExceedWindow = false;
    this.#inflight.push({ last, bytes });
    this.#inflightBytes += bytes;
  }

  /** Processes an acknowledgement. Returns whether it raised `match`. */
  acknowledged(match: LogIndex): boolean {
    if (match <= this.match) return false;
    this.match = match;
    if (this.next <= match) {
      this.next = (match + 1) as LogIndex;
      this.forgetProbe();
    }
    let done = 0;
    for (const each of this.#inflight) {
      if (each.last > match) break;
      this.#inflightBytes -= each.bytes;
      done++;
    }
    if (done > 0) this.#inflight.splice(0, done);
    return true;
  }

  #become(state: ProgressState, next: LogIndex): void {
    this.state = state;
    this.next = next;
    this.isPaused = false;
    this.forgetProbe();
    this.#inflight = [];
    this.#inflightBytes = 0;
  }
}
