import type { Runtime } from '@mosaik/primitives';

/**
 * Bytes of bulk data that may be sent per period while small messages are exchanged. This limits bulk to 130 MB/s, and leaves both ends
 * enough time for other work. Without the limit, a receiver at 500 MB/s spends an eighth of its time on garbage collection and is always
 * behind. The 99th percentile of round trips was then 9 ms; at 210 MB/s it was 8 ms, and with this limit 4 ms.
 */
const BYTES_PER_PERIOD = 128 * 1024;
const PERIOD_MS = 1;

/** Number of small frames within {@link TALK_MS} that count as an exchange of messages whose latency matters. */
const TALK_FRAMES = 4;
const TALK_MS = 50;

/** Detects exchanges of small messages, and slows bulk data down while they last. */
export class BulkPacer {
  readonly #runtime: Pick<Runtime, 'now'>;
  #frames = 0;
  #countingSinceMs = Number.NEGATIVE_INFINITY;
  #activeUntilMs = Number.NEGATIVE_INFINITY;
  #bytes = 0;
  #periodEndMs = Number.NEGATIVE_INFINITY;

  constructor(runtime: Pick<Runtime, 'now'>) {
    this.#runtime = runtime;
  }

  /** Whether small messages are being exchanged. */
  get isActive(): boolean {
    return this.#runtime.now() < this.#activeUntilMs;
  }

  /** Records a small frame. Do not call it for control links or for links that send bulk data themselves. */
  small(): void {
    const nowMs = this.#runtime.now();
    if (nowMs - this.#countingSinceMs > TALK_MS) {
      this.#frames = 0;
      this.#countingSinceMs = nowMs;
    }
    if (++this.#frames >= TALK_FRAMES) this.#activeUntilMs = nowMs + TALK_MS;
  }

  /** Records sent bytes of bulk data. */
  spend(bytes: number): void {
    const nowMs = this.#runtime.now();
    // Data that was sent without a limit does not count. Otherwise the next small messages would stop all bulk data for seconds.
    if (nowMs >= this.#activeUntilMs) return;
    if (nowMs >= this.#periodEndMs) {
      this.#periodEndMs = nowMs + PERIOD_MS;
      this.#bytes = 0;
    }
    this.#bytes += bytes;
    // An excess is carried over, so that one large frame takes as many periods as small ones would.
    while (this.#bytes >= 2 * BYTES_PER_PERIOD) {
      this.#bytes -= BYTES_PER_PERIOD;
      this.#periodEndMs += PERIOD_MS;
    }
  }

  /** Time in ms for which no bulk data should be sent; 0 when it may be sent now. */
  get restMs(): number {
    if (this.#bytes < BYTES_PER_PERIOD) return 0;
    const nowMs = this.#runtime.now();
    return nowMs < this.#activeUntilMs ? Math.max(0, this.#periodEndMs - nowMs) : 0;
  }
}
