import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

const PACKET_BYTES = 4_096;

export interface PathOptions {
  /** Rate of each direction. */
  readonly bytesPerSecond: number;
  readonly rttMs: number;
}

/** A TCP proxy that behaves like a slow line with an unlimited queue. All of its connections share the rate. */
export class SlowPath implements Disposable {
  /** The port on loopback to which connections are forwarded. */
  targetPort = 0;
  readonly #server = createServer({ noDelay: true }, (socket) => this.#forward(socket));
  readonly #there: Line;
  readonly #back: Line;

  constructor(options: PathOptions) {
    this.#there = new Line(options);
    this.#back = new Line(options);
  }

  /** Returns the port of the proxy on loopback. */
  async listen(): Promise<number> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return (this.#server.address() as AddressInfo).port;
  }

  #forward(client: Socket): void {
    const server = connect({ port: this.targetPort, host: '127.0.0.1', noDelay: true });
    this.#there.carry(client, server);
    this.#back.carry(server, client);
  }

  [Symbol.dispose](): void {
    this.#server.close();
  }
}

/** One direction of the path. */
class Line {
  readonly #options: PathOptions;
  readonly #packets: { readonly to: Socket; readonly bytes: Uint8Array; readonly dueMs: number }[] = [];
  #freeAtMs = 0;

  constructor(options: PathOptions) {
    this.#options = options;
  }

  carry(from: Socket, to: Socket): void {
    from.on('data', (data: Uint8Array) => {
      for (let start = 0; start < data.length; start += PACKET_BYTES)
        this.#add(to, data.subarray(start, start + PACKET_BYTES));
    });
    from.on('error', () => {}).on('close', () => to.destroy());
  }

  #add(to: Socket, bytes: Uint8Array): void {
    const { bytesPerSecond, rttMs } = this.#options;
    this.#freeAtMs = Math.max(this.#freeAtMs, performance.now()) + (1_000 * bytes.length) / bytesPerSecond;
    if (this.#packets.push({ to, bytes, dueMs: this.#freeAtMs + rttMs / 2 }) === 1) this.#deliver();
  }

  #deliver(): void {
    for (let packet = this.#packets[0]; packet !== undefined; packet = this.#packets[0]) {
      const waitMs = packet.dueMs - performance.now();
      if (waitMs > 0) return void setTimeout(() => this.#deliver(), waitMs).unref();
      this.#packets.shift();
      packet.to.write(packet.bytes);
    }
  }
}
