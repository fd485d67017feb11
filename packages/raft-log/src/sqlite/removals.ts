import { type Runtime, sleep } from '@mosaik/primitives';
import type { Value, Work } from './messages.ts';

type Removal = Extract<Work, { kind: 'drop' | 'prune' }>;

/** Duration of a rest, as a multiple of the step before it. */
const REST_FACTOR = 4;
const REST_MS_MAX = 50;
/** A step removes at least 256 KiB. If the log has grown by more than this since the previous step, there is no time to rest. */
const ADDED_BYTES_MAX = 128 * 1024;

interface RemovalsOptions {
  readonly runtime: Runtime;
  /** Runs one step. Resolves to `more` if the removal is not complete. */
  readonly step: (removal: Removal) => Promise<Value>;
  readonly isClosing: () => boolean;
}

/**
 * Removes snapshots and entries in the background, in small steps. It rests between them while the log is written, because all members
 * remove the same data at the same time. If the log is closed first, the rest is removed when it is opened again.
 */
export class Removals {
  readonly #options: RemovalsOptions;
  #addedBytes = 0;

  constructor(options: RemovalsOptions) {
    this.#options = options;
  }

  /** Counts data that is written to the log. */
  added(bytes: number): void {
    this.#addedBytes += bytes;
  }

  /** Sends the first step at once. */
  start(removal: Removal): void {
    // The next write reports a failure.
    this.#run(removal).catch(() => {});
  }

  async #run(removal: Removal): Promise<void> {
    const { runtime, step, isClosing } = this.#options;
    let addedBefore = this.#addedBytes;
    while (!isClosing()) {
      const sinceMs = runtime.now();
      if ((await step(removal)) !== 'more') return;
      const addedBytes = this.#addedBytes - addedBefore;
      addedBefore = this.#addedBytes;
      if (addedBytes > 0 && addedBytes <= ADDED_BYTES_MAX)
        await sleep(runtime, Math.min(REST_FACTOR * (runtime.now() - sinceMs), REST_MS_MAX));
    }
  }
}
