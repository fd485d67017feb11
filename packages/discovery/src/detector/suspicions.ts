import { compareIds, type PeerId, type Timer } from '@mosaik/primitives';
import { compareVersions, type EntryVersion } from '../entry/peer-entry.ts';
import type { DetectorHost, DetectorOptions, Rumour } from './contract.ts';
import type { EventLoopLag } from './event-loop-lag.ts';
import { FACTOR_MAX, type Health } from './health.ts';
import { CONFIRMATIONS_NEEDED, suspicionTimeMs } from './options.ts';

/** A peer that did not answer this node's own probes. */
interface Suspicion {
  readonly version: EntryVersion;
  readonly startedAtMs: number;
  isLost: boolean;
  /** Whether this node suspected the peer without a rumour. It then informs the other nodes. */
  readonly isFirstHand: boolean;
  /** Whether this node has informed the other nodes. */
  isReported: boolean;
  /** Time in ms that does not count, because this process was stalled. */
  stalledMs: number;
  expiry: Timer | undefined;
}

/** The other nodes that suspect a version of a peer. Invariant: `by` has at most {@link VOICES_MAX} entries. */
interface Confirmations {
  readonly version: EntryVersion;
  /** Time at which the first rumour arrived. The suspected peer has been able to refute since then. */
  readonly sinceMs: number;
  /** The nodes that sent rumours, with the time at which the last one arrived. */
  readonly by: Map<PeerId, number>;
  /** Whether another node has waited for the whole suspicion time and declared the peer dead. */
  isDead: boolean;
}

/** Maximum number of recorded nodes. It is higher than the number that matters, because old rumours no longer count. */
const VOICES_MAX = 4 * CONFIRMATIONS_NEEDED;

/** Dependencies of {@link Suspicions}. */
export interface SuspicionsParts {
  readonly host: DetectorHost;
  readonly options: DetectorOptions;
  readonly watch: EventLoopLag;
  readonly health: Health;
  /** Called when a suspected peer has not refuted in time. It is no longer a suspect then. */
  readonly onExpire: (peer: PeerId, version: EntryVersion, isFirstHand: boolean) => void;
}

/**
 * Keeps the peers that this node suspects, and the rumours of other nodes (SWIM §4.2, Lifeguard §IV-B). A node only suspects peers that did
 * not answer its own probes. Rumours shorten the suspicion time, but never start a suspicion.
 */
export class Suspicions {
  readonly #parts: SuspicionsParts;
  readonly #suspicions = new Map<PeerId, Suspicion>();
  readonly #confirmations = new Map<PeerId, Confirmations>();

  constructor(parts: SuspicionsParts) {
    this.#parts = parts;
  }

  /** The suspected peers, ascending by id. */
  get peers(): readonly PeerId[] {
    return [...this.#suspicions.keys()].sort(compareIds);
  }

  has(peer: PeerId): boolean {
    return this.#suspicions.has(peer);
  }

  /** Whether neither this node nor, as far as it knows, any other node suspects a peer. */
  get isCalm(): boolean {
    return this.#suspicions.size === 0 && this.#confirmations.size === 0;
  }

  /** Whether this node or another one suspects a peer. */
  isInDoubt(peer: PeerId): boolean {
    return this.has(peer) || this.isRumoured(peer);
  }

  /** Returns the version of a peer that this node or another one suspects. */
  doubtedVersionOf(peer: PeerId): EntryVersion | undefined {
    return (this.#suspicions.get(peer) ?? this.#confirmations.get(peer))?.version;
  }

  /** Whether other nodes suspect the held version of a peer. */
  isRumoured(peer: PeerId): boolean {
    return this.#confirmations.has(peer);
  }

  /** Whether another node has waited for the whole suspicion time of a peer. */
  isDeclaredDead(peer: PeerId): boolean {
    return this.#confirmations.get(peer)?.isDead === true;
  }

  /** Suspects a version of a peer, or records that its process has ended. */
  raise(
    peer: PeerId,
    version: EntryVersion,
    { isLost, isFirstHand }: Pick<Suspicion, 'isLost' | 'isFirstHand'>,
  ): void {
    const held = this.#suspicions.get(peer);
    if (held !== undefined && compareVersions(held.version, version) >= 0) {
      held.isLost ||= isLost;
      this.#arm(peer, held);
      return;
    }
    this.clear(peer, version);
    const nowMs = this.#parts.host.runtime.now();
    const startedAtMs = this.#confirmations.get(peer)?.sinceMs ?? nowMs;
    const suspicion = {
      version,
      startedAtMs,
      isLost,
      isFirstHand,
      isReported: false,
      stalledMs: 0,
      expiry: undefined,
    };
    this.#suspicions.set(peer, suspicion);
    this.#arm(peer, suspicion);
  }

  /** Marks the suspicion of a peer as reported. Returns false if it already was, or if it began with the rumour of another node. */
  markReported(peer: PeerId): boolean {
    const suspicion = this.#suspicions.get(peer);
    if (suspicion === undefined || !suspicion.isFirstHand || suspicion.isReported) return false;
    suspicion.isReported = true;
    return true;
  }

  /** Records that another node suspects a version of a peer or has declared it dead. */
  confirm(peer: PeerId, version: EntryVersion, { by, kind }: Pick<Rumour, 'by' | 'kind'>): void {
    const nowMs = this.#parts.host.runtime.now();
    let known = this.#confirmations.get(peer);
    const order = known === undefined ? -1 : compareVersions(known.version, version);
    if (order > 0) return;
    if (known === undefined || order < 0) {
      known = { version, sinceMs: nowMs, by: new Map(), isDead: false };
      this.#confirmations.set(peer, known);
    }
    const { by: voices } = known;
    known.isDead ||= kind === 'dead';
    voices.delete(by);
    voices.set(by, nowMs);
    if (voices.size > VOICES_MAX) voices.delete(voices.keys().next().value as PeerId);
    const suspicion = this.#suspicions.get(peer);
    if (suspicion !== undefined) this.#arm(peer, suspicion);
  }

  /** Ends the suspicion and the rumours about versions older than `version`, or about all versions when it is omitted. */
  clear(peer: PeerId, version?: EntryVersion): void {
    const isVoid = (older: EntryVersion): boolean =>
      version === undefined || compareVersions(older, version) < 0;
    const suspicion = this.#suspicions.get(peer);
    if (suspicion !== undefined && isVoid(suspicion.version)) {
      suspicion.expiry?.cancel();
      this.#suspicions.delete(peer);
    }
    const confirmations = this.#confirmations.get(peer);
    if (confirmations !== undefined && isVoid(confirmations.version)) this.#confirmations.delete(peer);
  }

  /** Extends all suspicions after a stall of this process, because no refutation could be received during it. */
  extend(stalledMs: number): void {
    for (const suspicion of this.#suspicions.values()) suspicion.stalledMs += stalledMs;
  }

  /** Shortens all suspicions after the health of this node has improved. On a long path, the late replies of helpers worsen it briefly. */
  review(): void {
    for (const [peer, suspicion] of this.#suspicions) this.#arm(peer, suspicion);
  }

  #arm(peer: PeerId, suspicion: Suspicion): void {
    suspicion.expiry?.cancel();
    const delayMs = Math.max(0, this.#remainingMs(peer, suspicion));
    suspicion.expiry = this.#parts.watch.after(delayMs, () => this.#onTimer(peer, suspicion));
  }

  /** Ends a suspicion. Messages that have already arrived are read first, because a refutation may be among them. */
  #onTimer(peer: PeerId, suspicion: Suspicion): void {
    if (this.#remainingMs(peer, suspicion) > 0) this.#arm(peer, suspicion);
    else this.#parts.host.runtime.yieldTo(() => this.#expire(peer, suspicion));
  }

  #expire(peer: PeerId, suspicion: Suspicion): void {
    const { host, watch, onExpire } = this.#parts;
    if (host.scope.isClosing || this.#suspicions.get(peer) !== suspicion) return;
    watch.look();
    if (this.#remainingMs(peer, suspicion) > 0) {
      this.#arm(peer, suspicion);
      return;
    }
    this.clear(peer);
    onExpire(peer, suspicion.version, suspicion.isFirstHand);
  }

  #remainingMs(peer: PeerId, suspicion: Suspicion): number {
    const { host, options, health } = this.#parts;
    const { isLost, version } = suspicion;
    // A node in poor health waits longer, unless another node has come to the same result.
    const factor = this.isDeclaredDead(peer) ? 1 : health.factor;
    const state = { isLost, confirmations: this.#confirmationsOf(peer, version), factor };
    const untilMs = suspicion.startedAtMs + suspicion.stalledMs + suspicionTimeMs(options, state);
    return untilMs - host.runtime.now();
  }

  /** Returns the number of nodes that suspect the version. A rumour counts for as long as a suspicion can last. */
  #confirmationsOf(peer: PeerId, version: EntryVersion): number {
    const known = this.#confirmations.get(peer);
    if (known === undefined || compareVersions(known.version, version) !== 0) return 0;
    const { host, options } = this.#parts;
    const sinceMs = host.runtime.now() - FACTOR_MAX * options.suspicionMs;
    let count = 0;
    for (const receivedAtMs of known.by.values()) if (receivedAtMs >= sinceMs) count++;
    return count;
  }
}
