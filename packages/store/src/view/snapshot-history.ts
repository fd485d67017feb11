import { equalBytes, type PeerId, type Runtime } from '@mosaik/primitives';
import type { SnapshotHead, ViewPosition, ViewSnapshot } from '../wire/snapshots.ts';
import type { HeldViewSnapshot } from './fetch.ts';
import { isSamePlace } from './snapshot.ts';

/** Number of snapshot hashes to remember for comparisons with other nodes. The newest two snapshots are served, or three after an early one. */
const REMEMBERED = 16;
const SERVED = 2;
/** Maximum number of intervals between two comparisons. A power of two. */
const INTERVALS_MAX = 64;

/** Age up to which a snapshot is recent enough for a new view. Otherwise many new views would replace the snapshots that they download. */
const RECENT_MS = 10_000;
/** A large snapshot stays recent for as long as its download takes at 20 kB/s, up to a limit. An interrupted download can then continue. */
const SLOW_BYTES_PER_MS = 20;
const RECENT_MAX_MS = 600_000;

interface Divergence {
  readonly peer: PeerId;
  readonly other: PeerId;
  readonly positions: readonly ViewPosition[];
}

/** The newest snapshots of a view, and the heads of older ones. */
export class SnapshotHistory {
  readonly #runtime: Pick<Runtime, 'now'>;
  #recentUntilMs = Number.NEGATIVE_INFINITY;
  /** End of the time in which the last snapshot that was replaced early may still be downloaded. */
  #replacedUntilMs = Number.NEGATIVE_INFINITY;
  /** End of the time in which a slow peer may still download a snapshot that it has requested. */
  #requestedUntilMs = Number.NEGATIVE_INFINITY;
  /** Whether the next snapshot is an early one. It must not drop one that a slow peer still downloads. */
  #isNextEarly = false;
  /** The peers that were offered the newest snapshot instead of the current state. */
  readonly #offeredTo = new Set<PeerId>();
  /** Newest first. */
  #heads: readonly SnapshotHead[] = [];
  #served: readonly ViewSnapshot[] = [];
  /** Number of comparison intervals since the newest snapshot or peer. */
  #intervals = 0;
  #peers = 0;

  constructor(runtime: Pick<Runtime, 'now'>) {
    this.#runtime = runtime;
  }

  /**
   * Records a request for the current state. Returns whether it needs a new snapshot. A peer that asks again has met a gap after the
   * recent one, because the retention is short.
   */
  requestFresh(peer: PeerId): boolean {
    const nowMs = this.#runtime.now();
    if (nowMs >= this.#recentUntilMs) return true;
    if (!this.#offeredTo.has(peer) || nowMs < this.#replacedUntilMs) {
      this.#offeredTo.add(peer);
      return false;
    }
    this.#replacedUntilMs = this.#recentUntilMs;
    this.#recentUntilMs = nowMs;
    this.#isNextEarly = true;
    return true;
  }

  /** Returns the pairs of nodes whose snapshots differ at the same positions. */
  *divergences(self: PeerId, held: readonly HeldViewSnapshot[]): Generator<Divergence, void, void> {
    const known = this.#heads.map((head) => ({ peer: self, head }));
    for (const { peer, head } of held) {
      const { hash, positions } = head;
      const other = known.find(
        (one) => isSamePlace(one.head.positions, positions) && !equalBytes(one.head.hash, hash),
      );
      known.push({ peer, head });
      if (other !== undefined) yield { peer, other: other.peer, positions };
    }
  }

  add(snapshot: ViewSnapshot): void {
    if (snapshot === this.#served[0]) return;
    const recentMs = Math.min(downloadMsOf(snapshot), RECENT_MAX_MS);
    this.#recentUntilMs = this.#runtime.now() + recentMs;
    this.#heads = [snapshot.head, ...this.#heads].slice(0, REMEMBERED);
    this.#served = [snapshot, ...this.#served].slice(0, this.#isNextEarly ? SERVED + 1 : SERVED);
    this.#isNextEarly = false;
    this.#offeredTo.clear();
    this.#intervals = 0;
  }

  /**
   * Counts an interval, and returns whether to compare with other nodes. Without a new snapshot, the pause doubles after each comparison: a node
   * that makes the same snapshot later compares it itself. Frees older snapshots that no peer may still download.
   *
   * @param peers Number of nodes with this view. The pauses start again if it grows, such as after a partition.
   */
  countInterval(peers: number): boolean {
    if (peers > this.#peers) this.#intervals = 0;
    if (this.#runtime.now() >= Math.max(this.#recentUntilMs, this.#requestedUntilMs))
      this.#served = this.#served.slice(0, 1);
    this.#peers = peers;
    this.#intervals++;
    return INTERVALS_MAX % this.#intervals === 0 || this.#intervals % INTERVALS_MAX === 0;
  }

  clear(): void {
    this.#served = [];
  }

  /** Returns the snapshot with this hash if it is still served, and otherwise the newest one. */
  served(hash: Uint8Array | undefined): ViewSnapshot | undefined {
    const requested = this.#served.find(({ head }) => hash !== undefined && equalBytes(head.hash, hash));
    if (requested === undefined) return this.#served[0];
    this.#requestedUntilMs = Math.max(this.#requestedUntilMs, this.#runtime.now() + downloadMsOf(requested));
    return requested;
  }
}

function downloadMsOf({ data }: ViewSnapshot): number {
  return RECENT_MS + data.length / SLOW_BYTES_PER_MS;
}
