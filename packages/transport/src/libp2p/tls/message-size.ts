import type { Connection, MessageStream } from '@libp2p/interface';

const MESSAGES_PER_PIECE = 4;
const MESSAGE_BYTES_MIN = 4 * 1024;

/** A stream that splits its data into messages, such as a WebSocket or a relayed connection. */
type Messages = MessageStream & { maxMessageSize?: number };

/** The streams below TLS that send messages, by the streams above it. */
const below = new WeakMap<MessageStream, { readonly messages: Messages; readonly maxBytes: number }>();

/** Registers the streams above and below TLS for {@link limitMessages}. */
export function noteSecured(secured: MessageStream, messages: Messages): void {
  const maxBytes = messages.maxMessageSize;
  if (maxBytes !== undefined) below.set(secured, { messages, maxBytes });
}

/**
 * Keeps the messages below TLS shorter than the distance between two pings of the send window. TLS joins all writes of a turn, and a message
 * is delivered only when it is complete. Several pings would then arrive together, and a slow path would seem fast.
 */
export function limitMessages(connection: Connection, pieceBytes: number): void {
  const { muxer } = connection as unknown as { readonly muxer: { readonly maConn: MessageStream } };
  const found = below.get(muxer.maConn);
  if (found === undefined) return;
  const bytes = Math.max(MESSAGE_BYTES_MIN, Math.ceil(pieceBytes / MESSAGES_PER_PIECE));
  found.messages.maxMessageSize = Math.min(bytes, found.maxBytes);
}
