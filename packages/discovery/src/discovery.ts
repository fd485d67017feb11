import type { EventStream, PeerId, UniqueId, WaitOptions, Watch } from '@mosaik/primitives';
import type { Address } from '@mosaik/transport';
import type { Catalog } from './catalog/catalog.ts';
import type { PeerClock } from './catalog/clocks.ts';
import type { PeerInfo } from './catalog/peer-info.ts';
import type { Claim, ClaimOptions } from './claims/claims.ts';
import type { Liveness } from './detector/contract.ts';
import type { Offer } from './entry/own-entry.ts';
import type { PeerEntry, Ticket } from './entry/peer-entry.ts';
import type { DiscoveryEvent } from './events.ts';
import type { SyncResult } from './sync/session.ts';
import type { TicketCheck } from './tickets/check.ts';
import type { GetTicket, KeepTicketOptions } from './tickets/kept-ticket.ts';
import type { TicketRules } from './tickets/rules.ts';

/** Current state of discovery on this node. */
export interface DiscoveryStats {
  /** Number of known peers. */
  readonly known: number;
  /** Number of connected peers. */
  readonly connected: number;
  /** Peers that this node suspects to have failed, in ascending order of their ids. */
  readonly suspects: readonly PeerId[];
  /** Whether this node may be the first of its network: no bootstrap address leads to another node, and it may arbitrate. */
  readonly mayBeFirst: boolean;
  /** Bootstrap addresses whose last dial failed, with the reason. */
  readonly bootstrapProblems: ReadonlyMap<Address, string>;
  /** Finders whose last search found no node or failed, with the reason. */
  readonly finderProblems: ReadonlyMap<string, string>;
  /** Local health score from 0 (healthy) to 8. A higher score means that missing answers are more likely to be this node's own fault. */
  readonly health: number;
  /**
   * How far this node's wall clock is ahead of the median of all connected nodes (including this one), in ms; negative when it is behind.
   * 0 while the difference is within `maxTimeDriftMs`, or while no majority of the clocks agrees.
   */
  readonly clockAheadMs: number;
  /** Connected peers whose wall clocks differ from this node's clock by more than `maxTimeDriftMs`. */
  readonly wrongClocks: readonly PeerClock[];
  /** Why tickets of {@link Discovery.keepTicket} cannot be renewed. */
  readonly ticketProblems: readonly string[];
  /** Set while another process uses this node's key, and for one minute after the last sign of it. */
  readonly identityConflict: IdentityConflict | undefined;
}

/** Two processes use the same key. Messages for this node reach only one of them, and not always the same one. */
export interface IdentityConflict {
  /** Monotonic time at which the conflict was first detected, in ms. */
  readonly sinceMs: number;
}

/** New evidence about whether a peer runs. */
export interface LivenessReport {
  readonly peer: PeerId;
  readonly liveness: Liveness;
}

/** Peer discovery: a catalog of the network's peers that keeps itself up to date. */
export interface Discovery extends AsyncDisposable {
  /** The current entry of this node. */
  readonly me: PeerEntry;
  /** The current entry of this node, signed. Pass it to another node's {@link Discovery.feed} to introduce this node by other means. */
  readonly signedMe: Uint8Array;
  /**
   * Resolves when {@link Discovery.me} and {@link Discovery.signedMe} contain all changes that were made so far, such as a new ticket. Undefined if they
   * do already. It also resolves when the node closes.
   */
  readonly pendingAnnouncement: Promise<void> | undefined;
  /**
   * Resolves when a node that has just started has received the catalog of another node. It also resolves when all bootstrap addresses have
   * failed, 10 s after the start, and when the node closes. Undefined afterwards, and without bootstrap addresses.
   */
  readonly pendingCatalog: Promise<void> | undefined;
  /** An immutable snapshot of the peers known now. Taking it costs O(1). */
  readonly catalog: Catalog;
  /** Current state: numbers of peers, suspects, clock differences and problems. */
  readonly stats: DiscoveryStats;
  /**
   * Wall clock in ms since the Unix epoch, for dates of expiry. It is this node's clock, corrected when it differs by more than
   * `maxTimeDriftMs` from the median of the connected peers.
   */
  wallNow(): number;
  /** Watches this node's own entry. It changes when the content of the entry has changed and the new entry is signed. */
  watchMe(): Watch<PeerEntry>;
  /** Watches the catalog: returns the newest snapshot after each change. */
  watch(): Watch<Catalog>;
  /**
   * Calls `listener` after a change of the entry or round trip of a peer, including its arrival and departure. Unlike {@link Discovery.watch}, it
   * ignores most other peers, and includes this node. A listener that is added twice for an id is called once. Returns a function that ends the calls.
   * If a peer often changes only its other offers or its round trip, the calls are combined, with a delay of up to 0.25 ms for each listener.
   *
   * @param id the id of the peer, or of a stream, group, store or function that the peer offers before or after the change.
   */
  watchPeers(id: UniqueId, listener: () => void): () => void;
  /** Reports peers that are discovered, updated or departed. A subscriber that is too slow gets the number of events it missed. */
  events(): EventStream<DiscoveryEvent>;
  /**
   * Calls a listener with the findings of the failure detector, until the returned function is called. A suspicion arrives about two seconds
   * before the catalog drops the peer, but may be wrong.
   */
  onLiveness(listener: (report: LivenessReport) => void): () => void;
  /**
   * Connects to an address, or to a peer of the catalog, and compares catalogs with it. Resolves with the id of the peer.
   *
   * @throws {PeerUnreachableError} when no peer answers.
   */
  dial(target: Address | PeerId, options?: WaitOptions): Promise<PeerId>;
  /** Compares catalogs with a peer now, and connects to it if necessary. */
  syncWith(peer: PeerId, options?: WaitOptions): Promise<SyncResult>;
  /** Adds tags to this node's entry. */
  addTags(...tags: string[]): void;
  /** Removes tags from this node's entry. */
  removeTags(...tags: string[]): void;
  /** Adds a ticket to this node's entry, and removes those that have expired. */
  addTicket(ticket: Ticket): void;
  /**
   * Replaces tickets of this node in a single announcement, so that no peer sees the entry without one. By default, all of the same class are
   * replaced.
   */
  replaceTicket(ticket: Ticket, isReplaced?: (former: Ticket) => boolean): void;
  /**
   * Gets a ticket for this node now, and a new one after two thirds of each ticket's life. If `get` fails, it is called again after a while. The
   * former ticket stays until its end, and `stats.ticketProblems` contains the error. Disposing the result removes the ticket.
   *
   * @throws {InvalidArgumentError} when an option is out of range.
   */
  keepTicket(get: GetTicket, options?: KeepTicketOptions): Disposable;
  /** Removes all tickets for which `isRemoved` returns true. */
  removeTickets(isRemoved: (ticket: Ticket) => boolean): void;
  /**
   * Checks the tickets of peers by rules. `onChange` is called when a peer may have gained or lost access without a new catalog entry: when a
   * ticket begins or ends, after `recheck`, and when an asynchronous check has ended.
   */
  checkTickets(rules: readonly TicketRules[], onChange: () => void): TicketCheck;
  /**
   * Applies a revocation that an authority of the network has signed, and spreads it. All nodes disconnect the revoked peer within seconds.
   *
   * @returns the number of members that have confirmed the revocation, at most 8. Revoked nodes do not count.
   * @throws {InvalidArgumentError} when no authority of the network has signed it.
   */
  revoke(revocation: Uint8Array): Promise<number>;
  /** Lists a stream, group, store or function in this node's entry until disposed. If it was listed several times, the last disposal removes it. */
  advertise(offer: Offer): Disposable;
  /**
   * Claims something that must exist only once in the network, such as the founding of a group. One node, the arbiter, grants the right to
   * create it to one claimant. The others receive the id of the peer that has it.
   */
  claim(options: ClaimOptions): Claim;
  /** Protects the connection to a peer until disposed. Discovery does not close it to reduce its number of connections. */
  pin(peer: PeerId): Disposable;
  /**
   * Adds a signed entry that was received by other means. The same checks and limits apply as for entries from a neighbour.
   *
   * @param from the peer that sent the entry and whose quota it uses. Default: this node.
   * @throws {EntryRefusedError} with the reason, when the entry is refused.
   */
  feed(signed: Uint8Array, from?: PeerId): Promise<PeerInfo>;
  /** Announces that this node leaves the network, and stops discovery. The transport stays open. */
  close(): Promise<void>;
}
