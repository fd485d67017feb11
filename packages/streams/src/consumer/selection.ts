import type { PeerInfo } from '@mosaik/discovery';
import type { PeerId } from '@mosaik/primitives';

/** A working producer is replaced after another one has been better for this time. */
export const HOLD_MS = 5_000;
/** A producer whose last attempt failed ranks behind the others for this time. */
export const PENALTY_MS = 10_000;
/** Round trip of a producer that was never measured. */
const UNMEASURED_MS = 1_000;

/** State of the current subscriptions. */
export interface SelectionState {
  readonly nowMs: number;
  /** Whether the subscription to a peer is live. */
  readonly isLive: (peer: PeerId) => boolean;
  /** When the last attempt to subscribe to a peer failed. Undefined if none has failed. */
  readonly failedAtMs: (peer: PeerId) => number | undefined;
}

/** Chooses up to `maxProducers` of the candidates, by preference and then by round trip, and avoids frequent changes. */
export class Selection {
  readonly #maxProducers: number;
  readonly #prefer: ((a: PeerInfo, b: PeerInfo) => number) | undefined;
  /** For each chosen producer that is worse than one that is not chosen: since when. */
  readonly #worseSinceMs = new Map<PeerId, number>();

  constructor(maxProducers: number, prefer: ((a: PeerInfo, b: PeerInfo) => number) | undefined) {
    this.#maxProducers = maxProducers;
    this.#prefer = prefer;
  }

  /** Whether the number of producers is limited. Otherwise all candidates are chosen. */
  get isLimited(): boolean {
    return Number.isFinite(this.#maxProducers);
  }

  /** Returns the chosen producers, and the time after which to choose again even if nothing changes. */
  choose(
    candidates: readonly PeerInfo[],
    state: SelectionState,
  ): { readonly chosen: ReadonlySet<PeerId>; readonly againInMs: number | undefined } {
    if (!this.isLimited) return { chosen: new Set(candidates.map(({ peer }) => peer)), againInMs: undefined };
    const best = this.#ranked(candidates, state).slice(0, this.#maxProducers);
    const ideal = new Set(best.map(({ peer }) => peer));
    const kept = candidates.filter(({ peer }) => this.#isKept(peer, ideal, state)).map(({ peer }) => peer);
    const chosen = new Set(kept.slice(0, this.#maxProducers));
    for (const { peer } of best) if (chosen.size < this.#maxProducers) chosen.add(peer);
    this.#forget(chosen);
    const isWaiting = this.#worseSinceMs.size > 0 || candidates.some(({ peer }) => isFailing(peer, state));
    return { chosen, againInMs: isWaiting ? HOLD_MS : undefined };
  }

  #ranked(candidates: readonly PeerInfo[], state: SelectionState): PeerInfo[] {
    const failing = new Set(candidates.filter(({ peer }) => isFailing(peer, state)));
    const rank = (a: PeerInfo, b: PeerInfo): number =>
      Number(failing.has(a)) - Number(failing.has(b)) ||
      (this.#prefer?.(a, b) ?? 0) ||
      distanceMs(a, state) - distanceMs(b, state);
    return [...candidates].sort(rank);
  }

  /** A live one stays while it is among the best, and for a while after. */
  #isKept(peer: PeerId, ideal: ReadonlySet<PeerId>, state: SelectionState): boolean {
    if (!state.isLive(peer)) return false;
    if (ideal.has(peer)) {
      this.#worseSinceMs.delete(peer);
      return true;
    }
    const sinceMs = this.#worseSinceMs.get(peer) ?? state.nowMs;
    this.#worseSinceMs.set(peer, sinceMs);
    return state.nowMs - sinceMs < HOLD_MS;
  }

  #forget(chosen: ReadonlySet<PeerId>): void {
    for (const peer of this.#worseSinceMs.keys()) if (!chosen.has(peer)) this.#worseSinceMs.delete(peer);
  }
}

/** A live producer counts as closer than it is. Measured round trips vary, and each change of the producer causes a gap. */
function distanceMs({ peer, rttMs = UNMEASURED_MS }: PeerInfo, { isLive }: SelectionState): number {
  return isLive(peer) ? Math.min(0.8 * rttMs, rttMs - 5) : rttMs;
}

function isFailing(peer: PeerId, { nowMs, failedAtMs, isLive }: SelectionState): boolean {
  const atMs = failedAtMs(peer);
  return !isLive(peer) && atMs !== undefined && nowMs - atMs < PENALTY_MS;
}
