import type { PeerInfo } from '@mosaik/discovery';
import type { GroupId, PeerId } from '@mosaik/primitives';
import type { Direction, LinkStats } from '@mosaik/transport';
import type { BulkQueue } from './bulk-queue.ts';
import type { Writers } from './writer-keys.ts';

/** An authenticated connection to another member of a group. Both sides have proven that they have the group's key. */
export interface Bond {
  readonly peer: PeerId;
  readonly group: GroupId;
  /** Whether the other member may write. It can change while the bond exists; `onStatus` is then called. */
  readonly isWriter: boolean;
  /** Whether the other member has proven that it has the write key. Also true if the group has none. */
  readonly isSigned: boolean;
  /** Which side dialled, as seen from this node. */
  readonly direction: Direction;
  /** Time at which the bond was established, as {@link Runtime.now}. */
  readonly bondedAtMs: number;
  /** The status that the other member sent last. */
  readonly status: Uint8Array;
  readonly isAlive: boolean;
  /** Monotonic time since which discovery suspects that the peer has failed, in ms. Undefined if it does not, or a message has arrived since. */
  readonly suspectedAtMs: number | undefined;
  /**
   * Sends a frame whose first bytes are the group's message head. It overtakes bulk messages.
   *
   * @returns false when the frame was not accepted, because the bond has ended or the peer reads too slowly.
   */
  send(frame: Uint8Array): boolean;
  /**
   * Like {@link Bond.send}, but with low priority, for large messages. Bulk messages keep their order among themselves, but not relative to
   * `send`.
   */
  sendBulk(frame: Uint8Array): boolean;
  /** The queue of bulk messages, which all groups share. Undefined before the connection has a bulk link. */
  readonly bulkQueue: Pick<BulkQueue, 'isCongested' | 'defer'> | undefined;
  /** Traffic of the bulk link. Received messages only count once all earlier frames are complete. */
  readonly bulkStats: LinkStats | undefined;
  /** Ends the bond. The other side receives the code and may try again. */
  end(code: number, reason: string): void;
}

/** How and why a bond ended. */
export interface BondEnd {
  /**
   * `left`: the other member left the group. `refused`: one side refused the bond, with a code. `lost`: the link broke. `closed`: this node
   * left the group or closed the connection.
   */
  readonly kind: 'left' | 'refused' | 'lost' | 'closed';
  readonly code: number;
  readonly reason: string;
}

/**
 * Whether a peer may be a member of a group, and if not, why. A `reader` lacks the tickets to write. `unknown` if the peer's catalog entry
 * has never been seen.
 */
export type BondAdmission = 'unknown' | 'reader' | 'writer' | { readonly refusal: string };

/** Why two members have no bond. */
export interface BondRefusal {
  readonly by: 'self' | 'peer';
  readonly code: number;
  readonly reason: string;
}

/** A group of this node, as its bonds use it. */
export interface BondedGroup {
  readonly id: GroupId;
  readonly proofKey: Uint8Array;
  /** Which members may write. Undefined if every member may. */
  readonly writers?: Writers | undefined;
  /** Returns the current status of this member, which is sent to the other members. At most 4 KiB. */
  status(): Uint8Array;
  /** Returns why a peer may not be a member, or undefined if it may. Called again whenever the peer's catalog entry changes. */
  refusalOf(peer: PeerInfo): string | undefined;
  /** Whether `refusalOf` or `writers` check catalog entries. If so, a peer that is not in the catalog yet has to wait. */
  readonly isSelective: boolean;
  /** Whether a peer runs a voter of this group. `maxPeers` does not apply to it. */
  hasVoterOn?(peer: PeerId): boolean;
  /** Whether this member needs no bond with a peer. It still accepts one. */
  needsNoBondWith?(peer: PeerInfo): boolean;
  onBonded(bond: Bond): void;
  onEnded(bond: Bond, end: BondEnd): void;
  /** Called when discovery suspects that the peer has failed, or that this node is cut off. */
  onSuspected(bond: Bond): void;
  /** Called when the other member has sent a new status. */
  onStatus(bond: Bond): void;
  /** Called for each message. `payload` is a view of the received frame, which is not reused. */
  onMessage(bond: Bond, payload: Uint8Array): void;
  /** Called when another callback of this group threw. Such a bug must not end the bonds of other groups. */
  onFault(error: Error): void;
  /** Called when either side refused or ended a bond with a peer. */
  onRefused(peer: PeerId, refusal: BondRefusal): void;
}

/** The bonds of one group of this node. */
export interface GroupBonds {
  readonly group: GroupId;
  /** Number that identifies the group in frames that this node sends. See `writeMessageHead`. */
  readonly channel: number;
  readonly bonds: ReadonlyMap<PeerId, Bond>;
  /** Sends the new status to the other members. */
  statusChanged(): void;
  /**
   * Finds out whether a peer that has left the group, or is about to, has joined it again. Waits for the end of the present session, and then
   * sends a new proof. Resolves when there is a bond, the peer has refused it, or there is no connection. Does not dial, and has no time limit.
   */
  joinAgain(peer: PeerId): Promise<void>;
  /** Notifies the other members that this one leaves, and ends all bonds. */
  leave(reason: string): void;
}
