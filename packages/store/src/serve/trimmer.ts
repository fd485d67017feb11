import type { Scope } from '@mosaik/primitives';
import type { Retention } from '../log/log-storage.ts';
import { RetentionClock } from './retention-clock.ts';
import type { ServedLog } from './served-log.ts';

/** Interval at which data beyond the retention limits is removed from storage. */
const TRIM_EVERY_MS = 1_000;

interface TrimmerOptions {
  readonly scope: Scope;
  readonly wallNow: () => number;
  /** Default: a clock that begins now, or at the newest block of the log. */
  readonly clock?: RetentionClock | undefined;
}

/** Removes data beyond the retention limits from storage, in the background. */
export class Trimmer {
  readonly #log: ServedLog;
  readonly #retention: Retention;
  readonly #scope: Scope;
  readonly #clock: RetentionClock;
  #isAtWork = false;

  constructor(log: ServedLog, retention: Retention, { scope, wallNow, clock }: TrimmerOptions) {
    this.#log = log;
    this.#retention = retention;
    this.#scope = scope;
    const { maxAgeMs = Number.POSITIVE_INFINITY } = retention;
    const { newestMs } = log.storage.extent;
    this.#clock = clock ?? new RetentionClock({ runtime: scope.runtime, wallNow, maxAgeMs, newestMs });
    if (Object.values(retention).some((limit) => limit !== undefined)) {
      scope.every(TRIM_EVERY_MS, () => this.#look());
    }
  }

  /** Removes the data now. */
  async trim(): Promise<void> {
    const below = await this.#below();
    if (below > this.#log.storage.extent.first) await this.#log.storage.trim(below);
  }

  #look(): void {
    if (this.#isAtWork) return;
    this.#isAtWork = true;
    this.#scope.spawn('trim', async () => {
      try {
        await this.trim();
      } finally {
        this.#isAtWork = false;
      }
    });
  }

  async #below(): Promise<number> {
    const { maxBytes, maxAgeMs } = this.#retention;
    const { storage, extent } = this.#log;
    const offsets = [extent.first];
    if (maxBytes !== undefined && extent.bytes > maxBytes) offsets.push(await storage.offsetWithin(maxBytes));
    if (maxAgeMs !== undefined) offsets.push(await storage.offsetAt(this.#clock.now() - maxAgeMs));
    return Math.max(...offsets);
  }
}
