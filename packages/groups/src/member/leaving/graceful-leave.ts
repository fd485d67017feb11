import { type Timer, withTimeout } from '@mosaik/primitives';
import type { Configuration, ConfigurationInForce, Status } from '@mosaik/raft';
import { type DecodedRecord, encodeRecord, NONCE_BYTES, nonceText } from '@mosaik/state-machine/applier';
import { endangersRestart } from '../../membership/reconfiguration.ts';
import type { MemberStatus } from '../../wire/status.ts';
import type { MemberContext } from '../context.ts';
import type { Components, LogIncarnation } from '../incarnation/log-incarnation.ts';
import {
  awaitsNewcomer,
  awaitsReconnect,
  canHandOver,
  mayTakeVote,
  quorumNeedsLearners,
  recentLeavers,
  reportFailedHandover,
  voterState,
  votersOf,
} from './handover.ts';
import { SuccessorFetches } from './successor-fetches.ts';

/** Maximum number of times that `leaveTimeoutMs` is extended while a member hands over a group that would end with it. */
const EXTENSIONS_MAX = 11;
/** Maximum number of further extensions in which a successor fetches a state that would be lost with this member. Under load, it may never finish. */
const TRANSFER_EXTENSIONS_MAX = 108;
/** Number of extensions for which elections count as progress. With slow disks, they can take a whole period, or never end. */
const ELECTION_EXTENSIONS_MAX = 2;
/** Maximum number of times that the last voter asks nodes that have just left. A node may open and close the group in a loop. */
const QUESTIONS_MAX = 3;
/** Interval at which the last entry is sent again, in ms, as it may have been lost. */
const REPEAT_MS = 100;
/** First half of the nonce of a last entry. */
const LAST_ENTRY = new TextEncoder().encode('leaving.');

/**
 * Whether a record is the last entry of a member that leaves. It travels on another link than the status of the member, and may arrive first. A leader must not
 * accept it then, because it could still promote the member afterwards.
 */
export function isLastEntry(record: DecodedRecord): boolean {
  return record.kind === 'open' && LAST_ENTRY.every((byte, index) => record.nonce[index] === byte);
}

/**
 * Writes a last entry for a member that leaves, after the member has announced this in its status. Once the entry is applied here, this
 * member knows every change that a leader started before, such as making it a voter, and no leader starts a new one.
 *
 * Without the entry, the member could stop during a configuration change that needs its vote, and the group could never commit again. The
 * entry opens a session, which is closed at once, so it needs no entry kind of its own.
 */
export class GracefulLeave {
  /** Last index of the log when the member began to leave. */
  readonly lastIndex: number;
  readonly #member: MemberContext;
  /** Sends a record to the current leader. */
  readonly #offer: (record: Uint8Array) => boolean;
  readonly #nonce: Uint8Array;
  readonly #unsubscribe: () => void;
  #timer: Timer | undefined;
  #announcedAtMs: number | undefined;
  #wasMember = false;
  #isReleased = false;
  #awaitsDemotions = false;

  constructor(member: MemberContext, offer: (record: Uint8Array) => boolean) {
    this.#member = member;
    this.#offer = offer;
    this.lastIndex = member.works?.replica.status.lastIndex ?? 0;
    this.#nonce = member.runtime.randomBytes(NONCE_BYTES);
    this.#nonce.set(LAST_ENTRY);
    this.#unsubscribe = member.changes.subscribe(() => this.#checkRemoval());
    this.#checkRemoval();
    // An observer never becomes a voter.
    if (member.options.mayWrite() && member.incarnation?.preference !== 'observer') this.#announce();
    else this.#announcedAtMs = member.runtime.now();
  }

  get isAnnounced(): boolean {
    return this.#announcedAtMs !== undefined;
  }

  /** Whether the leader has reported that the group no longer includes this member. */
  get isReleased(): boolean {
    return this.#isReleased;
  }

  /**
   * Whether the leader has had enough time to promote a learner in place of this member. Only the leader knows whether a learner responds
   * to it and has caught up. It first waits up to two heartbeats for responses of the other voters.
   */
  get isPromotionOverdue(): boolean {
    const { runtime, leading, settings, incarnation } = this.#member;
    const sinceMs = Math.max(leading.sinceMs, this.#announcedAtMs ?? leading.sinceMs);
    const electionTimeoutMs = incarnation?.electionTimeoutMs() ?? settings.electionTimeoutMs;
    return runtime.now() - sinceMs > 2 * settings.heartbeatMs + electionTimeoutMs;
  }

  /** Whether ephemeral voters still have to lose their votes, so that the voters on disk can restart the group. This needs a quorum. */
  awaitsDemotions({ configuration: { voters }, isCommitted }: ConfigurationInForce): boolean {
    const isEndangered = endangersRestart(voters.map((id) => voterState(this.#member, id)));
    const { incarnation } = this.#member;
    const demotesItself = incarnation?.isLeader === true && !voters.includes(incarnation.member);
    // The last demotion counts once it is committed.
    this.#awaitsDemotions = isEndangered || ((this.#awaitsDemotions || demotesItself) && !isCommitted);
    return this.#awaitsDemotions && this.#member.peers.missingForQuorum(voters).length === 0;
  }

  /** Called when any member has opened a session. */
  opened(nonce: string, session: number): void {
    if (nonceText(this.#nonce) !== nonce) return;
    this.#offer(encodeRecord({ kind: 'close', session }));
    this.#confirm();
  }

  released(): void {
    this.#isReleased = true;
    this.#confirm();
    this.#member.changed();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#unsubscribe();
  }

  /** A removed member receives no further entries, so its committed removal takes the place of the last entry. */
  #checkRemoval(): void {
    const status = this.#member.works?.replica.status;
    if (status === undefined) return;
    const { configuration, isCommitted } = status.configuration;
    if ([...configuration.voters, ...configuration.learners].includes(status.id)) this.#wasMember = true;
    else if (this.#wasMember && isCommitted) this.#confirm();
  }

  #confirm(): void {
    if (this.isAnnounced) return;
    this.#announcedAtMs = this.#member.runtime.now();
    this.stop();
    this.#member.changed();
  }

  #announce(): void {
    this.#offer(encodeRecord({ kind: 'open', nonce: this.#nonce }));
    this.#timer = this.#member.runtime.setTimer(REPEAT_MS, () => this.#announce());
  }
}

/**
 * Lets a leader notify the leaving members that its committed configuration does not include. They receive no further entries, so a
 * member that has just returned would learn neither of its removal nor of its last entry.
 */
export function releaseLeavers(member: MemberContext, own: Status): void {
  const { configuration, isCommitted } = own.configuration;
  if (own.role !== 'leader' || !own.isEstablished || !isCommitted) return;
  if (member.options.rules?.releasesLeavers === false) return;
  for (const { status } of member.peers.all()) {
    if (!status.isLeaving || !member.isOurs(status.member)) continue;
    const isMember = [...configuration.voters, ...configuration.learners].includes(status.member);
    if (!isMember) member.send(status.member, { kind: 'released', term: own.term });
  }
}

/**
 * Lets a leader that stops send its commit index on the control link. An append with that index may still be on the bulk link, and would be
 * dropped once `leave` has overtaken it.
 */
export function reportLastCommit(member: MemberContext): void {
  const status = member.works?.replica.status;
  if (status?.role !== 'leader') return;
  const { id: from, term, commit } = status;
  for (const { id: to, match } of status.followers)
    member.send(to, {
      kind: 'raft',
      message: { type: 'heartbeat', from, to, term, commit, match, round: 0 },
    });
}

/**
 * Whether the log ends with this leaving member, because only observers remain. It then accepts no further commands. Otherwise the observers
 * would never have all entries, for which it waits.
 */
export function endsLog(member: MemberContext): boolean {
  if (member.state !== 'leaving' || !member.isEphemeral()) return false;
  return member.peers.all().every(({ status }) => status.preference === 'observer');
}

/** Waits until the other members have taken over from a leaving member, until its time is up or `hurry` is aborted. */
export async function untilOut(
  member: MemberContext,
  leaving: GracefulLeave,
  hurry: AbortSignal,
  waitedMs: number,
): Promise<void> {
  const { changes, runtime } = member;
  const startedAtMs = runtime.now();
  const hasBegun = changes.condition('the group knows that this member leaves', () => leaving.isAnnounced);
  const isOutNow = changes.condition('the group no longer needs this member', () => isOut(member, leaving));
  const limit = new AbortController();
  const timer = startLimit(member, waitedMs, () => limit.abort());
  const signal = AbortSignal.any([limit.signal, hurry]);
  // A leader transfers its leadership at once. Its next regular review would be up to 100 ms later.
  void hasBegun.wait({ signal }).then(
    () => member.works?.manager.review(),
    () => {},
  );
  await isOutNow.wait({ signal }).catch(() => {});
  for (let round = 0; round < QUESTIONS_MAX && !signal.aborted; round++) {
    const { arrivals } = member.peers;
    if (!(await askRecentLeavers(member, signal))) break;
    await isOutNow.wait({ signal }).catch(() => {});
    // A member that has arrived meanwhile may have left and joined again, too.
    if (member.peers.arrivals === arrivals) break;
  }
  if (!leaving.isReleased) reportFailedHandover(member, startedAtMs);
  await untilAnnounced(member, signal).catch(() => {});
  timer.cancel();
  // A combined signal with a pending wait is never collected, and neither is the member.
  limit.abort();
  leaving.stop();
}

/**
 * Asks the nodes that have just left whether they have joined again, because their announcements may still be on the way. Those that have get a
 * bond. Waits for their responses for up to an election timeout. Returns false if there was no such node.
 */
async function askRecentLeavers(member: MemberContext, signal: AbortSignal): Promise<boolean> {
  const peers = recentLeavers(member);
  if (peers.length === 0) return false;
  const limit = { what: 'former members', timeoutMs: member.settings.electionTimeoutMs, signal };
  const ask = (): Promise<unknown> => Promise.all(peers.map((peer) => member.joinAgain(peer)));
  await withTimeout(member.runtime, limit, ask).catch(() => {});
  return true;
}

/**
 * Calls `onEnd` after `leaveTimeoutMs`, of which `waitedMs` have passed. The time is extended while other members can take over a group that
 * would end with this one. For a group that would only stop, it is extended while members catch up or votes keep moving, and at first also while
 * elections take place.
 */
function startLimit(member: MemberContext, waitedMs: number, onEnd: () => void): Pick<Timer, 'cancel'> {
  const { runtime, settings } = member;
  let timer: Timer;
  const fetches = new SuccessorFetches(member);
  const wait = (extensions: number): void => {
    const progress = (): string =>
      [extensions < ELECTION_EXTENSIONS_MAX && member.works?.replica.status.term, ...votersOf(member)].join();
    const before = progress();
    const isExtended = (): boolean => {
      fetches.endPeriod();
      const transfers = Math.min(fetches.periods, TRANSFER_EXTENSIONS_MAX);
      if (canHandOver(member)) return extensions < EXTENSIONS_MAX + transfers;
      const isAdvancing = fetches.isActive || progress() !== before;
      return extensions < EXTENSIONS_MAX && quorumNeedsLearners(member) && isAdvancing;
    };
    const leftMs = Math.max(0, settings.leaveTimeoutMs - (extensions === 0 ? waitedMs : 0));
    timer = runtime.setTimer(leftMs, () => (isExtended() ? wait(extensions + 1) : onEnd()));
  };
  wait(0);
  return { cancel: () => timer.cancel() };
}

/**
 * Waits until the remaining members have announced that they have the group. If the last announced member left earlier, the arbiter could
 * grant the right to found the group again. A member that has left meanwhile will not announce it any more.
 */
async function untilAnnounced(member: MemberContext, signal: AbortSignal): Promise<void> {
  const { peers, options, id, changes } = member;
  const stay = peers.all().filter(({ status }) => member.isOurs(status.member) && !status.isLeaving);
  const haveAnnounced = (): boolean =>
    stay.every(({ status: { member: other } }) => {
      const peer = options.discovery.catalog.get(peers.peerOf(other));
      const hasLeft = peers.of(other) === undefined && peers.lastStatusOf(other)?.isLeaving === true;
      return peer === undefined || peer.holds(id) || hasLeft;
    });
  const unwatch = options.discovery.watch().subscribe(() => changes.notify());
  await changes
    .condition('the other members have announced the group', haveAnnounced)
    .wait({ signal })
    .finally(unwatch);
}

/**
 * Whether the member can stop: it does not lead, and can no longer become a voter or leader. If it does not return or can be replaced,
 * it has also lost its vote. Also true if no other member can take over, because all of them are leaving, too, or cannot vote and have
 * every entry. Otherwise members that are stopped together would wait for each other. Voters that have disappeared only matter if they will
 * need a vote that is lost with this member.
 */
function isOut(member: MemberContext, leaving: GracefulLeave): boolean {
  const { state, incarnation, peers, leader } = member;
  if (state !== 'leaving' || incarnation?.works === undefined || leaving.isReleased) return true;
  if (awaitsNewcomer(member)) return false;
  if (peers.size === 0) return !awaitsReconnect(member);
  const { status: own } = incarnation.works.replica;
  if (leaving.awaitsDemotions(own.configuration)) return false;
  const { configuration, isCommitted } = own.configuration;
  if (isLast(member, incarnation, leaving)) return !awaitsReconnect(member);
  const isKnown = leaving.isAnnounced || leader === undefined;
  const hasVote = configuration.voters.includes(incarnation.member);
  const isNeeded = hasVote && (member.isEphemeral() || isBeingReplaced(member, leaving, configuration));
  // Without a quorum, a change is not committed. Only a voter can contribute to a new one.
  const isSettled = isCommitted || (!hasVote && peers.missingForQuorum(configuration.voters).length > 0);
  return isKnown && isSettled && !incarnation.isLeader && !isNeeded;
}

/** Whether no other member can take over from a leaving one. */
function isLast(member: MemberContext, incarnation: LogIncarnation, leaving: GracefulLeave): boolean {
  const { peers } = member;
  const { status: own } = (incarnation.works as Components).replica;
  const { configuration } = own.configuration;
  const others = configuration.voters.filter((id) => id !== incarnation.member);
  const losesVote = member.isEphemeral() && incarnation.preference !== 'observer';
  // The only voter does not hand a vote that is on disk to a member with a log in memory.
  const needsDisk = incarnation.isLeader && others.length === 0 && !losesVote;
  // Under load, some entries are always in transit. A log on disk keeps those that follow the beginning of the leave.
  const upTo = member.isEphemeral() ? own.lastIndex : leaving.lastIndex;
  const isBystander = (status: MemberStatus): boolean =>
    (status.preference === 'observer' || (needsDisk && status.isEphemeral)) &&
    isServed(status, incarnation, upTo);
  return (
    peers.all().every(({ status }) => status.isLeaving || isBystander(status)) &&
    (!losesVote || others.every((id) => peers.isLeaving(id)))
  );
}

/**
 * Whether the group is about to give the vote of a leaving member to a learner. The member waits for this even if all voters seem to run.
 * Otherwise a failure that it has not noticed yet would leave the group without a quorum.
 */
function isBeingReplaced(
  member: MemberContext,
  leaving: GracefulLeave,
  { voters, learners, seats = 0 }: Configuration,
): boolean {
  const { peers, settings, leader } = member;
  if (peers.missingForQuorum(voters).length > 0) return false;
  if (quorumNeedsLearners(member)) return true;
  // Members may have different limits, and only that of the leader has an effect.
  const maxVoters = (leader && peers.of(leader)?.status.maxVoters) || settings.maxVoters;
  // While one voter replaces another, the quorum is larger than usual.
  const hasSurplus = voters.length > Math.min(maxVoters, Math.max(2, seats));
  if (hasSurplus && voters.length % 2 === 0) return true;
  if (leaving.isPromotionOverdue) return false;
  return learners.some((id) => peers.isReachable(id) && mayTakeVote(peers.of(id)?.status));
}

/** Whether a member has received the entries up to an index from this member, if this member leads. */
function isServed({ member }: MemberStatus, { isLeader, works }: LogIncarnation, upTo: number): boolean {
  if (works === undefined) return false;
  if (!isLeader) return true;
  const { followers, commit } = works.replica.status;
  const follower = followers.find(({ id }) => id === member);
  return (
    follower !== undefined && follower.match >= upTo && follower.reportedCommit >= Math.min(commit, upTo)
  );
}
