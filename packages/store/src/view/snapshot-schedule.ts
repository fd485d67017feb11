import type { Runtime } from '@mosaik/primitives';

/** Snapshots that take less time than this are never skipped, in ms. */
const SLOW_MS = 100;
/** Minimum time between two slow snapshots, as a multiple of their duration. */
const REST_FACTOR = 4;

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
  #restUntilMs = Number.NEGATIVE_INFINITY;

  constructor(runtime: Pick<Runtime, 'now'>, snapshotEvery: number) {
    this.#runtime = runtime;
    this.#every = snapshotEvery;
    this.#nextOffset = snapshotEvery;
  }

  /** Whether to make a snapshot at this offset. Call it after each datum. */
  isDue(offset: number): boolean {
    if (offset < this.#nextOffset) return false;
    const multiple = this.#pass(offset);
    if (this.#restUntilMs === Number.NEGATIVE_INFINITY) return true;
    // Nodes of different speed skip different snapshots. With powers of two, they still make some at the same offsets.
    const stride = 2 ** Math.floor(Math.log2(multiple - this.#covered));
    return multiple % stride === 0 && this.#runtime.now() >= this.#restUntilMs;
  }

  /** Records a snapshot that was just made in this time, or restored. */
  record(offset: number, durationMs = 0): void {
    this.#covered = this.#pass(offset);
    this.#restUntilMs =
      durationMs < SLOW_MS ? Number.NEGATIVE_INFINITY : this.#runtime.now() + REST_FACTOR * durationMs;
  }

  /** Continues with the next multiple after an offset. Returns the number of the multiples up to it. */
  #pass(offset: number): number {
    const multiples = Math.floor(offset / this.#every);
    this.#nextOffset = (multiples + 1) * this.#every;
    return multiples;
  }
}
