import type { Address } from './transport.ts';

/** Whether only processes on the same machine reach an address. */
export function isLoopback(address: Address): boolean {
  return /^\/(ip4\/127\.|ip6\/::1\/|dns[46]?\/localhost\/)/.test(address);
}

/** Whether an address leads to a peer through a relay. */
export function isAtRelay(address: Address): boolean {
  return address.includes('/p2p-circuit');
}

/**
 * Removes the peer id from the end of an address, because a process may have another one after a restart. Relayed addresses are returned
 * unchanged, because without the peer id they lead only to the relay.
 */
export function withoutPeerId(address: Address): Address {
  return address.replace(/(?<!\/p2p-circuit)(\/p2p\/[^/]+|\/[0-9a-f]{64})$/, '');
}

/** Returns the part of an address that identifies the machine, without port and peer id. */
export function hostOf(address: Address): string {
  return /^(\/[^/]+\/[^/]+|[^/]+\/\/[^/:]+)/.exec(address)?.[0] ?? address;
}
