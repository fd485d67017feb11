import { type Catalog, type Discovery, type PeerInfo, TICKET_PENDING } from '@mosaik/discovery';
import {
  type GroupId,
  ITEMS_PER_TURN,
  invariant,
  jitter,
  type Metrics,
  type PeerId,
  type Scope,
  setNewest,
  type Timer,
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
import { ProtectedPeers } from './protected-peers.ts';
import { bondProtocol } from './protocol.ts';
import { type SafeGroup, safeCallbacks } from './safe-callbacks.ts';

/** Ticks per heartbeat interval. It limits how late a heartbeat is sent or silence is detected. */
const TICKS_PER_BEAT = 2;
/**
 * Shortest interval between periodic reviews of all peers, in ms. They retry refused joins, and end the access of peers within a second
 * after a ticket has expired. All other changes trigger a review themselves.
 */
const REVIEW_MS = 900;
/** Interval between reviews while no join is due and no group checks its peers, in ms. They are a fallback in case a change was missed. */
const RARE_REVIEW_MS = 15_000;
/** Changes of the catalog within this time are handled in one review, in ms. */
const REVIEW_AFTER_MS = 10;
/** Maximum number of groups that one review joins with a peer. Each needs a proof, and the next review joins further ones. */
const JOINS_PER_REVIEW = 64;
/**
 * Time after which a join that the peer did not allow is tried again, in ms. The peer joins by itself when it allows it. The time has no
 * jitter, so that all groups try on one connection.
 */
const NOT_ALLOWED_RETRY_MS = 60_000;
/** Number of peers per group from which it is faster to look up each group in the catalog than to examine each peer. */
const PEERS_PER_LOOKUP = 16;
/** Maximum number of links from one peer: an active one, one that replaces it, and some that are being refused. */
const LINKS_PER_PEER_MAX = 8;

interface BondManagerOptions {
  readonly scope: Scope;
  readonly transport: Transport;
  readonly discovery: Discovery;
  readonly options?: BondOptions | undefined;
}

/** A refused join. It is tried again after a while, or when either node has a new catalog entry, which may contain a valid ticket. */
interface RefusedJoin {
  readonly untilMs: number;
  /** Versions of the entries of both nodes at the time of the refusal. */
  readonly versions: string;
}

interface BondedMember {
  readonly group: SafeGroup;
  readonly channel: number;
  readonly bonds: Map<PeerId, Bond>;
  readonly refusals: Map<PeerId, RefusedJoin>;
}

/** Maintains the bonds of a node: one connection to each peer in the catalog that shares a group with it. */
export class BondManager implements ConnectionHost<BondConnection> {
  readonly scope: Scope;
  readonly settings: BondSettings;
  readonly tickMs: number;
  readonly self: PeerId;
  readonly instance: Uint8Array;
  readonly left: Map<GroupId, true> = new Map();
  readonly #transport: Transport;
  readonly #discovery: Discovery;
  readonly #dials: Dialer;
  readonly #entries: PeerRecords;
  readonly #bulkLinks: BulkLinks;
  readonly #members = new Map<GroupId, BondedMember>();
  readonly #connections: BondConnections;
  readonly #protected: ProtectedPeers;
  readonly #refused: ReturnType<Metrics['counter']>;
  readonly #budget: TurnBudget;
  #lastChannel = 0;
  /** Whether at least one wanted peer has no connection. */
  #isIncomplete = false;
  #tickedAtMs: number;
  /** Runs only while a connection needs ticks or this node dials a peer. */
  #ticking: Timer | undefined;
  #nextReview: { readonly atMs: number; readonly timer: Timer } | undefined;

  constructor({ scope, transport, discovery, options }: BondManagerOptions) {
    this.scope = scope;
    this.settings = bondSettings(options);
    this.tickMs = this.settings.beatIntervalMs / TICKS_PER_BEAT;
    this.self = transport.local.peerId;
    this.instance = transport.runtime.randomBytes(INSTANCE_BYTES);
    this.#transport = transport;
    this.#discovery = discovery;
    this.#refused = transport.metrics.counter('mosaik.groups.bonds.refused');
    this.#tickedAtMs = transport.runtime.now();
    this.#budget = new TurnBudget(transport.runtime, ITEMS_PER_TURN);
    const { settings } = this;
    this.#connections = new BondConnections({ self: this.self, peersMax: settings.maxPeers });
    this.#protected = new ProtectedPeers(discovery);
    this.#entries = new PeerRecords(scope, discovery);
    this.#dials = new Dialer({ scope, transport, settings, onLink: (link) => this.#onDialled(link) });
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
      if (!this.#isIdle) this.#reviewWithin(REVIEW_AFTER_MS);
    };
    const unwatch = this.#discovery.watch().subscribe(onChange);
    const unwatchMe = this.#discovery.watchMe().subscribe(onChange);
    this.scope.onClose(() => {
      accepted[Symbol.dispose]();
      unwatch();
      unwatchMe();
      this.#protected.clear();
    });
  }

  get #isIdle(): boolean {
    return this.#members.size === 0 && this.#connections.areNone;
  }

  /** Joins a group: from now on, this node connects to the group's other members. */
  join(group: BondedGroup): GroupBonds {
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
    const member: BondedMember = { group: seen, channel, bonds, refusals };
    this.#members.set(group.id, member);
    this.#reviewWithin(REVIEW_AFTER_MS);
    return {
      group: group.id,
      channel,
      bonds,
      statusChanged: () => {
        for (const connection of this.#connections.inForce) connection.reportStatus(member.group);
      },
      leave: (reason) => this.#leave(member, reason),
    };
  }

  /** Call this when the tickets of any peer may have become valid or invalid. */
  ticketsChanged(): void {
    this.#reviewWithin(REVIEW_AFTER_MS);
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
    this.#reviewPeer(connection);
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
    member.refusals.set(peer, { untilMs: runtime.now() + retryMs, versions: this.#versionsWith(peer) });
    member.group.onRefused(peer, refusal);
    this.#reviewWithin(REVIEW_MS);
  }

  onEnded(connection: BondConnection): void {
    this.#connections.ended(connection);
    this.#reviewWithin(REVIEW_AFTER_MS);
  }

  isListed(peer: PeerId): boolean {
    return this.#discovery.catalog.get(peer) !== undefined;
  }

  get entry(): Uint8Array {
    return this.#entries.own;
  }

  onEntry(connection: BondConnection, signed: Uint8Array): void {
    this.#entries.take(connection, signed);
  }

  count(code: number): void {
    this.#refused.add(1, { code });
  }

  // Accepting and opening links.

  #onDialled(link: Link<Uint8Array>): void {
    if (this.scope.isClosing) link.abort('closing');
    else this.#begin(new BondConnection(this, link));
  }

  #onAccepted(link: Link<Uint8Array>): void {
    if (this.scope.isClosing) {
      link.abort('closing');
    } else if (this.#connections.handshakesOfOthers >= this.settings.maxHandshakes) {
      this.count(GroupCode.TooMany);
      void link.close(GroupCode.TooMany, 'too many handshakes');
    } else {
      this.#begin(new BondConnection(this, link));
    }
  }

  #begin(connection: BondConnection): void {
    this.keepTicking();
    this.#connections.begin(connection);
  }

  // Choosing peers.

  #leave(member: BondedMember, reason: string): void {
    const { id } = member.group;
    if (this.#members.get(id) !== member) return;
    for (const connection of this.#connections.inForce) connection.leave(id, reason);
    member.group.reportEnds();
    this.#members.delete(id);
    setNewest(this.left, id, true, LEFT_MAX);
    this.#reviewWithin(REVIEW_AFTER_MS);
  }

  /** Schedules a review, unless one is due by then. */
  #reviewWithin(delayMs: number): void {
    const atMs = this.scope.runtime.now() + delayMs;
    if (this.scope.isClosing || (this.#nextReview !== undefined && this.#nextReview.atMs <= atMs)) return;
    this.#nextReview?.timer.cancel();
    this.#nextReview = { atMs, timer: this.scope.after(delayMs, () => this.#review()) };
  }

  /** Reviews all peers: dials the ones without a connection, joins missing groups and ends bonds that are no longer allowed. */
  #review(): void {
    this.#nextReview?.timer.cancel();
    this.#nextReview = undefined;
    const nowMs = this.scope.runtime.now();
    const wanted = this.#wantedPeers(this.#discovery.catalog);
    const missing = [...wanted].filter((peer) => !this.#connections.has(peer) && this.#hasDueJoin(peer));
    for (const peer of missing) this.#dials.want(peer, nowMs);
    this.#isIncomplete = missing.length > 0;
    this.#dials.forget((peer) => wanted.has(peer));
    for (const connection of this.#connections.inForce) this.#reviewPeer(connection);
    this.#protected.update(wanted, (peer) => this.#connections.has(peer));
    this.#entries.reportIfChanged(this.#connections.inForce);
    if (this.#isIncomplete) this.keepTicking();
    else if (!this.#isIdle) this.#reviewWithin(this.#reviewDelayMs(nowMs));
  }

  #reviewDelayMs(nowMs: number): number {
    let delayMs = RARE_REVIEW_MS;
    for (const { group, refusals } of this.#members.values()) {
      if (group.isSelective) return REVIEW_MS;
      for (const { untilMs } of refusals.values())
        if (untilMs > nowMs) delayMs = Math.min(delayMs, untilMs - nowMs);
    }
    return Math.max(delayMs, REVIEW_MS);
  }

  #wantedPeers(catalog: Catalog): Set<PeerId> {
    const wanted = new Set<PeerId>();
    const isLarge = catalog.size >= PEERS_PER_LOOKUP * this.#members.size;
    const candidates = isLarge ? this.#members.keys().flatMap((id) => catalog.offering(id)) : catalog;
    for (const peer of candidates)
      if (!wanted.has(peer.peer) && this.#groupsWith(peer).next().done === false) wanted.add(peer.peer);
    return wanted;
  }

  /** Returns the groups that a peer advertises and of which it may be a member, except those that were already offered on `connection`. */
  *#groupsWith(peer: PeerInfo, connection?: BondConnection): Generator<BondedMember> {
    // The catalog entry of a peer with many groups does not list all of them.
    const ids = peer.listsAllOffers ? peer.groups : this.#members.keys();
    for (const id of ids) {
      if (connection?.sessions.get(id)?.isOffered === true) continue;
      const member = this.#members.get(id);
      if (member !== undefined && peer.offers(id) && member.group.refusalOf(peer) === undefined) yield member;
    }
  }

  #versionsWith(peer: PeerId): string {
    const { catalog, me } = this.#discovery;
    return `${me.version.update} ${catalog.get(peer)?.version.update}`;
  }

  #isJoinDue({ refusals }: BondedMember, peer: PeerId): boolean {
    const refused = refusals.get(peer);
    if (refused === undefined) return true;
    return this.scope.runtime.now() >= refused.untilMs || refused.versions !== this.#versionsWith(peer);
  }

  /** Whether a peer is worth dialling. A connection without bonds costs heartbeats until it is closed. */
  #hasDueJoin(peer: PeerId): boolean {
    const info = this.#discovery.catalog.get(peer);
    return info !== undefined && this.#groupsWith(info).some((member) => this.#isJoinDue(member, peer));
  }

  #reviewPeer(connection: BondConnection): void {
    for (const session of connection.sessions.all) {
      connection.review(session);
    }
    connection.reviewDetector();
    const info = this.#discovery.catalog.get(connection.peer);
    if (info === undefined) return;
    // All bonds that wait for the bulk link are established in the turn in which it opens.
    let joins = connection.bulkLink === undefined ? connection.sessions.all.length : 0;
    for (const member of this.#groupsWith(info, connection)) {
      if (!this.#isJoinDue(member, connection.peer)) continue;
      member.refusals.delete(connection.peer);
      if (joins++ >= JOINS_PER_REVIEW) {
        this.#reviewWithin(REVIEW_AFTER_MS);
        return;
      }
      connection.join(member.group);
    }
  }

  keepTicking(): void {
    if (this.#ticking !== undefined || this.scope.isClosing) return;
    this.#tickedAtMs = this.scope.runtime.now();
    this.#ticking = this.scope.every(
      () => jitter(this.scope.runtime, this.tickMs),
      () => this.#tick(),
    );
  }

  #tick(): void {
    const nowMs = this.scope.runtime.now();
    const lateMs = nowMs - this.#tickedAtMs - this.tickMs;
    this.#tickedAtMs = nowMs;
    const connections = this.#connections.all;
    if (lateMs > this.settings.beatIntervalMs)
      for (const { heartbeat } of connections) heartbeat.suspended(lateMs);
    for (const connection of connections) connection.tick(nowMs);
    if (this.#isIncomplete) this.#review();
    if (this.#isIncomplete || this.#connections.all.some(({ needsTicks }) => needsTicks)) return;
    this.#ticking?.cancel();
    this.#ticking = undefined;
  }
}
