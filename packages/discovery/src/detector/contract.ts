import type { PeerId, Runtime, Scope } from '@mosaik/primitives';
import type { EntryVersion } from '../entry/peer-entry.ts';

/** The interface through which the failure detector uses the rest of discovery. */
export interface DetectorHost {
  readonly runtime: Runtime;
  readonly scope: Scope;
  readonly self: PeerId;
  /** The connected peers of the catalog, ascending by id. */
  neighbours(): readonly PeerId[];
  /** The neighbours of which the detector probes some regularly, ascending by id. */
  watchable(): readonly PeerId[];
  /** All peers in the catalog, ascending by id. They serve as helpers when there are too few neighbours. */
  members(): readonly PeerId[];
  /** Version of the entry that this node holds of a peer, or of itself; undefined when the peer is not in the catalog. */
  versionOf(peer: PeerId): EntryVersion | undefined;
  /** The shortest round trip of the connection to a peer, in ms. Undefined if there is none, or it was not measured. */
  shortestRttMs?(peer: PeerId): number | undefined;
  /**
   * Probes a peer once, over the existing connection or a new one. Resolves when it has answered.
   *
   * Rejects when the probe fails or `signal` is aborted. The error decides how long a suspicion lasts: a refused connection proves that the
   * process has ended, but a timeout, a closed link or scope, or a missing address does not.
   */
  ping(peer: PeerId, signal: AbortSignal): Promise<void>;
  /**
   * Asks `helper` to probe `target`. Resolves with whether the target answered the helper. Rejects when the helper did not reply.
   *
   * The helper gives up after `nackAfterMs` and then replies with false. So a missing reply indicates a problem of this node or the helper,
   * not of the target (Lifeguard §IV-A).
   */
  pingThrough(helper: PeerId, target: PeerId, signal: AbortSignal): Promise<boolean>;
  /** Sends a rumour to all nodes. */
  spread(rumour: Rumour): void;
  /** Removes a peer from the catalog that has not answered, unless a newer entry of it is held. */
  declareDead(peer: PeerId, version: EntryVersion): void;
  /** Announces this node with a newer version, because another node suspects it or has declared it dead. */
  refute(): void;
  /** Closes a connection that was made only to probe a peer, unless it is needed. */
  spare(peer: PeerId): void;
  /** Reports new evidence about a peer. */
  report(peer: PeerId, liveness: Liveness): void;
  /** Called at least once in each probe interval and every 4 s, while the process is awake. Other periodic work then needs no timer. */
  beforeSleep?(): void;
}

/**
 * What the failure detector has found out about a peer:
 *
 * - `suspected`: it has not answered a probe of this node or of another one. This node itself is suspected if no helper has replied
 *   either, because it may be cut off. The suspicion is reported again when the catalog drops the peer.
 * - `alive`: it has answered a probe or announced a newer entry. This is also reported if the peer was not suspected.
 */
export type Liveness = 'suspected' | 'alive';

/**
 * A claim that a peer does not answer. Rumours are not signed, so a node that receives one probes the peer itself and removes nothing
 * because of the rumour alone.
 */
export interface Rumour {
  readonly kind: 'suspect' | 'dead';
  /** The peer that did not answer, according to the sender. */
  readonly peer: PeerId;
  /** Version of the peer's entry that the sender holds. */
  readonly version: EntryVersion;
  /** The node that started the rumour. */
  readonly by: PeerId;
}

/**
 * Result of receiving a rumour:
 *
 * - `noted`: this node takes the rumour into account.
 * - `stale`: this node holds a newer entry of the peer, or none.
 * - `doubted`: the peer has just answered this node. The rumour is still passed on, so that the peer receives it and refutes it.
 */
export type RumourOutcome = 'noted' | 'stale' | 'doubted';

/** Timing of the failure detector, in ms. The defaults suit a local network. docs/internals/discovery.md has the formulas. */
export interface DetectorOptions {
  /** Time within which each watched peer is probed once. A peer that has probed this node in the meantime is skipped. Default 2000. */
  readonly probeIntervalMs: number;
  /** Time after which an unanswered direct probe is followed by indirect ones. Default 500. */
  readonly probeTimeoutMs: number;
  /** Number of other nodes that are asked to probe a peer that does not answer. Default 3. */
  readonly indirectProbes: number;
  /** Time that a suspected peer has to refute the suspicion. Up to 4 times as long while this node's own health is poor. Default 2000. */
  readonly suspicionMs: number;
  /** The same time when at least two other nodes suspect the peer too. It must not exceed `suspicionMs`. Default 2000. */
  readonly confirmedSuspicionMs: number;
  /** The same time when the peer's process has ended, that is, its connection was lost and a new one refused. Default 1000. */
  readonly lostSuspicionMs: number;
}

/** The failure detector: SWIM with the extensions of Lifeguard. */
export interface Detector {
  /** Starts probing. */
  start(): void;
  /** Handles a rumour that arrived for the first time. */
  receive(rumour: Rumour): RumourOutcome;
  /** Returns the number of neighbours that this node probes in each interval, or 0 if `peer` is none of them. */
  watchedWith(peer: PeerId): number;
  /**
   * A neighbour has probed this node. This proves that the neighbour runs, so its next probe can be skipped. `watched` is what
   * {@link Detector.watchedWith} returns there: if it is above 0, this node watches the neighbour in return. Returns the same for this node.
   */
  onPing(peer: PeerId, watched: number): number;
  /** A neighbour has answered. `own` and `watched` are the numbers of watched neighbours in the question and in the answer. */
  onAnswer(peer: PeerId, own: number, watched: number): void;
  /** Counts a dial on behalf of another node. Returns false if this node must not make it. */
  takeDial(): boolean;
  /** The connection to a peer ended without an announcement. */
  onConnectionLost(peer: PeerId): void;
  /** A dial to a member failed. */
  onUnreachable(peer: PeerId): void;
  /** The connection to a peer is being closed because it is not needed. Failed probes over it are ignored. */
  onReleased(peer: PeerId): void;
  /** A newer entry of a peer has arrived. This ends suspicions about older ones. */
  onEntry(peer: PeerId, version: EntryVersion): void;
  /** The peer is no longer in the catalog, for whatever reason. */
  onGone(peer: PeerId): void;
  /** Whether several suspicions were false, or this process has stalled several times. A timeout then shows little about a peer. */
  readonly isOverloaded: boolean;
  /** Peers that this node suspects, ascending by id. */
  readonly suspects: readonly PeerId[];
  /** Lifeguard's local health score: 0 when this node is healthy, up to 8 when missing answers are probably its own fault. */
  readonly health: number;
}
