import { type Discovery, TICKET_PENDING } from '@mosaik/discovery';
import {
  type GroupId,
  ITEMS_PER_TURN,
  invariant,
  jitter,
  type Metrics,
  type PeerId,
  type Scope,
  setNewest,
  TurnBudget,
} from '@mosaik/primitives';
import type { Link, Transport } from '@mosaik/transport';
import { GroupCode } from '../codes.ts';
import type { Bond, BondAdmission, BondedGroup, BondRefusal, GroupBonds } from './bond.ts';
import { BulkLinks } from './bulk-links.ts';
import { INSTANCE_BYTES } from './codec.ts';
import { BondConnection } from './connection.ts';
import { type ConnectionHost, LEFT_MAX } from './connection-host.ts';
import { BondConnections } from './connections.ts';
import { Dialer } from './dialer.ts';
import { type BondOptions, type BondSettings, bondSettings } from './options.ts';
import { PeerRecords } from './peer-records.ts';
import { type BondedMember, DIAL_REVIEW_MS, PeerReview, REVIEW_MS, type RefusedJoin } from './peer-review.ts';
import { bondProtocol } from './protocol.ts';
import { safeCallbacks } from './safe-callbacks.ts';

/**
 * Time after which a join that the peer did not allow is tried again, in ms. The peer joins by itself when it allows it. The time has no
 * jitter, so that all groups try on one connection.
 */
const NOT_ALLOWED_RETRY_MS = 60_000;
/** Maximum number of links from one peer: an active one, one that replaces it, and some that are being refused. */
const LINKS_PER_PEER_MAX = 8;

interface BondManagerOptions {
  readonly scope: Scope;
  readonly transport: Transport;
  readonly discovery: Discovery;
  readonly options?: BondOptions | undefined;
}

/** Maintains the bonds of a node: one connection to each peer in the catalog that shares a group with it. */
export class BondManager implements ConnectionHost<BondConnection> {
  readonly scope: Scope;
  readonly settings: BondSettings;
  readonly self: PeerId;
  readonly instance: Uint8Array;
  readonly left: Map<GroupId, true> = new Map();
  readonly #transport: Transport;
  readonly #discovery: Discovery;
  readonly #dials: Dialer;
  readonly entries: PeerRecords;
  readonly #bulkLinks: BulkLinks;
  readonly #members = new Map<GroupId, BondedMember>();
  readonly #connections: BondConnections;
  readonly #review: PeerReview;
  readonly #refused: ReturnType<Metrics['counter']>;
  readonly #budget: TurnBudget;
  #lastChannel = 0;

  constructor({ scope, transport, discovery, options }: BondManagerOptions) {
    this.scope = scope;
    this.settings = bondSettings(options);
    this.self = transport.local.peerId;
    this.instance = transport.runtime.randomBytes(INSTANCE_BYTES);
    this.#transport = transport;
    this.#discovery = discovery;
    this.#refused = transport.metrics.counter('mosaik.groups.bonds.refused');
    this.#budget = new TurnBudget(transport.runtime, ITEMS_PER_TURN);
    const { settings } = this;
    const isVoter = (peer: PeerId): boolean =>
      this.#members.values().some(({ group }) => group.hasVoterOn?.(peer));
    this.#connections = new BondConnections({ self: this.self, peersMax: settings.maxPeers, isVoter });
    this.entries = new PeerRecords(scope, discovery);
    this.#dials = new Dialer({
      scope,
      transport,
      settings,
      isVoter,
      onDialled: (link) => {
        this.#review.schedule(DIAL_REVIEW_MS);
        if (link !== undefined) this.#onDialled(link);
      },
    });
    this.#review = new PeerReview({
      scope,
      discovery,
      members: this.#members,
      connections: this.#connections,
      dials: this.#dials,
      entries: this.entries,
    });
    this.#bulkLinks = new BulkLinks({
      scope,
      transport,
      timeoutMs: settings.handshakeTimeoutMs,
      linksPerPeerMax: LINKS_PER_PEER_MAX,
      find: (peer, token) => this.#connections.ofBulkLink(peer, token),
      count: (code) => this.count(code),
    });
  }

  start(): void {
    const accepted = this.#transport.accept(bondProtocol, (link) => this.#onAccepted(link), {
      maxLinks: LINKS_PER_PEER_MAX,
    });
    this.#bulkLinks.start();
    const onChange = (): void => {
      if (!this.#review.isIdle) this.#review.schedule();
    };
    const unwatch = this.#discovery.watch().subscribe(onChange);
    const unwatchMe = this.#discovery.watchMe().subscribe(onChange);
    const unlisten = this.#discovery.onLiveness(({ peer, liveness }) => {
      if (peer !== this.self) this.#connections.get(peer)?.onLiveness(liveness);
      else for (const connection of this.#connections.inForce) connection.reportSuspicion();
    });
    this.scope.onClose(() => {
      unlisten();
      accepted[Symbol.dispose]();
      unwatch();
      unwatchMe();
    });
  }

  /**
   * Joins a group: from now on, this node connects to the group's other members.
   *
   * @param isPolled whether the group's peers are checked each second, because it can change its verdict without reporting it.
   */
  join(group: BondedGroup, isPolled: boolean = group.isSelective): GroupBonds {
    invariant(!this.#members.has(group.id), 'this node is already in the group');
    const channel = ++this.#lastChannel;
    const bonds = new Map<PeerId, Bond>();
    const refusals = new Map<PeerId, RefusedJoin>();
    const seen = safeCallbacks(group, {
      bonds,
      budget: this.#budget,
      onBonded: (peer) => {
        refusals.delete(peer);
        this.#dials.succeeded(peer);
      },
    });
    const member: BondedMember = { group: seen, isPolled, channel, bonds, refusals };
    this.#members.set(group.id, member);
    this.#review.onJoined();
    return {
      group: group.id,
      channel,
      bonds,
      statusChanged: () => {
        // The bonds of the group may belong to a member that has joined since.
        if (this.#members.get(group.id) !== member) return;
        for (const connection of this.#connections.inForce) connection.reportStatus(member.group);
      },
      joinAgain: (peer) => this.#joinAgain(member, peer),
      leave: (reason) => this.#leave(member, reason),
    };
  }

  /** Call this when the tickets of any peer may have become valid or invalid. */
  ticketsChanged(): void {
    this.#review.schedule();
  }

  /** Closes all connections. */
  close(reason: string): void {
    for (const connection of this.#connections.all) connection.close(0, reason);
  }

  // Methods of ConnectionHost, which connections call.

  group(id: GroupId): BondedGroup | undefined {
    return this.#members.get(id)?.group;
  }

  channelOf(group: BondedGroup): number {
    const member = this.#members.get(group.id);
    invariant(member !== undefined, 'this node is not in the group of the bond');
    return member.channel;
  }

  admission(group: BondedGroup, connection: BondConnection): BondAdmission {
    if (!group.isSelective) return 'writer';
    connection.info = this.#discovery.catalog.get(connection.peer) ?? connection.info;
    const { info } = connection;
    if (info === undefined) return 'unknown';
    const refusal = group.refusalOf(info);
    if (refusal !== undefined) return refusal === TICKET_PENDING ? 'unknown' : { refusal };
    return group.writers?.hasTicket?.(info) === false ? 'reader' : 'writer';
  }

  onGreeted(connection: BondConnection): void {
    if (!this.#connections.greeted(connection)) return;
    if (connection.role === 'dialler') this.#bulkLinks.open(connection);
    this.#review.joinGroups(connection);
  }

  onRefused(connection: BondConnection, group: GroupId, refusal: BondRefusal): void {
    const member = this.#members.get(group);
    if (member === undefined) return;
    // Nodes that dial this one and are refused would otherwise accumulate here, so the number of entries is limited.
    if (member.refusals.size >= this.settings.maxPeers) member.refusals.clear();
    const { peer } = connection;
    const { runtime } = this.scope;
    // If both sides have refused at the same time, they must not wait for each other.
    const isUpToPeer =
      refusal.by === 'peer' && refusal.code === GroupCode.NotAllowed && !member.refusals.has(peer);
    const retryMs = isUpToPeer ? NOT_ALLOWED_RETRY_MS : jitter(runtime, this.settings.retryMaxMs / 2, 0.5);
    member.refusals.set(peer, {
      // This node joins again as soon as its own check has accepted the peer.
      untilMs: runtime.now() + (refusal.by === 'self' && refusal.reason === TICKET_PENDING ? 0 : retryMs),
      versions: this.#review.versionsWith(peer),
    });
    member.group.onRefused(peer, refusal);
    this.#review.schedule(REVIEW_MS);
  }

  onEnded(connection: BondConnection): void {
    this.#connections.ended(connection);
    this.#review.schedule();
  }

  onEntry(connection: BondConnection, signed: Uint8Array): void {
    this.entries.take(connection, signed);
  }

  count(code: number): void {
    this.#refused.add(1, { code });
  }

  // Accepting and opening links.

  #onDialled(link: Link<Uint8Array>): void {
    if (this.scope.isClosing) link.abort('closing');
    else this.#connections.begin(new BondConnection(this, link));
  }

  #onAccepted(link: Link<Uint8Array>): void {
    if (this.scope.isClosing) {
      link.abort('closing');
    } else if (this.#connections.handshakesOfOthers >= this.settings.maxHandshakes) {
      this.count(GroupCode.TooMany);
      void link.close(GroupCode.TooMany, 'too many handshakes');
    } else {
      this.#connections.begin(new BondConnection(this, link));
    }
  }

  async #joinAgain(member: BondedMember, peer: PeerId): Promise<void> {
    const { group } = member;
    const connection = this.#connections.get(peer);
    // The refusal of an earlier proof may be older than this call.
    await connection?.sessions.get(group.id)?.untilChanged();
    if (connection === undefined || this.#members.get(group.id) !== member) return;
    connection.join(group);
    const session = connection.sessions.get(group.id);
    if (session?.bond === undefined) await session?.untilChanged();
  }

  #leave(member: BondedMember, reason: string): void {
    const { id } = member.group;
    if (this.#members.get(id) !== member) return;
    for (const connection of this.#connections.inForce) connection.leave(id, reason);
    member.group.reportEnds();
    this.#members.delete(id);
    setNewest(this.left, id, true, LEFT_MAX);
    this.#review.schedule();
  }
}
