import { type Runtime, sleep } from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';

/** Interval at which the progress with a mirror is compared with the growth of the log, in ms. */
const PACE_MS = 2_000;
/** Factor by which a mirror must be faster than the log grows. */
const PACE_FACTOR = 2;

/** The position of a reader, and the end of its log at the same time. */
export interface Progress {
  readonly position: Sequence;
  readonly end: Sequence;
}

/** Compares the rate of a mirror with the growth of the log. */
export class Pace {
  /** Total time for which the sink was full, in ms. */
  sinkMs = 0;
  readonly #runtime: Runtime;
  #isSinkFull = false;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Waits until the sink has accepted a block. That time does not count against the mirror. */
  async waitForSink(accepted: Promise<unknown>): Promise<undefined> {
    const startMs = this.#runtime.now();
    this.#isSinkFull = true;
    try {
      await accepted;
    } finally {
      this.#isSinkFull = false;
      this.sinkMs += this.#runtime.now() - startMs;
    }
  }

  /** Yields at intervals whether the mirror is too slow. */
  async *verdicts(progress: () => Promise<Progress>, signal: AbortSignal): AsyncGenerator<boolean> {
    let first: Progress | undefined;
    while (true) {
      const { sinkMs } = this;
      await sleep(this.#runtime, PACE_MS, { signal });
      // The reader is the bottleneck, so the mirror's rate is unknown.
      if (this.#isSinkFull || this.sinkMs - sinkMs > PACE_MS / 2) {
        first = undefined;
        continue;
      }
      const latest = await progress();
      first ??= latest;
      const received = latest.position - first.position;
      yield received > 0 && received < PACE_FACTOR * (latest.end - first.end);
    }
  }
}
