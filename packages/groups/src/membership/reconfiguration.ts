import type { Configuration, LogIndex, MemberId, Preference } from '@mosaik/raft';

/** The data on which a leader decides about a member, or about a peer that wants to be one. */
export interface MemberView {
  readonly id: MemberId;
  /** Whether there is a bond with this member in the same log lineage. True for the leader itself. */
  readonly isBonded: boolean;
  /** Whether its peer now runs another member. This one has lost its log and will not return. */
  readonly isReplaced: boolean;
  readonly isLeaving: boolean;
  /** Whether the member does not return once its process has ended, because its log is in memory or it leaves for good. */
  readonly isEphemeral: boolean;
  readonly preference: Preference;
  /** The failure domain that its node states. Undefined if it states none. */
  readonly region: string | undefined;
  /** Number of ticks without a bond. */
  readonly absentTicks: number;
  /** Number of ticks without a message. 0 for the leader itself. */
  readonly silentTicks: number;
  /** Whether it has not responded since the group last rested, or since the leader began to leave. It may have failed in the meantime. */
  readonly isUnconfirmed?: boolean;
  /** Whether it reports that its disk does not respond. */
  readonly isStalled?: boolean;
  /** Whether it reports that its state machine is far behind its log. */
  readonly hasBacklog?: boolean;
  /** Monotonic time at which its bond began, in ms. */
  readonly bondedAtMs?: number | undefined;
  readonly match: LogIndex;
  /** Whether it receives new entries as they are appended, not from a snapshot or from other members. */
  readonly isStreaming: boolean;
}

export interface MembershipView {
  readonly self: MemberId;
  readonly configuration: Configuration;
  /** All members of the configuration and all members with bonds, in any order. */
  readonly members: readonly MemberView[];
  readonly lastIndex: LogIndex;
}

export interface MembershipRules {
  readonly maxVoters: number;
  /** A member that was silent for at most this long counts as reachable. Slightly more than two heartbeats. */
  readonly respondedWithinTicks: number;
  /** A voter that was silent for longer counts as away. */
  readonly demoteAfterTicks: number;
  /** A learner that was absent for longer is removed. An ephemeral voter that was absent for longer counts as lost. */
  readonly forgetAfterTicks: number;
  /** A learner can be promoted if it lacks at most this many entries. */
  readonly promoteWithin: number;
  /** A voter that lacks more entries than this counts as away. */
  readonly demoteBeyond: number;
}

/** In a group with fewer voters, ephemeral members can vote as well. Otherwise the group could not survive any failure. */
const SMALLEST_GROUP = 3;

/**
 * Returns the next configuration, or undefined if the current one should stay. The next configuration differs by at most one voter, as the
 * core requires (dissertation §4.1).
 *
 * All members with bonds are at least learners. From three voters on, their number is odd. It is at most `maxVoters`.
 *
 * A voter that is only away keeps its vote until another member replaces it. Demoting it without a replacement would let the group survive
 * one more crash but fewer lost disks, and each acknowledged command would be on fewer disks. With this rule, a majority of the members
 * that still have their disks is always sufficient. The model check in `test/membership/model.ts` verifies this.
 */
export function planConfiguration(view: MembershipView, rules: MembershipRules): Configuration | undefined {
  return planLearners(view, rules) ?? planVoters(view, rules);
}

/** Returns the number of voters in a group of `members` members that all work. */
export function voterTarget(members: number, maxVoters: number): number {
  return largestOddUpTo(Math.min(members, maxVoters));
}

function planLearners(view: MembershipView, rules: MembershipRules): Configuration | undefined {
  const { configuration } = view;
  const { voters, learners } = configuration;
  const isKept = (id: MemberId): boolean => {
    const member = memberOf(view, id);
    return member !== undefined && !isGone(member) && member.absentTicks <= rules.forgetAfterTicks;
  };
  const kept = learners.filter(isKept);
  const fresh = view.members
    .filter(
      ({ id, isBonded, isLeaving }) => isBonded && !isLeaving && !voters.includes(id) && !kept.includes(id),
    )
    .map(({ id }) => id);
  if (kept.length === learners.length && fresh.length === 0) return undefined;
  return { ...configuration, learners: [...kept, ...fresh].sort() };
}

/** Returns the next change of the voters. A quorum of the current voters commits it, and a quorum of the next voters is reachable. */
function planVoters(view: MembershipView, rules: MembershipRules): Configuration | undefined {
  if (!hasQuorum(view, view.configuration.voters, rules)) return undefined;
  const changes = [
    ...planResignations(view, rules),
    ...planLosses(view, rules),
    ...planVacating(view, rules),
    ...planPromotion(view, rules),
    ...planDemotions(view, rules),
    ...planEphemeralVoters(view, rules),
  ];
  return changes.find((next) => hasQuorum(view, next.voters, rules) && !awaitsCatchUp(view, next, rules));
}

/** Whether commits would wait for a voter that catches up. False while a voter leaves, because its process ends anyway. */
function awaitsCatchUp(view: MembershipView, next: Configuration, rules: MembershipRules): boolean {
  const { voters } = view.configuration;
  if (voters.some((id) => memberOf(view, id)?.isLeaving)) return false;
  const storedByQuorum = (ids: readonly MemberId[]): number => {
    const matches = ids.map((id) => (isResponding(view, id, rules) ? (memberOf(view, id)?.match ?? 0) : 0));
    return matches.sort((a, b) => b - a)[Math.floor(ids.length / 2)] ?? 0;
  };
  return storedByQuorum(voters) - storedByQuorum(next.voters) > rules.promoteWithin;
}

/**
 * Observers and members that leave for good lose their votes. If the vote of a leaving member is still needed because other voters are
 * away, the ones with a log in memory are demoted first: they have probably crashed and will not return.
 */
function planResignations(view: MembershipView, rules: MembershipRules): Configuration[] {
  const { configuration } = view;
  const others = otherVoters(view).filter(({ isReplaced }) => !isReplaced);
  const observers = others.filter(({ preference, isLeaving }) => preference === 'observer' && !isLeaving);
  const leavers = others.filter(({ isLeaving, isEphemeral }) => isLeaving && isEphemeral);
  const away = others.filter((member) => member.isEphemeral && !isWell(view, member, rules));
  return [
    ...observers.map(({ id }) => demote(configuration, id)),
    ...leavers.map(({ id }) => remove(configuration, id)),
    ...(leavers.length === 0 ? [] : away.map(({ id }) => demote(configuration, id))),
  ];
}

/** Removes voters that will not return. The quorum did not depend on them. Their seats stay vacant until other members take them. */
function planLosses(view: MembershipView, rules: MembershipRules): Configuration[] {
  const { configuration } = view;
  const seats = seatsOf(configuration);
  return otherVoters(view)
    .filter((member) => isLost(member, rules))
    .map(({ id }) => withSeats(remove(configuration, id), seats));
}

/**
 * Demotes an ephemeral voter that is away, so that a learner can take its seat. If the learner were promoted first, the quorum could depend on
 * it, and a short-lived one would stop the group for good. Three voters keep the other order, because two would survive no failure.
 */
function planVacating(view: MembershipView, rules: MembershipRules): Configuration[] {
  const { configuration } = view;
  const { length } = configuration.voters;
  if (length <= SMALLEST_GROUP || length % 2 === 0 || hasVacancy(configuration, rules)) return [];
  const away = otherVoters(view).filter((member) => member.isEphemeral && !isWell(view, member, rules));
  if (away.length === 0 || promotableLearners(view, rules).length === 0) return [];
  return away.map(({ id }) => withSeats(demote(configuration, id), seatsOf(configuration)));
}

/**
 * Promotes a learner to a vacant seat, or to replace a voter that is away or whose region has more voters. {@link planDemotions} then demotes
 * the replaced voter.
 * This order ensures that the quorum never depends on fewer disks than before. Without a vacancy or replacement, the number of voters grows
 * by two.
 */
function planPromotion(view: MembershipView, rules: MembershipRules): Configuration[] {
  const { configuration } = view;
  const { voters } = configuration;
  const promotable = promotableLearners(view, rules);
  const [best] = promotable;
  if (best === undefined || voters.length > rules.maxVoters) return [];
  const isOdd = voters.length % 2 === 1;
  // A silent voter may have ended for good, and a larger group would depend on its return.
  const isGrowing =
    voters.length < rules.maxVoters &&
    voters.every((id) => isResponding(view, id, rules)) &&
    (voters.length === 1 ? takesSecondVoter(view, promotable) : !isOdd || promotable.length > 1);
  const isReplacing =
    (isOdd && otherVoters(view).some((member) => !isWell(view, member, rules))) ||
    succeedsOnlyVoter(view, best);
  const isSpreading = isOdd && spreadsVoters(view, best, rules);
  if (!isGrowing && !isReplacing && !isSpreading && !hasVacancy(configuration, rules)) return [];
  return [withSeats(promote(configuration, best.id), configuration.seats ?? 0)];
}

/**
 * Whether the only voter promotes a learner. A voter on disk promotes one in memory only on the way to three voters. Otherwise a crash of that
 * learner would stop the group for good, although the disk has everything. Each commit needs the second voter, so learners with a backlog wait.
 * They would acknowledge entries late, and none once their memory for entries is full.
 */
function takesSecondVoter(view: MembershipView, promotable: readonly MemberView[]): boolean {
  const self = memberOf(view, view.self);
  if (promotable[0]?.hasBacklog) return false;
  if (promotable[0]?.isEphemeral !== true || self?.isEphemeral === true) return true;
  return promotable.length > 1 && !willReturn(self);
}

/** Whether a learner can take over from a leaving leader that is the only voter. A log in memory does not replace one that returns. */
function succeedsOnlyVoter(view: MembershipView, learner: MemberView): boolean {
  const leader = memberOf(view, view.self);
  if (view.configuration.voters.length > 1 || leader?.isLeaving !== true) return false;
  return leader.isEphemeral || !learner.isEphemeral;
}

/**
 * Whether a learner can take the place of a voter whose region has more voters. Each such change makes the regions more equal, so the voters
 * cannot alternate.
 */
function spreadsVoters(view: MembershipView, learner: MemberView, rules: MembershipRules): boolean {
  const { voters } = view.configuration;
  if (learner.region === undefined || !voters.every((id) => isResponding(view, id, rules))) return false;
  const next = { ...view, configuration: promote(view.configuration, learner.id) };
  const replaced = otherVoters(next).sort(byRank(next)).at(-1);
  if (replaced === undefined || rankOf(replaced) < rankOf(learner)) return false;
  return neighboursOf(next, replaced) > neighboursOf(next, learner);
}

/**
 * Demotes a voter if their number is even. An even number needs a larger quorum than the odd number below it, but survives no more
 * failures.
 */
function planDemotions(view: MembershipView, rules: MembershipRules): Configuration[] {
  const { configuration } = view;
  const { length } = configuration.voters;
  const isSurplus = length > 2 && length % 2 === 0 && !hasVacancy(configuration, rules);
  if (!isSurplus && length <= rules.maxVoters) return [];
  const others = otherVoters(view);
  const isFine = (member: MemberView): boolean =>
    isWell(view, member, rules) && isResponding(view, member.id, rules);
  // Leaving voters come first, because they wait for their demotion.
  const away = others
    .filter((member) => !isFine(member))
    .sort((a, b) => Number(b.isLeaving) - Number(a.isLeaving));
  // A leaving leader is the surplus voter itself, and its successor demotes it.
  const well = memberOf(view, view.self)?.isLeaving ? [] : others.filter(isFine).sort(byRank(view));
  // If the group still needs the voter with the lowest rank, the demotion waits. A better voter would not get its vote back.
  return [...away, ...well.slice(-1)].map(({ id }) => demote(configuration, id));
}

/**
 * Demotes the ephemeral voters if {@link endangersRestart} holds, or if the only other voter is on disk, see {@link takesSecondVoter}. The leader
 * comes last, because its leadership ends with its vote.
 */
function planEphemeralVoters(view: MembershipView, rules: MembershipRules): Configuration[] {
  const voters = [...otherVoters(view), ...view.members.filter(({ id }) => id === view.self)];
  const isOnDisk = ({ isEphemeral, preference }: MemberView): boolean =>
    !isEphemeral && preference !== 'observer';
  // A learner that is about to become the third voter may lag for a moment.
  const keepsUp = (member: MemberView): boolean =>
    member.isStreaming && isResponding(view, member.id, rules) && isWell(view, member, rules);
  const expectsThirdVoter = (): boolean =>
    view.members.some((member) => !voters.includes(member) && keepsUp(member));
  const isPairWithDisk = voters.length === 2 && voters.some(isOnDisk) && !expectsThirdVoter();
  if (!isPairWithDisk && !endangersRestart(voters)) return [];
  return voters.filter(({ isEphemeral }) => isEphemeral).map(({ id }) => demote(view.configuration, id));
}

/** What a member's status says about its vote. */
export type VoterState = Pick<MemberView, 'isLeaving' | 'isEphemeral' | 'preference'>;

/**
 * Whether the group is about to stop because voters with logs on disk leave, and these could not restart it without the ephemeral voters. A
 * stopped group cannot remove an ephemeral voter that ends, so their votes have to go first. Learners are not considered, so the group may
 * wait for the restart although ephemeral learners could have continued it.
 */
export function endangersRestart(voters: readonly VoterState[]): boolean {
  const isMajority = (test: (voter: VoterState) => boolean): boolean =>
    2 * voters.filter(test).length > voters.length;
  return (
    voters.some(willReturn) &&
    !isMajority(({ isLeaving }) => !isLeaving) &&
    !isMajority(({ isEphemeral }) => !isEphemeral)
  );
}

/** Whether a member leaves, and can lead again with its log after a restart. */
function willReturn(member: VoterState | undefined): boolean {
  return member?.isLeaving === true && !member.isEphemeral && member.preference !== 'observer';
}

/** Returns the learners that can be promoted, the best one first. */
function promotableLearners(view: MembershipView, rules: MembershipRules): readonly MemberView[] {
  const { voters, learners } = view.configuration;
  const isEphemeral = (id: MemberId): boolean => memberOf(view, id)?.isEphemeral === true;
  // A majority on disk must remain, also while a voter in memory leads. It lets the group continue after a power failure.
  const isInMemory = isEphemeral(view.self) && 2 * voters.filter(isEphemeral).length >= voters.length;
  const takesAll = voters.length < SMALLEST_GROUP || isInMemory;
  return learners
    .map((id) => memberOf(view, id))
    .filter((member) => member !== undefined)
    .filter((member) => isPromotable(view, member, rules) && (takesAll || !member.isEphemeral))
    .sort(byRank(view));
}

function largestOddUpTo(count: number): number {
  return count > 2 && count % 2 === 0 ? count - 1 : count;
}

/** Returns the number of voters that a group has while no voter is being replaced. */
export function seatsOf({ voters, seats }: Configuration): number {
  return seats ?? largestOddUpTo(voters.length);
}

/** Whether lost voters have left seats that other members can take. */
function hasVacancy({ voters, seats = 0 }: Configuration, { maxVoters }: MembershipRules): boolean {
  return voters.length < Math.min(seats, maxVoters);
}

function withSeats({ voters, learners }: Configuration, seats: number): Configuration {
  return { voters, learners, ...(seats > voters.length ? { seats } : {}) };
}

function promote({ voters, learners }: Configuration, promoted: MemberId): Configuration {
  return { voters: [...voters, promoted].sort(), learners: learners.filter((id) => id !== promoted) };
}

function demote({ voters, learners }: Configuration, demoted: MemberId): Configuration {
  return { voters: voters.filter((id) => id !== demoted), learners: [...learners, demoted].sort() };
}

function remove({ voters, learners }: Configuration, removed: MemberId): Configuration {
  return { voters: voters.filter((id) => id !== removed), learners };
}

/** Sorts better voters first: of equally suitable ones, those whose regions have fewer voters, and then those that are likely to stay. */
function byRank(view: MembershipView): (a: MemberView, b: MemberView) => number {
  // A backlog ends soon, so it only decides about the second voter: see `takesSecondVoter`.
  const delayOf = ({ hasBacklog }: MemberView): number =>
    hasBacklog && view.configuration.voters.length === 1 ? 1 : 0;
  return (a, b) =>
    rankOf(a) - rankOf(b) ||
    delayOf(a) - delayOf(b) ||
    neighboursOf(view, a) - neighboursOf(view, b) ||
    joinedAtMs(a) - joinedAtMs(b) ||
    (a.id < b.id ? -1 : 1);
}

/** Returns the number of other voters in the region of a member. */
function neighboursOf(view: MembershipView, { id, region }: MemberView): number {
  if (region === undefined) return 0;
  const { voters } = view.configuration;
  return voters.filter((voter) => voter !== id && memberOf(view, voter)?.region === region).length;
}

/** An ephemeral member that has run for a long time is less likely to end soon. */
function joinedAtMs({ isEphemeral, bondedAtMs = 0 }: MemberView): number {
  return isEphemeral ? bondedAtMs : 0;
}

function rankOf({ preference, isEphemeral }: MemberView): number {
  return (preference === 'reluctant' ? 1 : 0) + (isEphemeral ? 2 : 0);
}

function isGone({ isReplaced, isLeaving }: MemberView): boolean {
  return isReplaced || isLeaving;
}

function isLost({ isReplaced, isEphemeral, absentTicks }: MemberView, rules: MembershipRules): boolean {
  return isReplaced || (isEphemeral && absentTicks > rules.forgetAfterTicks);
}

function isWell(view: MembershipView, member: MemberView, rules: MembershipRules): boolean {
  if (isGone(member) || member.preference === 'observer' || member.isStalled) return false;
  const isReachable = Math.max(member.silentTicks, member.absentTicks) <= rules.demoteAfterTicks;
  return isReachable && view.lastIndex - member.match <= rules.demoteBeyond;
}

function isPromotable(view: MembershipView, member: MemberView, rules: MembershipRules): boolean {
  if (!member.isBonded || isGone(member) || member.preference === 'observer') return false;
  if (!member.isStreaming || !isResponding(view, member.id, rules)) return false;
  return view.lastIndex - member.match <= rules.promoteWithin;
}

/** Whether the reachable members among these voters are a quorum. */
function hasQuorum(view: MembershipView, voters: readonly MemberId[], rules: MembershipRules): boolean {
  return voters.filter((id) => isResponding(view, id, rules)).length > Math.floor(voters.length / 2);
}

function isResponding(
  view: MembershipView,
  id: MemberId,
  { respondedWithinTicks }: MembershipRules,
): boolean {
  const member = memberOf(view, id);
  if (id === view.self) return true;
  if (member?.isBonded !== true || member.isUnconfirmed || member.isStalled) return false;
  return member.silentTicks <= respondedWithinTicks;
}

function otherVoters(view: MembershipView): MemberView[] {
  return view.configuration.voters
    .filter((id) => id !== view.self)
    .map((id) => memberOf(view, id))
    .filter((member) => member !== undefined);
}

function memberOf({ members }: MembershipView, id: MemberId): MemberView | undefined {
  return members.find((member) => member.id === id);
}
