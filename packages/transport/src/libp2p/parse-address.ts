import { peerIdFromString } from '@libp2p/peer-id';
import { InvalidArgumentError } from '@mosaik/primitives';
import { multiaddr } from '@multiformats/multiaddr';
import { isLoopback } from '../address.ts';
import type { Address } from '../transport.ts';
import type { Libp2pTransportOptions } from './options.ts';

const IPV4 = /^\d+(\.\d+){3}$/;
const HOST_AND_PORT = /^(?:\[([^[\]]+)\]|([^:[\]/\s]+))(?::(\d{1,5}))?$/;
const DEFAULT_PORT = '4747';
/**
 * Underscores are allowed, because names of containers contain them. A last label of digits is not: it would be a mistyped IPv4 address.
 */
const HOST_NAME =
  /^(?=.{1,253}$)([a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9_])?\.)*(?!\d+\.?$)[a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9_])?\.?$/i;
/** Addresses of TCP and WebSockets, of local sockets, names that resolve to such addresses, and addresses at a relay. */
const REACHABLE =
  /^((\/ip6zone\/[^/]+)?\/(ip4|ip6|dns|dns4|dns6)\/[^/]+\/tcp\/\d+(\/(ws|wss|tls\/ws))?|\/(dnsaddr|unix)\/[^/]+|\/p2p\/[^/]+\/p2p-circuit)(\/p2p\/[^/]+)?$/;
const PEER = /\/p2p\/([^/]+)/g;
const ANY_HOST = /^\/(ip4\/0\.0\.0\.0|ip6\/::)\//;

const REQUIREMENT =
  'must be host:port, such as example.org:4747, 10.0.0.1:4747 or [2001:db8::1]:4747, or a multiaddr over TCP, such as /ip4/10.0.0.1/tcp/4747';

/**
 * Parses an address to listen on, given as `host:port`, as a host with the default port 4747, or as a multiaddr. Returns a multiaddr.
 *
 * @throws {InvalidArgumentError} when it is not a valid address.
 */
export function parseListenAddress(text: string): Address {
  const parsed = parse(text);
  if (parsed !== undefined && REACHABLE.test(parsed)) return parsed;
  throw new InvalidArgumentError('address', REQUIREMENT, `"${text}"`);
}

/**
 * Parses the address of a node, given as `host:port`, as a host with the default port 4747, or as a multiaddr. Returns a multiaddr.
 *
 * @throws {InvalidArgumentError} when it is not a valid address, or not one that can be dialled (port 0, or an unspecified host).
 */
export function parseAddress(text: string): Address {
  const parsed = parseListenAddress(text);
  if (/\/tcp\/0(\/|$)/.test(parsed))
    throw new InvalidArgumentError('address', 'must have the port that the node listens on', `"${text}"`);
  if (ANY_HOST.test(parsed))
    throw new InvalidArgumentError('address', 'must be one address of the machine, not all', `"${text}"`);
  return parsed;
}

/** Whether the system chooses all ports, and the user has not set other addresses. No earlier process can then have had the addresses. */
export function hasOnlyFreePorts({
  listen = [],
  announce = [],
}: Pick<Libp2pTransportOptions, 'listen' | 'announce'>): boolean {
  return announce.length === 0 && listen.every((address) => /[:/]0(\/ws)?$/.test(address));
}

/** Whether the options contain addresses to listen on, and all of them are loopback addresses. */
export function hasOnlyLoopback({
  listen = [],
  announce = [],
}: Pick<Libp2pTransportOptions, 'listen' | 'announce'>): boolean {
  const addresses = [...listen, ...announce];
  return listen.length > 0 && addresses.every((address) => isLoopback(parseListenAddress(address)));
}

/** Whether the addresses of the node follow the network interfaces of its machine. By default, it listens on all of them. */
export function followsInterfaces({ listen }: Pick<Libp2pTransportOptions, 'listen'>): boolean {
  return listen?.some((address) => ANY_HOST.test(parseListenAddress(address))) ?? true;
}

function parse(text: string): Address | undefined {
  const form = text.startsWith('/') ? text : fromHostAndPort(text);
  if (form === undefined) return undefined;
  try {
    for (const [, name = ''] of form.matchAll(PEER)) peerIdFromString(name);
    return multiaddr(form).toString();
  } catch {
    return undefined;
  }
}

function fromHostAndPort(text: string): string | undefined {
  const [, bracketed, plain = '', port = DEFAULT_PORT] = HOST_AND_PORT.exec(text) ?? [];
  // A single word without a port is probably something else.
  if (text === plain && !plain.includes('.') && plain !== 'localhost') return undefined;
  // `parse` checks whether the IP address is valid.
  if (bracketed !== undefined) return `/ip6/${bracketed}/tcp/${Number(port)}`;
  if (IPV4.test(plain)) return `/ip4/${plain}/tcp/${Number(port)}`;
  return HOST_NAME.test(plain) ? `/dns/${plain.toLowerCase()}/tcp/${Number(port)}` : undefined;
}
