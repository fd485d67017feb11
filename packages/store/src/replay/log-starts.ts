import type { Runtime } from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import { endOf, firstOf, newFromOf, sinceOf } from '../fetch/offsets.ts';
import type { LogOffer } from '../wire/messages.ts';
import type { ReplaySettings } from './settings.ts';

/** Time in which nodes that start together find each other. Logs that become known in it count as having existed when a replay began. */
const STARTING_MS = 10_000;

/** Whether a replica that has not answered may have data of a log that a replay from the start or from a time needs. */
export function mayBeginEarlier(begin: ReplaySettings['begin'], offers: readonly LogOffer[]): boolean {
  const start = begin.kind === 'since' ? sinceOf(offers) : firstOf(offers);
  // Older data in a mirror proves nothing, because a hole may lie between it and the start.
  return start > 0 && !offers.some(({ isOwn, first }) => isOwn && first < start);
}

/** Decides at which offset a replay that has begun starts each log. */
export class LogStarts {
  /** Monotonic time from which new logs and replicas count as later than the replay, in ms. */
  readonly lateFromMs: number;
  readonly #runtime: Runtime;
  readonly #begin: ReplaySettings['begin'];
  readonly #begunAtWallMs: number;

  constructor(runtime: Runtime, begin: ReplaySettings['begin'], wallMs: number) {
    this.lateFromMs = runtime.now() + STARTING_MS;
    this.#runtime = runtime;
    this.#begin = begin;
    this.#begunAtWallMs = wallMs;
  }

  get isLate(): boolean {
    return this.#runtime.now() >= this.lateFromMs;
  }

  /** Start of a log that is known at the beginning. The replay may have waited for its producer, and must not skip the first data. */
  ofKnown(offers: readonly LogOffer[]): Sequence {
    const begin = this.#begin;
    if (begin.kind === 'offset') return begin.offset;
    if (begin.kind === 'end') return Math.min(endOf(offers), newFromOf(offers));
    if (begin.kind !== 'since') return this.#ofNew(offers);
    const since = sinceOf(offers);
    // If an older datum is still retained, the removed ones were older, too.
    return since > firstOf(offers) ? since : Math.min(since, newFromOf(offers));
  }

  /** Start of a log that becomes known later. A replay on a new node may have begun with only its own log, before the catalog arrived. */
  ofLater(offers: readonly LogOffer[], isCaughtUp: boolean): Sequence {
    const isNew = isCaughtUp || this.isLate || Number.isFinite(newFromOf(offers));
    return isNew ? this.#ofNew(offers) : this.ofKnown(offers);
  }

  /** Removed data after the start is reported as a gap. */
  #ofNew(offers: readonly LogOffer[]): Sequence {
    const { kind } = this.#begin;
    if (kind === 'cursor' || kind === 'offset') return 0;
    const newFrom = newFromOf(offers);
    const mayHaveMissed = this.isLate && offers.some(({ newestMs }) => newestMs >= this.#begunAtWallMs);
    const isOldRemoved = kind !== 'start' && (Number.isFinite(newFrom) || sinceOf(offers) > firstOf(offers));
    if (mayHaveMissed && !isOldRemoved) return 0;
    return Math.min(firstOf(offers), newFrom);
  }
}
