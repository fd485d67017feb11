import { createLog, type PeerId, sleep, TokenBuckets } from '@mosaik/primitives';
import { CloseCode } from '../codes.ts';
import type { Link } from '../link/link.ts';
import type { Address, Transport } from '../transport.ts';
import {
  type DialBack,
  encodeEndpoint,
  encodeRequest,
  NOT_REACHED,
  RESERVED,
  type RelayedEndpoint,
  type RelayRequest,
} from './protocol.ts';

/** Time by which forwarding may be ahead of its rate, so that short bursts are not delayed. */
const BURST_MS = 100;
/** Maximum size of a piece that is forwarded at once, so that heartbeats do not wait behind bulk data. */
const URGENT_BYTES = 1_024;
/** Number of bytes that each peer can send in such pieces without a delay. */
const URGENT = { perSecond: 64 * 1_024, burst: 64 * 1_024 };

const log = createLog('transport:relay');

/** Limits of a node that relays connections of other members. */
export interface RelayLimits {
  /** Maximum number of nodes that are reachable through this node. Others use another relay. Default 256. */
  readonly maxNodes: number;
  /** Maximum number of connections that this node forwards at the same time. Further ones fail. Default 4096. Each node dials two for discovery. */
  readonly maxConnections: number;
  /** Maximum rate at which this node forwards data, for all connections together. Faster data is delayed. Default 16 MiB/s. */
  readonly maxBytesPerSecond: number;
}

export const DEFAULT_RELAY_LIMITS: RelayLimits = {
  maxNodes: 256,
  maxConnections: 4_096,
  maxBytesPerSecond: 16 * 1024 * 1024,
};

export interface RelayOptions {
  readonly transport: Pick<Transport, 'runtime'>;
  /** Opens a link to a peer, over a direct connection. */
  readonly open: (peer: PeerId) => Promise<Link<Uint8Array>>;
  /** Undefined if this node relays nothing. */
  readonly limits: RelayLimits | undefined;
  /** Whether other nodes can connect to this node. If not, it relays nothing. */
  readonly isReachable: () => boolean;
  /** Returns the address from which a peer has connected to this node, if hole punching can use it. */
  readonly seenAt?: (peer: PeerId) => Address | undefined;
  /** Connects to a peer, so that it can find out whether other nodes reach it. Resolves with false if this fails. */
  readonly dialBack?: (peer: PeerId, request: DialBack) => Promise<boolean>;
}

/** One of two nodes that want to connect directly. */
interface End {
  /** Address from which it has connected to the relay. Undefined if hole punching cannot use it. */
  readonly seenAt: Address | undefined;
  /** The port of that connection at the node itself, or 0 if it is unknown. */
  readonly localPort: number;
}

/** The request of a node that wants to connect to a peer. */
type ConnectRequest = Extract<RelayRequest, { readonly kind: 'connect' }>;

/** The request of a node that wants to be reachable through this one. */
type ReserveRequest = Extract<RelayRequest, { readonly kind: 'reserve' }>;

/**
 * Forwards connections between members that cannot connect to each other. A relay sees only encrypted data. Strangers cannot use it, because
 * only members can open links.
 */
export class Relay {
  readonly #options: RelayOptions;
  /** Links to the nodes that are reachable through this one, with the local ports of these nodes. */
  readonly #reachable = new Map<Link<Uint8Array>, number>();
  #connections = 0;
  #wasFull = false;
  /** Time until which the forwarded data has used up the rate. */
  #busyUntilMs = 0;
  /** Limits the small pieces that are forwarded without a delay, so that no peer can delay the others. */
  readonly #urgent: TokenBuckets<PeerId>;

  constructor(options: RelayOptions) {
    this.#options = options;
    this.#urgent = new TokenBuckets(options.transport.runtime, URGENT);
  }

  /** Handles the request on a new link. Returns undefined if this node does not relay connections. */
  serve(link: Link<Uint8Array>, request: ReserveRequest | ConnectRequest): Promise<void> | undefined {
    const { limits, isReachable } = this.#options;
    if (!isReachable()) {
      // The nodes that announce this relay would otherwise never choose another one.
      for (const reservation of this.#reachable.keys()) void reservation.close();
      return undefined;
    }
    if (limits === undefined) return undefined;
    if (request.kind === 'reserve') return this.#reserve(link, request, limits);
    return this.#connect(link, request, limits);
  }

  async #reserve(
    link: Link<Uint8Array>,
    { localPort, dialBack }: ReserveRequest,
    { maxNodes }: RelayLimits,
  ): Promise<void> {
    // The link of a lost connection can exist for a while beside the new one of the same peer.
    const peers = new Set(Array.from(this.#reachable.keys(), ({ peer }) => peer));
    if (!peers.has(link.peer) && peers.size >= maxNodes)
      return link.close(CloseCode.TooMany, `this relay has ${maxNodes} nodes already`);
    this.#reachable.set(link, localPort);
    void link.ended.then(() => this.#reachable.delete(link));
    link.setIdle(true);
    await link.send(RESERVED);
    const isReached = dialBack === undefined || (await this.#options.dialBack?.(link.peer, dialBack));
    if (isReached === false && link.end === undefined) await link.send(NOT_REACHED);
  }

  async #connect(near: Link<Uint8Array>, request: ConnectRequest, limits: RelayLimits): Promise<void> {
    if (this.#connections >= limits.maxConnections) {
      const reason = `this relay forwards ${limits.maxConnections} connections already`;
      if (!this.#wasFull) log.alert('%s. Remedy: add a relay, or raise its maxConnections', reason);
      this.#wasFull = true;
      return near.close(CloseCode.TooMany, reason);
    }
    this.#connections++;
    try {
      const far = await this.#options.open(request.peer).catch(() => undefined);
      if (far === undefined) return await near.close(CloseCode.NotFound, 'the relay cannot reach the peer');
      try {
        await this.#introduce(near, far, request);
        await Promise.race([this.#forward(near, far, limits), this.#forward(far, near, limits)]);
      } finally {
        await Promise.all([near.close(), far.close()]);
      }
    } finally {
      this.#connections--;
    }
  }

  /** Forwards the request to the peer. If the nodes want to connect directly, reports to each where the other one is. */
  async #introduce(near: Link<Uint8Array>, far: Link<Uint8Array>, request: ConnectRequest): Promise<void> {
    const canPunch = request.localPort !== 0;
    const [a, b] = [this.#end(near.peer, request.localPort), this.#end(request.peer)];
    // Both messages are sent at once. Each node then opens its NAT before the first packet of the other one arrives there.
    await Promise.all([
      far.send(
        encodeRequest({
          kind: 'forward',
          peer: near.peer,
          endpoint: canPunch ? endpointOf(b, a) : undefined,
        }),
      ),
      canPunch && near.send(encodeEndpoint(endpointOf(a, b))),
    ]);
  }

  #end(peer: PeerId, localPort?: number): End {
    const [, reserved = 0] = [...this.#reachable].findLast(([link]) => link.peer === peer) ?? [];
    return { seenAt: this.#options.seenAt?.(peer), localPort: localPort ?? reserved };
  }

  /** Forwards data until one of the links ends. The ends of the connection detect whether it was closed on purpose. */
  async #forward(from: Link<Uint8Array>, to: Link<Uint8Array>, limits: RelayLimits): Promise<void> {
    try {
      for await (const piece of from) {
        const isUrgent = piece.length <= URGENT_BYTES && this.#urgent.take(from.peer, piece.length);
        if (!isUrgent) await this.#pace(piece.length, limits);
        await to.sendEncoded(piece);
      }
    } catch {
      // Both links are closed by the caller.
    }
  }

  async #pace(bytes: number, { maxBytesPerSecond }: RelayLimits): Promise<void> {
    const { runtime } = this.#options.transport;
    const nowMs = runtime.now();
    const startMs = Math.max(this.#busyUntilMs, nowMs - BURST_MS);
    this.#busyUntilMs = startMs + (bytes * 1_000) / maxBytesPerSecond;
    if (startMs > nowMs) await sleep(runtime, startMs - nowMs);
  }
}

/** Returns what the relay reports to one node about the other. */
function endpointOf(own: End, peer: End): RelayedEndpoint | undefined {
  if (peer.seenAt === undefined) return undefined;
  return { seenAt: peer.seenAt, newPorts: { own: hasNewPort(own), peer: hasNewPort(peer) } };
}

/** Whether a NAT has replaced the port of a node. */
function hasNewPort({ seenAt, localPort }: End): boolean {
  return localPort !== 0 && seenAt !== undefined && !seenAt.endsWith(`/${localPort}`);
}
