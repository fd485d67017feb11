import { createLog, type PeerId } from '@mosaik/primitives';
import { GroupCode } from '../codes.ts';
import type { BondConnection } from './connection.ts';

const log = createLog('groups:bonds');

interface ConnectionsOptions {
  readonly self: PeerId;
  readonly peersMax: number;
  /** Whether a peer votes in a group of this node. It is accepted beyond `peersMax`, because other members could otherwise displace the quorum. */
  readonly isVoter: (peer: PeerId) => boolean;
}

/**
 * The connections of a node, at most one to each peer.
 *
 * If two nodes have two connections, both sides keep the same one, by these rules: a connection to a restarted peer replaces the one to its
 * former process. If the same side dialled both, the newer one stays, because that side has lost the older one. Otherwise the connection
 * that the node with the smaller id dialled stays.
 */
export class BondConnections {
  readonly #options: ConnectionsOptions;
  /** Invariant: the peer has sent its hello on each of these connections, and none has ended. */
  readonly #inForce = new Map<PeerId, BondConnection>();
  /** Connections on which the peer has not sent its hello yet. */
  readonly #pending = new Set<BondConnection>();
  #wasFull = false;

  constructor(options: ConnectionsOptions) {
    this.#options = options;
  }

  /** The active connections, as a copy, because handling one may end others. */
  get inForce(): readonly BondConnection[] {
    return [...this.#inForce.values()];
  }

  /** The active connections and those whose peer has not sent its hello yet. */
  get all(): readonly BondConnection[] {
    return [...this.#inForce.values(), ...this.#pending];
  }

  get areNone(): boolean {
    return this.#inForce.size === 0 && this.#pending.size === 0;
  }

  /** Number of unfinished handshakes that other nodes have started. */
  get handshakesOfOthers(): number {
    return [...this.#pending].filter(({ role }) => role === 'acceptor').length;
  }

  has(peer: PeerId): boolean {
    return this.#inForce.has(peer);
  }

  get(peer: PeerId): BondConnection | undefined {
    return this.#inForce.get(peer);
  }

  begin(connection: BondConnection): void {
    this.#pending.add(connection);
    connection.start();
  }

  /** Handles the hello of the peer: activates the connection or closes it. Returns whether it is active. */
  greeted(connection: BondConnection): boolean {
    this.#pending.delete(connection);
    const other = this.#inForce.get(connection.peer);
    const { peersMax, isVoter } = this.#options;
    if (other === undefined && this.#inForce.size >= peersMax && !isVoter(connection.peer)) {
      if (!this.#wasFull)
        log.alert(
          'this node shares groups with %d peers and refuses further ones, except voters. Remedy: raise groups.bonds.maxPeers',
          peersMax,
        );
      this.#wasFull = true;
      connection.fail(GroupCode.TooMany, 'too many bonds');
      return false;
    }
    if (other !== undefined && !this.#isPreferred(connection, other)) {
      connection.close(GroupCode.AlreadyBonded, 'bonded by another link');
      return false;
    }
    this.#inForce.set(connection.peer, connection);
    other?.close(GroupCode.AlreadyBonded, 'bonded by another link');
    return true;
  }

  ended(connection: BondConnection): void {
    this.#pending.delete(connection);
    if (this.#inForce.get(connection.peer) === connection) this.#inForce.delete(connection.peer);
  }

  /** Returns the connection to which a bulk link with this token belongs. */
  ofBulkLink(peer: PeerId, token: Uint8Array): BondConnection | undefined {
    return this.all.find((connection) => connection.peer === peer && connection.ownsBulkLink(token));
  }

  #isPreferred(connection: BondConnection, other: BondConnection): boolean {
    if (!connection.isSameInstance(other)) return true;
    if (connection.role === other.role) return true;
    const smallerDials = this.#options.self < connection.peer ? 'dialler' : 'acceptor';
    return connection.role === smallerDials;
  }
}
