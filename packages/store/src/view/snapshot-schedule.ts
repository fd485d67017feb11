import type { Runtime } from '@mosaik/primitives';

/** Time that snapshots may take beyond their share before any is skipped, in ms. */
const SLOW_MS = 100;
/** Time without snapshots that makes up for them, as a multiple of their duration. */
const REST_FACTOR = 4;
/** Number of rests within which a steady stream reaches the next suitable multiple. */
const OVERDUE_RESTS = 3;

/**
 * Decides at which offsets a view makes a snapshot: at the multiples of `snapshotEvery`, so that nodes can compare them. A view applies no
 * data in the meantime, so it skips those that would take more than a fifth of its time. Otherwise the time to compute a growing state would
 * be quadratic, and a view with a large state could not follow a fast stream.
 */
export class SnapshotSchedule {
  readonly #runtime: Pick<Runtime, 'now'>;
  readonly #every: number;
  /** Number of the multiples that the latest snapshot covers. */
  #covered = 0;
  #nextOffset: number;
  /** Duration of the recent snapshots that no rest has made up for, in ms. */
  #excessMs = 0;
  /** Duration of the latest rest, in ms. */
  #restMs = 0;
  #madeAtMs = 0;
  /** Whether a snapshot was skipped since the last overdue one. */
  #hasSkipped = false;

  constructor(runtime: Pick<Runtime, 'now'>, snapshotEvery: number) {
    this.#runtime = runtime;
    this.#every = snapshotEvery;
    this.#nextOffset = snapshotEvery;
  }

  /** Whether to make a snapshot at this offset. Call it after each datum. */
  isDue(offset: number): boolean {
    if (offset < this.#nextOffset) return false;
    const multiple = this.#pass(offset);
    if (this.#excessMs < SLOW_MS) return true;
    // Nodes of different speed skip different snapshots. With powers of two, they still make some at the same offsets.
    const stride = 2 ** Math.floor(Math.log2(multiple - this.#covered));
    const isDue = multiple % stride === 0 && this.#runtime.now() >= this.#madeAtMs + this.#restMs;
    this.#hasSkipped ||= !isDue;
    return isDue;
  }

  /**
   * Whether to make one snapshot now, because some were skipped and the stream has become too slow to reach a later one. A crash would
   * otherwise lose the whole burst. Idle nodes make it at the same offset, so they can compare it.
   */
  takeOverdue(): boolean {
    if (!this.#hasSkipped || this.#runtime.now() < this.#madeAtMs + OVERDUE_RESTS * this.#restMs)
      return false;
    this.#hasSkipped = false;
    return true;
  }

  /** Records a snapshot that was just made in this time, or restored. */
  record(offset: number, durationMs = 0): void {
    this.#covered = this.#pass(offset);
    const nowMs = this.#runtime.now();
    const restedMs = Math.max(0, nowMs - durationMs - this.#madeAtMs);
    // A snapshot that could not wait for the end of a rest does not extend it.
    const earlierMs = this.#excessMs < SLOW_MS ? Math.max(0, this.#excessMs - restedMs / REST_FACTOR) : 0;
    this.#excessMs = earlierMs + durationMs;
    this.#madeAtMs = nowMs;
    if (this.#excessMs >= SLOW_MS) this.#restMs = REST_FACTOR * this.#excessMs;
  }

  /** Continues with the next multiple after an offset. Returns the number of the multiples up to it. */
  #pass(offset: number): number {
    const multiples = Math.floor(offset / this.#every);
    this.#nextOffset = (multiples + 1) * this.#every;
    return multiples;
  }
}
