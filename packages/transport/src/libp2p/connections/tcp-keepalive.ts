import type { Connection as Libp2pConnection } from '@libp2p/interface';
import type { Multiaddr } from '@multiformats/multiaddr';
import { socketOf } from '../connection.ts';

/** Number of connections up to which a node sends beats on all of them. That takes about four a second. */
const CONNECTIONS_WITHOUT_REST = 64;
/** Rest for each further connection, in ms. The rate of beats then approaches two a second. */
const REST_MS_PER_CONNECTION = 500;
/** Number of unanswered probes after which the kernel ends a connection. This takes as long as with beats. */
const PROBES = 3;
/** Range of the intervals that Linux accepts, in ms. */
const INTERVAL_MS_MIN = 1_000;
const INTERVAL_MS_MAX = 32_767_000;

/** Lets the kernel watch an idle connection, so that its beats can rest. See decision 50. */
export interface TcpKeepalive {
  /** Limit for a rest, also if the peer requests a longer one. */
  readonly restMsMax: number;
  /**
   * Returns how long this node wants beats to rest, in ms, or undefined if the kernel's probes may not reach the peer.
   *
   * @param seenAt address at which the peer sees this node, if it has reported one.
   */
  restMs(seenAt: Multiaddr | undefined): number | undefined;
  /** Makes the kernel probe the connection whenever it has received nothing for `intervalMs`. */
  start(intervalMs: number): void;
}

/** Returns undefined unless a connection uses plain TCP, and Node can set the interval of the probes. */
export function tcpKeepaliveOf(
  raw: Libp2pConnection,
  restMsMax: number,
  connectionCount: () => number,
): TcpKeepalive | undefined {
  const socket = socketOf(raw);
  // Older versions of Node take two parameters, and end a connection after an outage of 10 s.
  if (restMsMax === 0 || socket?.setKeepAlive?.length !== 4) return undefined;
  return {
    restMsMax,
    restMs(seenAt) {
      // A proxy answers the probes itself, and may close connections without data. It uses another port, unlike most NATs.
      const isEndToEnd = raw.direction === 'inbound' || `${seenAt}`.split('/')[4] === `${socket.localPort}`;
      if (!isEndToEnd) return undefined;
      return REST_MS_PER_CONNECTION * Math.max(0, connectionCount() - CONNECTIONS_WITHOUT_REST);
    },
    start(intervalMs) {
      const acceptedMs = Math.min(Math.max(intervalMs, INTERVAL_MS_MIN), INTERVAL_MS_MAX);
      socket.setKeepAlive?.(true, acceptedMs, acceptedMs, PROBES);
    },
  };
}
