import { type Runtime, sleep } from '@mosaik/primitives';

/** Smaller snapshots are written at once. */
const UNPACED_BYTES = 2 * 1024 ** 2;
/** Duration of a rest, as a multiple of the step before it. */
const REST_FACTOR = 4;
const REST_MS_MAX = 50;
/** Time after its last entry in which a group counts as busy, in ms. */
const BUSY_MS = 1_000;

interface SnapshotPacerOptions {
  readonly runtime: Runtime;
  /** Returns the highest applied index. */
  readonly applied: () => number;
  /** Returns how much of the snapshot must be written by now to keep up with the log, in bytes. */
  readonly dueBytes: () => number;
}

/**
 * Spreads the writing of a large snapshot over time while the group applies commands, as PostgreSQL spreads a checkpoint. All members write
 * theirs at the same time, so at full speed no majority would have the processor and the disk for commands.
 */
export class SnapshotPacer {
  readonly #options: SnapshotPacerOptions;
  #applied: number;
  #appliedAtMs: number;
  #stepSinceMs: number;

  constructor(options: SnapshotPacerOptions) {
    this.#options = options;
    this.#applied = options.applied();
    this.#appliedAtMs = options.runtime.now();
    this.#stepSinceMs = this.#appliedAtMs;
  }

  /** Whether the writer should rest after this much of the snapshot. */
  isAhead(writtenBytes: number): boolean {
    const { runtime, applied, dueBytes } = this.#options;
    if (applied() !== this.#applied) [this.#applied, this.#appliedAtMs] = [applied(), runtime.now()];
    const isBusy = runtime.now() - this.#appliedAtMs < BUSY_MS;
    return isBusy && writtenBytes > Math.max(UNPACED_BYTES, dueBytes());
  }

  /** Waits in proportion to the time since the previous rest. */
  async rest(): Promise<void> {
    const { runtime } = this.#options;
    const restMs = Math.min(REST_FACTOR * (runtime.now() - this.#stepSinceMs), REST_MS_MAX);
    if (restMs > 0) await sleep(runtime, restMs);
    this.#stepSinceMs = runtime.now();
  }
}
