import type { PeerId } from '@mosaik/primitives';

/** Maximum number of links of one peer. Each of its replays has one for each replica and one for each log. */
export const LINKS_MAX = 8_192;
/** Maximum number of requests of one peer that are being answered. The peer can fill the buffers of these links, which are not read meanwhile. */
export const REQUESTS_MAX = 512;
/** Number of links of one peer above which they no longer buffer blocks, up to 768 KiB each. */
export const BUFFERING_LINKS_MAX = 512;

/** What one peer uses at a replica. */
export interface ReaderAccount {
  links: number;
  requests: number;
}

/** The accounts of the peers that have links. */
export class ReaderAccounts {
  readonly #accounts = new Map<PeerId, ReaderAccount>();

  /** Counts a link of a peer until `release` is called. */
  add(peer: PeerId): ReaderAccount {
    const account = this.#accounts.get(peer) ?? { links: 0, requests: 0 };
    this.#accounts.set(peer, account);
    account.links++;
    return account;
  }

  release(peer: PeerId): void {
    const account = this.#accounts.get(peer);
    if (account !== undefined && --account.links === 0) this.#accounts.delete(peer);
  }
}
