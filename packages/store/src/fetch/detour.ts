import { type Runtime, sleep } from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import type { RetainedBlock } from '../log/log-storage.ts';
import type { LogOffer } from '../wire/messages.ts';
import type { ReadSession } from './requests.ts';
import type { LogSourceOptions } from './source-options.ts';

/** The link to the producer counts as too slow when the delay of its data has increased by this time, in ms. */
const LATE_MS = 5_000;
/** Minimum time without a decrease of that delay, in ms. After a stall, the link catches up by itself. */
const LATE_FOR_MS = 1_000;
/** Answers of the producer that take longer than this indicate a congested link, in ms. */
const LATE_ANSWER_MS = 1_000;
/** Maximum time to wait for mirrors at one offset, in ms. Meanwhile the producer removes further data. */
const MIRROR_LAG_MS_MAX = 5_000;
/** Duration of a detour, and the pause after one that has not prevented a gap, in ms. */
const DETOUR_MS = 30_000;
/** Delays after which mirrors that are behind are asked for further data, in ms. */
const GROWTH_DELAYS_MS = [50, 150, 300, 500];

/** Decides whether a reader gets live data from mirrors for a while, because its link to the producer is slower than the log grows. */
export class Detour {
  /** Number of datums by which a mirror must be ahead before the reader leaves the producer. It may get its data just as slowly. */
  minLead = 0;
  readonly #options: LogSourceOptions;
  readonly #runtime: Runtime;
  #untilMs = Number.NEGATIVE_INFINITY;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;
  /** Lowest age of a block on the current link. Ages compare the clocks of two nodes, so only their differences count. */
  #leastAgeMs = Number.POSITIVE_INFINITY;
  #late: { readonly sinceMs: number; readonly ageMs: number; readonly next: Sequence } | undefined;
  /** Whether the sends of the producer wait for this reader. Its confirmations need the link. */
  #isAwaited = false;
  #waiting = { position: -1, sinceMs: 0 };

  constructor(options: LogSourceOptions) {
    this.#options = options;
    this.#runtime = options.scope.runtime;
  }

  get isActive(): boolean {
    return this.#runtime.now() < this.#untilMs;
  }

  /** Reports that a new link to the producer is open. */
  onLink({ opened }: ReadSession): void {
    this.#isAwaited = opened.confirmed !== undefined && this.#options.waitsForProducer === true;
    this.#leastAgeMs = Number.POSITIVE_INFINITY;
  }

  /** Reports a block from the producer. `sinkMs` is the total time for which the sink was full. */
  onBlock({ timeMs, next }: RetainedBlock, sinkMs: number): void {
    const nowMs = this.#runtime.now();
    const ageMs = nowMs - sinkMs - timeMs;
    this.#leastAgeMs = Math.min(this.#leastAgeMs, ageMs);
    if (ageMs - this.#leastAgeMs <= LATE_MS) this.#late = undefined;
    else if (this.#late === undefined || ageMs < this.#late.ageMs)
      this.#late = { sinceMs: nowMs, ageMs, next };
    else if (nowMs - this.#late.sinceMs >= LATE_FOR_MS) {
      this.minLead = ((next - this.#late.next) * LATE_MS) / (nowMs - this.#late.sinceMs);
      this.begin();
    }
  }

  /** Begins a detour if the answer to a request of that time is late. Returns whether it did. */
  beginsAfterAnswer(askedAtMs: number): boolean {
    if (this.isActive || this.#runtime.now() - askedAtMs <= LATE_ANSWER_MS) return false;
    this.begin();
    return this.isActive;
  }

  /** Begins or extends a detour, unless the last one has failed. */
  begin(): void {
    const nowMs = this.#runtime.now();
    if (nowMs >= this.#pausedUntilMs && !this.#isAwaited) this.#untilMs = nowMs + DETOUR_MS;
  }

  /** Ends a detour, because the mirrors lack data, too. The producer may deliver more of the log. */
  onGap(): void {
    if (!this.isActive) return;
    this.#untilMs = Number.NEGATIVE_INFINITY;
    this.#pausedUntilMs = this.#runtime.now() + DETOUR_MS;
  }

  /** Whether a mirror that has not reached an offset receives further data within a second. */
  async hasGrowingMirror(position: Sequence, signal: AbortSignal): Promise<boolean> {
    const { replicas, identity } = this.#options;
    const offers = () => replicas.offersOf(identity.producer, identity.log);
    const isBehind = ({ isOwn, next }: LogOffer): boolean => !isOwn && next <= position;
    const ends = new Map(
      offers().flatMap(({ peer, offer }) => (isBehind(offer) ? [[peer, offer.next]] : [])),
    );
    const nowMs = this.#runtime.now();
    if (this.#waiting.position !== position) this.#waiting = { position, sinceMs: nowMs };
    if (ends.size === 0 || nowMs - this.#waiting.sinceMs > MIRROR_LAG_MS_MAX) return false;
    for (const delayMs of GROWTH_DELAYS_MS) {
      await sleep(this.#runtime, delayMs, { signal });
      // The answer of the producer would wait behind the data of its link.
      await Promise.all([...ends.keys()].map((peer) => replicas.refresh({ signal }, peer)));
      if (offers().some(({ peer, offer }) => offer.next > (ends.get(peer) ?? offer.next))) return true;
    }
    return false;
  }
}
