import { once } from 'node:events';
import type { TLSSocket } from 'node:tls';
import type { AbortOptions, Connection, MessageStream } from '@libp2p/interface';
import { AbstractMessageStream, type SendResult } from '@libp2p/utils';
import type { Uint8ArrayList } from 'uint8arraylist';
import { isLeased, releaseBuffer } from '../../link/buffer-lease.ts';
import { FRAME_BYTES, SPARE_BYTES } from '../../link/outbox.ts';
import { destroyAtEnd } from '../destroy-at-end.ts';
import { scavenges } from '../heap/scavenge-trigger.ts';
import type { DirectSource } from '../yamux/muxer.ts';
import { readSocket } from './read-socket.ts';

/** Maximum size of data that is joined before encryption. For larger data, copying costs more than separate records and writes. */
const JOINED_BYTES_MAX = 4_096;
/** Size of TLS records in messages, and of the shortest full message. A record arrives with the message that completes it, so their sizes add up. */
const SHORT_RECORD_BYTES = 4_096;
const MESSAGES_PER_PIECE = 4;

/** A WebSocket or a relayed connection splits its data into messages. TCP has no maximum size. */
type RawConnection = MessageStream & { maxMessageSize?: number };

/**
 * The data of a connection whose socket has been taken over by TLS. The original connection only provides its address and reports its end:
 * it closes together with the socket.
 */
export class SecureConnection extends AbstractMessageStream implements DirectSource {
  onBytes: DirectSource['onBytes'];
  readonly #connection: RawConnection;
  readonly #maxMessageBytes: number | undefined;
  readonly #socket: TLSSocket;

  constructor(connection: RawConnection, socket: TLSSocket) {
    const { log, inactivityTimeout, maxReadBufferLength, direction } = connection;
    super({ log, inactivityTimeout, maxReadBufferLength, direction });
    this.#connection = connection;
    this.#socket = socket;
    this.#maxMessageBytes = connection.maxMessageSize;
    if (this.#maxMessageBytes !== undefined) socket.setMaxSendFragment(SHORT_RECORD_BYTES);
    readSocket(socket, (bytes) => this.#onRead(bytes));
    // Both directions end together. Otherwise the socket would try to write its remaining data, which a peer that has reset it never
    // accepts.
    destroyAtEnd(socket);
    socket.on('drain', () => this.safeDispatchEvent('drain'));
    socket.on('error', (error) => connection.abort(error));
    connection.addEventListener('close', ({ error, local }) => {
      socket.destroy();
      if (error === undefined) this.onTransportClosed();
      else if (local === true) this.abort(error);
      else this.onRemoteReset();
    });
  }

  /**
   * Keeps the messages below TLS shorter than a piece of the send window, which a ping follows. TLS joins all writes of a turn, and a message
   * is delivered only when it is complete. Several pings would then arrive together, and a slow path would seem fast.
   */
  limitMessages(pieceBytes: number): void {
    if (this.#maxMessageBytes === undefined) return;
    const bytes = Math.max(SHORT_RECORD_BYTES, Math.ceil(pieceBytes / MESSAGES_PER_PIECE));
    this.#connection.maxMessageSize = Math.min(bytes, this.#maxMessageBytes);
  }

  /** Bypasses the write buffer while it is empty. libp2p would copy the list of pieces three times, and dispatch an event that nothing waits for. */
  override send(data: Uint8Array | Uint8ArrayList): boolean {
    scavenges?.count(data.byteLength);
    const isQueued = this.writableNeedsDrain || this.writeBufferLength > 0 || this.writeStatus !== 'writable';
    if (isQueued) return super.send(data);
    this.writableNeedsDrain = !(data instanceof Uint8Array ? this.#socket.write(data) : this.#write(data));
    return !this.writableNeedsDrain;
  }

  /** Bypasses the read buffer while it is empty. */
  #onRead(bytes: Uint8Array): void {
    scavenges?.count(bytes.length);
    if (this.onBytes && this.readStatus === 'readable' && this.readBufferLength === 0) this.onBytes(bytes);
    else this.onData(new Uint8Array(bytes));
  }

  override sendData(data: Uint8ArrayList): SendResult {
    const sentBytes = data.byteLength;
    return { sentBytes, canSendMore: this.#write(data) };
  }

  /** Corks the socket, so that all pieces are sent together. */
  #write(data: Uint8ArrayList): boolean {
    if (data.byteLength <= JOINED_BYTES_MAX) return this.#socket.write(data.subarray(), returning(data));
    if (data.byteLength >= FRAME_BYTES - SPARE_BYTES && this.#socket.writableCorked === 0) this.#gather();
    this.#socket.cork();
    let canSendMore = true;
    for (const piece of data) canSendMore = this.#socket.write(piece, returning([piece]));
    this.#socket.uncork();
    return canSendMore;
  }

  /** Delays writing until the current task ends. A full frame is usually followed by others, and each write costs a system call at both ends. */
  #gather(): void {
    this.#socket.cork();
    process.nextTick(() => this.#socket.uncork());
  }

  override async close(options: AbortOptions = {}): Promise<void> {
    if (!this.#socket.closed) {
      this.#socket.destroySoon();
      await once(this.#socket, 'close', options);
    }
    await this.#connection.close(options);
  }

  override sendPause(): void {
    this.#socket.pause();
  }

  override sendResume(): void {
    this.#socket.resume();
  }

  override sendReset(error: Error): void {
    this.#socket.destroy();
    this.#connection.abort(error);
  }
}

/** Calls {@link SecureConnection.limitMessages} if the connection uses TLS. */
export function limitMessages(connection: Connection, pieceBytes: number): void {
  const { maConn } = (connection as unknown as { readonly muxer: { readonly maConn: MessageStream } }).muxer;
  if (maConn instanceof SecureConnection) maConn.limitMessages(pieceBytes);
}

/** Returns a callback that releases leased memory after it has been written, or undefined if none of the pieces is leased. */
function returning(
  pieces: Uint8ArrayList | readonly Uint8Array[],
): ((error?: Error | null) => void) | undefined {
  for (const piece of pieces) {
    if (!isLeased(piece)) continue;
    const all = [...pieces];
    return (error) => {
      if (!error) all.forEach(releaseBuffer);
    };
  }
  return undefined;
}
