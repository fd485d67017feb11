import type { Socket } from 'node:net';
import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os';
import type { Transport, Upgrader } from '@libp2p/interface';
import { type TCPComponents, tcp } from '@libp2p/tcp';
import type { Runtime } from '@mosaik/primitives';
import type { Libp2pOptions } from 'libp2p';
import { Relay, type RelayOptions } from '../../../relay/relay.ts';
import type { Address } from '../../../transport.ts';
import { limitAnswers } from '../../admission/greeting.ts';
import { isLocal } from '../../dialling/claimed-addresses.ts';
import type { DialOptions } from '../../dialling/dial-options.ts';
import type { CertificateFiles } from '../../options.ts';
import { isSecure } from '../../websocket/address.ts';
import { webSocketTransport } from '../../websocket/transport.ts';
import { ForwardedPort, type ForwardedPortOptions } from './forwarded-port.ts';
import { acceptWebSocket } from './websocket/accept.ts';
import { tlsServer } from './websocket/certificate.ts';
import { webSocketListener } from './websocket/listener.ts';

/**
 * Returns the addresses to listen on by default. Machines without an IPv4 address also listen on IPv6, because no other machine could reach
 * them otherwise. They still listen on IPv4, in case that they get an address later.
 */
export function defaultListen(
  interfaces: readonly Pick<NetworkInterfaceInfo, 'address' | 'family' | 'internal'>[] = machineInterfaces(),
): readonly Address[] {
  const external = interfaces.filter(({ address, internal }) => !internal && !/^fe[89ab]/i.test(address));
  const hasOnlyIpv6 = external.length > 0 && external.every(({ family }) => family === 'IPv6');
  return hasOnlyIpv6 ? ['/ip4/0.0.0.0/tcp/0', '/ip6/::/tcp/0'] : ['/ip4/0.0.0.0/tcp/0'];
}
/** Addresses to listen on by default in a network that must not reach other machines. */
export const LOOPBACK: readonly Address[] = ['/ip4/127.0.0.1/tcp/0'];

/** Without `exclusive`, the workers of `node:cluster` that listen on port 0 would share one port, and could not be dialled individually. */
const LISTEN_OPTIONS = { noDelay: true, exclusive: true };

/**
 * Number of connections that may wait in the kernel. Node takes one in each turn of its event loop. With its default of 511 and turns of
 * 20 ms, each would wait until its dial has timed out, and the repeated dials would keep it so. See decision 52.
 */
const BACKLOG = 128;

/** Origins of pages that were loaded from this machine. */
const LOCAL_ORIGIN = /^https?:\/\/(localhost|127(\.\d+){3}|\[::1\])(:\d+)?$/;

/** Whether this platform can connect to an address. */
export function canDial(_address: Address): boolean {
  return true;
}

const machineInterfaces: () => readonly NetworkInterfaceInfo[] = lastKnown(() =>
  Object.values(networkInterfaces()).flatMap((own = []) => own),
);

/** Returns the IP addresses of this machine. */
export const machineAddresses = (): readonly string[] => machineInterfaces().map(({ address }) => address);

/**
 * Wraps a function that reads addresses of this machine. It returns the previous result when the operating system cannot list them, such as
 * when the process has too many open files.
 */
export function lastKnown<T>(read: () => T[]): () => T[] {
  let known: T[] = [];
  return () => {
    try {
      known = read();
    } catch {
      // The operating system can list them later.
    }
    return known;
  };
}

/**
 * Returns an option with which Node binds the socket of a connection explicitly. Only then can hole punching use its local port for another
 * connection.
 */
function localAddressFor(address: Address): { readonly localAddress?: string } {
  const [, version] = /^\/ip([46])\//.exec(address) ?? [];
  if (version === undefined || isLocal(address)) return {};
  return { localAddress: version === '4' ? '0.0.0.0' : '::' };
}

/**
 * Performs the handshake of the accepting side on a connection that this side has dialled. libp2p's option `initiator` leaves the direction of the
 * connection unchanged, so that streams opened by the two sides would have the same ids.
 */
function asInbound(upgrader: Upgrader): Upgrader {
  return {
    ...upgrader,
    upgradeOutbound: (connection, options) =>
      upgrader.upgradeOutbound(Object.assign(limitAnswers(connection), { direction: 'inbound' }), options),
  };
}

/** Sends the greeting and the first proposal together. A listener with a full backlog drops the first segment, and would reset a second one. */
function withOneSegment(upgrader: Upgrader): Upgrader {
  return {
    ...upgrader,
    upgradeOutbound: (connection, options) => {
      const { socket } = connection as { socket?: Socket };
      socket?.cork();
      process.nextTick(() => socket?.uncork());
      return upgrader.upgradeOutbound(connection, options);
    },
  };
}

function createTcp(components: TCPComponents): Transport {
  const transport = tcp({ listenOpts: LISTEN_OPTIONS, backlog: BACKLOG })(components);
  const dial = transport.dial.bind(transport);
  transport.dial = (address, { upgrader, ...options }) =>
    dial(address, {
      ...options,
      ...localAddressFor(`${address}`),
      upgrader:
        (options as Pick<DialOptions, 'initiator'>).initiator === false
          ? asInbound(upgrader)
          : withOneSegment(upgrader),
    });
  const createListener = transport.createListener.bind(transport);
  transport.createListener = (options) => {
    const listener = createListener(options);
    listener.getAddrs = lastKnown(listener.getAddrs.bind(listener));
    return listener;
  };
  return transport;
}

/** Creates the transports for TCP and WebSockets. */
export async function transportsOf({
  runtime,
  isOpen,
  listen,
  certificate,
}: {
  readonly runtime: Runtime;
  /** Whether anyone who reaches a port can join the network. */
  readonly isOpen: boolean;
  readonly listen: readonly Address[];
  readonly certificate: CertificateFiles | undefined;
}): Promise<NonNullable<Libp2pOptions['transports']>> {
  // Any page that a user of this machine opens could join an open network.
  const mayConnect = (origin: string): boolean => !isOpen || LOCAL_ORIGIN.test(origin);
  const acceptTls = listen.some(isSecure) ? await tlsServer(certificate, runtime) : undefined;
  return [
    createTcp,
    (components) =>
      webSocketTransport({
        runtime,
        logger: components.logger,
        createListener: (options) =>
          webSocketListener(options, {
            tcp: createTcp(components),
            accept: async (connection, { signal, address }) => {
              const stream = isSecure(address) ? await acceptTls?.(connection, signal) : connection;
              return acceptWebSocket(stream ?? connection, { mayConnect, signal });
            },
          }),
      }),
  ];
}

/** Keeps a port of the router forwarded. Undefined on platforms that have no ports. */
export function forwardPort(options: ForwardedPortOptions): ForwardedPort | undefined {
  return new ForwardedPort(options);
}

export { tcpKeepaliveOf } from '../../connections/tcp-keepalive.ts';

/** Creates the part that relays connections of other members. A browser has none, because it cannot accept connections. */
export function createRelay(options: RelayOptions): Relay | undefined {
  return new Relay(options);
}
