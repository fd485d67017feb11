import {
  abortable,
  ITEMS_PER_TURN,
  type PeerId,
  requireInteger,
  type Scope,
  type Timer,
  TurnBudget,
  toError,
  URGENT,
  type WaitOptions,
} from '@mosaik/primitives';
import { CloseCode, type Link, type Protocol, type Transport } from '@mosaik/transport';
import { createLoopback, type Loopback } from './loopback.ts';
import { sharedProtocolOf } from './messages.ts';
import { SharedLink, type SharedLinkBudgets, type SharedLinkEvents } from './shared-link.ts';

/** Default number of links to one peer that are links of the transport. */
const OWN_LINKS_MAX = 4;
/** Number of such links that this node opens to one peer in a second, at most. */
const OWN_OPENS_PER_SECOND = 40;
/** Limits for links of the transport. A peer needs a few; further ones may open while the first ones end. */
const OWN_LIMITS = { maxLinks: 64, maxOpensPerSecond: 50 } as const;
/** Limits for shared links. A peer needs one; a second one may open while the first one ends. */
const SHARED_LIMITS = { maxLinks: 4 } as const;
/** Time for which a shared link stays open without parts, so that short links do not open one each. */
const IDLE_MS = 1_000;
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
  /** Number of links to one peer that are not shared, up to 32. Default 4. */
  readonly ownLinksMax?: number | undefined;
  /** Number of links that a peer may open on a shared link. Default 16,384. */
  readonly channelsMax?: number | undefined;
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
  /** Outbound links that are part of a shared one. */
  readonly #parts = new WeakMap<Link<Uint8Array>, SharedLink>();
  readonly #ownLinksMax: number;

  constructor(options: LinkPoolOptions) {
    const { transport, scope, protocol, serve, ownLinksMax = OWN_LINKS_MAX } = options;
    this.#options = options;
    this.#ownLinksMax = requireInteger('ownLinksPerPeer', 0, ownLinksMax, OWN_LIMITS.maxLinks / 2);
    this.#sharedProtocol = sharedProtocolOf(protocol);
    this.#opens = new TurnBudget(transport.runtime, ITEMS_PER_TURN);
    this.#budgets = {
      receivedMessages: new TurnBudget(transport.runtime, ITEMS_PER_TURN, URGENT),
      sentBytes: new TurnBudget(transport.runtime, SENT_BYTES_PER_TURN),
    };
    const onOpen = (part: Link<Uint8Array>): void => this.#serve(part);
    const own = transport.accept(protocol, (link) => serve(asIdle(link)), OWN_LIMITS);
    const shared = transport.accept(
      this.#sharedProtocol,
      (link) => this.#share(asIdle(link), { onOpen }).run(),
      SHARED_LIMITS,
    );
    // Not with `onClose`, which waits for the tasks that serve these links.
    scope.signal.addEventListener('abort', () => {
      own[Symbol.dispose]();
      shared[Symbol.dispose]();
    });
  }

  /** Opens a link to a peer or to this node. See `Transport.open`. */
  async open(peer: PeerId, options: WaitOptions): Promise<Link<Uint8Array>> {
    const { transport } = this.#options;
    if (peer === transport.local.peerId) {
      const { outbound, inbound } = this.loopback();
      this.#serve(inbound);
      return outbound;
    }
    if ((this.#ownLinks.get(peer) ?? 0) < this.#ownLinksMax) return this.#openOwn(peer, options);
    await abortable(this.#sharedWith(peer), 'opening a shared link', options);
    // All callers that waited for the shared link continue now.
    await this.#opens.admit();
    const shared = await abortable(this.#sharedWith(peer), 'opening a shared link', options);
    const link = shared.open();
    this.#parts.set(link, shared);
    return link;
  }

  /** Creates both ends of a link within this node. Neither is served. */
  loopback(): Loopback {
    const { transport, protocol } = this.#options;
    const { runtime, local } = transport;
    return createLoopback({ peer: local.peerId, network: local.network, runtime, protocol });
  }

  /** Returns an object that identifies the shared link of which an outbound link is a part, if there is one. */
  sharedLinkOf(link: Link<Uint8Array>): object | undefined {
    return this.#parts.get(link);
  }

  #serve(link: Link<Uint8Array>): void {
    const { scope, serve } = this.#options;
    if (scope.isClosing) void link.close(CloseCode.ShuttingDown);
    else
      scope.spawn('link', async () => {
        try {
          await serve(link);
        } catch (thrown) {
          // Otherwise the peer would wait for an answer without end.
          void link.close(CloseCode.InternalError, toError(thrown).message);
          throw thrown;
        }
      });
  }

  async #openOwn(peer: PeerId, options: WaitOptions): Promise<Link<Uint8Array>> {
    const { transport, protocol, scope } = this.#options;
    this.#ownLinks.set(peer, (this.#ownLinks.get(peer) ?? 0) + 1);
    try {
      const link = asIdle(await transport.open(peer, protocol, options));
      // A short link keeps its place for a while, so that further ones use the shared link instead of exceeding the peer's limit.
      const freeAtMs = transport.runtime.now() + (1_000 * this.#ownLinksMax) / OWN_OPENS_PER_SECOND;
      void link.ended.then(() => {
        const restMs = freeAtMs - transport.runtime.now();
        if (restMs > 0) scope.after(restMs, () => this.#release(peer));
        else this.#release(peer);
      });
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
    const link = asIdle(await transport.open(peer, this.#sharedProtocol, { signal: scope.signal }));
    const opening = this.#shared.get(peer);
    let idle: Timer | undefined;
    const onIdle = (): void => {
      idle?.cancel();
      idle = scope.after(IDLE_MS, () => {
        if (!shared.isIdle) return;
        this.#forget(peer, opening);
        void link.close();
      });
    };
    const shared = this.#share(link, { onIdle });
    // All callers may have stopped waiting for it.
    onIdle();
    // Its parts end over several turns. The first ones must not try again on the same link.
    void link.ended.then(() => this.#forget(peer, opening));
    scope.spawn('shared link', (signal) => shared.run({ signal }));
    return shared;
  }

  #share(link: Link<Uint8Array>, events: SharedLinkEvents): SharedLink {
    const { transport, protocol, channelsMax } = this.#options;
    return new SharedLink({
      ...events,
      link,
      protocol,
      channelsMax,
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

/** A quiet link needs no heartbeats, because discovery notices a failed peer. An idle node would otherwise pay for each of its peers. */
function asIdle(link: Link<Uint8Array>): Link<Uint8Array> {
  link.setIdle(true);
  return link;
}
