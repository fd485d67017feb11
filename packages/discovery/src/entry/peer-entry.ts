import {
  equalBytes,
  type FunctionId,
  type GroupId,
  type NetworkId,
  type PeerId,
  type StoreId,
  type StreamId,
  type Tag,
  type UniqueId,
} from '@mosaik/primitives';
import type { Address, MembershipPass } from '@mosaik/transport';
import type { IdPrefixes } from './id-prefixes.ts';

/**
 * Version of a peer's entry. Versions are compared by `start`, then by `update`; the greater one is newer.
 *
 * Both are logical times in ms. They start with the peer's wall clock when its process starts, continue with its monotonic clock, and are
 * raised above the entries of earlier processes with the same key. They cannot be compared with the time of other nodes.
 */
export interface EntryVersion {
  /** Time at which the process started. */
  readonly start: number;
  /** Time at which the process made the entry. */
  readonly update: number;
}

/** An application-level credential in a peer's entry. Discovery does not interpret it: the node that requires it checks it. */
export interface Ticket {
  /** Kind of ticket, by which a validator finds the tickets it can check. */
  readonly class: UniqueId;
  /** The credential itself, at most 16 KiB. Do not change the bytes, because a node does not copy them. They may be a part of a larger buffer. */
  readonly data: Uint8Array;
  /** Wall clock time in ms since the Unix epoch at which the ticket expires, as an integer. A ticket without it never expires. */
  readonly expiresAtMs?: number | undefined;
}

/** The description that a peer publishes of itself. It is sent as a `SignedEntry`. */
export interface PeerEntry {
  /** Version of the entry format. */
  readonly format: number;
  readonly network: NetworkId;
  readonly peer: PeerId;
  /** Orders the entries of this peer. */
  readonly version: EntryVersion;
  /** Random number that identifies the process that made the entry. */
  readonly process: number;
  /**
   * Another process that has signed an entry with the key of this peer. An entry that names a running process proves to it that another one uses its
   * key, because it was signed after that process had started.
   */
  readonly rival?: number | undefined;
  /** Addresses at which the peer can be reached. */
  readonly addresses: readonly Address[];
  /** Strings that the peer claims about itself, such as its role, as ids. */
  readonly tags: readonly Tag[];
  /** Streams that the peer produces. A peer with many offers lists only some of them here, see `others`. */
  readonly streams: readonly StreamId[];
  /** Groups that the peer is a member of. A peer with many offers lists only some of them here, see `others`. */
  readonly groups: readonly GroupId[];
  /** Stores that the peer serves. A peer with many offers lists only some of them here, see `others`. */
  readonly stores: readonly StoreId[];
  /** Functions that the peer handles. A peer with many offers lists only some of them here, see `others`. */
  readonly functions: readonly FunctionId[];
  /**
   * A peer lists at most 128 streams, groups, stores and functions with their full ids. This field has prefixes of the ids of all further
   * ones, except for groups that are in `heldInMemory` or `heldOnDisk`.
   */
  readonly others: IdPrefixes;
  /** Prefixes of those `groups` in which the peer never votes. */
  readonly observed: IdPrefixes;
  /** Credentials that the peer shows to other nodes. */
  readonly tickets: readonly Ticket[];
  /** Prefixes of the ids of what must exist only once in the network and this peer has in memory, such as the state of a group; see `Claim`. */
  readonly heldInMemory: IdPrefixes;
  /** Like `heldInMemory`, for what the peer has on disk. */
  readonly heldOnDisk: IdPrefixes;
  /** Whether the peer may become the arbiter of claims, as it was started without bootstrap addresses that lead to other nodes. */
  readonly isOrigin: boolean;
  /** Membership pass of the peer. An entry in the catalog only has a pass that an authority of the network has signed. */
  readonly pass?: MembershipPass | undefined;
  /** Human-readable names of ids in this entry. They are not verified; hash a name to check that it belongs to an id. */
  readonly names: Readonly<Record<string, string>>;
  /** Whether the peer has left the network. This is then its last entry. */
  readonly isDeparted: boolean;
}

/** An entry with its signature. The signed bytes are kept unchanged, so fields that this version does not know survive. */
export interface SignedEntry {
  readonly entry: PeerEntry;
  /** CBOR `[entry, signature]`, the form in which entries are sent. */
  readonly bytes: Uint8Array;
}

/** Compares two versions: negative when `a` is older than `b`, 0 when they are equal, positive when `a` is newer. */
export function compareVersions(a: EntryVersion, b: EntryVersion): number {
  return a.start - b.start || a.update - b.update;
}

/** Whether two entries of a peer have the same content apart from their version. The newer one then only shows that the same process still runs. */
export function haveSameContent(a: PeerEntry, b: PeerEntry): boolean {
  return (
    differAtMostInOffers(a, b) &&
    sameItems(a.streams, b.streams) &&
    sameItems(a.groups, b.groups) &&
    sameItems(a.stores, b.stores) &&
    sameItems(a.functions, b.functions) &&
    equalBytes(a.others, b.others) &&
    equalBytes(a.observed, b.observed) &&
    equalBytes(a.heldInMemory, b.heldInMemory) &&
    equalBytes(a.heldOnDisk, b.heldOnDisk) &&
    sameItems(Object.entries(a.names).map(String).sort(), Object.entries(b.names).map(String).sort())
  );
}

/** Whether two entries of a peer have the same content, apart from what it offers and holds, and the names of that. */
export function differAtMostInOffers(a: PeerEntry, b: PeerEntry): boolean {
  return (
    a.process === b.process &&
    a.isDeparted === b.isDeparted &&
    a.isOrigin === b.isOrigin &&
    a.pass?.serial === b.pass?.serial &&
    sameItems(a.addresses, b.addresses) &&
    sameItems(a.tags, b.tags) &&
    a.tickets.length === b.tickets.length &&
    a.tickets.every((ticket, index) => isSameTicket(ticket, b.tickets[index] as Ticket))
  );
}

function isSameTicket(a: Ticket, b: Ticket): boolean {
  return a.class === b.class && a.expiresAtMs === b.expiresAtMs && equalBytes(a.data, b.data);
}

function sameItems(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((item, index) => item === b[index]);
}
