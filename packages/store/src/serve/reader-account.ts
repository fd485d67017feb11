import type { PeerId } from '@mosaik/primitives';

/**
 * Maximum number of links of one peer that read a log, and of those for lists. A replay has one for the list, and then one for each log. With a
 * common limit, the lists could leave no room for reading, and no replay would finish.
 */
export const LINKS_MAX = 8_192;
/** Maximum number of requests of one peer that are being answered. The peer can fill the buffers of these links, which are not read meanwhile. */
export const REQUESTS_MAX = 512;
/** Number of links of one peer above which they no longer buffer blocks, up to 768 KiB each. */
export const BUFFERING_LINKS_MAX = 512;

/** What one peer uses at a replica. */
export interface ReaderAccount {
  links: number;
  /** The links on which the peer has requested a list. */
  readonly lists: Set<object>;
  /** The links on which the peer has requested a log. */
  readonly reads: Set<object>;
  requests: number;
}

/** The accounts of the peers that have links. */
export class ReaderAccounts {
  readonly #accounts = new Map<PeerId, ReaderAccount>();

  /** Counts a link of a peer until `release` is called. */
  add(peer: PeerId): ReaderAccount {
    const account = this.#accounts.get(peer) ?? { links: 0, lists: new Set(), reads: new Set(), requests: 0 };
    this.#accounts.set(peer, account);
    account.links++;
    return account;
  }

  release(link: { readonly peer: PeerId }): void {
    const account = this.#accounts.get(link.peer);
    account?.lists.delete(link);
    account?.reads.delete(link);
    if (account !== undefined && --account.links === 0) this.#accounts.delete(link.peer);
  }
}
