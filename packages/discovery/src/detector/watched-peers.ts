import { type PeerId, type Runtime, sample } from '@mosaik/primitives';

/** Minimum number of neighbours that watch each other with a node, if it has as many. */
const WATCHED_MIN = 3;
/** Number of watched neighbours above which a node is replaced by those that watch it. */
const CROWDED = 2 * WATCHED_MIN;

/**
 * The neighbours that this node probes in each interval. Their number does not depend on the size of the network. Watching is mutual: a
 * node watches the neighbours that watch it, and chooses more only if these are fewer than {@link WATCHED_MIN}.
 */
export class WatchedPeers {
  readonly #runtime: Runtime;
  readonly #peers = new Set<PeerId>();
  /** Whether to watch a further neighbour, so that a crowded one can be dropped. */
  #needsReplacement = false;
  /** The last result of `among`, until the watched peers change. It is needed for each probe, and a relay may watch hundreds of peers. */
  #last: { readonly neighbours: readonly PeerId[]; readonly watched: readonly PeerId[] } | undefined;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Returns the number of watched neighbours, or 0 if `peer` is none of them. */
  countWith(peer: PeerId): number {
    return this.#peers.has(peer) ? this.#peers.size : 0;
  }

  /** Adds a neighbour that watches this node. */
  add(peer: PeerId): void {
    if (!this.#peers.has(peer)) this.#last = undefined;
    this.#peers.add(peer);
  }

  /**
   * Stops watching a neighbour if both sides watch more neighbours than necessary. Both decide by the same two numbers, which a probe and its
   * answer contain. Nodes that start together would otherwise watch twice as many as necessary, because each of them chooses some.
   *
   * A node that all others are connected to, such as the only producer of a stream, would still be watched by a share of them. They replace it if they can.
   */
  agree(peer: PeerId, own: number, theirs: number): void {
    if (own > WATCHED_MIN && theirs > WATCHED_MIN) this.#peers.delete(peer);
    else if (own > 0 && theirs > CROWDED) this.#needsReplacement = true;
    if (theirs > WATCHED_MIN) this.#last = undefined;
  }

  /** Returns the watched ones of the current neighbours. Replaces those that are no longer connected. */
  among(neighbours: readonly PeerId[]): readonly PeerId[] {
    if (this.#last?.neighbours === neighbours) return this.#last.watched;
    const present = new Set(neighbours);
    for (const peer of this.#peers) if (!present.has(peer)) this.#peers.delete(peer);
    const missing = WATCHED_MIN + Number(this.#needsReplacement) - this.#peers.size;
    this.#needsReplacement = false;
    const others = missing > 0 ? neighbours.filter((peer) => !this.#peers.has(peer)) : [];
    for (const peer of sample(this.#runtime, others, missing)) this.#peers.add(peer);
    this.#last = { neighbours, watched: neighbours.filter((peer) => this.#peers.has(peer)) };
    return this.#last.watched;
  }
}
