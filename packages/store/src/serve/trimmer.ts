import { type Scope, sleep, toError, waitFor } from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import { LogStorageError } from '../log/errors.ts';
import type { Retention } from '../log/log-storage.ts';
import { RetentionClock } from './retention-clock.ts';
import type { ServedLog } from './served-log.ts';

/** Interval at which data beyond the retention limits is removed from storage. */
const TRIM_EVERY_MS = 1_000;
/** Trims begin at multiples of this time, so that those of many logs share a transaction. */
const GRID_MS = 50;
/** Maximum interval at which an idle log is searched for data that expires soon. With one second, 500 logs used 6 % of a core. */
const IDLE_MS_MAX = 60_000;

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
  readonly clock: RetentionClock;
  readonly #log: ServedLog;
  readonly #retention: Retention;
  readonly #scope: Scope;
  readonly #onFailed: TrimmerOptions['onFailed'];
  /** Interval for an idle log. The clock must be read in each tenth of `maxAgeMs`. */
  readonly #idleMs: number;
  /** Earlier ends of the log with their monotonic times, the oldest first. They limit the age of blocks that a wrong clock has dated ahead. */
  readonly #ends: { readonly next: Sequence; readonly atMs: number }[] = [];

  constructor(log: ServedLog, retention: Retention, { scope, wallNow, clock, onFailed }: TrimmerOptions) {
    this.#log = log;
    this.#retention = retention;
    this.#scope = scope;
    this.#onFailed = onFailed;
    const { maxAgeMs = Number.POSITIVE_INFINITY } = retention;
    const { newestMs } = log.storage.extent;
    this.clock = clock ?? new RetentionClock({ runtime: scope.runtime, wallNow, maxAgeMs, newestMs });
    this.#idleMs = Math.min(IDLE_MS_MAX, maxAgeMs / 10);
    if (Object.values(retention).some((limit) => limit !== undefined))
      scope.spawn('trim', (signal) => this.#run(signal));
  }

  /** Removes the data now. */
  async trim(): Promise<void> {
    const below = await this.#below();
    if (below <= this.#log.storage.extent.first) return;
    await this.#log.storage.trim(below);
    this.#log.replication?.update(this.#log);
  }

  async #run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const { runtime } = this.#scope;
      await sleep(runtime, TRIM_EVERY_MS - (runtime.now() % GRID_MS), { signal });
      const { next } = this.#log.extent;
      try {
        await this.trim();
        if (this.#log.extent.next === next && !(await this.#expiresSoon())) await this.#rest(next, signal);
      } catch (error) {
        if (signal.aborted) return;
        // A log is closed while it is opened again after a write error.
        if (!(error instanceof LogStorageError && error.reason === 'closed')) this.#onFailed(toError(error));
      }
    }
  }

  async #expiresSoon(): Promise<boolean> {
    const { maxAgeMs } = this.#retention;
    if (maxAgeMs === undefined) return false;
    const { storage } = this.#log;
    return (await storage.offsetAt(this.clock.now() - maxAgeMs + this.#idleMs)) > storage.extent.first;
  }

  /** Waits until the log grows beyond `next`, or until data may have expired. */
  #rest(next: Sequence, signal: AbortSignal): Promise<void> {
    const hasMaxAge = this.#retention.maxAgeMs !== undefined;
    return waitFor<void>('waiting for data to remove', signal, (resolve) => {
      const restMs = Math.max(0, this.#idleMs - TRIM_EVERY_MS);
      const timer = hasMaxAge ? this.#scope.runtime.setTimer(restMs, resolve) : undefined;
      const unsubscribe = this.#log.onReached(next, resolve);
      return () => {
        timer?.cancel();
        unsubscribe();
      };
    });
  }

  async #below(): Promise<number> {
    const { maxBytes, maxAgeMs } = this.#retention;
    const { storage, extent } = this.#log;
    const offsets = [extent.first];
    if (maxBytes !== undefined && extent.bytes > maxBytes) offsets.push(await storage.offsetWithin(maxBytes));
    if (maxAgeMs !== undefined)
      offsets.push(this.#endBefore(maxAgeMs), await storage.offsetAt(this.clock.now() - maxAgeMs));
    return Math.max(...offsets);
  }

  /** Returns where the log ended at least `ageMs` ago. 0 if that is unknown. */
  #endBefore(ageMs: number): Sequence {
    const ends = this.#ends;
    const nowMs = this.#scope.runtime.now();
    const isOlder = (end: (typeof ends)[number] | undefined, ms: number): boolean =>
      end !== undefined && nowMs - end.atMs >= ms;
    if (ends.length === 0 || isOlder(ends.at(-1), ageMs / 10))
      ends.push({ next: this.#log.extent.next, atMs: nowMs });
    while (isOlder(ends[1], ageMs)) ends.shift();
    return isOlder(ends[0], ageMs) ? (ends[0]?.next ?? 0) : 0;
  }
}
