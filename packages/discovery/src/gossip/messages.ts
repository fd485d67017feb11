import {
  DecodeError,
  decodeCbor,
  encodeCbor,
  idToBytes,
  type PeerId,
  readId,
  readInteger,
} from '@mosaik/primitives';
import { HINTED_MAX } from '../announce/offer-hints.ts';
import type { Rumour } from '../detector/contract.ts';
import { type IdPrefixes, PREFIX_BYTES } from '../entry/id-prefixes.ts';
import type { EntryVersion } from '../entry/peer-entry.ts';
import { MAX_ENTRY_BYTES } from '../entry/signed-entry.ts';

/** A new entry of a peer, as the difference from its previous one. */
export interface DeltaMessage {
  readonly kind: 'delta';
  readonly peer: PeerId;
  /** Version of the new entry. */
  readonly version: EntryVersion;
  readonly delta: Uint8Array;
}

export interface HintMessage {
  readonly kind: 'hint';
  readonly version: EntryVersion;
  readonly offers: IdPrefixes;
}

/** Messages that are sent to all nodes, except for `request` and `hint`. */
export type GossipMessage =
  | { readonly kind: 'entry'; readonly bytes: Uint8Array }
  | DeltaMessage
  /** Asks the neighbour that has sent a delta for the whole entry. */
  | { readonly kind: 'request'; readonly peer: PeerId }
  /** Offers of the sender that its entry with this version lacks. */
  | HintMessage
  /** A claim that a peer does not answer. */
  | { readonly kind: 'rumour'; readonly rumour: Rumour }
  /** A signed statement that a membership pass is no longer valid. */
  | { readonly kind: 'revocation'; readonly bytes: Uint8Array };

const ENTRY = 1;
const SUSPECT = 2;
const DEAD = 3;
const REVOCATION = 4;
const DELTA = 5;
const REQUEST = 6;
const HINT = 7;

const DECODE_OPTIONS = {
  maxBytes: MAX_ENTRY_BYTES + 64,
  maxDepth: 3,
  maxItems: 16,
  int64: 'number',
  copyBytes: false,
} as const;

/** Encodes a message. */
export function encodeGossip(message: GossipMessage): Uint8Array {
  switch (message.kind) {
    case 'entry':
      return encodeCbor([ENTRY, message.bytes]);
    case 'delta': {
      const { peer, version, delta } = message;
      return encodeCbor([DELTA, idToBytes(peer), version.start, version.update, delta]);
    }
    case 'request':
      return encodeCbor([REQUEST, idToBytes(message.peer)]);
    case 'hint':
      return encodeCbor([HINT, message.offers, message.version.start, message.version.update]);
    case 'rumour': {
      const { kind, peer, version, by } = message.rumour;
      const code = kind === 'dead' ? DEAD : SUSPECT;
      return encodeCbor([code, idToBytes(peer), version.start, version.update, idToBytes(by)]);
    }
    case 'revocation':
      return encodeCbor([REVOCATION, message.bytes]);
  }
}

/**
 * Decodes a message. An entry in it is a view of `data`.
 *
 * @throws {DecodeError} when the data is not a valid message.
 */
export function decodeGossip(data: Uint8Array): GossipMessage {
  const fields = decodeCbor(data, DECODE_OPTIONS);
  if (!Array.isArray(fields)) throw new DecodeError('schema', 'a gossip message is an array');
  const [code, first, second, third, fourth] = fields;
  switch (code) {
    case ENTRY:
      if (first instanceof Uint8Array) return { kind: 'entry', bytes: first };
      break;
    case DELTA:
      if (fourth instanceof Uint8Array)
        return { kind: 'delta', peer: readPeer(first), version: readVersion(second, third), delta: fourth };
      break;
    case REQUEST:
      return { kind: 'request', peer: readPeer(first) };
    case HINT:
      if (
        first instanceof Uint8Array &&
        first.length % PREFIX_BYTES === 0 &&
        first.length <= HINTED_MAX * PREFIX_BYTES
      )
        return { kind: 'hint', version: readVersion(second, third), offers: first };
      break;
    case SUSPECT:
    case DEAD: {
      const kind = code === DEAD ? 'dead' : 'suspect';
      const version = readVersion(second, third);
      return { kind: 'rumour', rumour: { kind, peer: readPeer(first), version, by: readPeer(fourth) } };
    }
    case REVOCATION:
      if (first instanceof Uint8Array) return { kind: 'revocation', bytes: first };
      break;
  }
  throw new DecodeError('schema', `no gossip message of kind ${String(code)}`);
}

function readPeer(value: unknown): PeerId {
  return readId<PeerId>(value, 'a peer');
}

function readVersion(start: unknown, update: unknown): EntryVersion {
  const version = { start: readInteger(start, 'a time'), update: readInteger(update, 'a time') };
  if (version.start > version.update)
    throw new DecodeError('schema', 'an entry is made after its process started');
  return version;
}
