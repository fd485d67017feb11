import {
  abortable,
  ITEMS_PER_TURN,
  type PeerId,
  type Scope,
  TurnBudget,
  type WaitOptions,
} from '@mosaik/primitives';
import { CloseCode, type Link, type Protocol, type Transport } from '@mosaik/transport';
import { createLoopback, type Loopback } from './loopback.ts';
import { sharedProtocolOf } from './messages.ts';
import { SharedLink, type SharedLinkBudgets, type SharedLinkEvents } from './shared-link.ts';

/** Default number of links to one peer that are links of the transport. */
const OWN_LINKS_MAX = 4;
/** Limits for links of the transport. A peer needs a few; further ones may open while the first ones end. */
const OWN_LIMITS = { maxLinks: 64, maxOpensPerSecond: 50 } as const;
/** Limits for shared links. A peer needs one; a second one may open while the first one ends. */
const SHARED_LIMITS = { maxLinks: 4 } as const;
/** Number of bytes that all shared links copy into messages before other events run. This takes about a millisecond. */
const SENT_BYTES_PER_TURN = 1024 * 1024;

/** Options of a {@link LinkPool}. */
export interface LinkPoolOptions {
  readonly transport: Transport;
  /** The pool accepts links until this scope is closed. */
  readonly scope: Scope;
  readonly protocol: Protocol<Uint8Array>;
  /** Serves a link that a peer, or this node itself, has opened. */
  readonly serve: (link: Link<Uint8Array>) => Promise<void>;
  /** Number of links to one peer that are not shared. Default 4. */
  readonly ownLinksMax?: number | undefined;
}

/**
 * Opens and accepts the links of a protocol of which a node may need thousands. The first links to a peer are links of the transport, which
 * are the fastest for large transfers. Further ones share one link, so that opening one costs a message. A link to this node itself is a
 * loopback.
 */
export class LinkPool {
  readonly #options: LinkPoolOptions;
  readonly #sharedProtocol: Protocol<Uint8Array>;
  readonly #ownLinks = new Map<PeerId, number>();
  /** The shared link to each peer, or the attempt to open it. */
  readonly #shared = new Map<PeerId, Promise<SharedLink>>();
  /** Limits the links that open as parts of shared ones. */
  readonly #opens: TurnBudget;
  readonly #budgets: SharedLinkBudgets;
  /** Links that are part of a shared one. */
  readonly #parts = new WeakSet<Link<Uint8Array>>();

  constructor(options: LinkPoolOptions) {
    const { transport, scope, protocol, serve } = options;
    this.#options = options;
    this.#sharedProtocol = sharedProtocolOf(protocol);
    this.#opens = new TurnBudget(transport.runtime, ITEMS_PER_TURN);
    this.#budgets = {
      receivedMessages: new TurnBudget(transport.runtime, ITEMS_PER_TURN),
      sentBytes: new TurnBudget(transport.runtime, SENT_BYTES_PER_TURN),
    };
    const onOpen = (part: Link<Uint8Array>): void => this.#serve(part);
    const own = transport.accept(protocol, serve, OWN_LIMITS);
    const shared = transport.accept(
      this.#sharedProtocol,
      (link) => this.#share(link, { onOpen }).run(),
      SHARED_LIMITS,
    );
    scope.onClose(() => {
      own[Symbol.dispose]();
      shared[Symbol.dispose]();
    });
  }

  /** Opens a link to a peer or to this node. See `Transport.open`. */
  async open(peer: PeerId, options: WaitOptions): Promise<Link<Uint8Array>> {
    const { transport, ownLinksMax = OWN_LINKS_MAX } = this.#options;
    if (peer === transport.local.peerId) {
      const { outbound, inbound } = this.loopback();
      this.#serve(inbound);
      return outbound;
    }
    if ((this.#ownLinks.get(peer) ?? 0) < ownLinksMax) return this.#openOwn(peer, options);
    await abortable(this.#sharedWith(peer), 'opening a shared link', options);
    // All callers that waited for the shared link continue now.
    await this.#opens.admit();
    const shared = await abortable(this.#sharedWith(peer), 'opening a shared link', options);
    const link = shared.open();
    this.#parts.add(link);
    return link;
  }

  /** Creates both ends of a link within this node. Neither is served. */
  loopback(): Loopback {
    const { transport, protocol } = this.#options;
    const { runtime, local } = transport;
    return createLoopback({ peer: local.peerId, network: local.network, runtime, protocol });
  }

  /**
   * Whether a request on a link can omit this node's catalog entry: the other end is this node, or the link is shared, and the peer has received
   * the entry over the earlier ones. The entry of a node with thousands of streams has 64 KiB.
   */
  isIntroduced(link: Link<Uint8Array>): boolean {
    return this.#parts.has(link) || link.peer === this.#options.transport.local.peerId;
  }

  #serve(link: Link<Uint8Array>): void {
    const { scope, serve } = this.#options;
    if (scope.isClosing) void link.close(CloseCode.ShuttingDown);
    else scope.spawn('link', () => serve(link));
  }

  async #openOwn(peer: PeerId, options: WaitOptions): Promise<Link<Uint8Array>> {
    const { transport, protocol } = this.#options;
    this.#ownLinks.set(peer, (this.#ownLinks.get(peer) ?? 0) + 1);
    try {
      const link = await transport.open(peer, protocol, options);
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

  /** Opens the shared link. It ignores the signals of single callers, because others wait for the same link. */
  async #openShared(peer: PeerId): Promise<SharedLink> {
    const { transport, scope } = this.#options;
    const link = await transport.open(peer, this.#sharedProtocol, { signal: scope.signal });
    const opening = this.#shared.get(peer);
    const onIdle = (): void => {
      this.#forget(peer, opening);
      void link.close();
    };
    const shared = this.#share(link, { onIdle });
    // Its parts end over several turns. The first ones must not try again on the same link.
    void link.ended.then(() => this.#forget(peer, opening));
    scope.spawn('shared link', (signal) => shared.run({ signal }));
    return shared;
  }

  #share(link: Link<Uint8Array>, events: SharedLinkEvents): SharedLink {
    const { transport, protocol } = this.#options;
    return new SharedLink({
      ...events,
      link,
      protocol,
      budgets: this.#budgets,
      runtime: transport.runtime,
      network: transport.local.network,
      rttMs: () => transport.rtt(link.peer),
    });
  }

  #forget(peer: PeerId, opening: Promise<SharedLink> | undefined): void {
    if (this.#shared.get(peer) === opening) this.#shared.delete(peer);
  }
}
