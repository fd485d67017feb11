import { type PeerId, waitFor } from '@mosaik/primitives';

/** Maximum number of links of one peer. Each of its replays has one for each replica and one for each log. */
export const LINKS_MAX = 16_384;
/** Maximum number of requests of one peer that are being answered. The peer can fill the buffers of these links, which are not read meanwhile. */
export const REQUESTS_MAX = 512;
/** Maximum number of links of one peer with unsent blocks, up to 768 KiB each. */
export const TRANSFERS_MAX = 512;

/** Limits the memory that one peer uses at a replica. Idle links have empty buffers, so a peer may have many more of them. */
export class ReaderAccount {
  links = 0;
  requests = 0;
  #transfers = 0;
  readonly #waiting = new Set<() => void>();

  /** Runs `send` when the peer has fewer than {@link TRANSFERS_MAX} transfers. Waiting transfers begin in order. */
  async transfer(send: () => Promise<void>, signal: AbortSignal): Promise<void> {
    if (this.#transfers < TRANSFERS_MAX) this.#transfers++;
    else await this.#takeOver(signal);
    try {
      await send();
    } finally {
      const [next] = this.#waiting;
      if (next === undefined) this.#transfers--;
      else next();
    }
  }

  /** Waits until a transfer ends and passes its place on. */
  #takeOver(signal: AbortSignal): Promise<void> {
    return waitFor<void>('waiting for other transfers', signal, (resolve) => {
      this.#waiting.add(resolve);
      return () => void this.#waiting.delete(resolve);
    });
  }
}

/** The accounts of the peers that have links. */
export class ReaderAccounts {
  readonly #accounts = new Map<PeerId, ReaderAccount>();

  /** Counts a link of a peer until `release` is called. */
  add(peer: PeerId): ReaderAccount {
    const account = this.#accounts.get(peer) ?? new ReaderAccount();
    this.#accounts.set(peer, account);
    account.links++;
    return account;
  }

  release(peer: PeerId): void {
    const account = this.#accounts.get(peer);
    if (account !== undefined && --account.links === 0) this.#accounts.delete(peer);
  }
}
