import type { AbortOptions, MessageStream } from '@libp2p/interface';
import { AbstractMessageStream, type SendResult } from '@libp2p/utils';
import type { Uint8ArrayList } from 'uint8arraylist';
import { binaryHeader, FrameReader, pongFrame } from './frames.ts';

/** Maximum size of a message: a full frame of Noise with its length. A browser delivers no part of a message until it is complete. */
const MESSAGE_BYTES = 65_535 + 2;

/** The data of a connection on which a client has opened a WebSocket. */
export class WebSocketStream extends AbstractMessageStream {
  readonly #connection: MessageStream;

  constructor(connection: MessageStream) {
    const { log, inactivityTimeout, maxReadBufferLength, direction } = connection;
    super({ log, inactivityTimeout, maxReadBufferLength, direction, maxMessageSize: MESSAGE_BYTES });
    this.#connection = connection;
    const frames = new FrameReader({
      data: (bytes) => this.onData(bytes),
      ping: (content) => {
        // A client that does not read gets no answers. Otherwise they would use up memory.
        if (!connection.writableNeedsDrain) connection.send(pongFrame(content));
      },
      close: () => {
        this.onTransportClosed();
        connection.close().catch((error: Error) => connection.abort(error));
      },
    });
    connection.addEventListener('message', ({ data }) => {
      try {
        for (const chunk of data instanceof Uint8Array ? [data] : data) frames.read(chunk);
      } catch (error) {
        connection.abort(error as Error);
      }
    });
    connection.addEventListener('drain', () => this.safeDispatchEvent('drain'));
    connection.addEventListener('close', ({ error, local }) => {
      if (error === undefined) this.onTransportClosed();
      else if (local === true) this.abort(error);
      else this.onRemoteReset();
    });
  }

  /** Joins the data of a message, so that the connection writes it in one piece. */
  override sendData(data: Uint8ArrayList): SendResult {
    const sentBytes = data.byteLength;
    // The connection can be closing while the multiplexer still sends window updates. `send` would throw.
    if (this.#connection.status !== 'open') return { sentBytes, canSendMore: true };
    data.prepend(binaryHeader(sentBytes));
    return { sentBytes, canSendMore: this.#connection.send(data.subarray()) };
  }

  override close(options?: AbortOptions): Promise<void> {
    return this.#connection.close(options);
  }

  override sendPause(): void {
    this.#connection.pause();
  }

  override sendResume(): void {
    this.#connection.resume();
  }

  override sendReset(error: Error): void {
    this.#connection.abort(error);
  }
}
