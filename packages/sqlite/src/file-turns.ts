import { type Runtime, systemRuntime } from '@mosaik/primitives';

/** Options of {@link FileTurns}. */
export interface FileTurnsOptions<Request> {
  /** Returns the number of the file that a request concerns. */
  readonly fileOf: (request: Request) => number;
  /** Whether a request takes many fsyncs, as opening and closing do. */
  readonly isSlow: (request: Request) => boolean;
  /** Runs requests of one file in order. */
  readonly run: (file: number, requests: readonly Request[]) => void;
  /** Runs a small step of other work that lets writes go first. Returns whether more is left. */
  readonly step?: () => boolean;
  readonly runtime?: Pick<Runtime, 'now' | 'yieldTo'>;
}

/** Time for the steps after a turn, relative to the time of its writes. With one step per turn, their rate would fall with that of fsyncs. */
const STEPS_SHARE = 1 / 4;
/** Time of the writes that does not count, in ms. On a fast disk, further steps would only add to the delay of a checkpoint. */
const FAST_WRITES_MS = 12;

/**
 * Shares a worker thread between its files. Creating a file takes about 20 fsyncs, so the open files write between two such requests.
 *
 * Invariant: the requests of one file keep their order, and so do the first slow requests of all files.
 */
export class FileTurns<Request> {
  readonly #options: FileTurnsOptions<Request>;
  readonly #runtime: Pick<Runtime, 'now' | 'yieldTo'>;
  /** All requests of the files that have a slow one. */
  readonly #deferred = new Map<number, Request[]>();
  #isScheduled = false;

  constructor(options: FileTurnsOptions<Request>) {
    this.#options = options;
    this.#runtime = options.runtime ?? systemRuntime;
  }

  /** Runs new requests, and then a part of the work that has waited. The rest follows after the requests that arrive meanwhile. */
  take(requests: readonly Request[]): void {
    const { fileOf, isSlow, run, step } = this.#options;
    const beganAtMs = this.#runtime.now();
    for (const [file, own] of Map.groupBy(requests, fileOf)) {
      const earlier = this.#deferred.get(file);
      if (earlier !== undefined || own.some(isSlow)) this.#deferred.set(file, [...(earlier ?? []), ...own]);
      else run(file, own);
    }
    const writesMs = this.#runtime.now() - beganAtMs;
    const hasDeferred = this.#repeat(() => this.#runDeferred(), writesMs);
    const hasSteps = step !== undefined && this.#repeat(step, STEPS_SHARE * (writesMs - FAST_WRITES_MS));
    if (this.#isScheduled || !(hasDeferred || hasSteps)) return;
    this.#isScheduled = true;
    this.#runtime.yieldTo(() => {
      this.#isScheduled = false;
      this.take([]);
    });
  }

  /** Runs at least one step. Returns whether more are left after the time. */
  #repeat(step: () => boolean, forMs: number): boolean {
    const untilMs = this.#runtime.now() + forMs;
    while (step()) if (this.#runtime.now() >= untilMs) return true;
    return false;
  }

  #runDeferred(): boolean {
    const [oldest] = this.#deferred;
    if (oldest === undefined) return false;
    this.#deferred.delete(oldest[0]);
    this.#options.run(...oldest);
    return this.#deferred.size > 0;
  }
}
