import {
  type FunctionId,
  type GroupId,
  InvalidArgumentError,
  isUniqueId,
  type NetworkId,
  type PeerId,
  type Runtime,
  requireInteger,
  requireObject,
  type StoreId,
  type StreamId,
  type Tag,
  tag,
  type UniqueId,
} from '@mosaik/primitives';
import type { Address } from '@mosaik/transport';
import type { Holding } from '../claims/claims.ts';
import { ENTRY_FORMAT, ENTRY_LIMITS, encodeEntry } from './entry-codec.ts';
import { NO_PREFIXES, PREFIX_BYTES, prefixesOf } from './id-prefixes.ts';
import type { EntryVersion, PeerEntry, Ticket } from './peer-entry.ts';
import { MAX_ENTRY_BYTES } from './signed-entry.ts';

/** Maximum size of a membership pass, which the transport adds to the entry. */
const PASS_BYTES_MAX = 1_536;
/** Maximum size of an entry without its signature and the pass. */
const PAYLOAD_BYTES_MAX = MAX_ENTRY_BYTES - 96 - PASS_BYTES_MAX;
/** Space that is reserved for addresses, because they may change at any time. */
const ADDRESSES_BYTES_MAX = 8_192;

/** Maximum size of an entry without names and addresses. */
const NAMELESS_BYTES_MAX = PAYLOAD_BYTES_MAX - ADDRESSES_BYTES_MAX;

/** Maximum number of bytes that a full id adds to an entry, and a prefix. */
const ID_BYTES_MAX = 48;
const PREFIX_BYTES_MAX = PREFIX_BYTES + 1;

/** A stream, group, store or function that this node offers to other nodes. */
export type Offer =
  | { readonly kind: 'stream'; readonly id: StreamId; readonly name?: string }
  | { readonly kind: 'group'; readonly id: GroupId; readonly name?: string; readonly isObserver?: boolean }
  | { readonly kind: 'store'; readonly id: StoreId; readonly name?: string }
  | { readonly kind: 'function'; readonly id: FunctionId; readonly name?: string };

interface OwnEntryOptions {
  readonly network: NetworkId;
  readonly peer: PeerId;
  /** Identifies this process. */
  readonly process: number;
  /** Whether this node may become the arbiter of claims, as it has no bootstrap addresses that lead to other nodes. */
  readonly isOrigin?: () => boolean;
}

/** Draws the number that identifies a process: 48 random bits. */
export function createProcessNumber(runtime: Pick<Runtime, 'randomBytes'>): number {
  return runtime.randomBytes(6).reduce((number, byte) => number * 256 + byte, 0);
}

/** Collects the content of this node's entry. */
export class OwnEntry {
  readonly #options: OwnEntryOptions;
  readonly #tags = new Map<Tag, string | undefined>();
  readonly #offers = new Map<UniqueId, { readonly offer: Offer; holders: number }>();
  #tickets: readonly Ticket[] = [];
  readonly #holds = new Map<UniqueId, Holding>();
  /** Upper bound of the entry's size without names and addresses. */
  #bytesMax = Number.POSITIVE_INFINITY;

  constructor(options: OwnEntryOptions) {
    this.#options = options;
  }

  get process(): number {
    return this.#options.process;
  }

  /** Adds tags. Returns whether any of them is new. */
  addTags(tags: readonly string[]): boolean {
    const fresh = tags.filter((text) => !this.#tags.has(tag(text)));
    requireRoom('the number of tags', this.#tags.size + fresh.length, ENTRY_LIMITS.ids);
    // A tag that is given by its id has no name.
    for (const text of fresh) this.#tags.set(tag(text), tag(text) === text ? undefined : text);
    this.#grow(fresh.length * ID_BYTES_MAX, 'tags', () => this.removeTags(fresh));
    return fresh.length > 0;
  }

  removeTags(tags: readonly string[]): boolean {
    return tags.map((text) => this.#tags.delete(tag(text))).includes(true);
  }

  /** Adds a ticket. Removes those that it replaces, and all that have expired. */
  addTicket(ticket: Ticket, nowMs: number, isReplaced: (former: Ticket) => boolean = () => false): void {
    requireTicket(ticket);
    const before = this.#tickets;
    const after = [...before.filter((held) => !hasExpired(held, nowMs) && !isReplaced(held)), ticket];
    requireRoom('the number of tickets', after.length, ENTRY_LIMITS.tickets);
    this.#tickets = after;
    this.#requireFit('ticket', () => {
      this.#tickets = before;
    });
  }

  /** Removes tickets. Returns whether any were removed. */
  removeTickets(isRemoved: (ticket: Ticket) => boolean): boolean {
    const kept = this.#tickets.filter((ticket) => !isRemoved(ticket));
    const wasAny = kept.length < this.#tickets.length;
    this.#tickets = kept;
    return wasAny;
  }

  /** Adds something that must exist only once in the network and that this node has. */
  hold(holding: Holding): void {
    if (this.#holds.get(holding.key)?.isDurable === holding.isDurable) return;
    this.#holds.set(holding.key, holding);
    const undo = (): unknown => this.#holds.delete(holding.key);
    this.#grow(PREFIX_BYTES_MAX, 'the groups, collections and queues of a node', undo);
  }

  /** Whether {@link OwnEntry.hold} has added anything. */
  get isHolder(): boolean {
    return this.#holds.size > 0;
  }

  /** Removes what {@link OwnEntry.hold} has added. Returns whether it was there. */
  drop(key: UniqueId): boolean {
    return this.#holds.delete(key);
  }

  /** Adds an offer, or counts another holder of it. Returns whether the offer is new. */
  offer(offer: Offer): boolean {
    // The name is first used in a later announcement, where an error would stop all further ones.
    if (typeof (offer.name ?? '') !== 'string')
      throw new InvalidArgumentError('name', 'must be a string', offer.name);
    const known = this.#offers.get(offer.id);
    if (known !== undefined) {
      known.holders++;
      return false;
    }
    requireRoom(
      'the number of streams, groups, stores and functions of a node',
      this.#offers.size + 1,
      ENTRY_LIMITS.offers,
    );
    this.#offers.set(offer.id, { offer, holders: 1 });
    const isListed = this.#offers.size <= ENTRY_LIMITS.listedOffers;
    this.#grow(isListed ? ID_BYTES_MAX : PREFIX_BYTES_MAX, offer.kind, () => this.withdraw(offer.id));
    return true;
  }

  /** Removes one holder of an offer. Returns whether it was the last one. */
  withdraw(id: UniqueId): boolean {
    const known = this.#offers.get(id);
    if (known === undefined || --known.holders > 0) return false;
    return this.#offers.delete(id);
  }

  /** Creates the entry. When it would become too large, names and then addresses are left out. */
  build(version: EntryVersion, addresses: readonly Address[]): PeerEntry {
    const usable = addresses.filter(({ length }) => length <= ENTRY_LIMITS.addressCharacters);
    const fitting = withinBytes(usable, ADDRESSES_BYTES_MAX, (address) => 3 * address.length + 3);
    const entry = this.#nameless(version, fitting.slice(0, ENTRY_LIMITS.addresses));
    return { ...entry, names: this.#names(PAYLOAD_BYTES_MAX - encodeEntry(entry).length) };
  }

  /** Creates the last entry of this node. It has no content, because all nodes keep it to remember that the node has left. */
  buildDeparture(version: EntryVersion): PeerEntry {
    const { network, peer, process } = this.#options;
    return {
      format: ENTRY_FORMAT,
      network,
      peer,
      version,
      process,
      addresses: [],
      tags: [],
      streams: [],
      groups: [],
      stores: [],
      functions: [],
      others: NO_PREFIXES,
      observed: NO_PREFIXES,
      tickets: [],
      heldInMemory: NO_PREFIXES,
      heldOnDisk: NO_PREFIXES,
      isOrigin: false,
      names: {},
      isDeparted: true,
    };
  }

  #nameless(version: EntryVersion, addresses: readonly Address[]): PeerEntry {
    const all = [...this.#offers.values()].map(({ offer }) => offer);
    const offers = all.slice(0, ENTRY_LIMITS.listedOffers);
    const others = all.slice(ENTRY_LIMITS.listedOffers).filter(({ id }) => !this.#holds.has(id));
    const held = Map.groupBy(this.#holds.values(), ({ isDurable }) => isDurable);
    const heldIds = (isDurable: boolean) => prefixesOf((held.get(isDurable) ?? []).map(({ key }) => key));
    return {
      ...this.buildDeparture(version),
      addresses,
      tags: [...this.#tags.keys()],
      streams: offers.flatMap((offer) => (offer.kind === 'stream' ? offer.id : [])),
      groups: offers.flatMap((offer) => (offer.kind === 'group' ? offer.id : [])),
      stores: offers.flatMap((offer) => (offer.kind === 'store' ? offer.id : [])),
      functions: offers.flatMap((offer) => (offer.kind === 'function' ? offer.id : [])),
      others: prefixesOf(others.map(({ id }) => id)),
      observed: prefixesOf(
        offers.flatMap((offer) => (offer.kind === 'group' && offer.isObserver ? offer.id : [])),
      ),
      tickets: this.#tickets,
      heldInMemory: heldIds(false),
      heldOnDisk: heldIds(true),
      isOrigin: this.#options.isOrigin?.() ?? false,
      isDeparted: false,
    };
  }

  #names(bytesMax: number): Record<string, string> {
    const offered = Array.from(this.#offers.values().take(ENTRY_LIMITS.listedOffers), ({ offer }) => {
      return [offer.id, offer.name] as const;
    });
    const named = [...this.#tags, ...offered].flatMap(([id, name]): [string, string][] =>
      name ? [[id, name.slice(0, ENTRY_LIMITS.nameCharacters).toWellFormed()]] : [],
    );
    const fitting = withinBytes(named, bytesMax, nameBytes);
    return Object.fromEntries(fitting.slice(0, ENTRY_LIMITS.names));
  }

  /** Handles a new item. Encodes the entry only if it may have become too large: thousands of items would otherwise take minutes. */
  #grow(bytesMax: number, what: string, undo: () => void): void {
    this.#bytesMax += bytesMax;
    if (this.#bytesMax > NAMELESS_BYTES_MAX) this.#requireFit(what, undo);
  }

  /** Checks that other nodes will accept the entry. Otherwise calls `undo` and throws. */
  #requireFit(what: string, undo: () => void): void {
    const bytes = encodeEntry(this.#nameless({ start: 0, update: 0 }, [])).length;
    this.#bytesMax = bytes;
    if (bytes <= NAMELESS_BYTES_MAX) return;
    undo();
    throw new InvalidArgumentError(
      what,
      `must fit into an entry of ${MAX_ENTRY_BYTES} bytes`,
      `an entry of ${bytes} bytes without names and addresses`,
    );
  }
}

/** Rejects a ticket that other nodes cannot decode. They would refuse each later entry of this node. */
function requireTicket(ticket: Ticket): void {
  requireObject('ticket', ticket);
  const { data, expiresAtMs } = ticket;
  if (!isUniqueId(ticket.class))
    throw new InvalidArgumentError(
      'the class of a ticket',
      'must be an id, such as uniqueId("licence")',
      ticket.class,
    );
  // The data may be a secret.
  if (!(data instanceof Uint8Array))
    throw new InvalidArgumentError('the data of a ticket', 'must be a Uint8Array', typeof data);
  requireRoom('the size of a ticket in bytes', data.length, ENTRY_LIMITS.ticketBytes);
  if (expiresAtMs !== undefined) requireInteger('expiresAtMs', 0, expiresAtMs);
}

function hasExpired({ expiresAtMs = Number.POSITIVE_INFINITY }: Ticket, nowMs: number): boolean {
  return expiresAtMs <= nowMs;
}

/** Returns the items that fit into `bytesMax` together, starting with the first. */
function withinBytes<T>(items: readonly T[], bytesMax: number, bytesOf: (item: T) => number): T[] {
  let left = bytesMax;
  return items.filter((item) => {
    left -= bytesOf(item);
    return left >= 0;
  });
}

/** Upper bound of the encoded size: three bytes of UTF-8 for each UTF-16 code unit, and the CBOR headers. */
function nameBytes([id, name]: readonly [string, string]): number {
  return id.length + 3 * name.length + 6;
}

function requireRoom(what: string, wanted: number, limit: number): void {
  if (wanted > limit) throw new InvalidArgumentError(what, `must be at most ${limit}`, wanted);
}
