import type { Collections } from '@mosaik/collections';
import type { Discovery, DiscoveryOptions, Finder, PeerInfo } from '@mosaik/discovery';
import type { Functions } from '@mosaik/functions';
import type { Groups, GroupsOptions } from '@mosaik/groups';
import type { Condition, Metrics, NetworkId, PeerId, Runtime, WaitOptions } from '@mosaik/primitives';
import type { Queues } from '@mosaik/queues';
import type { Store } from '@mosaik/store';
import type { Streams } from '@mosaik/streams';
import type { Address, LocalPeer, NetworkSecretLike, SecretKey, Transport } from '@mosaik/transport';
import type { Libp2pTransportOptions } from '@mosaik/transport/libp2p';
import type { Preset } from './presets.ts';
import type { NodeReason } from './why.ts';

/** Conditions of a node that a program can wait for. */
export interface NodeWhen {
  /** Holds while the node knows at least one other node of the network. */
  joined(): Condition;
}

/** Options of `Network.create`. All are optional. */
export interface NetworkOptions {
  /**
   * Secret key of this node, which determines its peer id: 32 bytes or 64 hexadecimal characters. Any other string is hashed to a key, which is
   * for demos only. Each node needs a key of its own. Default: a new random key, so that the node has another identity after a restart.
   * An existing `transport` keeps its own key, and ignores this one.
   */
  readonly secretKey?: SecretKey | Uint8Array | string | undefined;
  /**
   * Secret of the network: 32 random bytes or 64 hexadecimal characters. While a secret is rotated, pass a list of the new one and the old one.
   * Default: the secrets in the invite.
   */
  readonly secrets?: NetworkSecretLike | readonly NetworkSecretLike[] | undefined;
  /**
   * Public keys of the authorities of this network. With an authority, each node also needs a membership pass (`mosaik authority`).
   * Default: the authorities in the invite.
   */
  readonly authorities?: readonly PeerId[] | undefined;
  /**
   * Membership pass of this node: the path of a file, or the pass itself. The file is read again when it changes. Required in a network
   * with an authority.
   */
  readonly pass?: string | undefined;
  /**
   * With false, this node shows its pass, but accepts all nodes that know the secret, even revoked ones. Use it only while you introduce passes in a
   * running network. Default true.
   */
  readonly requirePasses?: boolean | undefined;
  /** Allows a network without a secret to reach other machines. Anyone who can connect to a node can then join. Default false. */
  readonly open?: boolean | undefined;
  /**
   * Addresses to listen on, as `host:port` or multiaddrs. Default: all interfaces on a free port. A network without a secret listens on
   * loopback only.
   */
  readonly listen?: readonly Address[] | undefined;
  /**
   * Addresses of running nodes, as `host:port` or multiaddrs, in addition to those in the invite. The node joins through any one that
   * answers. Default: none.
   */
  readonly bootstrap?: readonly Address[] | undefined;
  /** Tags of this node, such as its role. Other nodes see them and can select peers by them. Default: none. */
  readonly tags?: readonly string[] | undefined;
  /**
   * Finders that search for other nodes, so that no bootstrap address is needed: `dns(name)`, `mdns()`, or `mainline()` of `@mosaik/mainline`.
   * Default: none.
   */
  readonly find?: readonly Finder[] | undefined;
  /** Short for `find: [mdns()]`: finds other nodes on the local network. Default false. */
  readonly mdns?: boolean | undefined;
  /**
   * File in which a bootstrap node records which groups exist, so that none is founded twice after a restart. Without it, a bootstrap node with
   * a fixed port that other machines can reach lets fewer than three members found no group. Default: none.
   */
  readonly stateFile?: string | undefined;
  /** Timeout profile: `local` (one machine), `lan` or `wan`. All nodes of a network should use the same one. Default `lan`. */
  readonly preset?: Preset | undefined;
  /** Options of the libp2p transport, or an existing transport. An existing one keeps its addresses, key and pass, and `close()` does not close it. */
  readonly transport?:
    | Partial<Omit<Libp2pTransportOptions, 'network' | 'secrets' | 'authorities' | 'pass'>>
    | Transport
    | undefined;
  /** Options of discovery, such as the limits of the catalog. */
  readonly discovery?:
    | Partial<Omit<DiscoveryOptions, 'transport' | 'bootstrap' | 'find' | 'tags'>>
    | undefined;
  /** Options of all groups that this node joins, such as limits of the connections between members. */
  readonly groups?: Partial<Omit<GroupsOptions, 'transport' | 'discovery'>> | undefined;
  /**
   * Selects the members that may inspect this node with `mosaik top` and `mosaik doctor`. The argument is undefined if the peer is not in the
   * catalog. Default: all members.
   */
  readonly inspectIf?: ((peer: PeerInfo | undefined) => boolean) | undefined;
  /**
   * Time in ms within which another node of the network must be found. `Network.create` waits for it, and throws a `NotJoinedError` if none is
   * found. Do not set it for the first node of a network. Default: `Network.create` does not wait, and the node keeps trying.
   */
  readonly joinTimeoutMs?: number | undefined;
  /** Closes the node when the signal is aborted. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Closes the node when the process receives SIGTERM or SIGINT. The process then exits with code 0, at most 2 s after the node has closed.
   * See {@link Network.close} for what happens to pending calls. A second signal ends the process immediately. Not for worker
   * threads. Default false.
   */
  readonly handleSignals?: boolean | undefined;
}

/** A node of a mosaik network, created by `Network.create`. */
export interface Network extends AsyncDisposable {
  /** Name of the network. */
  readonly name: string;
  /** Identifier of the network, derived from its name. */
  readonly id: NetworkId;
  /** Peer id and addresses of this node. */
  readonly local: LocalPeer;
  /** Connections and links to other nodes. */
  readonly transport: Transport;
  /** The catalog of all peers with their tags, streams and groups. */
  readonly discovery: Discovery;
  /** Producers and consumers of this node. */
  readonly streams: Streams;
  /** Replicated state machines. */
  readonly groups: Groups;
  /** Replicated data structures, such as maps, lists and locks. */
  readonly collections: Collections;
  /** Typed calls between nodes. */
  readonly functions: Functions;
  /** Job queues. */
  readonly queues: Queues;
  /** Retains and replays streams. */
  readonly store: Store;
  /** Clock, timers and randomness of this node. Simulated in tests. */
  readonly runtime: Runtime;
  /** Counters and gauges of this node. */
  readonly metrics: Metrics;
  /** Fires when the node begins to close, also after a signal of the process with `handleSignals`. */
  readonly closed: AbortSignal;
  /** Returns the first problem that keeps this node from working in its network, with a remedy. Streams and groups have their own `why()`. */
  why(): NodeReason;
  /** Conditions to wait for, such as `await node.when().joined()`. */
  when(): NodeWhen;
  /**
   * Leaves the network: transfers leadership of its groups, delivers data that was already sent, and notifies the other nodes. All parts are
   * closed even if one fails; the first error is then thrown. When `signal` is aborted, groups are left immediately, without a transfer.
   *
   * Loops over consumers, changes and events end. Other pending and later calls reject with an error that reports the closed node, such as a
   * `ClosedError`. In Node, this error does not end the process if the program does not catch it.
   */
  close(options?: WaitOptions): Promise<void>;
}
