import type { Connection as Libp2pConnection, MessageStreamDirection } from '@libp2p/interface';
import { type PeerId, type Scope, shortId, type WaitOptions, withTimeout } from '@mosaik/primitives';
import { multiaddr } from '@multiformats/multiaddr';
import { HolePuncher } from '#platform/hole-punching';
import { createRelay } from '#platform/network';
import { LinkEndedError, PeerUnreachableError } from '../../errors.ts';
import { isCleanEnd } from '../../link/close-reason.ts';
import type { Link } from '../../link/link.ts';
import {
  type DialBack,
  decodeEndpoint,
  encodeRequest,
  type RelayedEndpoint,
  relayProtocol,
} from '../../relay/protocol.ts';
import type { RelayLimits } from '../../relay/relay.ts';
import { acceptRelayRequests, type ForwardedRequest } from '../../relay/requests.ts';
import type { Address, DirectObstacle, Transport } from '../../transport.ts';
import { peerNamedIn } from '../address.ts';
import type { Connections } from '../connections/connections.ts';
import type { Links } from '../connections/links.ts';
import { isAllowedFromRelay } from '../dialling/claimed-addresses.ts';
import type { Libp2pNode } from '../node.ts';
import type { IceServer } from '../options.ts';
import { WebRtcConnector } from '../webrtc/connector.ts';
import { isRelayed, relayedAddress, relayIn } from './address.ts';
import { RelayedConnection } from './connection.ts';
import { DirectAttempts } from './direct-attempts.ts';

/** Time for a direct connection to the peer that has dialled through a relay. It is enough for a handshake over a slow network. */
const DIRECT_TIMEOUT_MS = 1_500;
/** Time for a connection to a node that wants to know whether it is reachable. */
const DIAL_BACK_TIMEOUT_MS = 5_000;
const NONE = new Uint8Array();

export interface RelayedConnectionsOptions {
  readonly transport: Transport;
  readonly node: Libp2pNode;
  readonly scope: Scope;
  readonly members: Connections;
  readonly links: Links;
  /** Connects to a peer at its direct addresses. */
  readonly dialDirectly: (peer: PeerId, signal: AbortSignal) => Promise<Libp2pConnection>;
  /** Whether the limits permit a connection to an address for a peer. Counts as an attempt. */
  readonly mayDial: (peer: PeerId, address: Address) => boolean;
  /** Undefined if this node relays nothing. */
  readonly limits: RelayLimits | undefined;
  readonly iceServers: readonly IceServer[];
  readonly dialTimeoutMs: number;
}

/**
 * Opens, accepts and forwards connections through relays. The two ends of such a connection perform the same encrypted handshake as on a
 * direct one, so the relay can neither read nor change the data, and cannot take the place of a peer.
 *
 * A node that was dialled through a relay first tries to connect directly to the other node. If this fails, the connection is relayed, and both nodes
 * try hole punching or WebRTC at the same time. Links never move to another connection, because that would interrupt them. Those of applications
 * therefore wait for the end of the attempt.
 */
export class RelayedConnections {
  readonly #options: RelayedConnectionsOptions;
  readonly #puncher: HolePuncher;
  readonly #attempts: DirectAttempts;
  readonly #webRtc: WebRtcConnector;

  constructor(options: RelayedConnectionsOptions) {
    this.#options = options;
    this.#puncher = new HolePuncher({ ...options, self: options.transport.local.peerId });
    this.#attempts = new DirectAttempts({ ...options, timeoutMs: options.dialTimeoutMs });
    this.#webRtc = new WebRtcConnector({ ...options, attempts: this.#attempts });
  }

  /** Peers that are connected through a relay because no direct connection was possible, with the reason. */
  get blocked(): ReadonlyMap<PeerId, DirectObstacle> {
    const blocked = new Map<PeerId, DirectObstacle>();
    for (const { peer, relay } of this.#options.members.connections.value.values()) {
      const obstacle = relay && this.#attempts.obstacleTo(peer);
      if (obstacle !== undefined) blocked.set(peer, obstacle);
    }
    return blocked;
  }

  /** Starts to relay connections of other nodes, and to accept relayed ones. */
  start(): void {
    const { transport, limits, scope } = this.#options;
    const relay = createRelay({
      transport,
      limits,
      open: (peer) => this.#open(peer, scope.signal),
      isReachable: () => transport.local.reachability.relays === undefined,
      seenAt: (peer) => this.#puncher.seenAt(peer),
      dialBack: (peer, request) => this.#dialBack(peer, request),
    });
    acceptRelayRequests({ transport, relay, onConnection: (link, request) => this.#accept(link, request) });
    this.#webRtc.start();
  }

  /** Waits until it is decided whether a direct connection replaces a relayed one. Tabs begin with the attempt now. */
  settled(raw: Libp2pConnection, peer: PeerId, options: WaitOptions): Promise<void> {
    if (isRelayed(`${raw.remoteAddr}`)) this.#webRtc.offer(raw, peer);
    return this.#attempts.ended(peer, options);
  }

  /** Connects to a peer at an address for which `isRelayed` holds. The result is a direct connection if the peer could make one. */
  async dial(address: Address, signal: AbortSignal): Promise<Libp2pConnection> {
    const [relay, peer] = [relayIn(address), peerNamedIn(address)];
    if (relay === undefined || peer === undefined) throw new PeerUnreachableError(address, [address]);
    const link = await this.#open(relay, signal);
    try {
      const localPort = this.#attempts.obstacleTo(peer) ? 0 : (this.#puncher.portTo(relay) ?? 0);
      await link.send(encodeRequest({ kind: 'connect', peer, localPort }));
      const endpoint = localPort === 0 ? undefined : decodeEndpoint((await link.receive({ signal })) ?? NONE);
      this.#punch(relay, peer, endpoint);
      return await this.#firstConnection(link, { address, peer, signal });
    } catch (error) {
      link.abort();
      // The relay gives the reason when it closes the link.
      if (link.end === undefined || isCleanEnd(link.end)) throw error;
      throw new PeerUnreachableError(shortId(peer), [address], { cause: new LinkEndedError(link.end) });
    }
  }

  /** Returns the relayed connection, or a direct one if the peer makes it earlier. */
  async #firstConnection(
    link: Link<Uint8Array>,
    {
      address,
      peer,
      signal,
    }: { readonly address: Address; readonly peer: PeerId; readonly signal: AbortSignal },
  ): Promise<Libp2pConnection> {
    const { node, members } = this.#options;
    const decided = new AbortController();
    const until = { signal: AbortSignal.any([signal, decided.signal]) };
    const relayed = node.services.addresses.upgrader.upgradeOutbound(this.#wrap(link, address, 'outbound'), {
      ...until,
      skipProtection: true,
    });
    const direct = members.connections
      .until((live) => live.has(peer), until)
      .then(() => members.connectionTo(peer) ?? relayed);
    try {
      const first = await Promise.race([relayed, direct]);
      if (!isRelayed(`${first.remoteAddr}`)) link.abort('the peer has connected directly');
      return first;
    } finally {
      decided.abort();
    }
  }

  /** Accepts the connection of a peer that a relay forwards. */
  async #accept(link: Link<Uint8Array>, { peer, endpoint }: ForwardedRequest): Promise<void> {
    const { node, scope, members } = this.#options;
    const { signal } = scope;
    // The other side ends the link when it has noticed the direct connection. If this node already lists a connection, the peer has lost it and needs the relay.
    if (members.connectionTo(peer) === undefined && (await this.#connectDirectly(peer)))
      return void (await link.ended);
    this.#punch(link.peer, peer, endpoint);
    const connection = this.#wrap(link, relayedAddress(link.peer, peer), 'inbound');
    await node.services.addresses.upgrader
      .upgradeInbound(connection, { signal, skipProtection: true })
      .catch((error: Error) => connection.abort(error));
  }

  async #connectDirectly(peer: PeerId): Promise<boolean> {
    const { scope, dialDirectly } = this.#options;
    const limit = { what: 'connecting directly', timeoutMs: DIRECT_TIMEOUT_MS, signal: scope.signal };
    return withTimeout(scope.runtime, limit, (until) => dialDirectly(peer, until)).then(
      () => true,
      () => false,
    );
  }

  /** Starts hole punching, if the relay has introduced both nodes. */
  #punch(relay: PeerId, peer: PeerId, endpoint: RelayedEndpoint | undefined): void {
    if (endpoint !== undefined)
      this.#attempts.start(peer, (signal) => this.#puncher.connect({ relay, peer, endpoint }, signal));
  }

  /** Sends a greeting to the IP address from which a peer has connected, so that the peer can find out whether its port is open. */
  async #dialBack(peer: PeerId, { port, nonce }: DialBack): Promise<boolean> {
    const { node, scope, mayDial } = this.#options;
    const address = this.#puncher.seenAt(peer)?.replace(/\d+$/, `${port}`);
    // Without an attempt, nothing is known.
    if (address === undefined || !isAllowedFromRelay(address) || !mayDial(peer, address)) return true;
    const limit = { what: 'dialling back', timeoutMs: DIAL_BACK_TIMEOUT_MS, signal: scope.signal };
    return withTimeout(scope.runtime, limit, (until) =>
      node.services.addresses.greet(multiaddr(address), nonce, until),
    ).then(
      () => true,
      () => false,
    );
  }

  /** Opens a link to a relay, or from a relay to a peer. */
  async #open(peer: PeerId, signal: AbortSignal): Promise<Link<Uint8Array>> {
    const { members, links, dialDirectly } = this.#options;
    const raw = members.directConnectionTo(peer) ?? (await dialDirectly(peer, signal));
    return links.open(raw, relayProtocol, signal);
  }

  #wrap(link: Link<Uint8Array>, address: Address, direction: MessageStreamDirection): RelayedConnection {
    const log = this.#options.node.logger.forComponent('libp2p:relayed');
    return new RelayedConnection({ link, direction, remoteAddr: multiaddr(address), log });
  }
}
