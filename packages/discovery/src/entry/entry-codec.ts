import {
  DecodeError,
  decodeCbor,
  encodeCanonical,
  idToBytes,
  readId,
  readInteger,
  safeText,
  type UniqueId,
} from '@mosaik/primitives';
import { type MembershipPass, readPass } from '@mosaik/transport';
import { type IdPrefixes, NO_PREFIXES, PREFIX_BYTES } from './id-prefixes.ts';
import type { PeerEntry, Ticket } from './peer-entry.ts';

/** Format of the entries that this version writes. It also reads later formats, because new formats only add fields. */
export const ENTRY_FORMAT = 2;

/** Latest time in an entry, in ms: the last one that a `Date` can represent. */
const MAX_TIME_MS = 8.64e15;

/** Limits of one entry. An entry with a longer list is malformed. */
export const ENTRY_LIMITS = {
  addresses: 32,
  addressCharacters: 512,
  ids: 2048,
  /** Total number of streams, groups, stores and functions. */
  offers: 10_240,
  /** Number of streams, groups, stores and functions whose ids are listed in full. */
  listedOffers: 128,
  tickets: 64,
  ticketBytes: 16384,
  names: 1024,
  nameCharacters: 128,
} as const;

/** Encodes the fields of an entry as described in docs/wire.md. Readers skip fields that they do not know. */
export function encodeEntry(entry: PeerEntry): Uint8Array {
  return encodeCanonical({
    v: entry.format,
    n: idToBytes(entry.network),
    p: idToBytes(entry.peer),
    s: entry.version.start,
    u: entry.version.update,
    i: entry.process,
    a: entry.addresses,
    t: entry.tags.map(idToBytes),
    st: entry.streams.map(idToBytes),
    g: entry.groups.map(idToBytes),
    so: entry.stores.map(idToBytes),
    ...(entry.functions.length > 0 ? { f: entry.functions.map(idToBytes) } : {}),
    k: entry.tickets.map(encodeTicket),
    nm: entry.names,
    d: entry.isDeparted,
    ...(entry.isOrigin ? { o: true } : {}),
    ...(entry.rival === undefined ? {} : { r: entry.rival }),
    ...(entry.pass === undefined ? {} : { m: entry.pass.bytes }),
    ...(entry.others.length > 0 ? { x: entry.others } : {}),
    ...(entry.observed.length > 0 ? { go: entry.observed } : {}),
    ...(entry.heldInMemory.length > 0 ? { hm: entry.heldInMemory } : {}),
    ...(entry.heldOnDisk.length > 0 ? { hd: entry.heldOnDisk } : {}),
  });
}

function encodeTicket(ticket: Ticket): unknown[] {
  return [idToBytes(ticket.class), ticket.data, ticket.expiresAtMs ?? null];
}

/**
 * Decodes an entry. Its byte fields are views of `payload`.
 *
 * @throws {DecodeError} when it cannot be decoded, a field is missing or has another type, or a list exceeds its limit.
 */
export function decodeEntry(payload: Uint8Array): PeerEntry {
  const fields = decodeCbor(payload, { maxDepth: 8, maxItems: 16_384, int64: 'number', copyBytes: false });
  if (!isRecord(fields)) throw wrong('entry', 'a map');
  const start = readInteger(fields['s'], 'the start of an entry');
  const update = readInteger(fields['u'], 'the update of an entry');
  if (start > update || update > MAX_TIME_MS) throw wrong('update', 'not before start, and a date');
  return {
    format: readInteger(fields['v'], 'the format of an entry'),
    network: sharedId('network', fields['n']),
    peer: readId(fields['p'], 'the peer of an entry'),
    version: { start, update },
    process: readInteger(fields['i'], 'the process of an entry'),
    addresses: list('addresses', fields['a'], ENTRY_LIMITS.addresses, address),
    tags: ids('tags', fields['t']),
    streams: ids('streams', fields['st']),
    groups: ids('groups', fields['g']),
    stores: ids('stores', fields['so']),
    functions: fields['f'] === undefined ? NONE : ids('functions', fields['f']),
    others: prefixes('others', fields['x']),
    observed: prefixes('observed', fields['go']),
    tickets: list('tickets', fields['k'], ENTRY_LIMITS.tickets, ticket),
    names: names(fields['nm']),
    heldInMemory: prefixes('heldInMemory', fields['hm']),
    heldOnDisk: prefixes('heldOnDisk', fields['hd']),
    isOrigin: fields['o'] === true,
    isDeparted: fields['d'] === true,
    ...(fields['r'] === undefined ? {} : { rival: readInteger(fields['r'], 'the rival in an entry') }),
    ...(fields['m'] === undefined ? {} : { pass: pass(fields['m']) }),
  };
}

function wrong(field: string, expected: string): DecodeError {
  return new DecodeError('schema', `${field} of an entry: ${expected}`);
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !ArrayBuffer.isView(value);
}

/** Ids that occur in many entries, such as tags and streams. Each is stored once to save memory. */
const shared = new Map<UniqueId, UniqueId>();
const SHARED_MAX = 4_096;

function sharedId<Id extends UniqueId>(field: string, value: unknown): Id {
  const fresh = readId<Id>(value, `${field} of an entry`);
  const known = shared.get(fresh);
  if (known !== undefined) return known as Id;
  if (shared.size === SHARED_MAX) shared.clear();
  shared.set(fresh, fresh);
  return fresh;
}

/** Empty values are shared by all entries to save memory. */
const NONE: readonly never[] = Object.freeze([]);
const NO_NAMES = Object.freeze({});

function list<T>(
  field: string,
  value: unknown,
  max: number,
  item: (field: string, value: unknown) => T,
): readonly T[] {
  if (!Array.isArray(value) || value.length > max) throw wrong(field, `a list of at most ${max}`);
  return value.length === 0 ? NONE : value.map((one) => item(field, one));
}

function ids<Id extends UniqueId>(field: string, value: unknown): readonly Id[] {
  return list(field, value, ENTRY_LIMITS.ids, (name, one) => sharedId<Id>(name, one));
}

function prefixes(field: string, value: unknown): IdPrefixes {
  if (value === undefined) return NO_PREFIXES;
  if (value instanceof Uint8Array && value.length % PREFIX_BYTES === 0) return value;
  throw wrong(field, `bytes, ${PREFIX_BYTES} for each id`);
}

function address(field: string, value: unknown): string {
  return text(field, value, ENTRY_LIMITS.addressCharacters);
}

function text(field: string, value: unknown, max: number): string {
  if (typeof value === 'string' && value.length <= max) return safeText(value);
  throw wrong(field, `text of at most ${max} characters`);
}

function ticket(field: string, value: unknown): Ticket {
  const [kind, data, expiresAtMs] = Array.isArray(value) ? value : [];
  if (!(data instanceof Uint8Array) || data.length > ENTRY_LIMITS.ticketBytes) {
    throw wrong(field, `data of at most ${ENTRY_LIMITS.ticketBytes} bytes`);
  }
  const id = sharedId(field, kind);
  return expiresAtMs === null
    ? { class: id, data }
    : { class: id, data, expiresAtMs: readInteger(expiresAtMs, `${field} of an entry`) };
}

function pass(value: unknown): MembershipPass {
  if (value instanceof Uint8Array) return readPass(value).pass;
  throw wrong('pass', 'bytes');
}

function names(value: unknown = NO_NAMES): Readonly<Record<string, string>> {
  if (!isRecord(value)) throw wrong('names', 'a map');
  const entries = Object.entries(value);
  if (entries.length > ENTRY_LIMITS.names) throw wrong('names', `at most ${ENTRY_LIMITS.names}`);
  if (entries.length === 0) return NO_NAMES;
  return Object.fromEntries(
    entries.map(([key, name]) => [text('names', key, 64), text('names', name, ENTRY_LIMITS.nameCharacters)]),
  );
}
