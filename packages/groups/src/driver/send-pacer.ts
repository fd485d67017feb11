import { type Runtime, setNewest, type Timer } from '@mosaik/primitives';
import type { LearnerProgress, MemberId, Output, Raft } from '@mosaik/raft';

/** Number of other members from which a group is large. */
const LARGE_GROUP_PEERS = 6;
/** Pause after a batch for each learner that has received it, in ms. */
const PAUSE_PER_LEARNER_MS = 0.5;
/**
 * Number of unacknowledged appends from which a learner of a small group is behind. A slow browser tab cannot process the messages
 * for each entry. With 128, such a tab still lagged by seconds.
 */
const BEHIND_APPENDS = 32;
/** Pause after a batch in a small group, in ms. */
const BEHIND_PAUSE_MS = 4;
const PAUSE_MAX_MS = 50;
/** Number of pauses that are skipped after an idle time, so that a few writes in a row arrive at once. */
const BURST = 4;
/** Time after its last command in which a learner waits for no batch, in ms. It may expect a result, a lock or a job. */
const ACTIVE_MS = 10_000;
/** Maximum number of members whose last command is remembered. */
const ACTIVE_MAX = 2_048;
/** Limits of a batch. A larger one would save little, and its learners would seem to lag. */
const BATCH_MAX = { entries: 64, bytes: 64 * 1024 } as const;
/** Size from which an entry ends its batch, so that its transfer overlaps with its commit. */
const LARGE_ENTRY_BYTES = 8 * 1024;

export interface SendPacerOptions {
  readonly runtime: Runtime;
  readonly raft: Pick<Raft, 'takeOutput'>;
  /** Number of connected members. */
  readonly peerCount: () => number;
  /** Size of the applied entries that the core keeps. A batch must fit into it. */
  readonly retainBytes: number;
}

/**
 * Delays the messages of a leader for which no commit waits, so that fewer are needed. See decision 55.
 *
 * - A client that waits for a committed command often has the next one ready. So the commit index is sent with that command, or alone if
 *   none has arrived after other events were processed.
 * - In a large group, learners receive entries together with their commit. Those that send no commands receive them in batches.
 * - In a small group, a learner receives batches only while it is behind.
 */
export class SendPacer {
  readonly #options: SendPacerOptions;
  readonly #poke: () => void;
  /** Monotonic time of the last command of each member. */
  readonly #activeAtMs = new Map<MemberId, number>();
  /** Whether the next output announces the commit index. */
  #reportsCommit = false;
  #willReportCommit = false;
  /** What was proposed since the last batch. */
  #entries = 0;
  #bytes = 0;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;

  /** @param poke Schedules the next output. */
  constructor(options: SendPacerOptions, poke: () => void) {
    this.#poke = poke;
    this.#options = options;
  }

  /** Records that a member has sent commands. */
  forwarded(member: MemberId): void {
    const { runtime, peerCount } = this.#options;
    if (peerCount() >= LARGE_GROUP_PEERS) setNewest(this.#activeAtMs, member, runtime.now(), ACTIVE_MAX);
  }

  proposed(entries: readonly Uint8Array[]): void {
    this.#entries += entries.length;
    for (const { length } of entries) this.#bytes += length < LARGE_ENTRY_BYTES ? length : BATCH_MAX.bytes;
  }

  takeOutput(): Output {
    const { raft, retainBytes } = this.#options;
    const withholdsCommit = !this.#reportsCommit;
    this.#reportsCommit = false;
    const isFull =
      this.#entries >= BATCH_MAX.entries || this.#bytes >= Math.min(BATCH_MAX.bytes, retainBytes / 4);
    if (isFull) this.#beginBatch();
    return isFull ? raft.takeOutput({ withholdsCommit }) : this.#takeBatched(withholdsCommit);
  }

  /** Call this after an output that has withheld the commit index was processed. */
  reportCommitSoon(): void {
    if (this.#willReportCommit) return;
    this.#willReportCommit = true;
    this.#options.runtime.yieldTo(() => {
      this.#willReportCommit = false;
      this.#reportCommit();
    });
  }

  cancelTimer(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #takeBatched(withholdsCommit: boolean): Output {
    const { raft, runtime, peerCount } = this.#options;
    const nowMs = runtime.now();
    const isPaused = nowMs < this.#pausedUntilMs;
    const isLarge = peerCount() >= LARGE_GROUP_PEERS;
    let batched = 0;
    const defersLearner = ({ id, appendsInFlight }: LearnerProgress, knowsCommit: boolean): boolean => {
      if (isLarge && knowsCommit) return true;
      const receivesBatches = isLarge ? this.#isPassive(id, nowMs) : appendsInFlight >= BEHIND_APPENDS;
      if (!receivesBatches) return false;
      if (knowsCommit) return true;
      batched++;
      return withholdsCommit || isPaused;
    };
    const output = raft.takeOutput({ withholdsCommit, defersLearner });
    // A needless output would wake a resting group.
    if (batched === 0) this.cancelTimer();
    else if (isPaused)
      this.#timer ??= runtime.setTimer(Math.ceil(this.#pausedUntilMs - nowMs), () => this.#onPauseOver());
    else if (!withholdsCommit) {
      const pauseMs = isLarge ? Math.min(PAUSE_MAX_MS, batched * PAUSE_PER_LEARNER_MS) : BEHIND_PAUSE_MS;
      this.#pausedUntilMs = Math.max(this.#pausedUntilMs, nowMs - BURST * pauseMs) + pauseMs;
      this.#beginBatch();
    }
    return output;
  }

  #isPassive(learner: MemberId, nowMs: number): boolean {
    return nowMs - (this.#activeAtMs.get(learner) ?? Number.NEGATIVE_INFINITY) >= ACTIVE_MS;
  }

  #beginBatch(): void {
    this.#entries = 0;
    this.#bytes = 0;
  }

  #onPauseOver(): void {
    this.#timer = undefined;
    this.#reportCommit();
  }

  #reportCommit(): void {
    this.#reportsCommit = true;
    this.#poke();
  }
}
