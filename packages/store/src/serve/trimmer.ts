import type { Scope } from '@mosaik/primitives';
import { LogStorageError } from '../log/errors.ts';
import type { Retention } from '../log/log-storage.ts';
import { RetentionClock } from './retention-clock.ts';
import type { ServedLog } from './served-log.ts';

/** Interval at which data beyond the retention limits is removed from storage. */
const TRIM_EVERY_MS = 1_000;

interface TrimmerOptions {
  readonly scope: Scope;
  readonly wallNow: () => number;
  /** Called when the storage fails to remove data in the background. The next attempt follows a second later. */
  readonly onFailed: (error: Error) => void;
  /** Default: a clock that begins now, or at the newest block of the log. */
  readonly clock?: RetentionClock | undefined;
}

/** Removes data beyond the retention limits from storage, in the background. */
export class Trimmer {
  readonly #log: ServedLog;
  readonly #retention: Retention;
  readonly #scope: Scope;
  readonly #clock: RetentionClock;
  readonly #onFailed: TrimmerOptions['onFailed'];
  #isAtWork = false;

  constructor(log: ServedLog, retention: Retention, { scope, wallNow, clock, onFailed }: TrimmerOptions) {
    this.#log = log;
    this.#retention = retention;
    this.#scope = scope;
    this.#onFailed = onFailed;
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
      } catch (error) {
        if (!(error instanceof LogStorageError)) throw error;
        // A log is closed while it is opened again after a write error.
        if (error.reason !== 'closed') this.#onFailed(error);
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
