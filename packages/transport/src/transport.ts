import type {
  EventStream,
  Metrics,
  NetworkId,
  PeerId,
  Runtime,
  UniqueId,
  WaitOptions,
  Watch,
} from '@mosaik/primitives';
import type { Direction, Link } from './link/link.ts';
import type { Membership } from './membership/membership.ts';
import type { Protocol } from './protocol.ts';

/** An address of a peer, in the notation of the transport. For libp2p it is a multiaddr. */
export type Address = string;

/** How other nodes connect to this one. */
export interface Reachability {
  /**
   * Members that relay connections to this node. Undefined if no relay is needed. Empty if other nodes cannot connect to this one, and no
   * member relays its connections.
   */
  readonly relays: readonly PeerId[] | undefined;
  /** IP address at which peers see this node, if a NAT has replaced its own. */
  readonly natAddress?: string | undefined;
  /** Whether a firewall blocks the port of this node. */
  readonly isBlocked?: boolean | undefined;
  /** Why the option `portForwarder` has not made this node reachable. Undefined if it has, or is not set. */
  readonly forwarding?: string | undefined;
  /** Peers to which the connections are relayed, with the reason why a direct one is impossible. */
  readonly blocked?: ReadonlyMap<PeerId, DirectObstacle> | undefined;
}

/**
 * What prevents a direct connection to a peer: the NAT of this node or of the peer, because it assigns a new port to each connection, or a
 * firewall between them. `webRtc` means that two browser tabs have not reached each other.
 */
export type DirectObstacle = 'ownNat' | 'peerNat' | 'firewall' | 'webRtc';

/** The identity and the addresses of this node. */
export interface LocalPeer {
  readonly peerId: PeerId;
  readonly network: NetworkId;
  /** Whether the network has neither a secret nor an authority, so that anyone who knows its name can connect. */
  readonly isOpen: boolean;
  /**
   * Ids under which the members of this network find each other in public places, one for each network secret. They do not reveal the secret.
   */
  readonly rendezvous: readonly UniqueId[];
  /** Addresses at which other nodes can reach this node. Each ends with its peer id. */
  readonly addresses: Watch<readonly Address[]>;
  /** Whether no earlier process can have had these addresses, because the system has chosen the ports. */
  readonly hasNewAddresses: boolean;
  /**
   * Whether this node was configured to listen only on loopback addresses, so that only processes on this machine can connect. False if all other
   * network interfaces are down for the moment.
   */
  readonly listensOnLoopback: boolean;
  /** How other nodes connect to this one, as far as this node knows. */
  readonly reachability: Reachability;
  /** Signs data with the node's Ed25519 key. The signature has 64 bytes. */
  sign(data: Uint8Array): Promise<Uint8Array>;
}

/** An open connection to a peer. */
export interface Connection {
  readonly peer: PeerId;
  readonly direction: Direction;
  readonly address: Address;
  /** The member that relays the connection. Undefined for a direct connection. */
  readonly relay?: PeerId | undefined;
  /** Time when the connection was opened, as {@link Runtime.now}. */
  readonly openedAtMs: number;
}

/** Events of connections. Their names and fields are stable, for use in logs and metrics. */
export type TransportEvent =
  | {
      readonly type: 'connected';
      readonly peer: PeerId;
      readonly direction: Direction;
      readonly address: Address;
    }
  | { readonly type: 'disconnected'; readonly peer: PeerId; readonly reason: DisconnectReason }
  | { readonly type: 'refused'; readonly peer: PeerId; readonly protocol: string; readonly code: number }
  /** Another node with the secret key of this one was at the other end of a connection, which was closed. */
  | { readonly type: 'identityConflict' };

/**
 * Why a connection ended: `closed` by either side on purpose, `lost` when the peer's process ended, `silent` when data stopped arriving.
 */
export type DisconnectReason = 'closed' | 'lost' | 'silent';

/** Limits for the links of a protocol that a node accepts. The numbers apply to each peer separately. */
export interface AcceptLimits {
  /** Whether a peer may open links. Called for each link; refused links close with code 403. By default, all members may open links. */
  readonly acceptIf?: ((peer: PeerId) => boolean) | undefined;
  /** Maximum number of open links per peer. Further links are refused with code 429. Default 64. */
  readonly maxLinks?: number;
  /**
   * Maximum average number of links that a peer opens per second, with bursts of ten times as many. Further links are refused with code
   * 429. Default 500.
   */
  readonly maxOpensPerSecond?: number;
}

/** Handles a link that a peer opened. If it throws or rejects, the link closes with code 500. */
export type LinkHandler<M> = (link: Link<M>) => void | Promise<void>;

/** The source of an address that this node did not get from its user: a peer, or `stranger` for an unknown host. */
export type AddressSource = PeerId | 'stranger';

/** `accepted`: a machine or a proxy has accepted the connection. `answered`: a node has answered, and the handshake begins. */
export type DialStep = 'accepted' | 'answered';

/** Options for {@link Transport.connect}. */
export interface ConnectOptions extends WaitOptions {
  /**
   * The source of the address, unless the user provided it. A loopback or link-local address is then dialled only if members run on this
   * machine. Addresses at which no member answers are dialled only a few times. Addresses from a stranger must be IP addresses, and must not
   * have a port below 1024 other than 443.
   */
  readonly claimedBy?: AddressSource | undefined;
  /** Reports the progress, except in the simulator. A call with this option shares no attempt with other calls for the same address. */
  readonly onStep?: ((step: DialStep) => void) | undefined;
}

/** Network access of a node: connections and links. */
export interface Transport extends AsyncDisposable {
  readonly local: LocalPeer;
  readonly runtime: Runtime;
  readonly metrics: Metrics;
  /** Membership passes: which peers the network's authority has admitted, and with which roles. */
  readonly membership: Membership;
  /** The open connections, one per peer. */
  readonly connections: Watch<ReadonlyMap<PeerId, Connection>>;
  readonly events: EventStream<TransportEvent>;
  /**
   * Parses an address in any supported notation and returns its canonical form. Over TCP, `host:port` becomes a multiaddr.
   *
   * @throws {InvalidArgumentError} when it is not a valid address.
   */
  parseAddress(text: string): Address;
  /**
   * Looks up the host name in an address. A name with several records, such as that of a headless service in Kubernetes, leads to several
   * nodes. Their addresses are returned. Otherwise the result is the address itself.
   *
   * @returns undefined if the address contains no host name that could lead to other machines.
   */
  resolve(address: Address, options?: WaitOptions): Promise<readonly Address[]> | undefined;
  /**
   * Connects to the node at an address, in any form that {@link Transport.parseAddress} accepts. Once a node has answered,
   * `signal` only ends the wait: the handshake continues, so that a later call finds the connection.
   *
   * @returns the peer that answered.
   * @throws {PeerUnreachableError} when no node answers.
   * @throws {WrongPeerError} when the address contains a peer id and another peer answers.
   */
  connect(address: Address, options?: ConnectOptions): Promise<PeerId>;
  /** Closes the connection to a peer and all its links. */
  disconnect(peer: PeerId): Promise<void>;
  /** Replaces the known addresses of a peer, which `open` uses. */
  setAddresses(peer: PeerId, addresses: readonly Address[]): void;
  /**
   * Opens a link. Connects to the peer first if necessary.
   *
   * @throws {PeerUnreachableError} when the peer is not connected and cannot be reached.
   * @throws {ProtocolUnsupportedError} when the peer does not support the protocol, or belongs to another network.
   */
  open<M>(peer: PeerId, protocol: Protocol<M>, options?: WaitOptions): Promise<Link<M>>;
  /** The open links with all peers, opened by either side. */
  links(): readonly Link<unknown>[];
  /** Accepts links of a protocol until disposed. A protocol has one handler. */
  accept<M>(protocol: Protocol<M>, handler: LinkHandler<M>, limits?: AcceptLimits): Disposable;
  /** Whether `signature` is a valid signature of `peer` over `data`. */
  verify(peer: PeerId, data: Uint8Array, signature: Uint8Array): Promise<boolean>;
  /** Smoothed round-trip time to a connected peer, or the shortest one of its connection, in ms. Undefined before the first measurement. */
  rtt(peer: PeerId, kind?: 'shortest'): number | undefined;
  /** Closes all links with code 503, and then all connections. */
  close(): Promise<void>;
}
