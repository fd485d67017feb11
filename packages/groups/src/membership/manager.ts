import { createLog, type PeerId, type Runtime } from '@mosaik/primitives';
import type { Configuration, FollowerStatus, LogIndex, MemberId, Preference } from '@mosaik/raft';
import type { Replica } from '../driver/replica.ts';
import type { Peers } from '../member/peers.ts';
import { incarnationOf } from '../wire/member.ts';
import type { LeaderPlacement } from './leader-placement.ts';
import { LeavingMembers } from './leaving-members.ts';
import { type MembershipRules, type MemberView, planConfiguration } from './reconfiguration.ts';
import { viewsForHandover } from './vote-handover.ts';

const log = createLog('groups:membership');

/** Minimum time between two transfers because of a partial partition, in ms. Commands wait during a transfer, also during one that fails. */
const PARTITION_TRANSFER_INTERVAL_MS = 10_000;
/** Minimum interval between two admissions without a review, in ms. */
const ADMISSION_INTERVAL_MS = 100;

interface ManagerOptions {
  readonly runtime: Pick<Runtime, 'now'>;
  /** Duration of a tick of the core, in ms. */
  readonly tickMs: number;
  readonly self: MemberId;
  readonly replica: Replica;
  readonly peers: Peers;
  /** Whether a member with a bond belongs to the same log lineage. */
  readonly isOurs: (member: MemberId) => boolean;
  /** The region that the node of a peer states. */
  readonly regionOf: (peer: PeerId) => string | undefined;
  readonly rules: MembershipRules;
  readonly placement: LeaderPlacement;
  readonly preference: Preference;
  readonly isLeaving: () => boolean;
  /** Whether this member does not return once its process has ended. */
  readonly isEphemeral: () => boolean;
}

/** Decides for a leader which members vote, and whether another member should lead. */
export class MembershipManager {
  readonly #options: ManagerOptions;
  /** Members of the configuration without a bond, and since when. */
  readonly #absentSinceMs = new Map<MemberId, number>();
  readonly #leavers: LeavingMembers;
  /** Followers that have sent nothing since the group last rested. */
  #unconfirmed = new Set<MemberId>();
  /** Index of the first entry after this leader began to leave. 0 while it stays. */
  #leaveIndex = 0;
  /** The voters at that time. Empty after a change of the leadership: if it returns to this member, a transfer has not helped. */
  #earlierVoters: readonly MemberId[] = [];
  /** Monotonic time of the last transfer because of a partial partition, in ms. */
  #partitionTransferAtMs = Number.NEGATIVE_INFINITY;
  #admittedAtMs = Number.NEGATIVE_INFINITY;
  /** A member that has connected before the first entry was committed. */
  #earlyMember: MemberId | undefined;

  constructor(options: ManagerOptions) {
    this.#options = options;
    this.#leavers = new LeavingMembers(options);
  }

  /** Records the end of a rest, during which most of these followers were not watched. Each has to respond before a change relies on it. */
  resumed(followers: readonly MemberId[]): void {
    this.#unconfirmed = new Set(followers);
  }

  /**
   * Records that this leader begins to leave. A member has to acknowledge a later entry before a change relies on it, because the only voter
   * could never undo the promotion of a successor that has just failed.
   */
  leaving(): void {
    const { lastIndex, configuration } = this.#options.replica.status;
    this.#leaveIndex = lastIndex + 1;
    this.#earlierVoters = configuration.configuration.voters;
  }

  /** Clears the times of absent and leaving members. Only a leader updates them, so call it when the leadership changes. */
  reset(): void {
    this.#absentSinceMs.clear();
    this.#leavers.clear();
    this.#earlierVoters = [];
  }

  responded(id: MemberId): void {
    this.#unconfirmed.delete(id);
  }

  /** Makes the next change of the configuration if one is due. Returns whether to check again soon. */
  review(): boolean {
    const { replica } = this.#options;
    const { status } = replica;
    if (status.role !== 'leader' || !status.isEstablished) return true;
    const { configuration, isCommitted } = status.configuration;
    this.#noteAbsence(configuration);
    if (this.#isTransferring() || !isCommitted) return true;
    if (!this.#wantsToLead()) {
      if (!this.#movesVotesFirst(configuration)) this.transferLeadership();
      return true;
    }
    // A second voter that ends at once, such as a script, would stop the group.
    if (configuration.voters.length === 1 && this.#hasJustAdmitted) return true;
    if (this.#adjust(configuration) || this.#bridgePartition()) return true;
    this.#moveLeadership();
    return this.#isExpecting(configuration);
  }

  /**
   * Lets a leaving leader give votes to learners on disk until the voters that stay are a majority. Returns whether its transfer has to wait.
   * A promoted learner with a slow disk would return the leadership to a leaving voter before it has made any change. An earlier voter
   * takes over at once, because it has time to wait for silent members, and may reach learners that this member does not.
   */
  #movesVotesFirst(configuration: Configuration): boolean {
    const { peers, rules, isLeaving, isEphemeral } = this.#options;
    if (!isLeaving() || this.#successors().some(({ id }) => this.#earlierVoters.includes(id))) return false;
    const mayLead = (id: MemberId): boolean => this.#mayLead(id);
    const views = viewsForHandover({ configuration, members: this.#views(configuration), mayLead }, rules);
    if (views === undefined) return false;
    if (this.#adjust(configuration, views)) return true;
    // Another leaving voter can be replaced soon. A leader that leaves for good does not wait for this, because only a successor can remove it.
    return !isEphemeral() && configuration.voters.some((id) => peers.isLeaving(id));
  }

  /** Whether a transfer is under way. One to a member that has left is cancelled, because commands wait for it. */
  #isTransferring(): boolean {
    const { replica, peers } = this.#options;
    const { transferee } = replica.status;
    if (transferee === undefined) return false;
    if (peers.of(transferee) !== undefined || !peers.isLeaving(transferee)) return true;
    replica.cancelTransfer();
    return false;
  }

  /** Makes the changes that do not wait for the next review. The leader calls this before each output. */
  beforeOutput(): void {
    const early = this.#earlyMember;
    if (early !== undefined && this.#options.replica.status.isEstablished) {
      this.#earlyMember = undefined;
      this.reported(early, { isFirst: false });
    }
    this.#promoteThirdVoter();
  }

  /**
   * Promotes the third voter without waiting for the next review. Two voters do not survive a crash, and users expect three members to do
   * so once the third one has joined. The promotion is in the leader's log before it acknowledges a
   * command that the new member sent after catching up.
   */
  #promoteThirdVoter(): void {
    const { status } = this.#options.replica;
    const { configuration, isCommitted } = status.configuration;
    if (configuration.voters.length !== 2 || configuration.learners.length === 0) return;
    if (!isCommitted || !status.isEstablished || status.transferee !== undefined) return;
    if (configuration.learners.some((id) => this.#mayLead(id))) this.#adjust(configuration);
  }

  /** Handles the status of a member. One that has connected again gets a heartbeat, and a new one is added without waiting for a review. */
  reported(id: MemberId, { isFirst }: { readonly isFirst: boolean }): void {
    const { replica, isOurs } = this.#options;
    const { status } = replica;
    if (!isOurs(id)) return;
    const { configuration, isCommitted } = status.configuration;
    if (configuration.voters.includes(id) || configuration.learners.includes(id)) {
      if (isFirst && status.isEstablished) replica.reportReachable(id);
      return;
    }
    if (!status.isEstablished) {
      if (status.commit === 0) this.#earlyMember = id;
      return;
    }
    // Each configuration lists all members, so those that follow closely are added together by the next review.
    if (this.#hasJustAdmitted || !isCommitted || status.transferee !== undefined || this.#leavers.has(id))
      return;
    this.#adjust(configuration);
  }

  get #hasJustAdmitted(): boolean {
    return this.#options.runtime.now() - this.#admittedAtMs < ADMISSION_INTERVAL_MS;
  }

  /** Whether a leader has no change to make, and none will become due without a further event or before `forgetsInMs`. */
  get isSettled(): boolean {
    const { status } = this.#options.replica;
    const { configuration, isCommitted } = status.configuration;
    const isPending = !status.isEstablished || !isCommitted || status.transferee !== undefined;
    if (status.role !== 'leader' || isPending || !this.#wantsToLead()) return false;
    if (this.#options.placement.isSurveying || this.#betterConnected() !== undefined) return false;
    this.#noteAbsence(configuration);
    const isNothingToDo = this.#plan(configuration) === undefined && this.#leavers.size === 0;
    return isNothingToDo && [...this.#absentSinceMs.keys()].every((id) => this.isAway(id));
  }

  /** Whether a member has been without a bond for so long that the group has replaced it as a voter, if that is possible. */
  isAway(id: MemberId): boolean {
    const { peers, rules } = this.#options;
    return peers.of(id) === undefined && this.#absentTicksOf(id) > rules.demoteAfterTicks;
  }

  /** Time until the next member has been away for longer than `forgetAfterMs`. Infinity if there is none. */
  get forgetsInMs(): number {
    const { rules, tickMs } = this.#options;
    const ticks = [...this.#absentSinceMs.keys()].map(
      (id) => rules.forgetAfterTicks + 1 - this.#absentTicksOf(id),
    );
    return tickMs * Math.min(...ticks.filter((left) => left > 0));
  }

  /** Whether a member has been away for longer than `forgetAfterMs`, after which learners are removed. */
  isLongGone(id: MemberId): boolean {
    return this.#absentTicksOf(id) > this.#options.rules.forgetAfterTicks;
  }

  /** Whether a learner may become eligible to vote soon, or a member is about to leave. */
  #isExpecting({ voters, learners }: Configuration): boolean {
    if (this.#leavers.size > 0) return true;
    if (voters.length >= this.#options.rules.maxVoters) return false;
    return learners.some((id) => this.#options.peers.of(id)?.status.preference === 'normal');
  }

  /** Transfers leadership to a voter that reaches more members, if there is one. Returns whether a transfer has started. */
  #bridgePartition(): boolean {
    const { replica, runtime } = this.#options;
    if (runtime.now() - this.#partitionTransferAtMs < PARTITION_TRANSFER_INTERVAL_MS) return false;
    const successor = this.#betterConnected();
    if (successor === undefined) return false;
    this.#partitionTransferAtMs = runtime.now();
    log('transferring leadership to %s, which reaches more members', successor);
    return replica.transferLeadership(successor).ok;
  }

  /** Returns the voter that reaches most members, if these are more than respond to this leader. Equal voters therefore do not alternate. */
  #betterConnected(): MemberId | undefined {
    const { replica, peers, rules, self } = this.#options;
    const reachOf = (id: MemberId): number => peers.of(id)?.status.reach ?? 0;
    const [best] = this.#successors()
      .filter(({ id, state }) => state === 'replicate' && reachOf(id) > 0)
      .sort((a, b) => reachOf(b.id) - reachOf(a.id));
    if (best === undefined) return undefined;
    const responding = this.#views(replica.status.configuration.configuration).filter(
      ({ id, isBonded, silentTicks }) => id !== self && isBonded && silentTicks <= rules.demoteAfterTicks,
    );
    return reachOf(best.id) > responding.length ? best.id : undefined;
  }

  /** Transfers leadership to a voter that is closer to the members that send commands, if there is one. */
  #moveLeadership(): void {
    const { replica, placement } = this.#options;
    const closer = placement.review();
    const successor = this.#successors().find(({ id, state }) => id === closer && state === 'replicate');
    if (successor === undefined) return;
    log('%s leads from now on, as it is closer', successor.id);
    replica.transferLeadership(successor.id);
  }

  /** Transfers leadership to the most suitable voter. Returns false if there is none. */
  transferLeadership(): boolean {
    const { replica } = this.#options;
    const candidates = this.#successors();
    const successor = candidates.find((follower) => this.#isPreferred(follower)) ?? candidates[0];
    if (successor === undefined) {
      // No other voter can lead, so other members have to be promoted first.
      this.#adjust(replica.status.configuration.configuration);
      return false;
    }
    log('transferring leadership to %s', successor.id);
    return replica.transferLeadership(successor.id).ok;
  }

  /**
   * Returns the voters that can take over leadership, those with most entries first. One with a backlog could not answer commands yet.
   * Incarnations are random, so the groups of a node break ties differently.
   */
  #successors(): FollowerStatus[] {
    const { replica, self, rules } = this.#options;
    const { configuration, followers } = replica.status;
    const all = followers
      .filter(
        ({ id, silentTicks }) =>
          id !== self && silentTicks <= rules.respondedWithinTicks && this.#isSuccessor(id),
      )
      .filter(({ id }) => configuration.configuration.voters.includes(id))
      .sort((a, b) => b.match - a.match || (incarnationOf(a.id) < incarnationOf(b.id) ? -1 : 1));
    const ready = all.filter(({ id }) => !this.#hasBacklog(id));
    return ready.length === 0 && this.#options.isLeaving() ? all : ready;
  }

  #hasBacklog(id: MemberId): boolean {
    return this.#options.peers.of(id)?.status.hasBacklog === true;
  }

  /**
   * Whether a member can take over leadership. A reluctant leader only transfers to a member with normal preference. Two reluctant members
   * would otherwise transfer leadership back and forth forever.
   */
  #isSuccessor(id: MemberId): boolean {
    return this.#options.isLeaving() ? this.#mayLead(id) : this.#isNormal(id);
  }

  #wantsToLead(): boolean {
    const { preference, isLeaving, replica } = this.#options;
    if (isLeaving()) return false;
    // A member can win an election while it restores a snapshot, and cannot answer commands until it has finished.
    if (preference === 'normal' && !replica.isBusyWithSnapshot) return true;
    return !this.#successors().some((follower) => this.#isPreferred(follower));
  }

  /** Whether a voter wants to lead and can take over at once. Commands wait during a transfer, and during an election that it cannot win. */
  #isPreferred({ id, state, match }: FollowerStatus): boolean {
    const { replica, peers, rules } = this.#options;
    const isCaughtUp = state === 'replicate' && replica.status.lastIndex - match <= rules.promoteWithin;
    return isCaughtUp && this.#isNormal(id) && peers.of(id)?.status.isCutOff === false;
  }

  #isNormal(id: MemberId): boolean {
    return this.#mayLead(id) && this.#options.peers.of(id)?.status.preference === 'normal';
  }

  #mayLead(id: MemberId): boolean {
    const status = this.#options.peers.of(id)?.status;
    return (
      status !== undefined && !status.isLeaving && !status.isDiskStalled && status.preference !== 'observer'
    );
  }

  #plan(configuration: Configuration, members = this.#views(configuration)): Configuration | undefined {
    const { replica, self, rules } = this.#options;
    const { lastIndex } = replica.status;
    return planConfiguration({ self, configuration, members, lastIndex }, rules);
  }

  #adjust(configuration: Configuration, views = this.#views(configuration)): boolean {
    const members = views.map((view) => ({
      ...view,
      isUnconfirmed: this.#unconfirmed.has(view.id) || view.match < this.#leaveIndex,
    }));
    const next = this.#plan(configuration, members);
    if (next === undefined) return false;
    const result = this.#options.replica.proposeConfiguration(next);
    const known = new Set([...configuration.voters, ...configuration.learners]);
    if (next.learners.some((id) => !known.has(id))) this.#admittedAtMs = this.#options.runtime.now();
    log('voters %j, learners %j: %s', next.voters, next.learners, result.ok ? 'proposed' : result.reason);
    return true;
  }

  #views(configuration: Configuration): MemberView[] {
    const { self, peers, isOurs } = this.#options;
    const ids = new Set<MemberId>([...configuration.voters, ...configuration.learners, self]);
    for (const { status } of peers.all()) if (isOurs(status.member)) ids.add(status.member);
    const { followers } = this.#options.replica.status;
    const progress = new Map(followers.map((follower) => [follower.id, follower]));
    return [...ids].sort().map((id) => (id === self ? this.#ownView() : this.#view(id, progress.get(id))));
  }

  #ownView(): MemberView {
    const { self, preference, isLeaving, isEphemeral, replica, peers, regionOf } = this.#options;
    return {
      id: self,
      isBonded: true,
      isReplaced: false,
      isLeaving: isLeaving(),
      isEphemeral: isEphemeral(),
      preference,
      region: regionOf(peers.peerOf(self)),
      absentTicks: 0,
      silentTicks: 0,
      match: replica.status.lastIndex,
      isStreaming: true,
    };
  }

  #view(id: MemberId, progress: FollowerStatus | undefined): MemberView {
    const { peers, isOurs, replica, regionOf } = this.#options;
    const isVoter = replica.status.configuration.configuration.voters.includes(id);
    const bonded = peers.of(id);
    const isBonded = bonded !== undefined && isOurs(id);
    const isEphemeral = peers.isEphemeral(id);
    // Observers do not wait for their removal. If they stayed, each configuration would list all readers of the last minute.
    const hasLeft = isEphemeral && peers.isLeaving(id);
    return {
      id,
      isBonded,
      isReplaced: peers.isReplaced(id),
      // The delay applies to the removal of a voter. A learner that leaves must not be promoted in the meantime.
      isLeaving: isVoter ? this.#leavers.mayGo(id) : this.#leavers.has(id) || hasLeft,
      isEphemeral,
      preference: bonded?.status.preference ?? 'normal',
      region: regionOf(peers.peerOf(id)),
      absentTicks: this.#absentTicksOf(id),
      silentTicks: progress?.silentTicks ?? 0,
      isStalled: bonded?.status.isDiskStalled === true,
      hasBacklog: this.#hasBacklog(id),
      bondedAtMs: bonded?.bondedAtMs,
      match: progress?.match ?? (0 as LogIndex),
      isStreaming: progress?.state === 'replicate',
    };
  }

  #noteAbsence({ voters, learners }: Configuration): void {
    const members = [...voters, ...learners];
    for (const id of this.#absentSinceMs.keys()) if (!members.includes(id)) this.#absentSinceMs.delete(id);
    this.#leavers.forgetEnded(members);
    const { peers, isOurs, self, runtime } = this.#options;
    const nowMs = runtime.now();
    for (const id of members) {
      const isHere = id === self || (peers.of(id) !== undefined && isOurs(id));
      if (isHere) this.#absentSinceMs.delete(id);
      else if (!this.#absentSinceMs.has(id)) this.#absentSinceMs.set(id, nowMs);
    }
  }

  #absentTicksOf(id: MemberId): number {
    const { runtime, tickMs } = this.#options;
    const sinceMs = this.#absentSinceMs.get(id);
    return sinceMs === undefined ? 0 : Math.floor((runtime.now() - sinceMs) / tickMs);
  }
}
