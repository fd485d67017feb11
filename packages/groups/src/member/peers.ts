import type { Catalog, PeerInfo } from '@mosaik/discovery';
import { DecodeError, type PeerId, setNewest } from '@mosaik/primitives';
import type { Configuration, ConfigurationInForce, MemberId } from '@mosaik/raft';
import { isMemoryIncarnation } from '@mosaik/raft-log/incarnation';
import { CloseCode } from '@mosaik/transport';
import type { Bond, BondEnd } from '../bonds/bond.ts';
import { GroupCode } from '../codes.ts';
import { DuplicateMemberError } from '../errors.ts';
import type { Lineage } from '../wire/lineage.ts';
import { firstPeerOf, incarnationOf } from '../wire/member.ts';
import { decodeStatus, type MemberStatus } from '../wire/status.ts';

/** A member with a bond, and its status. */
export interface BondedPeer {
  readonly bond: Bond;
  readonly status: MemberStatus;
  /** Monotonic time of its first status on this bond, in ms. */
  readonly bondedAtMs: number;
  /** Monotonic time since which the member has reported that it cannot reach a majority of the voters, in ms. */
  readonly cutOffSinceMs: number | undefined;
  /** Monotonic time since which earlier members of this node, whose logs were lost, are unreachable, in ms. */
  readonly predecessorGoneAtMs: number;
  /** The first process that the catalog listed for its node during this bond. A departure or restart can overtake the last status. */
  readonly process: PeerInfo['process'] | undefined;
}

/** A peer whose bond has ended. */
interface GonePeer extends Pick<BondedPeer, 'process'> {
  /** Monotonic time at which the bond ended, or at which discovery suspected the peer before that, in ms. */
  readonly atMs: number;
  /** The last status it sent. */
  readonly status: MemberStatus;
  /** Whether the connection broke or will be replaced, as opposed to one side ending the bond. */
  readonly isLost: boolean;
  /** Version of its catalog entry when the bond ended. */
  readonly entryVersion: number | undefined;
}

/** Returns the status of a bond's other side. A member that may only read can neither vote nor take the place of another member. */
function statusOf(bond: Bond): MemberStatus {
  const status = decodeStatus(bond.status);
  if (bond.isWriter) return status;
  if (firstPeerOf(status.member) !== bond.peer)
    throw new DecodeError('schema', 'the log of another node, from a member that may only read');
  return { ...status, preference: 'observer' };
}

/** Codes after which the nodes connect again. */
const RECONNECTING: readonly number[] = [
  CloseCode.ShuttingDown,
  GroupCode.Timeout,
  GroupCode.AlreadyBonded,
  GroupCode.TooMany,
];

/** Maximum number of peers that are remembered after their bond has ended. */
const GONE_MAX = 1_024;
/** Time for which a former member is remembered at least, in ms. All rules about recent departures use shorter times. */
const FORMER_MS = 300_000;
/** Minimum number of bonds that end between two searches for former members. */
const ENDS_PER_REVIEW = 16;

/** The members with which this one has bonds, and their status. */
export class Peers {
  /** Number of times that a member has got a bond. */
  arrivals = 0;
  readonly #byPeer = new Map<PeerId, BondedPeer>();
  /** The peer as which a member was last seen. A member whose node got a new key returns as another peer. */
  readonly #peerOf = new Map<MemberId, PeerId>();
  /** Whether a member was leaving when it was last seen. */
  readonly #isLeaving = new Map<MemberId, boolean>();
  /** Peers whose bond has ended, in the order in which the bonds ended. */
  readonly #gone = new Map<PeerId, GonePeer>();
  /** The log lineage of each member that has left and not returned. Unlike `#gone`, it stays when the node joins again as another member. */
  readonly #leftLineage = new Map<MemberId, Lineage | undefined>();
  /** This member itself, once its log is open. */
  self: { readonly member: MemberId; readonly peer: PeerId } | undefined;
  /** Whether this member cannot reach a majority of the voters. It reports this to its followers, which cannot know it otherwise. */
  isCutOff = false;
  #sorted: readonly BondedPeer[] | undefined;
  #endsUntilReview = ENDS_PER_REVIEW;

  get size(): number {
    return this.#byPeer.size;
  }

  /**
   * Stores the current status of a bond's other side. Returns the previous status as well.
   *
   * @throws {DecodeError} when the status is malformed, or a member that may only read claims to be a member of another node.
   * @throws {DuplicateMemberError} when the peer has the same member id, because it runs with a copy of this member's log.
   */
  reported(
    bond: Bond,
    nowMs: number,
    info?: Pick<PeerInfo, 'process'>,
  ): { readonly before: BondedPeer | undefined; readonly now: BondedPeer } {
    const status = statusOf(bond);
    if (status.member === this.self?.member) throw new DuplicateMemberError(bond.peer);
    const before = this.#byPeer.get(bond.peer);
    setNewest(this.#isLeaving, status.member, status.isLeaving, GONE_MAX);
    const cutOffSinceMs = status.isCutOff ? (before?.cutOffSinceMs ?? nowMs) : undefined;
    const isSame = before?.status.member === status.member;
    const predecessorGoneAtMs = isSame
      ? before.predecessorGoneAtMs
      : (this.#gone.get(bond.peer)?.atMs ?? nowMs);
    if (!isSame) this.arrivals++;
    const bondedAtMs = isSame ? before.bondedAtMs : nowMs;
    const process = (before?.bond === bond ? before.process : undefined) ?? info?.process;
    const now = { bond, status, bondedAtMs, cutOffSinceMs, predecessorGoneAtMs, process };
    this.#byPeer.set(bond.peer, now);
    this.#remember(status.member, bond.peer);
    this.#gone.delete(bond.peer);
    this.#leftLineage.delete(status.member);
    this.#sorted = undefined;
    return { before, now };
  }

  /** Records the peer of a member. Members with a bond are never forgotten, however many others come and go. */
  #remember(member: MemberId, peer: PeerId): void {
    this.#peerOf.delete(member);
    this.#peerOf.set(member, peer);
    if (this.#peerOf.size <= GONE_MAX) return;
    const oldest = this.#peerOf.keys().find((each) => this.of(each) === undefined);
    if (oldest !== undefined) this.#peerOf.delete(oldest);
  }

  /** Removes a bond. Returns its member, or undefined if there is another bond with the same member. */
  ended(
    bond: Bond,
    { kind, code }: Pick<BondEnd, 'kind' | 'code'>,
    nowMs: number,
    info?: Pick<PeerInfo, 'version'>,
  ): BondedPeer | undefined {
    const known = this.#byPeer.get(bond.peer);
    if (known?.bond !== bond) return undefined;
    if (this.peerOf(known.status.member) === bond.peer) this.#remember(known.status.member, bond.peer);
    this.#byPeer.delete(bond.peer);
    this.#sorted = undefined;
    // A member that leaves at once does not report this in its status before.
    const status = { ...known.status, isLeaving: known.status.isLeaving || kind === 'left' };
    setNewest(this.#isLeaving, status.member, status.isLeaving, GONE_MAX);
    if (status.isLeaving) setNewest(this.#leftLineage, status.member, status.lineage, GONE_MAX);
    const atMs = bond.suspectedAtMs ?? nowMs;
    const isLost = kind === 'lost' || (kind === 'refused' && RECONNECTING.includes(code));
    const gone = { atMs, status, isLost, process: known.process, entryVersion: info?.version.update };
    setNewest(this.#gone, bond.peer, gone, GONE_MAX);
    return this.of(known.status.member) === undefined ? known : undefined;
  }

  /**
   * Forgets former members whose nodes have left the network long ago. Each takes about 1 KB in each group of a node. Call this when a bond
   * has ended.
   */
  forgetFormer(
    nowMs: number,
    { configuration }: Pick<ConfigurationInForce, 'configuration'>,
    catalog: Pick<Catalog, 'get'>,
  ): void {
    if (--this.#endsUntilReview > 0) return;
    const configured = new Set(
      [...configuration.voters, ...configuration.learners].map((member) => this.peerOf(member)),
    );
    for (const [peer, { atMs }] of this.#gone)
      if (nowMs - atMs > FORMER_MS && !configured.has(peer) && catalog.get(peer) === undefined)
        this.#gone.delete(peer);
    for (const [member, peer] of this.#peerOf) {
      if (this.hasMet(peer) || configured.has(peer)) continue;
      for (const known of [this.#peerOf, this.#isLeaving, this.#leftLineage]) known.delete(member);
    }
    this.#endsUntilReview = Math.max(ENDS_PER_REVIEW, this.#peerOf.size);
  }

  /** Returns the peer that runs a member, or that ran it when it was last seen. */
  peerOf(member: MemberId): PeerId {
    if (member === this.self?.member) return this.self.peer;
    return this.#peerOf.get(member) ?? firstPeerOf(member);
  }

  /** Returns the monotonic time at which a member became unreachable. Undefined if its node never had a bond. */
  goneAtMs(member: MemberId, nowMs: number): number | undefined {
    const peer = this.peerOf(member);
    const known = this.#byPeer.get(peer);
    if (known === undefined) return this.#gone.get(peer)?.atMs;
    return known.status.member === member ? (known.bond.suspectedAtMs ?? nowMs) : known.predecessorGoneAtMs;
  }

  /** Returns the last status of a member, whether or not it is connected. Undefined if the member is unknown. */
  lastStatusOf(member: MemberId): MemberStatus | undefined {
    const peer = this.peerOf(member);
    const status = this.#byPeer.get(peer)?.status ?? this.#gone.get(peer)?.status;
    return status?.member === member ? status : undefined;
  }

  /** Whether a member does not return once its process has ended. Without a status, its id shows whether its log is in memory. */
  isEphemeral(member: MemberId): boolean {
    return this.lastStatusOf(member)?.isEphemeral ?? isMemoryIncarnation(incarnationOf(member));
  }

  /** Whether a member is leaving or has left, also if its node now runs another member. */
  isLeaving(member: MemberId): boolean {
    return this.#isLeaving.get(member) === true;
  }

  /** Returns the last status of each member whose connection was lost after a monotonic time, and that has no new bond. */
  lostAfter(timeMs: number): readonly MemberStatus[] {
    const lost = [...this.#gone.values()].filter(({ isLost, atMs }) => isLost && atMs > timeMs);
    return lost.map(({ status }) => status);
  }

  /** Returns the last status of each member that has left the group after a monotonic time, and whose peer has no new bond. */
  leftAfter(timeMs: number): readonly MemberStatus[] {
    const left = [...this.#gone.values()].filter(({ status, atMs }) => status.isLeaving && atMs > timeMs);
    return left.map(({ status }) => status);
  }

  /** Whether a member of a log lineage has left the group, as opposed to having lost its connection. */
  hasLeft(lineage: Lineage | undefined): boolean {
    return this.#leftLineage.values().some((left) => left?.id === lineage?.id);
  }

  /** Whether there is or was a bond with a peer. */
  hasMet(peer: PeerId): boolean {
    return this.#byPeer.has(peer) || this.#gone.has(peer);
  }

  /** Whether a peer runs another process than during its last bond, which has ended. */
  hasRestarted({ peer, process }: Pick<PeerInfo, 'peer' | 'process'>): boolean {
    return (this.#gone.get(peer)?.process ?? process) !== process;
  }

  /** Whether a peer has left the group, and its catalog entry has changed since. */
  hasAnnouncedSinceLeaving({ peer, version }: Pick<PeerInfo, 'peer' | 'version'>): boolean {
    const gone = this.#gone.get(peer);
    return gone?.status.isLeaving === true && gone.entryVersion !== version.update;
  }

  get(peer: PeerId): BondedPeer | undefined {
    return this.#byPeer.get(peer);
  }

  /** Returns the bond with a member. Undefined if its node now runs another member. */
  of(member: MemberId): BondedPeer | undefined {
    const known = this.#byPeer.get(this.peerOf(member));
    return known?.status.member === member ? known : undefined;
  }

  /** Whether the node of a member now runs another one, because it has lost its log. */
  isReplaced(member: MemberId): boolean {
    return this.of(member) === undefined && this.#byPeer.has(this.peerOf(member));
  }

  /** Returns those members with bonds that may write, sorted by peer id. Only they decide about log lineages. */
  writers(): readonly BondedPeer[] {
    return this.all().filter(({ bond }) => bond.isWriter);
  }

  /** Whether there is a bond with a member, and discovery does not suspect it. */
  isReachable(member: MemberId): boolean {
    const bond = this.of(member)?.bond;
    return bond !== undefined && bond.suspectedAtMs === undefined;
  }

  /** Returns the voters that this member cannot reach. */
  unreachable(voters: readonly MemberId[]): readonly MemberId[] {
    return voters.filter((id) => id !== this.self?.member && !this.isReachable(id));
  }

  /** Returns the voters that this member cannot reach if the others are no majority. Otherwise returns an empty list. */
  missingForQuorum(voters: readonly MemberId[]): readonly MemberId[] {
    const missing = this.unreachable(voters);
    return 2 * missing.length < voters.length ? [] : missing;
  }

  /** Updates {@link Peers.isCutOff}. Returns whether it has changed, which the other members have to know. */
  reviewQuorum({ voters }: Configuration): boolean {
    const wasCutOff = this.isCutOff;
    this.isCutOff = this.missingForQuorum(voters).length > 0;
    return this.isCutOff !== wasCutOff;
  }

  /** Returns all members with bonds, sorted by peer id, so that decisions do not depend on the order of arrival. */
  all(): readonly BondedPeer[] {
    this.#sorted ??= [...this.#byPeer.values()].sort((a, b) => (a.bond.peer < b.bond.peer ? -1 : 1));
    return this.#sorted;
  }
}
