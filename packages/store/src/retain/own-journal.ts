import type { Block, Epoch, Journal, Sequence } from '@mosaik/streams';
import type { ServedLog } from '../serve/served-log.ts';

/** Time by which the newest block may be ahead of the clock without a report, in ms. */
const AHEAD_MS_MAX = 60_000;

interface OwnJournalOptions {
  readonly wallNow: () => number;
  readonly onRetained: (block: Block) => void;
  /** Called with the difference in ms when a block gets a time far ahead of the clock, because an earlier block has it. */
  readonly onAhead: (aheadMs: number) => void;
}

/** Persists the data of this node's producer in its log, and on mirrors if required, before any consumer receives it. */
export class OwnJournal implements Journal {
  readonly #log: ServedLog;
  readonly #options: OwnJournalOptions;
  #newestMs: number;

  constructor(log: ServedLog, options: OwnJournalOptions) {
    this.#log = log;
    this.#options = options;
    this.#newestMs = log.extent.newestMs;
  }

  get epoch(): Epoch {
    return this.#log.identity.log;
  }

  get next(): Sequence {
    return this.#log.takenNext;
  }

  get obstacle(): string | undefined {
    return this.#log.stall ?? this.#log.replication?.obstacle;
  }

  append(block: Block): Promise<void> | undefined {
    const { wallNow, onRetained, onAhead } = this.#options;
    const nowMs = Math.floor(wallNow());
    // The wall clock may be set back, but the times in a log must not decrease.
    this.#newestMs = Math.max(this.#newestMs, nowMs);
    if (this.#newestMs - nowMs > AHEAD_MS_MAX) onAhead(this.#newestMs - nowMs);
    const { bytes, first, next, count } = block;
    onRetained(block);
    const stored = this.#log.append({ bytes, first, next, count, timeMs: this.#newestMs });
    const { replication } = this.#log;
    return replication === undefined ? stored : Promise.resolve(stored).then(() => replication.reaches(next));
  }
}
