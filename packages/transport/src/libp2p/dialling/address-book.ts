import { type PeerId, setNewest } from '@mosaik/primitives';
import { canDial } from '#platform/network';
import type { Address } from '../../transport.ts';
import { isRelayed } from '../relay/address.ts';
import { dialable, isLocal } from './claimed-addresses.ts';

/** Maximum number of peers whose working addresses are remembered. Beyond it, the peer that answered longest ago is removed. */
const MAX_ANSWERED = 1_000;
/** Maximum number of remembered addresses per peer. The most recent one comes first. */
const MAX_ADDRESSES = 4;

/** Addresses of peers: those that they announce, and those at which they have answered before. */
export class AddressBook {
  readonly #reported = new Map<PeerId, readonly Address[]>();
  readonly #answered = new Map<PeerId, readonly Address[]>();
  readonly #own: () => readonly Address[];

  /** @param own returns the addresses of this node. */
  constructor(own: () => readonly Address[]) {
    this.#own = own;
  }

  /**
   * Returns the addresses to dial, in this order: announced addresses that have worked before, other announced ones, and addresses that
   * have worked but are no longer announced.
   */
  of(peer: PeerId): readonly Address[] {
    const answered = this.#answered.get(peer) ?? [];
    const places = new Set(answered.map(placeOf));
    const claimed = this.dialable(this.#reported.get(peer) ?? []);
    const proven = claimed.filter((address) => places.has(placeOf(address)));
    // A former relay would keep the dialler from trying a direct connection, or the relays of this node.
    const former = this.#reported.has(peer) ? answered.filter((address) => !isRelayed(address)) : answered;
    const byPlace = new Map<string, Address>();
    for (const address of [...proven, ...claimed, ...former])
      if (!byPlace.has(placeOf(address))) byPlace.set(placeOf(address), address);
    return [...byPlace.values()];
  }

  /** Whether an address may be dialled that a host name of the peer resolves to. */
  mayDial(peer: PeerId, address: Address): boolean {
    return this.isProven(peer, address) || this.dialable([address]).length > 0;
  }

  /** Returns the addresses that may be dialled although another host has chosen them. */
  dialable(claimed: readonly Address[]): readonly Address[] {
    return dialable(claimed, claimed.some(isLocal) && this.#hasLocalMembers()).filter(canDial);
  }

  /** Whether the peer has answered at the address. */
  isProven(peer: PeerId, address: Address): boolean {
    return this.#answered.get(peer)?.some((one) => placeOf(one) === placeOf(address)) ?? false;
  }

  /** Whether any member has answered at the address. */
  hasAnswered(address: Address): boolean {
    const place = placeOf(address);
    const isAtPlace = (one: Address): boolean => one.startsWith(place) && placeOf(one) === place;
    return [...this.#answered.values()].some((addresses) => addresses.some(isAtPlace));
  }

  /** Replaces the announced addresses. An empty list also removes the addresses at which the peer has answered. */
  report(peer: PeerId, addresses: readonly Address[]): void {
    if (addresses.length > 0) this.#reported.set(peer, [...addresses]);
    else {
      this.#reported.delete(peer);
      this.#answered.delete(peer);
    }
  }

  /** Records that the peer has answered at the address. Call it only after the handshake, because any node can claim to be the peer. */
  answered(peer: PeerId, address: Address): void {
    const others = (this.#answered.get(peer) ?? []).filter((one) => placeOf(one) !== placeOf(address));
    setNewest(this.#answered, peer, [address, ...others].slice(0, MAX_ADDRESSES), MAX_ANSWERED);
  }

  /** True if this node listens only on this machine, or if a member has answered at a local address, such as a bootstrap address. */
  #hasLocalMembers(): boolean {
    const own = this.#own();
    const listensLocally = own.length > 0 && own.every(isLocal);
    return listensLocally || [...this.#answered.values()].some((addresses) => addresses.some(isLocal));
  }
}

/** Removes the peer id at the end of an address. */
function placeOf(address: Address): string {
  return address.replace(/\/p2p\/[^/]+$/, '');
}
