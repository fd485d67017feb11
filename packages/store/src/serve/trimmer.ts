import { type Scope, sleep, toError, waitFor } from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import { LogStorageError } from '../log/errors.ts';
import type { RetainedBlock, Retention } from '../log/log-storage.ts';
import { RetentionClock } from './retention-clock.ts';
import type { ServedLog } from './served-log.ts';

/** Interval at which data beyond the retention limits is removed from storage. */
const TRIM_EVERY_MS = 1_000;
/** Trims begin at multiples of this time, so that those of many logs share a transaction. */
const GRID_MS = 50;
/** Maximum interval at which an idle log is searched for data that expires soon. With one second, 500 logs used 6 % of a core. */
const IDLE_MS_MAX = 60_000;
/** Maximum interval between trims that fail. With one second, 200 logs on a full disk used 15 % of a core. */
const RETRY_MS_MAX = 30_000;

interface TrimmerOptions {
  readonly scope: Scope;
  readonly wallNow: () => number;
  /** Called when the storage fails to remove data in the background. The next attempt follows after 1 to 30 s, or a second after new data. */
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
  /** The end and the time of a block that was the oldest when it was read. */
  #oldest: Pick<RetainedBlock, 'next' | 'timeMs'> | undefined;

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
    const { runtime } = this.#scope;
    let failures = 0;
    while (!signal.aborted) {
      await sleep(runtime, TRIM_EVERY_MS - (runtime.now() % GRID_MS), { signal });
      const { next } = this.#log.extent;
      try {
        await this.trim();
        failures = 0;
        if (this.#log.extent.next === next) await this.#rest(next, await this.#quietMs(), signal);
      } catch (error) {
        if (signal.aborted) return;
        // A log is closed while it is opened again after a write error.
        if (error instanceof LogStorageError && error.reason === 'closed') continue;
        this.#onFailed(toError(error));
        // New data ends this wait, because the log would otherwise grow beyond its limits after the disk has recovered.
        await this.#rest(next, Math.min(RETRY_MS_MAX, TRIM_EVERY_MS * 2 ** failures++), signal);
      }
    }
  }

  /** Returns the time in ms after which a log that does not grow has to be trimmed again. Undefined if its data never expires. */
  async #quietMs(): Promise<number | undefined> {
    const { maxAgeMs } = this.#retention;
    if (maxAgeMs === undefined) return undefined;
    if (this.#oldestMs === undefined) {
      const { storage } = this.#log;
      // The block may be large, so it is only read if it expires soon.
      const soon = await storage.offsetAt(this.clock.now() - maxAgeMs + this.#idleMs);
      if (soon <= storage.extent.first) return this.#idleMs;
      // Readers report a damaged block. It still expires, at an unknown time.
      const [block] = await storage.read(storage.extent.first, 1).catch(() => []);
      this.#oldest = block && { next: block.next, timeMs: block.timeMs };
    }
    const leftMs = (this.#oldestMs ?? 0) + maxAgeMs - this.clock.now();
    return Math.min(this.#idleMs, leftMs + GRID_MS);
  }

  /** Time of the oldest block, if it is known. */
  get #oldestMs(): number | undefined {
    const oldest = this.#oldest;
    return oldest !== undefined && this.#log.storage.extent.first < oldest.next ? oldest.timeMs : undefined;
  }

  /** Waits until the log grows beyond `next`, or until a second before the end of `quietMs`. */
  async #rest(next: Sequence, quietMs: number | undefined, signal: AbortSignal): Promise<void> {
    if (quietMs !== undefined && quietMs <= TRIM_EVERY_MS) return;
    await waitFor<void>('waiting for data to remove', signal, (resolve) => {
      const timer =
        quietMs === undefined ? undefined : this.#scope.runtime.setTimer(quietMs - TRIM_EVERY_MS, resolve);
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
    if (maxAgeMs === undefined) return Math.max(...offsets);
    offsets.push(this.#endBefore(maxAgeMs));
    const keptFromMs = this.clock.now() - maxAgeMs;
    if ((this.#oldestMs ?? 0) < keptFromMs) offsets.push(await storage.offsetAt(keptFromMs));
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
