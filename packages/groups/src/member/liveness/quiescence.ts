import { invariant, jitter } from '@mosaik/primitives';
import type { LogIndex, MemberId, Message, Term } from '@mosaik/raft';
import type { Bond } from '../../bonds/bond.ts';
import { GroupCode } from '../../codes.ts';
import type { GroupMessage } from '../../wire/messages.ts';
import type { MemberContext } from '../context.ts';
import type { Components } from '../incarnation/log-incarnation.ts';
import type { LogReplacement } from '../integrity/log-replacement.ts';
import { DISK_STALL_MS } from '../integrity/stalled-disk.ts';
import { type QuiescenceRules, safeQuiescenceRules } from '../test-overrides.ts';

/** Number of consecutive checks without activity after which a leader lets its group rest: about one second. */
const QUIET_LOOKS = 10;
/** Number of such checks after a pause that only served to check the other members. Each member has answered a heartbeat by then. */
const LOOKS_AFTER_PAUSE = 3;
/** Minimum duration of a rest after which the next ones may begin early, in ms. A busy group would otherwise rest between its commands. */
const LONG_REST_MS = 1_000;
/** Number of early rests after a long one. One event often takes several commands, such as adding a job and completing it. */
const EARLY_RESTS = 3;
/** Number of rest periods without a message from the leader after which a follower checks for it. */
const RESTS_MISSED = 3;
/** Number of members that a leader checks in each `restMs`. Larger groups rest longer, so that the checks cost their leader no more. */
const MEMBERS_PER_REST = 5;
/** Number of groups that a node checks in each `restMs`. Further groups make all rest longer, and mostly share the same connections. */
const GROUPS_PER_REST = 100;
/** Maximum factor by which a group rests longer. Idle sessions are only closed while it is awake. */
const REST_FACTOR_MAX = 5;
/** Time without a leader after which a member pauses if too few voters are connected for an election, in ms. */
const LEADERLESS_MS = 10_000;
/** Duration of such a pause, in ms. A new bond ends it. */
const LEADERLESS_PAUSE_MS = 5_000;

interface QuiescenceParts {
  readonly replacement: LogReplacement;
  /** Whether commands, reads or the review of a change are pending, which need ticks. */
  readonly isBusy: () => boolean;
  /** Does the periodic work of a member, for which an early rest leaves no time. */
  readonly review: () => void;
  readonly onRest: () => void;
}

type QuiescenceState = 'awake' | 'leading' | 'following';

/** Returns the followers with which a leader rests. A missing member that returns creates a new bond, which wakes the group. */
function presentFollowers({ replica, manager }: Components) {
  return replica.status.followers.filter(({ id }) => !manager.isAway(id));
}

/**
 * Lets an idle group rest. While it rests and its bonds are alive, its cores get no ticks and send no messages.
 *
 * Safety does not depend on ticks. Liveness requires that ticks resume when they are needed, which follows from these rules:
 *
 * - A leader rests only while all members of its configuration are connected and up to date, except for members that have been away for a
 *   while. It notifies each of them. A member whose disk has stalled need not be up to date, because its next finished write wakes it.
 * - Any event wakes a resting member.
 * - A member that wakes notifies the members with which it rests.
 * - A member wakes when such a bond ends, or when discovery suspects the peer.
 * - A follower whose leader does not answer the notification wakes the voters.
 *
 * See docs/internals/raft.md, "Quiescence".
 */
export class Quiescence {
  readonly #member: MemberContext;
  readonly #parts: QuiescenceParts;
  readonly #rules: QuiescenceRules;
  #state: QuiescenceState = 'awake';
  /** The members with which this one rests: the notified followers, or the leader that sent the notification. */
  #others: readonly MemberId[] = [];
  #idleChecks = 0;
  /** Last index and term at the last check, to detect activity. */
  #seenIndex = 0;
  #seenTerm = 0;
  #restingSinceMs = 0;
  /** Last index during the last rest, if this member led and the next rest may begin early. Infinity otherwise. */
  #restedAtIndex = Number.POSITIVE_INFINITY;
  #earlyRestsLeft = 0;
  /** Monotonic time at which this follower woke, until its leader is known to be awake as well, in ms. */
  #unansweredSinceMs: number | undefined;

  constructor(member: MemberContext, parts: QuiescenceParts) {
    this.#member = member;
    this.#parts = parts;
    this.#rules = { ...safeQuiescenceRules, ...member.options.rules?.quiescence };
  }

  get isResting(): boolean {
    return this.#state !== 'awake';
  }

  /** Undefined unless this member is running and belongs to a log lineage. */
  get #works(): Components | undefined {
    const { state, works } = this.#member;
    return state === 'running' && !this.#parts.replacement.isRunning ? works : undefined;
  }

  #isBusy({ fetcher, upgrades }: Components): boolean {
    return fetcher.isActive || upgrades.isBusy || this.#parts.isBusy();
  }

  /** Checks whether the group can rest. Must be called regularly, while no output is pending. Returns true if its ticks have stopped. */
  check(): boolean {
    const works = this.#works;
    if (this.isResting || works === undefined) {
      this.#idleChecks = 0;
      return this.isResting;
    }
    if (this.#pausesWithoutQuorum(works)) return true;
    this.#wakeVotersIfDue(works);
    const isQuiet = this.#isUnchanged(works) && this.#isDone(works);
    this.#idleChecks = isQuiet ? this.#idleChecks + 1 : 0;
    // All followers have acknowledged an entry since the rest, which proves as much as answers to heartbeats. Another second of ticks would
    // cost more than a single command, such as the renewal of a lease.
    const isEarly =
      works.replica.status.lastIndex > this.#restedAtIndex &&
      this.#isDone(works) &&
      // A follower with a stalled disk may receive further entries only with the ticks.
      !presentFollowers(works).some(({ id }) => this.#hasStalledDisk(id));
    if (!isEarly && this.#idleChecks < QUIET_LOOKS) return false;
    this.#idleChecks = 0;
    this.#restedAtIndex = Number.POSITIVE_INFINITY;
    if (isEarly) this.#parts.review();
    return this.#isDone(works) && this.#areAllMembersIdle(works) && this.#begin(works);
  }

  /** Handles the leader's message to rest. Earlier messages in the same frame are processed first. */
  asked(from: MemberId, term: Term, index: LogIndex): void {
    queueMicrotask(() => {
      // A follower may have been awake for less than a tick each time, and would then never close its idle session.
      if (this.#mayFollow(from, term, index)) this.#parts.review();
      if (this.#mayFollow(from, term, index)) this.#rest('following', [from]);
      else this.#send(from, { kind: 'awake' });
    });
  }

  /**
   * Whether a message only answers a heartbeat from before the rest. If the round trip is longer than `heartbeatMs`, such an answer is always
   * on its way, and would end each rest.
   */
  ignores({ type, term }: Message): boolean {
    return this.#state === 'leading' && type === 'heartbeatResponse' && term === this.#seenTerm;
  }

  /** Handles the message that another member is awake. */
  woken(from: MemberId): void {
    const isLeader = from === this.#member.leader;
    if (isLeader && this.#state === 'following') this.#others = [];
    this.wake();
    if (isLeader) this.#unansweredSinceMs = undefined;
  }

  /** Resumes the ticks, because there is work or something has changed. */
  wake(): void {
    if (!this.isResting) return;
    const others = this.#others;
    if (this.#state === 'leading') {
      this.#member.works?.manager.resumed(others);
      const wasLong = this.#member.runtime.now() - this.#restingSinceMs >= LONG_REST_MS;
      this.#earlyRestsLeft = wasLong ? EARLY_RESTS : this.#earlyRestsLeft - 1;
      if (this.#earlyRestsLeft > 0) this.#restedAtIndex = this.#seenIndex;
    } else {
      this.#unansweredSinceMs = this.#member.runtime.now();
    }
    this.#state = 'awake';
    this.#others = [];
    this.#idleChecks = 0;
    this.#member.options.ticking()?.resume();
    if (!this.#rules.saysAwake) return;
    for (const other of others) this.#send(other, { kind: 'awake' });
  }

  /** Wakes the group for at least a second, because its members, their bonds or its leader have changed, or a follower reads. */
  changed(): void {
    this.wake();
    this.#idleChecks = 0;
    this.#restedAtIndex = Number.POSITIVE_INFINITY;
  }

  /** Handles the suspicion that a peer has failed. Raft's own timeouts then decide. */
  suspected({ peer }: Bond): void {
    const { peers } = this.#member;
    const isConcerned = this.#others.some((id) => peers.peerOf(id) === peer);
    if (isConcerned && this.#rules.wakesOnSuspicion) this.changed();
  }

  /** Handles the end of a long rest. A leader exchanges a heartbeat with all followers, and a follower checks for its leader. */
  pauseOver(): void {
    const wasLeading = this.#state === 'leading';
    this.wake();
    if (wasLeading) this.#idleChecks = QUIET_LOOKS - LOOKS_AFTER_PAUSE;
  }

  /** Stops the ticks while they could only repeat an election that must fail. Messages are still answered. */
  #pausesWithoutQuorum(works: Components): boolean {
    if (!this.#cannotElect(works)) return false;
    this.#parts.review();
    if (this.#works !== works || !this.#cannotElect(works)) return false;
    this.#member.options.ticking()?.pause(LEADERLESS_PAUSE_MS);
    return true;
  }

  #cannotElect({ replica, fetcher }: Components): boolean {
    const { runtime, settings, peers, leader, leading, incarnation } = this.#member;
    if (leader !== undefined || !settings.mayRest || runtime.now() - leading.sinceMs < LEADERLESS_MS)
      return false;
    if (fetcher.isActive || incarnation?.isEstablished !== true || incarnation.damaged !== undefined)
      return false;
    // A member that reaches a majority can repair a partial partition, for which this one has to report it.
    if (peers.all().some(({ status }) => !status.isCutOff && this.#member.isOurs(status.member)))
      return false;
    const { id: self, configuration } = replica.status;
    const { voters } = configuration.configuration;
    return 2 * voters.filter((id) => id === self || peers.of(id) !== undefined).length <= voters.length;
  }

  /** Starts the election timers of the voters if the leader has not answered. They would otherwise wait for discovery. */
  #wakeVotersIfDue({ replica }: Components): void {
    const { runtime, settings, peers, leader } = this.#member;
    const sinceMs = this.#unansweredSinceMs;
    if (sinceMs === undefined || runtime.now() - sinceMs < settings.heartbeatMs) return;
    this.#unansweredSinceMs = undefined;
    for (const id of replica.status.configuration.configuration.voters)
      if (id !== leader && peers.of(id) !== undefined) this.#send(id, { kind: 'awake' });
  }

  #begin(works: Components): boolean {
    const { term, lastIndex: index } = works.replica.status;
    this.#rest(
      'leading',
      presentFollowers(works).map(({ id }) => id),
    );
    for (const id of this.#others) {
      if (!this.isResting) return false;
      if (!this.#member.send(id, { kind: 'quiesce', term, index })) this.wake();
    }
    return this.isResting;
  }

  #rest(state: Exclude<QuiescenceState, 'awake'>, others: readonly MemberId[]): void {
    const { runtime, peers, options } = this.#member;
    invariant(
      !others.some((id) => peers.of(id) === undefined),
      'a group can only rest if all its members are connected',
    );
    this.#state = state;
    this.#parts.onRest();
    this.#others = others;
    this.#restingSinceMs = runtime.now();
    this.#unansweredSinceMs = undefined;
    // An observer has fewer bonds than its leader.
    const { voters = [], learners = [] } = this.#works?.replica.status.configuration.configuration ?? {};
    const members = state === 'leading' ? peers.size + 1 : voters.length + learners.length;
    const groups = options.ticking()?.groupCount() ?? 1;
    const factor = Math.min(
      Math.max(1, members / MEMBERS_PER_REST, groups / GROUPS_PER_REST),
      REST_FACTOR_MAX,
    );
    const restMs = jitter(runtime, factor * this.#rules.restMs, 1 / 3);
    const forgetsInMs = this.#works?.manager.forgetsInMs ?? restMs;
    options.ticking()?.pause(state === 'leading' ? Math.min(restMs, forgetsInMs) : restMs * RESTS_MISSED);
  }

  /** Whether the log and the term are the same as at the last call. */
  #isUnchanged({ replica }: Components): boolean {
    const { term, lastIndex } = replica.status;
    const isSame = this.#seenIndex === lastIndex && this.#seenTerm === term;
    this.#seenIndex = lastIndex;
    this.#seenTerm = term;
    return isSame;
  }

  /** Whether this member leads, and nothing is in progress. */
  #isDone(works: Components): boolean {
    const { replica, proposals } = works;
    const { role, lastIndex, commit, durable } = replica.status;
    if (!this.#member.settings.mayRest || role !== 'leader' || this.#isBusy(works)) return false;
    if (commit !== lastIndex || durable !== lastIndex || replica.applied !== lastIndex) return false;
    if (proposals.bytes > 0) return false;
    return presentFollowers(works).every(({ id, match }) => match === lastIndex || this.#hasStalledDisk(id));
  }

  #hasStalledDisk(id: MemberId): boolean {
    return this.#member.peers.of(id)?.status.isDiskStalled === true;
  }

  /**
   * Whether all members of the configuration are connected, responding and up to date, except for members that have been away for a while.
   * Also requires that no other member is connected and that no change of the configuration is due.
   */
  #areAllMembersIdle(works: Components): boolean {
    const { peers, settings } = this.#member;
    const { manager } = works;
    const followers = presentFollowers(works);
    if (peers.size !== followers.length) return false;
    const respondedWithinTicks = 1 + settings.heartbeatMs / settings.tickMs;
    const isThere = followers.every(
      ({ id, state, silentTicks }) =>
        ((state === 'replicate' && silentTicks <= respondedWithinTicks) || this.#hasStalledDisk(id)) &&
        this.#member.isOurs(id) &&
        this.#isResponding(id),
    );
    return isThere && manager.isSettled;
  }

  #mayFollow(from: MemberId, term: Term, index: LogIndex): boolean {
    const works = this.#works;
    if (
      !this.#member.settings.mayRest ||
      this.#state === 'leading' ||
      works === undefined ||
      this.#isBusy(works)
    )
      return false;
    const { status, applied, diskStalledForMs } = works.replica;
    if (status.role !== 'follower' || status.leader !== from || status.term !== term) return false;
    const { lastIndex, commit, durable } = status;
    const isUpToDate = [lastIndex, commit, durable, applied].every((own) => own === index);
    return (isUpToDate || diskStalledForMs >= DISK_STALL_MS) && this.#isResponding(from);
  }

  /** Whether the bond with a member is alive and not suspected yet, so that a suspicion would still be reported. */
  #isResponding(id: MemberId): boolean {
    const bond = this.#member.peers.of(id)?.bond;
    return bond?.isAlive === true && bond.suspectedAtMs === undefined;
  }

  /** Sends a message that the peer must receive. If its buffer is full, the bond is ended instead. */
  #send(to: MemberId, message: GroupMessage): void {
    const { peers } = this.#member;
    if (!this.#member.send(to, message)) peers.of(to)?.bond.end(GroupCode.TooMany, 'the peer does not read');
  }
}
