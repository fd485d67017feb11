import type { Catalog, PeerInfo } from '@mosaik/discovery';
import { type PeerId, sample } from '@mosaik/primitives';
import { type MemberOptions, neverVotes } from './options.ts';

/** Number of members up to which all of them connect to each other. */
const FULL_MESH_MAX = 8;
/** Number of observers that an observer of a larger group dials. They may be nearer than the voters, and know the group if these have failed. */
const NEIGHBOURS = 3;

/** Limits the bonds between observers, which would otherwise grow with the square of their number. See decision 55. */
export class ObserverMesh {
  readonly #options: MemberOptions;
  readonly #admits: (info: PeerInfo) => boolean;
  #catalog: Catalog | undefined;
  /** The observers that this one dials. Undefined if it dials all. */
  #neighbours: readonly PeerId[] | undefined;

  constructor(options: MemberOptions, admits: (info: PeerInfo) => boolean) {
    this.#admits = admits;
    this.#options = options;
  }

  /** Whether this member and a peer are observers that need no bond. */
  needsNoBondWith(info: PeerInfo): boolean {
    const { id, discovery } = this.#options;
    if (!neverVotes(this.#options) || !info.observes(id)) return false;
    if (this.#catalog !== discovery.catalog || this.#isOutdatedFor(info)) {
      this.#catalog = discovery.catalog;
      const others = this.#catalog.offering(id);
      this.#neighbours = others.length < FULL_MESH_MAX ? undefined : this.#choose(others);
    }
    return this.#neighbours?.includes(info.peer) === false;
  }

  /** Whether a neighbour is now refused, or an accepted peer could take a free place. Verdicts can change without the catalog. */
  #isOutdatedFor(info: PeerInfo): boolean {
    if (this.#neighbours === undefined) return false;
    if (this.#neighbours.includes(info.peer)) return !this.#admits(info);
    return this.#neighbours.length < NEIGHBOURS && this.#admits(info);
  }

  /** Replaces departed and refused neighbours with the nearest observers that have the group. Those with a known round trip usually need no new connection. */
  #choose(others: readonly PeerInfo[]): readonly PeerId[] {
    const { id, scope } = this.#options;
    const observers = others.filter((info) => info.observes(id));
    const kept = observers.filter((info) => this.#neighbours?.includes(info.peer) && this.#admits(info));
    const admitted = kept.length < NEIGHBOURS ? observers.filter(this.#admits) : [];
    const nearest = sample(scope.runtime, admitted, admitted.length).toSorted(
      (a, b) =>
        Number(b.holds(id)) - Number(a.holds(id)) ||
        (a.rttMs ?? Number.MAX_VALUE) - (b.rttMs ?? Number.MAX_VALUE),
    );
    return [...new Set([...kept, ...nearest])].slice(0, NEIGHBOURS).map(({ peer }) => peer);
  }
}
