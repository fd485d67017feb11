import { ByteReader, ByteWriter, DecodeError } from '@mosaik/primitives';
import {
  type Configuration,
  decodeConfiguration,
  type Entry,
  encodeConfiguration,
  type LogIndex,
  type MemberId,
  type Message,
  type MessageHeader,
  type SnapshotMeta,
  type Term,
} from '@mosaik/raft';
import { HASH_BYTES, manifestOf, type SnapshotManifest } from '@mosaik/raft-log/manifest';
import { bytesToHex, hexToBytes } from '@noble/hashes/utils.js';
import { MESSAGE_HEAD_BYTES, writeMessageHead } from '../bonds/codec.ts';
import { bytes, type Field, index, number, optional, record, rest, term } from '../fields.ts';
import { MEMBER_BYTES, parseMember } from './member.ts';
import {
  readEntries,
  readRaftMessage,
  sizeOfRaftMessage,
  writeEntries,
  writeRaftMessage,
} from './raft-codec.ts';
import type { Acknowledged } from './status.ts';

/** The part of the log that a member can serve to others. */
export interface HeldRange {
  /** Entries up to this index were pruned. */
  readonly base: LogIndex;
  /** Entries up to this index are known to be committed. */
  readonly commit: LogIndex;
  /** The member's term when it sent this. */
  readonly term: Term;
  /** Index of its newest snapshot, or 0 if it has none. */
  readonly snapshot: LogIndex;
}

export type GroupMessage =
  | { readonly kind: 'raft'; readonly message: Message }
  /** Sends consecutive records of commands to the leader. */
  | { readonly kind: 'forward'; readonly records: Uint8Array }
  /** Rejects forwarded commands, because the member does not lead or is overloaded. The sender retries later. */
  | { readonly kind: 'forwardRefused' }
  | { readonly kind: 'rangeAsk'; readonly id: number }
  | { readonly kind: 'range'; readonly id: number; readonly held: HeldRange }
  | { readonly kind: 'entriesAsk'; readonly id: number; readonly from: LogIndex; readonly to: LogIndex }
  /** Committed entries. Empty if the member no longer has them. */
  | {
      readonly kind: 'entries';
      readonly id: number;
      readonly from: LogIndex;
      readonly entries: readonly Entry[];
    }
  | { readonly kind: 'manifestAsk'; readonly id: number }
  | { readonly kind: 'manifest'; readonly id: number; readonly offer: SnapshotOffer | undefined }
  | { readonly kind: 'chunkAsk'; readonly id: number; readonly index: LogIndex; readonly position: number }
  /** A chunk of a snapshot. Empty if the member no longer has the snapshot. */
  | { readonly kind: 'chunk'; readonly id: number; readonly chunk: Uint8Array }
  | { readonly kind: 'stateHash'; readonly index: LogIndex; readonly hash: Uint8Array }
  /**
   * The leader of this term stops sending heartbeats, and counts as alive while its bond is connected. All entries up
   * to `index` are committed, and the log ends there.
   */
  | { readonly kind: 'quiesce'; readonly term: Term; readonly index: LogIndex }
  /** The sender is not quiescent, or no longer. From a follower: the leader must not become quiescent. */
  | { readonly kind: 'awake' }
  /** Sent by the leader: the last index that the voter has acknowledged. */
  | ({ readonly kind: 'acknowledged' } & Acknowledged)
  /** Asks a voter how long these requests would take if it led. */
  | { readonly kind: 'latencyAsk'; readonly requests: readonly RequestCount[] }
  | { readonly kind: 'latency'; readonly latencyMs: number }
  /** Sent by the leader of this term to a leaving member that is not in the committed configuration. The member can stop. */
  | { readonly kind: 'released'; readonly term: Term };

/** Number of requests that a member has sent to the leader. */
export interface RequestCount {
  readonly from: MemberId;
  readonly count: number;
}

export interface SnapshotOffer {
  readonly meta: SnapshotMeta;
  /** The member's term when it made the offer. */
  readonly term: Term;
  readonly manifest: SnapshotManifest;
}

const member: Field<MemberId> = {
  write: (writer, id) => writer.raw(hexToBytes(id)),
  read: (reader) => parseMember(bytesToHex(reader.raw(MEMBER_BYTES))),
};

const configuration: Field<Configuration> = {
  write: (writer, value) => writer.sized(encodeConfiguration(value)),
  read(reader) {
    const value = decodeConfiguration(reader.sized());
    if (value === undefined) throw new DecodeError('schema', 'a snapshot without a configuration');
    return value;
  },
};

const manifest: Field<SnapshotManifest> = {
  write(writer, { bytes: size, chunkHashes }) {
    writer.varint(size);
    writer.varint(chunkHashes.length);
    for (const hash of chunkHashes) writer.raw(hash);
  },
  read(reader) {
    const size = reader.varint();
    const count = reader.count(HASH_BYTES);
    return manifestOf(
      size,
      Array.from({ length: count }, () => reader.raw(HASH_BYTES).slice()),
    );
  },
};

const requestCount = record<RequestCount>({ from: member, count: number });
const requests: Field<readonly RequestCount[]> = {
  write(writer, value) {
    writer.varint(value.length);
    for (const each of value) requestCount.write(writer, each);
  },
  read: (reader) => Array.from({ length: reader.count(MEMBER_BYTES + 1) }, () => requestCount.read(reader)),
};

type GroupMessageKind = Exclude<GroupMessage['kind'], 'raft'>;
type GroupMessageBody<Name extends GroupMessageKind> = Omit<Extract<GroupMessage, { kind: Name }>, 'kind'>;

const entries: Field<GroupMessageBody<'entries'>> = {
  write(writer, message) {
    number.write(writer, message.id);
    index.write(writer, message.from);
    writeEntries(writer, message.entries);
  },
  read(reader) {
    const [id, from] = [number.read(reader), index.read(reader)];
    return { id, from, entries: readEntries(reader, from) };
  },
};

/** The fields of each kind of message. The position of a kind in {@link KINDS} is its code, so add new ones at the end. */
const BODIES: { readonly [Name in GroupMessageKind]: Field<GroupMessageBody<Name>> } = {
  forward: record({ records: rest }),
  forwardRefused: record({}),
  rangeAsk: record({ id: number }),
  range: record({
    id: number,
    held: record<HeldRange>({ base: index, commit: index, term, snapshot: index }),
  }),
  entriesAsk: record({ id: number, from: index, to: index }),
  entries,
  manifestAsk: record({ id: number }),
  manifest: record({
    id: number,
    offer: optional(
      record<SnapshotOffer>({ meta: record<SnapshotMeta>({ index, term, configuration }), term, manifest }),
    ),
  }),
  chunkAsk: record({ id: number, index, position: number }),
  chunk: record({ id: number, chunk: rest }),
  stateHash: record({ index, hash: bytes(HASH_BYTES) }),
  quiesce: record({ term, index }),
  awake: record({}),
  acknowledged: record({ member, term, index }),
  latencyAsk: record({ requests }),
  latency: record({ latencyMs: number }),
  released: record({ term }),
};
const KINDS = ['raft', ...(Object.keys(BODIES) as GroupMessageKind[])] as const;

/**
 * Encodes a message as a frame of the bond, including its header. It contains the incarnation tags of the sender and the receiver (4 bytes
 * each), the kind (1 byte) and the fields.
 */
export function encodeGroupMessage(channel: number, parties: Parties, message: GroupMessage): Uint8Array {
  const writer = new ByteWriter(MESSAGE_HEAD_BYTES + 16 + expectedBytes(message));
  writer.raw(HEAD);
  writer.uint32(tagOf(parties.from));
  writer.uint32(tagOf(parties.to));
  writer.byte(KINDS.indexOf(message.kind));
  if (message.kind === 'raft') writeRaftMessage(writer, message.message);
  else (BODIES[message.kind] as Field<GroupMessage>).write(writer, message);
  const frame = writer.finish();
  writeMessageHead(frame, channel);
  return frame;
}

const HEAD = new Uint8Array(MESSAGE_HEAD_BYTES);

/** Sender and receiver of a message. */
export type Parties = Pick<MessageHeader, 'from' | 'to'>;

/**
 * Identifies the incarnation of a member in messages: its first 32 bits. A peer that starts a new log keeps its bonds.
 * The tag prevents messages for the old log from reaching the new one.
 */
function tagOf(member: MemberId): number {
  return Number.parseInt(member.slice(ID_TEXT_LENGTH, ID_TEXT_LENGTH + 8), 16);
}

const ID_TEXT_LENGTH = 64;

function expectedBytes(message: GroupMessage): number {
  switch (message.kind) {
    case 'raft':
      return sizeOfRaftMessage(message.message);
    case 'forward':
      return message.records.length;
    case 'chunk':
      return message.chunk.length + 16;
    case 'entries':
      return message.entries.reduce((sum, { data }) => sum + data.length + 16, 32);
    default:
      return 64;
  }
}

/**
 * Copies bytes that are only a small part of their buffer. The log keeps entries as views of their message. Otherwise it would also keep all
 * other data that arrived in the same packet.
 */
function detached(bytes: Uint8Array): Uint8Array {
  return 2 * bytes.byteLength < bytes.buffer.byteLength ? bytes.slice() : bytes;
}

/**
 * Decodes a message. Its byte arrays are views of the payload, or of a copy. Returns undefined if the message is from or for another
 * incarnation of a member.
 *
 * @throws {DecodeError} if the message is invalid.
 */
export function decodeGroupMessage(payload: Uint8Array, parties: Parties): GroupMessage | undefined {
  const reader = new ByteReader(payload);
  const [from, to] = [reader.uint32(), reader.uint32()];
  if (from !== tagOf(parties.from) || to !== tagOf(parties.to)) return undefined;
  const kind = KINDS[reader.byte()];
  if (kind === undefined) throw new DecodeError('schema', 'a message of an unknown kind');
  if (kind === 'raft')
    return { kind, message: readRaftMessage(new ByteReader(detached(rest.read(reader))), parties) };
  const message = { kind, ...BODIES[kind].read(reader) } as GroupMessage;
  reader.end();
  return message;
}
