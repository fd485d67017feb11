import type { Socket } from 'node:net';
import type { ConnectionGater, MultiaddrConnection } from '@libp2p/interface';

/** An IPv4 address, or a /64 network of IPv6. */
type RemoteHost = string;

/**
 * Limits the resources that unauthenticated hosts can use: the connections that are still in their handshake.
 *
 * When there are too many, a new connection replaces one of the host that has the most: the oldest that has not sent a byte, or else the
 * oldest. Members send their first message as soon as they are connected and finish within milliseconds. They can therefore connect however
 * many silent sockets an attacker holds open. Silent sockets are kept rather than refused, because an attacker would reopen them at once
 * and fill the operating system's accept queue, in which members wait too. Connections that have completed their handshake are not counted.
 */
export class HandshakeLimiter {
  readonly #max: number;
  readonly #maxPerHost: number;
  /** Pending connections of each host. Invariant: they are in the order in which they were made, and no set is empty. */
  readonly #pending = new Map<RemoteHost, Set<MultiaddrConnection>>();
  #count = 0;

  /** @param max maximum for all hosts together. One host may have half as many. */
  constructor(max: number) {
    this.#max = max;
    this.#maxPerHost = Math.floor(max / 2);
  }

  /** Callbacks that libp2p runs when a connection is accepted and when its handshake is complete. */
  get gater(): Pick<ConnectionGater, 'denyInboundConnection' | 'denyInboundUpgradedConnection'> {
    return {
      denyInboundConnection: async (connection) => {
        this.#enter(connection);
        return !(await hasFirstByte(connection));
      },
      denyInboundUpgradedConnection: (_, connection) => {
        this.#leave(connection);
        return false;
      },
    };
  }

  /** Number of connections that are in their handshake. */
  get size(): number {
    return this.#count;
  }

  #enter(connection: MultiaddrConnection): void {
    const host = hostOf(connection);
    const ofHost = this.#pending.get(host) ?? new Set();
    if (ofHost.size >= this.#maxPerHost) this.#dropOne(ofHost);
    else if (this.#count >= this.#max) this.#dropOne(this.#largest());
    this.#pending.set(host, ofHost.add(connection));
    this.#count++;
    connection.addEventListener('close', () => this.#leave(connection), { once: true });
  }

  #leave(connection: MultiaddrConnection): void {
    const host = hostOf(connection);
    const ofHost = this.#pending.get(host);
    if (!ofHost?.delete(connection)) return;
    this.#count--;
    if (ofHost.size === 0) this.#pending.delete(host);
  }

  #largest(): ReadonlySet<MultiaddrConnection> {
    let largest: ReadonlySet<MultiaddrConnection> = new Set();
    for (const ofHost of this.#pending.values()) if (ofHost.size > largest.size) largest = ofHost;
    return largest;
  }

  #dropOne(connections: ReadonlySet<MultiaddrConnection>): void {
    let oldest: MultiaddrConnection | undefined;
    for (const connection of connections) {
      oldest ??= connection;
      if (!isSilent(connection)) continue;
      oldest = connection;
      break;
    }
    if (oldest === undefined) return;
    this.#leave(oldest);
    oldest.abort(new Error('too many connections are in their handshake'));
  }
}

/**
 * Waits for the first byte of the other side. Until then the handshake does not start, so a silent socket uses few resources. Resolves with false
 * if the socket closes first. libp2p would otherwise keep it until its timeout.
 */
async function hasFirstByte(connection: MultiaddrConnection): Promise<boolean> {
  const { socket } = connection as { socket?: Socket };
  if (socket === undefined || socket.bytesRead > 0) return true;
  if (socket.destroyed) return false;
  return await new Promise((resolve) => {
    socket.once('data', () => resolve(true)).once('close', () => resolve(false));
  });
}

function isSilent(connection: MultiaddrConnection): boolean {
  const { socket } = connection as { socket?: Socket };
  return socket?.bytesRead === 0;
}

function hostOf({ remoteAddr }: MultiaddrConnection): RemoteHost {
  const address = remoteAddr.getComponents()[0];
  const value = address?.value ?? '';
  // A node that listens on `::` sees IPv4 hosts at addresses such as `::ffff:192.0.2.1`, which all belong to one /64 network.
  return address?.name !== 'ip6' || value.startsWith('::ffff:') ? value : networkOf(value);
}

/** The first 64 bits of an IPv6 address. A single host can use any number of addresses within such a network. */
function networkOf(address: string): RemoteHost {
  const [before = [], after = []] = address.split('::').map((half) => half.split(':').filter(Boolean));
  const zeros = new Array<string>(Math.max(0, 8 - before.length - after.length)).fill('0');
  return [...before, ...zeros, ...after].slice(0, 4).join(':');
}
