import { type Runtime, type Timer, toError } from '@mosaik/primitives';
import type { Applier } from '@mosaik/state-machine/applier';

/** The snapshot of a smaller state takes less space than the entries between two snapshots. */
const PEAK_BYTES_MIN = 8 * 1024 ** 2;
/** Share of its peak below which a state has shrunk. All early snapshots together therefore write less than a third of the peak. */
const SHRUNK_SHARE = 1 / 4;
const CHECK_MS = 5_000;

interface StateSizeOptions {
  readonly runtime: Runtime;
  readonly applier: Pick<Applier<unknown, unknown, unknown>, 'applied' | 'estimateBytes'>;
  readonly fail: (error: Error) => void;
}

/**
 * Detects that most of a large state was deleted. Deletions are small entries, and snapshots of a large state are rare. So the log would
 * otherwise keep the deleted data for long, and each new or restarted member would read it.
 */
export class StateSize {
  readonly #options: StateSizeOptions;
  readonly #onShrunk: () => void;
  #peakBytes = 0;
  #unneeded = 0;
  #timer: Timer | undefined;
  #isClosed = false;

  /** @param onShrunk is called when {@link StateSize.unneeded} has increased. */
  constructor(options: StateSizeOptions, onShrunk: () => void) {
    this.#options = options;
    this.#onShrunk = onShrunk;
    this.measure();
  }

  /** Index up to which a snapshot should replace the entries. */
  get unneeded(): number {
    return this.#unneeded;
  }

  /** Updates the peak, and returns the current size in bytes. Call it when a snapshot is taken or restored. */
  measure(): number {
    const bytes = this.#options.applier.estimateBytes();
    if (bytes > this.#peakBytes) this.#peakBytes = bytes;
    return bytes;
  }

  /** Call it when entries were applied. An idle or small state needs no timer. */
  changed(): void {
    if (this.#peakBytes >= PEAK_BYTES_MIN && this.#timer === undefined && !this.#isClosed) this.#checkLater();
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  #checkLater(smallAt?: number): void {
    this.#timer = this.#options.runtime.setTimer(CHECK_MS, () => {
      this.#timer = undefined;
      try {
        this.#check(smallAt);
      } catch (thrown) {
        this.#options.fail(toError(thrown));
      }
    });
  }

  /**
   * Two checks in a row must find a small state, because a program may refill it. The entries between them stay for members that lag.
   *
   * @param smallAt The applied index at the previous check, if the state was small then.
   */
  #check(smallAt: number | undefined): void {
    const bytes = this.measure();
    if (!(bytes < SHRUNK_SHARE * this.#peakBytes)) return;
    if (smallAt === undefined) this.#checkLater(this.#options.applier.applied.index);
    else {
      this.#peakBytes = bytes;
      this.#unneeded = smallAt;
      this.#onShrunk();
    }
  }
}
