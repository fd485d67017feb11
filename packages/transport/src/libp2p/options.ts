import {
  type AllOptions,
  InvalidArgumentError,
  type Metrics,
  type NetworkId,
  type PeerId,
  type Runtime,
  requireKnownOptions,
} from '@mosaik/primitives';
import { STREAM_WINDOW_BYTES_MAX } from '../adapter/flow-control.ts';
import type { NetworkSecretLike } from '../adapter/network-keys.ts';
import type { PortForwarder } from '../port-forwarder.ts';
import { DEFAULT_RELAY_LIMITS, type RelayLimits } from '../relay/relay.ts';
import type { SecretKey } from '../secret-key.ts';
import type { Address } from '../transport.ts';
import { SEND_WINDOW_BYTES_MIN } from './channels/send-window.ts';

/** How a connection is encrypted. Both give the same guarantees. */
export type Encryption = 'noise' | 'tls';

/** Paths of a certificate and its private key, in PEM format. */
export interface CertificateFiles {
  readonly cert: string;
  readonly key: string;
}

/** A server that helps browser tabs to connect to each other, as in the `RTCIceServer` of browsers. */
export interface IceServer {
  /** Addresses such as `stun:stun.example.org`. */
  readonly urls: string | readonly string[];
  /** Name and password for a TURN server. */
  readonly username?: string;
  readonly credential?: string;
}

/** Options of `createLibp2pTransport`. */
export interface Libp2pTransportOptions {
  /** The network's name or id. The id is a hash of the name. Nodes of different networks cannot connect to each other. */
  readonly network: NetworkId | string;
  /**
   * The network's secrets, up to four. A peer must prove that it knows one of them to connect. Use several while you replace a secret.
   * Without a secret the network is open: anyone who knows or guesses its name can connect.
   */
  readonly secrets?: readonly NetworkSecretLike[] | undefined;
  /**
   * Public keys of the authorities that issue membership passes, up to four. If set, two peers connect only if both have a valid pass.
   * Default: none, so the secret is sufficient.
   */
  readonly authorities?: readonly PeerId[] | undefined;
  /**
   * The membership pass of this node, as text or as the path of a file. The file is read again when it changes, so a renewed pass takes
   * effect without a restart.
   */
  readonly pass?: string | undefined;
  /**
   * File in which this node saves revocations, so that they are not lost when all nodes of the network restart. Default: the path of the
   * pass with `.revoked` appended, or no file if the pass is given as text.
   */
  readonly revocations?: string | undefined;
  /** The secret key that identifies this node, in any form that {@link secretKey} accepts. */
  readonly secretKey: SecretKey | Uint8Array | string;
  /**
   * Addresses to listen on, as `host:port` or multiaddrs. Default `['0.0.0.0:0']`: all interfaces, and a free port. Machines that only have IPv6
   * addresses also listen on `[::]:0`.
   */
  readonly listen?: readonly Address[] | undefined;
  /** Addresses to announce instead of those listened on. Use it for nodes behind a NAT with a forwarded port. */
  readonly announce?: readonly Address[];
  /**
   * Asks the router to forward the port on which this node listens, so that nodes outside can connect to it. Use `upnp()` of `@mosaik/upnp`. Default:
   * none.
   */
  readonly portForwarder?: PortForwarder | undefined;
  /**
   * Certificate for encrypted WebSockets, on addresses such as `/ip4/0.0.0.0/tcp/443/wss`. Browsers must accept it. The files are read again
   * every minute. Connections between processes do not need it.
   */
  readonly certificate?: CertificateFiles | undefined;
  /**
   * Time without any received data after which a peer counts as lost, in ms. Nodes send about four heartbeats in this time. A shorter time
   * detects failures earlier, and is more likely to disconnect a busy peer. It is 12 times as long while the connection is not used, or
   * only by idle links that carry nothing. Default 5000.
   */
  readonly silenceMs?: number;
  /** Maximum time for one attempt to connect, in ms. Default 10000. */
  readonly dialTimeoutMs?: number;
  /** Number of connections from which on those of other nodes are refused. Default 2048. */
  readonly maxConnections?: number;
  /**
   * Maximum number of inbound connections that are in their handshake, half of them from one host. Beyond it, a new connection replaces a
   * silent one. Default 4096.
   */
  readonly maxHandshakes?: number;
  /**
   * Maximum average number of streams that a peer opens per second, with bursts of twice as many. Beyond it, the peer's connection is
   * closed. The limits for links of each protocol are much lower. Default 1000.
   */
  readonly maxStreamsPerSecond?: number;
  /**
   * Maximum size of the incomplete frames on all links that a peer has opened, in bytes. Links that exceed it close with code 429. 64 MiB
   * have room for four frames of the largest size. Default 64 MiB.
   */
  readonly maxUnfinishedBytes?: number;
  /**
   * Maximum Yamux window, in bytes, from 256 KiB to 4 MiB. It limits the data that one stream has in flight, and the data buffered for a
   * paused reader. A stream gets more than 1 MiB only if its rate and the round-trip time require it. With the default, one stream can fill a
   * link of 100 Mbit/s at a round trip of 250 ms. Default 4 MiB.
   */
  readonly streamWindowBytes?: number;
  /**
   * Bulk data that a connection may always have in flight, in bytes. It sends more if the path is fast. A higher value takes more
   * bandwidth from other traffic, and delays small messages on a slow path. Default and minimum 32 KiB.
   */
  readonly minSendWindowBytes?: number;
  /**
   * Longest pause of heartbeats on an idle connection, in ms. Nodes with more than 64 connections use TCP keepalive during such pauses. Set it
   * to 0 behind a transparent proxy that closes connections without data. Default 15 minutes.
   */
  readonly maxHeartbeatRestMs?: number;
  /**
   * Supported encryptions, the preferred one first. The dialling side chooses the first of its list that the other side supports. Nodes
   * without a common encryption cannot connect. TLS 1.3 uses Node's OpenSSL, and takes half the CPU time of Noise or less for large
   * messages. Default `['tls', 'noise']`, and in Bun before 1.5 `['noise']`.
   */
  readonly encryption?: readonly Encryption[];
  /**
   * Limits for relaying connections of members to which others cannot connect, such as browser tabs. `false` turns relaying off. Only nodes that
   * accept connections relay those of others.
   */
  readonly relay?: Partial<RelayLimits> | false | undefined;
  /**
   * STUN and TURN servers with which tabs in different networks can connect directly, by WebRTC. Only browsers use them. Default none: tabs connect
   * directly within a local network, and otherwise through relays.
   */
  readonly iceServers?: readonly IceServer[] | undefined;
  /** Source of time and randomness. Default: that of the platform. */
  readonly runtime?: Runtime;
  /** Receives the metrics of the transport. Default: a new set. */
  readonly metrics?: Metrics;
  /** Receives errors in background work that have no caller. Without it, they are logged. */
  readonly onError?: (error: Error, where: string) => void;
}

const KIB = 1024;

export interface TransportLimits {
  readonly silenceMs: number;
  readonly dialTimeoutMs: number;
  readonly maxConnections: number;
  readonly maxHandshakes: number;
  readonly maxStreamsPerSecond: number;
  readonly maxUnfinishedBytes: number;
  readonly streamWindowBytes: number;
  readonly minSendWindowBytes: number;
  readonly maxHeartbeatRestMs: number;
}

/** Returns what this node may relay, or undefined if it relays nothing. Throws when a limit is out of range or does not exist. */
export function relayLimitsOf({
  relay = {},
}: Pick<Libp2pTransportOptions, 'relay'>): RelayLimits | undefined {
  if (relay === false) return undefined;
  requireKnownOptions(relay, DEFAULT_RELAY_LIMITS, 'relay');
  const limits = { ...DEFAULT_RELAY_LIMITS, ...relay };
  for (const [name, value] of Object.entries(limits))
    within(`relay.${name}`, value, 1, Number.MAX_SAFE_INTEGER);
  return limits;
}

/** @throws {InvalidArgumentError} when an address does not belong to a STUN or TURN server, or a TURN server has no password. */
export function iceServersOf({
  iceServers = [],
}: Pick<Libp2pTransportOptions, 'iceServers'>): readonly IceServer[] {
  for (const { urls, username, credential } of iceServers)
    for (const url of [urls].flat()) {
      if (!/^(stun|turn)s?:[^/]/.test(url))
        throw new InvalidArgumentError('iceServers', "must contain objects like { urls: 'stun:host' }", url);
      // A browser would refuse all WebRTC connections.
      if (url.startsWith('turn') && !(username && credential))
        throw new InvalidArgumentError('iceServers', 'must have a username and credential for TURN', url);
    }
  return iceServers;
}

function requirePortForwarder({ portForwarder }: Pick<Libp2pTransportOptions, 'portForwarder'>): void {
  if (portForwarder === undefined || typeof portForwarder?.forward === 'function') return;
  const got = typeof portForwarder === 'function' ? 'a function' : portForwarder;
  throw new InvalidArgumentError('portForwarder', 'must be a port forwarder, such as upnp()', got);
}

const OTHER_OPTIONS: AllOptions<Omit<Libp2pTransportOptions, keyof TransportLimits>> = {
  network: true,
  secrets: true,
  authorities: true,
  pass: true,
  revocations: true,
  secretKey: true,
  listen: true,
  announce: true,
  portForwarder: true,
  certificate: true,
  encryption: true,
  relay: true,
  iceServers: true,
  runtime: true,
  metrics: true,
  onError: true,
};

/** Returns the numeric options with their defaults. Throws when one is out of range or an option does not exist. */
export function limitsOf(options: Libp2pTransportOptions): TransportLimits {
  const limits = {
    silenceMs: within('silenceMs', options.silenceMs ?? 5_000, 100, 3_600_000),
    maxHeartbeatRestMs: within('maxHeartbeatRestMs', options.maxHeartbeatRestMs ?? 900_000, 0, 3_600_000),
    dialTimeoutMs: within('dialTimeoutMs', options.dialTimeoutMs ?? 10_000, 100, 3_600_000),
    maxConnections: within('maxConnections', options.maxConnections ?? 2_048, 1, 1_000_000),
    maxHandshakes: within('maxHandshakes', options.maxHandshakes ?? 4_096, 2, 1_000_000),
    maxStreamsPerSecond: within('maxStreamsPerSecond', options.maxStreamsPerSecond ?? 1_000, 1, 1_000_000),
    maxUnfinishedBytes: within(
      'maxUnfinishedBytes',
      options.maxUnfinishedBytes ?? 64 * KIB * KIB,
      KIB * KIB,
      Number.MAX_SAFE_INTEGER,
    ),
    minSendWindowBytes: within(
      'minSendWindowBytes',
      options.minSendWindowBytes ?? SEND_WINDOW_BYTES_MIN,
      SEND_WINDOW_BYTES_MIN,
      KIB ** 3,
    ),
    streamWindowBytes: within(
      'streamWindowBytes',
      options.streamWindowBytes ?? STREAM_WINDOW_BYTES_MAX,
      256 * KIB,
      STREAM_WINDOW_BYTES_MAX,
    ),
  };
  requireKnownOptions(options, { ...OTHER_OPTIONS, ...limits }, 'transport');
  requirePortForwarder(options);
  return limits;
}

function within(name: string, value: number, from: number, to: number): number {
  if (typeof value === 'number' && value >= from && value <= to) return value;
  throw new InvalidArgumentError(name, `must be a number from ${from} to ${to}`, value);
}
