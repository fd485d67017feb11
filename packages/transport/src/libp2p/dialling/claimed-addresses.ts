import type { Address } from '../../transport.ts';
import { isRelayed } from '../relay/address.ts';

/** Addresses over TCP. Local sockets such as `/unix/…` do not match. */
const TCP = /^\/(ip4|ip6|dns|dns4|dns6)\/([^/]+)\/tcp\/\d+(\/|$)/;
/**
 * Loopback, link-local and unspecified addresses, as they are written in URLs. Each node reaches a different machine at them. IPv4 addresses may
 * be mapped to IPv6.
 */
const LOCAL = /^(0|127|169\.254)\.|^\[(::1?|fe[89ab].:.*|::ffff:(.{1,2}|7f..|a9fe):.*)\]$/;
/** Ports below this one belong to well-known services. */
const FIRST_USER_PORT = 1024;
const HTTPS_PORT = 443;
const LOCAL_NAME = /(^|\.)localhost\.?$/i;

/**
 * Returns the announced addresses that may be dialled. Any member can announce any address in its catalog entry, and all nodes of the
 * network connect to it. Local addresses are therefore dialled only if members of the network run on this machine. This protects services
 * that listen only locally. An address at a relay leads to another member, whose own addresses are checked when it is dialled.
 */
export function dialable(claimed: readonly Address[], hasLocalMembers: boolean): readonly Address[] {
  return claimed.filter(
    (address) => isRelayed(address) || (TCP.test(address) && (hasLocalMembers || !isLocal(address))),
  );
}

/** Whether an address is local, so that each node reaches a different machine at it. IPv6 addresses with a zone or an error count as local. */
export function isLocal(address: Address): boolean {
  const [, kind, host = ''] = TCP.exec(address) ?? [];
  if (kind === 'ip4') return LOCAL.test(host);
  const url = `http://[${host}]`;
  if (kind === 'ip6') return !URL.canParse(url) || LOCAL.test(new URL(url).hostname);
  return LOCAL_NAME.test(host);
}

/**
 * Whether an address from an unknown host may be dialled. Host names could belong to a slow name server, and ports below 1024 to services that
 * have nothing to do with the network. Port 443 is allowed, because some firewalls let only that port pass.
 */
export function isAllowedFromStranger(address: Address): boolean {
  const [, port] = /^\/ip[46]\/[^/]+\/tcp\/(\d+)(?:\/p2p\/[^/]+)?$/.exec(address) ?? [];
  return port !== undefined && (Number(port) >= FIRST_USER_PORT || Number(port) === HTTPS_PORT);
}

/** Whether the address of a peer may be dialled that a relay has reported. */
export function isAllowedFromRelay(address: Address): boolean {
  return isAllowedFromStranger(address) && dialable([address], false).length > 0;
}
