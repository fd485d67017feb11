import {
  abortable,
  ITEMS_PER_TURN,
  type PeerId,
  type Scope,
  TurnBudget,
  type WaitOptions,
} from '@mosaik/primitives';
import type { Link, Transport } from '@mosaik/transport';
import { streamProtocol } from '../wire/protocol.ts';
import { sharedProtocol } from './messages.ts';
import { SharedLink, type SharedLinkBudgets } from './shared-link.ts';

/** Default number of subscriptions to one peer that get a link of their own. */
const OWN_LINKS_MAX = 4;

interface LinkPoolOptions {
  readonly transport: Transport;
  readonly scope: Scope;
  readonly budgets: SharedLinkBudgets;
  readonly ownLinksMax?: number | undefined;
}

/**
 * Opens the links for this node's subscriptions. The first subscriptions to a peer each get a link of their own, which is the fastest
 * for large transfers. Further ones share one link, which opens fastest and makes thousands of subscriptions cheap.
 */
export class LinkPool {
  readonly #options: LinkPoolOptions;
  readonly #ownLinks = new Map<PeerId, number>();
  /** The shared link to each peer, or the attempt to open it. */
  readonly #shared = new Map<PeerId, Promise<SharedLink>>();
  /** Limits the subscriptions that begin on shared links. */
  readonly #opens: TurnBudget;
  /** Links that are part of a shared one. */
  readonly #parts = new WeakSet<Link<Uint8Array>>();

  constructor(options: LinkPoolOptions) {
    this.#options = options;
    this.#opens = new TurnBudget(options.transport.runtime, ITEMS_PER_TURN);
  }

  /** Opens a link for one subscription. See `Transport.open`. */
  async open(peer: PeerId, options: WaitOptions): Promise<Link<Uint8Array>> {
    const { ownLinksMax = OWN_LINKS_MAX } = this.#options;
    if ((this.#ownLinks.get(peer) ?? 0) < ownLinksMax) return this.#openOwn(peer, options);
    await abortable(this.#sharedWith(peer), 'opening a shared link', options);
    // All subscriptions that waited for the shared link continue now.
    await this.#opens.admit();
    const shared = await abortable(this.#sharedWith(peer), 'opening a shared link', options);
    const link = shared.open();
    this.#parts.add(link);
    return link;
  }

  /** Whether a link is part of the shared link to its peer. */
  isShared(link: Link<Uint8Array>): boolean {
    return this.#parts.has(link);
  }

  async #openOwn(peer: PeerId, options: WaitOptions): Promise<Link<Uint8Array>> {
    this.#ownLinks.set(peer, (this.#ownLinks.get(peer) ?? 0) + 1);
    try {
      const link = await this.#options.transport.open(peer, streamProtocol, options);
      void link.ended.then(() => this.#release(peer));
      return link;
    } catch (error) {
      this.#release(peer);
      throw error;
    }
  }

  #release(peer: PeerId): void {
    const left = (this.#ownLinks.get(peer) ?? 0) - 1;
    if (left > 0) this.#ownLinks.set(peer, left);
    else this.#ownLinks.delete(peer);
  }

  #sharedWith(peer: PeerId): Promise<SharedLink> {
    const known = this.#shared.get(peer);
    if (known !== undefined) return known;
    const opening = this.#openShared(peer);
    this.#shared.set(peer, opening);
    opening.catch(() => this.#forget(peer, opening));
    return opening;
  }

  /** Opens the shared link. It ignores the signals of single subscriptions, because others wait for the same link. */
  async #openShared(peer: PeerId): Promise<SharedLink> {
    const { transport, scope, budgets } = this.#options;
    const link = await transport.open(peer, sharedProtocol, { signal: scope.signal });
    const opening = this.#shared.get(peer);
    const shared = new SharedLink({
      link,
      budgets,
      runtime: transport.runtime,
      network: transport.local.network,
      rttMs: () => transport.rtt(peer),
      onIdle: () => {
        this.#forget(peer, opening);
        void link.close();
      },
    });
    // Its subscriptions end over several turns. The first ones must not try again on the same link.
    void link.ended.then(() => this.#forget(peer, opening));
    scope.spawn('shared link', (signal) => shared.run({ signal }));
    return shared;
  }

  #forget(peer: PeerId, opening: Promise<SharedLink> | undefined): void {
    if (this.#shared.get(peer) === opening) this.#shared.delete(peer);
  }
}
