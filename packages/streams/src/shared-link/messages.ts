import {
  bytesCodec,
  DecodeError,
  readVarint,
  SlabAllocator,
  VARINT_BYTES_MAX,
  varintBytes,
  writeVarint,
} from '@mosaik/primitives';
import { type Protocol, protocol } from '@mosaik/transport';
import { FRAME_BYTES } from '@mosaik/transport/link';

/**
 * Kinds of the messages on a shared link, as specified in docs/wire.md. A message consists of its kind as one byte, the id of the
 * sub-channel as a varint, and a body. The body of `Data` is data of that sub-channel. The body of `Credit` is the number of further
 * bytes that the other side may send, as a varint.
 */
export const SharedKind = { Data: 1, Credit: 2, End: 3, Reset: 4 } as const;

/** Number of bytes that each side of a new sub-channel may send before the other one grants more. */
export const WINDOW_BYTES: number = 256 * 1024;

const HEAD_BYTES_MAX = 1 + VARINT_BYTES_MAX;

/** Returns the protocol of the shared links that carry links of a protocol. */
export function sharedProtocolOf({ name, version }: Protocol<Uint8Array>): Protocol<Uint8Array> {
  return protocol({
    name: `${name}/shared`,
    version,
    codec: bytesCodec,
    maxFrameBytes: FRAME_BYTES + HEAD_BYTES_MAX,
  });
}

/** A decoded message. */
export interface SharedMessage {
  readonly kind: number;
  readonly id: number;
  readonly body: Uint8Array;
}

const slabs = new SlabAllocator(8 * 1024);

/** Encodes a message. Copies the chunks. */
export function encodeShared(kind: number, id: number, chunks: readonly Uint8Array[] = []): Uint8Array {
  const bodyBytes = chunks.reduce((sum, { length }) => sum + length, 0);
  const message = slabs.allocate(1 + varintBytes(id) + bodyBytes);
  message[0] = kind;
  let at = writeVarint(message, 1, id);
  for (const chunk of chunks) {
    message.set(chunk, at);
    at += chunk.length;
  }
  return message;
}

export function encodeCredit(id: number, bytes: number): Uint8Array {
  const body = new Uint8Array(varintBytes(bytes));
  writeVarint(body, 0, bytes);
  return encodeShared(SharedKind.Credit, id, [body]);
}

/** @throws {DecodeError} when the message is malformed. */
export function decodeShared(message: Uint8Array): SharedMessage {
  const kind = message[0];
  if (kind === undefined) throw new DecodeError('malformed', 'an empty message');
  const reader = { bytes: message, offset: 1 };
  const id = readVarint(reader);
  return { kind, id, body: message.subarray(reader.offset) };
}

/** @throws {DecodeError} when the number is malformed. */
export function decodeCredit(body: Uint8Array): number {
  return readVarint({ bytes: body, offset: 0 });
}
