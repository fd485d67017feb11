import {
  type Backoff,
  type BackoffOptions,
  createBackoff,
  type PeerId,
  type Runtime,
  setNewest,
} from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import type { LogOffer } from '../wire/messages.ts';

/** Time for which a replica is not asked after it has violated the protocol. */
const VIOLATION_REST_MS = 60_000;
/** Maximum number of missing ranges to remember for each replica. */
const HOLES_MAX = 1_024;
/** Maximum number of replicas whose health is stored. The source treats an evicted replica as healthy. */
const KNOWN_MAX = 1_024;

interface MissingRange {
  readonly from: Sequence;
  readonly to: Sequence;
}

interface KnownReplica {
  readonly backoff: Backoff;
  restsUntilMs: number;
  isSlow?: true;
  readonly missingRanges: MissingRange[];
}

/** What a source has learned about the replicas of its log, in addition to what they offer. */
export class ReplicaHealth {
  readonly #runtime: Runtime;
  readonly #backoff: BackoffOptions;
  readonly #known = new Map<PeerId, KnownReplica>();

  constructor(runtime: Runtime, backoff: BackoffOptions) {
    this.#runtime = runtime;
    this.#backoff = backoff;
  }

  isResting(peer: PeerId): boolean {
    return (this.#known.get(peer)?.restsUntilMs ?? 0) > this.#runtime.now();
  }

  isSlow(peer: PeerId): boolean {
    return this.#known.get(peer)?.isSlow === true;
  }

  /** Time in ms until the next replica leaves its backoff. Undefined if none is in backoff. */
  get nextInMs(): number | undefined {
    const now = this.#runtime.now();
    const left = [...this.#known.values()].map(({ restsUntilMs }) => restsUntilMs - now);
    const resting = left.filter((ms) => ms > 0);
    return resting.length === 0 ? undefined : Math.min(...resting);
  }

  /** The first offset at or after `position` that a replica has, as far as is known. */
  beginsAt(peer: PeerId, offer: LogOffer, position: Sequence): Sequence {
    const hole = this.#known
      .get(peer)
      ?.missingRanges.find(({ from, to }) => from <= position && position < to);
    return Math.max(position, offer.first, hole?.to ?? 0);
  }

  lacks(peer: PeerId, from: Sequence, to: Sequence): void {
    const { missingRanges } = this.#of(peer);
    missingRanges.push({ from, to });
    if (missingRanges.length > HOLES_MAX) missingRanges.shift();
  }

  succeeded(peer: PeerId): void {
    this.#known.get(peer)?.backoff.reset();
  }

  failed(peer: PeerId): void {
    const known = this.#of(peer);
    known.restsUntilMs = this.#runtime.now() + known.backoff.next();
  }

  wasSlow(peer: PeerId): void {
    this.#of(peer).isSlow = true;
  }

  misbehaved(peer: PeerId): void {
    this.#of(peer).restsUntilMs = this.#runtime.now() + VIOLATION_REST_MS;
  }

  #of(peer: PeerId): KnownReplica {
    let known = this.#known.get(peer);
    if (known === undefined) {
      known = { backoff: createBackoff(this.#runtime, this.#backoff), restsUntilMs: 0, missingRanges: [] };
      setNewest(this.#known, peer, known, KNOWN_MAX);
    }
    return known;
  }
}
