import type { PeerId } from '@mosaik/primitives';
import type { MemberId } from '@mosaik/raft';
import type { Bond } from '../../bonds/bond.ts';
import type { Peers } from '../peers.ts';

/** Ratio of the election timeout to the round trip. Messages must arrive in a fraction of an election timeout (Raft §5.6). */
export const ELECTION_ROUND_TRIPS = 10;

/** A stall or a bulk transfer inflates the current round trips until the next measurement, which is rare between followers. */
export type RoundTripKind = 'current' | 'shortest';

/** Measures the time in which a majority of the voters responds. */
export class RoundTrips {
  readonly #peers: Peers;
  readonly #rttMs: (peer: PeerId) => number | undefined;
  readonly #shortestMs = new WeakMap<Bond, number>();

  constructor(peers: Peers, rttMs: (peer: PeerId) => number | undefined) {
    this.#peers = peers;
    this.#rttMs = rttMs;
  }

  /** Returns the round trip to a majority, from the current measurements or from the shortest ones of all calls so far. */
  majorityMs(voters: readonly MemberId[], kind: RoundTripKind): number {
    const all = voters.flatMap((id) => this.#peers.of(id) ?? []).map(({ bond }) => this.#measure(bond, kind));
    return all.sort((a, b) => a - b)[Math.ceil(all.length / 2) - 1] ?? 0;
  }

  #measure(bond: Bond, kind: RoundTripKind): number {
    const currentMs = this.#rttMs(bond.peer);
    if (currentMs === undefined) return 0;
    const shortestMs = Math.min(currentMs, this.#shortestMs.get(bond) ?? currentMs);
    this.#shortestMs.set(bond, shortestMs);
    return kind === 'current' ? currentMs : shortestMs;
  }
}
