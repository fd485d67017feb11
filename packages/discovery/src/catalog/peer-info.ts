import {
  type FunctionId,
  type GroupId,
  isUniqueId,
  type PeerId,
  type StoreId,
  type StreamId,
  setNewest,
  type Tag,
  tag,
  type UniqueId,
} from '@mosaik/primitives';
import { ENTRY_LIMITS } from '../entry/entry-codec.ts';
import { hasPrefix } from '../entry/id-prefixes.ts';
import type { PeerEntry, Ticket } from '../entry/peer-entry.ts';

/** A peer of the catalog: its published entry together with the measured round trip. Immutable. */
export interface PeerInfo extends PeerEntry {
  /** Smoothed round trip in ms; undefined before the first measurement. */
  readonly rttMs: number | undefined;
  /** Whether the peer has a tag, given as a string or as its id. */
  hasTag(tag: Tag | string): boolean;
  /**
   * Whether an authority of the network has given the peer a role. Unlike a tag, a role cannot be claimed by the peer itself. Always false
   * in a network without an authority.
   */
  hasRole(role: string): boolean;
  /** Whether the peer states that it produces a stream. */
  produces(stream: StreamId): boolean;
  /** Whether the peer states that it offers a stream, a group, a store or a function. */
  offers(id: StreamId | GroupId | StoreId | FunctionId): boolean;
  /** Whether the peer states that it never votes in a group. */
  observes(group: GroupId): boolean;
  /** Whether the ids of all streams, groups, stores and functions of the peer are listed in full. */
  readonly listsAllOffers: boolean;
  /** Whether the peer states that it has something that must exist only once in the network, such as the state of a group. */
  holds(key: UniqueId): boolean;
  /** Like `holds`, if the peer has it on disk. */
  holdsOnDisk(key: UniqueId): boolean;
  /** Returns the peer's tickets of a class that have not expired at `wallNowMs`. */
  ticketsOf(ticketClass: UniqueId, wallNowMs: number): readonly Ticket[];
  /** Whether the round trip is below a limit. True before the first measurement, so that new peers are not excluded. */
  rttBelow(maxMs: number): boolean;
  /** Returns the human-readable name of an id in this entry, or the first characters of the id when the peer gave no name. */
  nameOf(id: UniqueId): string;
}

/** Combines an entry with the current round trip. */
export function peerInfo(entry: PeerEntry, rttMs: number | undefined): PeerInfo {
  return new EntryInfo(entry, rttMs);
}

/** The listed ids of large entries. Each lookup in the catalog asks these entries, so it must not search their lists. */
const listedIds = new WeakMap<PeerEntry, ReadonlySet<UniqueId>>();

function listedIdsOf(entry: PeerEntry): ReadonlySet<UniqueId> {
  let ids = listedIds.get(entry);
  if (ids === undefined) {
    ids = new Set<UniqueId>([...entry.streams, ...entry.groups, ...entry.stores, ...entry.functions]);
    listedIds.set(entry, ids);
  }
  return ids;
}

class EntryInfo implements PeerInfo {
  readonly #entry: PeerEntry;
  readonly rttMs: number | undefined;

  constructor(entry: PeerEntry, rttMs: number | undefined) {
    this.#entry = entry;
    this.rttMs = rttMs;
  }

  get format(): number {
    return this.#entry.format;
  }
  get network(): PeerEntry['network'] {
    return this.#entry.network;
  }
  get peer(): PeerId {
    return this.#entry.peer;
  }
  get version(): PeerEntry['version'] {
    return this.#entry.version;
  }
  get process(): number {
    return this.#entry.process;
  }
  get rival(): PeerEntry['rival'] {
    return this.#entry.rival;
  }
  get addresses(): PeerEntry['addresses'] {
    return this.#entry.addresses;
  }
  get tags(): PeerEntry['tags'] {
    return this.#entry.tags;
  }
  get streams(): PeerEntry['streams'] {
    return this.#entry.streams;
  }
  get groups(): PeerEntry['groups'] {
    return this.#entry.groups;
  }
  get stores(): PeerEntry['stores'] {
    return this.#entry.stores;
  }
  get functions(): PeerEntry['functions'] {
    return this.#entry.functions;
  }
  get others(): PeerEntry['others'] {
    return this.#entry.others;
  }
  get observed(): PeerEntry['observed'] {
    return this.#entry.observed;
  }
  get tickets(): PeerEntry['tickets'] {
    return this.#entry.tickets;
  }
  get heldInMemory(): PeerEntry['heldInMemory'] {
    return this.#entry.heldInMemory;
  }
  get heldOnDisk(): PeerEntry['heldOnDisk'] {
    return this.#entry.heldOnDisk;
  }
  get isOrigin(): boolean {
    return this.#entry.isOrigin;
  }
  get pass(): PeerEntry['pass'] {
    return this.#entry.pass;
  }
  get names(): PeerEntry['names'] {
    return this.#entry.names;
  }
  get isDeparted(): boolean {
    return this.#entry.isDeparted;
  }

  hasTag(wanted: Tag | string): boolean {
    return this.#entry.tags.includes(recentTag(wanted));
  }

  hasRole(role: string): boolean {
    return this.#entry.pass?.roles.includes(role) ?? false;
  }

  produces(stream: StreamId): boolean {
    return this.#entry.streams.includes(stream) || hasPrefix(this.#entry.others, stream);
  }

  offers(id: StreamId | GroupId | StoreId | FunctionId): boolean {
    const { streams, groups, stores, functions, others } = this.#entry;
    if (!this.listsAllOffers)
      return listedIdsOf(this.#entry).has(id) || hasPrefix(others, id) || this.holds(id);
    const isListed = (ids: readonly UniqueId[]): boolean => ids.includes(id);
    return [streams, groups, stores, functions].some(isListed) || this.holds(id);
  }

  observes(group: GroupId): boolean {
    return hasPrefix(this.#entry.observed, group);
  }

  get listsAllOffers(): boolean {
    const { streams, groups, stores, functions, others } = this.#entry;
    const listed = streams.length + groups.length + stores.length + functions.length;
    return listed < ENTRY_LIMITS.listedOffers && others.length === 0;
  }

  holds(key: UniqueId): boolean {
    const { heldInMemory, heldOnDisk } = this.#entry;
    return hasPrefix(heldInMemory, key) || hasPrefix(heldOnDisk, key);
  }

  holdsOnDisk(key: UniqueId): boolean {
    return hasPrefix(this.#entry.heldOnDisk, key);
  }

  ticketsOf(ticketClass: UniqueId, wallNowMs: number): readonly Ticket[] {
    const isValid = ({ expiresAtMs }: Ticket): boolean =>
      expiresAtMs === undefined || expiresAtMs > wallNowMs;
    return this.#entry.tickets.filter((ticket) => ticket.class === ticketClass && isValid(ticket));
  }

  rttBelow(maxMs: number): boolean {
    return this.rttMs === undefined || this.rttMs < maxMs;
  }

  nameOf(id: UniqueId): string {
    return this.#entry.names[id] ?? (isUniqueId(id) ? id.slice(0, 10) : id);
  }

  toJSON(): object {
    return { ...this.#entry, rttMs: this.rttMs };
  }
}

const RECENT_TAGS_MAX = 256;
const recentTags = new Map<string, Tag>();

/** Predicates ask for the same tags for each peer, and hashing a name takes much longer than the rest. */
function recentTag(name: string): Tag {
  const known = recentTags.get(name);
  if (known !== undefined) return known;
  const id = tag(name);
  setNewest(recentTags, name, id, RECENT_TAGS_MAX);
  return id;
}
