import {
  ByteReader,
  ByteWriter,
  DecodeError,
  type GroupId,
  ID_BYTES,
  idFromBytes,
  idToBytes,
  textCodec,
} from '@mosaik/primitives';
import { bytes, type Field, record, rest, restUpTo, uint32 } from '../fields.ts';
import { NONCE_BYTES, PROOF_BYTES } from './proof.ts';
import { SIGNATURE_BYTES } from './writer-keys.ts';

/*
 * Encoding of bond messages: one byte for the kind, then fields of fixed length. Only the last field may vary. Numbers are big-endian.
 *
 *   hello    00 | nonce (32) | bulk link token (16) | instance (16)
 *   join     01 | channel (4) | group (32) | proof (32) | status (rest)
 *   status   02 | channel (4) | status (rest)
 *   leave    03 | group (32)
 *   refuse   04 | group (32) | code (4) | reason (rest, UTF-8)
 *   entry    05 | signed entry of discovery (rest)
 *   message  06 | channel (4) | payload (rest)
 *   join     07 | channel (4) | group (32) | proof (32) | signature (64) | status (rest)
 *
 * The first frame of a bulk link is the token. All further frames are messages of kind 06, or fragments of them (`fragments.ts`).
 */
export const TOKEN_BYTES = 16;
export const INSTANCE_BYTES = 16;
/** Maximum length of a member's status, in bytes. */
const STATUS_BYTES_MAX = 4_096;
/** Maximum length of a catalog entry, in bytes. Discovery validates the content. */
const ENTRY_BYTES_MAX = 65_536;
const REASON_BYTES_MAX = 256;
const CHANNEL_BYTES = 4;
/** Length of the kind and channel before a payload, in bytes. */
export const MESSAGE_HEAD_BYTES: number = 1 + CHANNEL_BYTES;

/** A message on the control link of a bond. */
export type BondMessage =
  | {
      readonly kind: 'hello';
      readonly nonce: Uint8Array;
      /** The token that the dialler must send on the bulk link that it opens next. */
      readonly token: Uint8Array;
      /** Random id of the sender's process. It distinguishes a restarted node from its former process. */
      readonly instance: Uint8Array;
    }
  | {
      readonly kind: 'join';
      /** Number that identifies the group in all further messages of the sender. */
      readonly channel: number;
      readonly group: GroupId;
      readonly proof: Uint8Array;
      /** Signature of the proof, from members that may write. Only in groups with a write key. */
      readonly signature?: Uint8Array;
      readonly status: Uint8Array;
    }
  | { readonly kind: 'status'; readonly channel: number; readonly status: Uint8Array }
  | { readonly kind: 'leave'; readonly group: GroupId }
  | { readonly kind: 'refuse'; readonly group: GroupId; readonly code: number; readonly reason: string }
  | { readonly kind: 'message'; readonly channel: number; readonly payload: Uint8Array }
  | { readonly kind: 'entry'; readonly signed: Uint8Array };

type BondMessageKind = BondMessage['kind'];
type BondMessageBody<Name extends BondMessageKind> = Omit<Extract<BondMessage, { kind: Name }>, 'kind'>;

const group: Field<GroupId> = {
  write: (writer, id) => writer.raw(idToBytes(id)),
  read: (reader) => idFromBytes(reader.raw(ID_BYTES)),
};

const reason: Field<string> = {
  write: (writer, text) => writer.raw(textCodec.encode(text.slice(0, REASON_BYTES_MAX / 4).toWellFormed())),
  read: (reader) => textCodec.decode(restUpTo(REASON_BYTES_MAX).read(reader)),
};

const proof = bytes(PROOF_BYTES);
const status = restUpTo(STATUS_BYTES_MAX);
const BODIES: { readonly [Name in BondMessageKind]: Field<BondMessageBody<Name>> } = {
  hello: record({
    nonce: bytes(NONCE_BYTES),
    token: bytes(TOKEN_BYTES),
    instance: bytes(INSTANCE_BYTES),
  }),
  join: record<Omit<BondMessageBody<'join'>, 'signature'>>({ channel: uint32, group, proof, status }),
  status: record({ channel: uint32, status }),
  leave: record({ group }),
  refuse: record({ group, code: uint32, reason }),
  entry: record({ signed: restUpTo(ENTRY_BYTES_MAX) }),
  message: record({ channel: uint32, payload: rest }),
};
/** The position of a kind is its code. */
const KINDS = Object.keys(BODIES) as BondMessageKind[];
const MESSAGE = KINDS.indexOf('message');
/** Code of a `join` with a signature. */
const SIGNED_JOIN = KINDS.length;
const signedJoin = record<Required<BondMessageBody<'join'>>>({
  channel: uint32,
  group,
  proof,
  signature: bytes(SIGNATURE_BYTES),
  status,
});

/** Encodes a message. To send a `message` without copying its payload, use {@link writeMessageHead}. */
export function encodeBondMessage(message: BondMessage): Uint8Array {
  const writer = new ByteWriter();
  const isSigned = message.kind === 'join' && message.signature !== undefined;
  writer.byte(isSigned ? SIGNED_JOIN : KINDS.indexOf(message.kind));
  const body = isSigned ? signedJoin : BODIES[message.kind];
  (body as Field<BondMessage>).write(writer, message);
  return writer.finish();
}

/** Writes the head of a `message` into the first {@link MESSAGE_HEAD_BYTES} of a frame. The payload follows. */
export function writeMessageHead(frame: Uint8Array, channel: number): void {
  frame[0] = MESSAGE;
  frame[1] = channel >>> 24;
  frame[2] = channel >>> 16;
  frame[3] = channel >>> 8;
  frame[4] = channel;
}

/**
 * Decodes a message. Payloads are views of `frame`.
 *
 * @throws {DecodeError} when the message is invalid. Nothing else is thrown.
 */
export function decodeBondMessage(frame: Uint8Array): BondMessage {
  const reader = new ByteReader(frame);
  const code = reader.byte();
  const kind = code === SIGNED_JOIN ? 'join' : KINDS[code];
  if (kind === undefined) throw new DecodeError('schema', `no message of a bond has the kind ${code}`);
  const body = code === SIGNED_JOIN ? signedJoin : BODIES[kind];
  const message = { kind, ...body.read(reader) } as BondMessage;
  reader.end();
  return message;
}
