import { type PeerId, type Runtime, sleep } from '@mosaik/primitives';
import type { ReplayGap, ReplayRecord } from '../replay/replay.ts';
import type { Download } from './fetch.ts';
import { ViewPositions } from './positions.ts';
import type { RestoreOptions, RestoreRequest } from './restore.ts';

/** A time without records from which a running view may have had an outage, in ms. */
const OUTAGE_MIN_MS = 3_000;
/** Time after the end of an outage within which a gap counts as its result, in ms. Buffered records arrive first. */
const AFTER_OUTAGE_MS = 10_000;
/** A repair may take half as long as the outage, or this time, in ms. A slow download could otherwise cause a larger gap than it avoids. */
const REPAIR_MIN_MS = 5_000;
/** The start counts as the end of an outage of this duration, in ms. The view may have caught up with only the replica of its own node. */
const START_OUTAGE_MS = 60_000;
/** Delays of the attempts after an outage, in ms. The nodes need a moment until they know each other again. */
const ATTEMPTS_AFTER_MS = [0, 1_000, 2_000] as const;
/** Time after a gap within which a further one shows that the view is too slow, in ms. */
const TOO_SLOW_MS = 60_000;
/** A repair without an outage is short, because the view loses further data meanwhile. The first answer may be an older snapshot. */
const LAG_REPAIR = { limitMs: 1_500, delays: [0, 0] } as const;

interface GapRepairOptions {
  readonly runtime: Runtime;
  readonly positions: () => ViewPositions;
  /** This node. An outage causes no gap in its own log. */
  readonly self: PeerId;
  /** Restores the snapshot of another node, if the positions are behind it. */
  readonly restore: (request: RestoreRequest) => Promise<void>;
}

/**
 * Avoids gaps in a view with the snapshots of other nodes. A view never fills a gap once it has continued after it.
 *
 * A running view only does this after an outage, or if it has had no gap for a while. If it is slower than its stream, each download would end in another gap.
 */
export class GapRepair {
  readonly #options: GapRepairOptions;
  /** Number of missing datums at the last attempt of a view that is starting. The next one is made when it has doubled. */
  #askedAtMissing = 0;
  #hasAskedForEnd = false;
  /** Monotonic time of the last records. Undefined until the view has caught up. */
  #receivedAtMs: number | undefined;
  /** Monotonic time of the last records of this node's own producer. */
  #ownAtMs = Number.NEGATIVE_INFINITY;
  /** Monotonic time of the last gap that the running view could not avoid. */
  #skippedAtMs = Number.NEGATIVE_INFINITY;
  #outage: { readonly durationMs: number; readonly endMs: number } | undefined;

  constructor(options: GapRepairOptions) {
    this.#options = options;
  }

  /** Records that a view that has caught up has received records. Those of this node also arrive during an outage. */
  received(records: readonly ReplayRecord<unknown>[]): void {
    const { runtime, self } = this.#options;
    const nowMs = runtime.now();
    const isOwn = (record: ReplayRecord<unknown>): boolean =>
      record.type !== 'caughtUp' && record.producer === self;
    if (records.some(isOwn)) this.#ownAtMs = nowMs;
    if (records.every(isOwn)) return;
    const durationMs = this.#receivedAtMs === undefined ? START_OUTAGE_MS : nowMs - this.#receivedAtMs;
    if (durationMs > OUTAGE_MIN_MS) this.#outage = { durationMs, endMs: nowMs };
    this.#receivedAtMs = nowMs;
  }

  /** Restores a snapshot that lacks less than the view would after a gap. Returns whether there was one. */
  async avoids(gap: ReplayGap, signal: AbortSignal): Promise<boolean> {
    const { positions, restore } = this.#options;
    const { from, to = from, isInvalid } = gap;
    // The end of a lost log has an unknown size, so a view that is starting asks once.
    const asksForEnd = gap.to === undefined && this.#receivedAtMs === undefined && !this.#hasAskedForEnd;
    if (isInvalid || (to === from && !asksForEnd)) return false;
    this.#hasAskedForEnd ||= asksForEnd;
    const before = positions();
    const skipped = (): ViewPositions => new ViewPositions(before.forSnapshot()).skip(gap);
    const missing = before.missing + to - from;
    if (this.#receivedAtMs !== undefined) {
      this.received([gap]);
      if (gap.producer !== this.#options.self) await this.#repair(skipped, signal);
      if (positions() === before) this.#skippedAtMs = this.#options.runtime.now();
    } else if (asksForEnd || missing > 2 * this.#askedAtMissing) {
      this.#askedAtMissing = missing;
      await restore({ positions: skipped(), signal });
    }
    return positions() !== before;
  }

  #attemptsAfter(outageMs: number): { readonly limitMs: number; readonly delays: readonly number[] } {
    if (outageMs === 0) return LAG_REPAIR;
    // While the view waited, the data of its own node would leave the retention.
    const delays = this.#options.runtime.now() - this.#ownAtMs < OUTAGE_MIN_MS ? [0] : ATTEMPTS_AFTER_MS;
    return { limitMs: Math.max(REPAIR_MIN_MS, outageMs / 2), delays };
  }

  async #repair(skip: () => ViewPositions, signal: AbortSignal): Promise<void> {
    const { runtime, positions, restore } = this.#options;
    const nowMs = runtime.now();
    const outageMs =
      this.#outage && nowMs - this.#outage.endMs <= AFTER_OUTAGE_MS ? this.#outage.durationMs : 0;
    this.#outage = undefined;
    if (outageMs === 0 && nowMs - this.#skippedAtMs < TOO_SLOW_MS) return;
    const [before, skipped] = [positions(), skip()];
    const applied = before.forCursor();
    // The application has seen the current state. Losing a part of it only pays after an outage, whose gap can be much larger.
    const wanted: RestoreOptions['positions'] = {
      isBehind: (snapshot) =>
        skipped.isBehind(snapshot) &&
        !skipped.hasLogWithMoreMissingIn(snapshot) &&
        (outageMs > 0 || !before.hasDataMissingIn(snapshot)) &&
        new ViewPositions(snapshot).covers(applied),
    };
    const limit = new AbortController();
    const { limitMs, delays } = this.#attemptsAfter(outageMs);
    // The whole download may take as long as the outage, which causes no larger gap than it avoids. But the data of this node has no gap yet.
    const mayFinish = outageMs >= 2 * limitMs && runtime.now() - this.#ownAtMs > outageMs;
    let download: Download | undefined;
    let timer = runtime.setTimer(limitMs, () => {
      if (mayFinish && isHalfDone(download)) timer = runtime.setTimer(limitMs, () => limit.abort());
      else limit.abort();
    });
    const onDownload = (latest: Download): void => {
      download = latest;
    };
    const ended = AbortSignal.any([signal, limit.signal]);
    try {
      for (const delayMs of delays) {
        if (positions() !== before) break;
        await sleep(runtime, delayMs, { signal: ended });
        await restore({ positions: wanted, signal: ended, onDownload });
      }
    } catch (thrown) {
      if (signal.aborted || !limit.signal.aborted) throw thrown;
    } finally {
      timer.cancel();
      // The time of the repair is no further outage.
      this.#receivedAtMs = runtime.now();
    }
  }
}

function isHalfDone(download: Download | undefined): boolean {
  return download !== undefined && 2 * download.next >= download.head.chunks.length;
}
