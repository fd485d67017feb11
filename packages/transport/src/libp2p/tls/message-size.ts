import type { TLSSocket } from 'node:tls';
import type { Connection, MessageStream } from '@libp2p/interface';

const MESSAGES_PER_PIECE = 4;
/** Also the size of TLS records. A record is delivered with the message or the turn of a relay that completes it, so their sizes add up. */
const MESSAGE_BYTES_MIN = 4 * 1024;

/** A stream that splits its data into messages, such as a WebSocket or a relayed connection. */
type Messages = MessageStream & { maxMessageSize?: number };

/** The streams below TLS that send messages, by the streams above it. */
const below = new WeakMap<MessageStream, { readonly messages: Messages; readonly maxBytes: number }>();

/** If the stream below TLS sends messages, shortens the records and enables {@link limitMessages}. */
export function prepareMessages(secured: MessageStream, socket: TLSSocket, messages: Messages): void {
  const maxBytes = messages.maxMessageSize;
  if (maxBytes === undefined) return;
  socket.setMaxSendFragment(MESSAGE_BYTES_MIN);
  below.set(secured, { messages, maxBytes });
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
