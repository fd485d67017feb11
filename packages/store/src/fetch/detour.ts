import { type Runtime, sleep } from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import type { LogOffer } from '../wire/messages.ts';
import type { LogSourceOptions } from './source-options.ts';

/** Growth of the age of arriving data from which the producer's link counts as too slow, in ms. */
const LATE_MS = 1_000;
/** Time for which the data must stay that late, in ms. After a short stall, the link catches up by itself. */
const LATE_FOR_MS = 1_000;
/** Duration of a detour, and the pause after one that has not prevented a gap, in ms. */
const DETOUR_MS = 30_000;
/** Delays after which mirrors that are behind are asked for further data, in ms. */
const GROWTH_DELAYS_MS = [50, 150, 300, 500];

/** Decides whether a reader gets live data from mirrors for a while, because its link to the producer is slower than the log grows. */
export class Detour {
  readonly #options: LogSourceOptions;
  readonly #runtime: Runtime;
  #untilMs = Number.NEGATIVE_INFINITY;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;
  /** Lowest age of a block on the current link. Ages compare the clocks of two nodes, so only their differences count. */
  #leastAgeMs = Number.POSITIVE_INFINITY;
  #lateSinceMs: number | undefined;

  constructor(options: LogSourceOptions) {
    this.#options = options;
    this.#runtime = options.scope.runtime;
  }

  get isActive(): boolean {
    return this.#runtime.now() < this.#untilMs;
  }

  /** Reports that a new link to the producer is open. */
  onLink(): void {
    this.#leastAgeMs = Number.POSITIVE_INFINITY;
  }

  /** Reports a block from the producer. `sinkMs` is the total time for which the sink was full. */
  onBlock(timeMs: number, sinkMs: number): void {
    const nowMs = this.#runtime.now();
    const ageMs = nowMs - sinkMs - timeMs;
    this.#leastAgeMs = Math.min(this.#leastAgeMs, ageMs);
    this.#lateSinceMs = ageMs - this.#leastAgeMs > LATE_MS ? (this.#lateSinceMs ?? nowMs) : undefined;
    if (nowMs - (this.#lateSinceMs ?? nowMs) >= LATE_FOR_MS) this.begin();
  }

  /** Begins a detour if the answer to a request of that time is late, because it has waited behind the data of the link. Returns whether it did. */
  beginsAfterAnswer(askedAtMs: number): boolean {
    if (this.isActive || this.#runtime.now() - askedAtMs <= LATE_MS) return false;
    this.begin();
    return this.isActive;
  }

  /** Begins or extends a detour, unless the last one has failed. */
  begin(): void {
    const nowMs = this.#runtime.now();
    if (nowMs >= this.#pausedUntilMs) this.#untilMs = nowMs + DETOUR_MS;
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
    if (ends.size === 0) return false;
    for (const delayMs of GROWTH_DELAYS_MS) {
      await sleep(this.#runtime, delayMs, { signal });
      // The answer of the producer would wait behind the data of its link.
      await Promise.all([...ends.keys()].map((peer) => replicas.refresh({ signal }, peer)));
      if (offers().some(({ peer, offer }) => offer.next > (ends.get(peer) ?? offer.next))) return true;
    }
    return false;
  }
}
