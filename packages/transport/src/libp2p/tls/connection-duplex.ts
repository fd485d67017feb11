import { Duplex } from 'node:stream';
import type { MessageStream } from '@libp2p/interface';
import { Uint8ArrayList } from 'uint8arraylist';

type Callback = (error?: Error | null) => void;

/**
 * A WebSocket or a relayed connection as a Node.js stream, on which TLS can run. `@libp2p/tls` has such an adapter, too, but loading that package
 * blocks the event loop for 0.1 s.
 */
export class ConnectionDuplex extends Duplex {
  readonly #connection: MessageStream;

  constructor(connection: MessageStream) {
    super();
    this.#connection = connection;
    // The connection may fail before TLS listens for errors, which would end the process.
    this.on('error', () => {});
    connection.addEventListener('message', ({ data }) => this.#receive(data));
    connection.addEventListener('close', ({ error }) => this.destroy(error));
  }

  override _read(): void {
    this.#connection.resume();
  }

  override _writev(writes: readonly { readonly chunk: Uint8Array }[], done: Callback): void {
    const data = Uint8ArrayList.fromUint8Arrays(writes.map(({ chunk }) => chunk));
    let hasRoom: boolean;
    try {
      hasRoom = this.#connection.send(data);
    } catch (error) {
      done(error as Error);
      return;
    }
    if (hasRoom) done();
    else this.#untilDrained().then(() => done(), done);
  }

  override _final(done: Callback): void {
    this.#connection.close().then(() => done(), done);
  }

  #receive(data: Uint8Array | Uint8ArrayList): void {
    let hasRoom = true;
    for (const piece of data instanceof Uint8Array ? [data] : data) hasRoom = this.push(piece);
    if (!hasRoom && !this.destroyed) this.#connection.pause();
  }

  /** The connection reports room before it sends the rest of its own buffer, which can fill it again. */
  async #untilDrained(): Promise<void> {
    do await this.#connection.onDrain();
    while (this.#connection.writableNeedsDrain);
  }
}
