import { type Runtime, sleep } from '@mosaik/primitives';
import type { ReplayGap } from '../replay/replay.ts';
import { ViewPositions } from './positions.ts';

/** A gap after this time without records probably follows an outage, in ms. Otherwise the view is slower than its stream. */
const OUTAGE_MS = 3_000;
/** Delays of the further attempts after an outage, in ms. The nodes need a moment until they know each other again. */
const AGAIN_AFTER_MS = [1_000, 2_000] as const;

interface GapRepairOptions {
  readonly runtime: Runtime;
  readonly positions: () => ViewPositions;
  /** Whether this node retains the stream itself, so that an outage causes no gap. */
  readonly isRetainedHere: () => boolean;
  /** Restores the snapshot of another node that is ahead of these positions. Returns whether there was one. */
  readonly restore: (positions: ViewPositions, signal: AbortSignal) => Promise<boolean>;
}

/** Avoids gaps in a view with the snapshots of other nodes. A view never fills a gap once it has continued after it. */
export class GapRepair {
  readonly #options: GapRepairOptions;
  /** Number of missing datums after the last attempt. The next one is made when it has doubled. */
  #askedAtMissing = 0;
  #receivedAtMs = Number.POSITIVE_INFINITY;

  constructor(options: GapRepairOptions) {
    this.#options = options;
  }

  /** Records that a view that has caught up has taken records. */
  received(): void {
    this.#receivedAtMs = this.#options.runtime.now();
  }

  /** Restores a snapshot that lacks less than the view would after a gap. Returns whether there was one. */
  async avoids(gap: ReplayGap, signal: AbortSignal): Promise<boolean> {
    const { runtime, positions, restore, isRetainedHere } = this.#options;
    const { from, to = from, isInvalid } = gap;
    const missing = positions().missing + to - from;
    if (isInvalid || to === from || missing <= 2 * this.#askedAtMissing) return false;
    const followsOutage = runtime.now() - this.#receivedAtMs > OUTAGE_MS && !isRetainedHere();
    const skipped = new ViewPositions(positions().forSnapshot()).skip(gap);
    let isRestored = await restore(skipped, signal);
    for (const delayMs of followsOutage ? AGAIN_AFTER_MS : []) {
      if (isRestored) break;
      await sleep(runtime, delayMs, { signal });
      isRestored = await restore(skipped, signal);
    }
    this.#askedAtMissing = isRestored ? positions().missing : missing;
    return isRestored;
  }
}
