// Elections (Raft §5.2 and §5.4.1), with pre-votes (dissertation §9.6) and protection of active leaders (§4.2.3).

import type { PreVoteRequest, PreVoteResponse, TimeoutNow, VoteRequest, VoteResponse } from './messages.ts';
import { tallyOf } from './quorum.ts';
import {
  awaitElection,
  becomeCandidate,
  becomeFollower,
  becomeLeader,
  becomePreCandidate,
  timeoutFactor,
} from './roles.ts';
import {
  electorate,
  isConfigurationCommitted,
  isDiskStalled,
  isVoter,
  type State,
  send,
  sendDurably,
} from './state.ts';
import type { LogPosition, MemberId, Term } from './types.ts';

/** Number of election timeouts up to which a slow disk extends a candidate's timer. A disk that was full for an hour is not slow afterwards. */
const SLOW_DISK_TIMEOUTS_MAX = 20;

/** Processes a tick on a member that does not lead. */
export function tickElection(s: State): void {
  // A candidate's requests leave only when its own vote is durable. The voters then need about as long for theirs, and may have to finish
  // another write first. So this tick does not count, and the candidate waits two more.
  if (s.role === 'candidate' && !s.writes.isHardStateDurable) {
    const most = SLOW_DISK_TIMEOUTS_MAX * s.silenceTicks;
    if (s.electionTimeout < most) s.electionTimeout += 2;
    return;
  }
  s.electionTicks++;
  // Long round trips raise only the fixed part of the timeout. Pre-candidates break ties, so they need not start further apart.
  const raisedBy = (s.silenceTicks - s.options.electionTicks) * timeoutFactor(s);
  if (s.electionTicks < s.electionTimeout + s.backoffTicks + raisedBy) return;
  if (mayCampaign(s)) preCampaign(s);
  else becomeFollower(s, s.term, undefined);
}

/** Processes a tick in which no time has passed. A candidate that waits for its disk has not asked the voters yet. */
export function hastenElection(s: State): void {
  if (s.role === 'candidate' ? s.writes.isHardStateDurable : s.role !== 'leader') tickElection(s);
}

/**
 * Whether a message from a leader arrived within the minimum election timeout. If so, requests for votes are ignored: their
 * sender has lost its connection to the leader, or was removed from the group (dissertation §4.2.3). A leader considers
 * itself alive until check-quorum makes it step down.
 */
export function isLeaderAlive(s: State): boolean {
  return s.role === 'leader' || (s.leader !== undefined && s.electionTicks < s.silenceTicks);
}

export function handlePreVoteRequest(s: State, { from: to, term: asked, last }: PreVoteRequest): void {
  // The leader has stepped down. A request from before its election would not ask for a later term.
  if (to === s.leader && asked > s.term) s.leader = undefined;
  if (isLeaderAlive(s)) return;
  const isFit = isUpToDate(s, last);
  const granted = asked > s.term && isFit;
  if (granted) send(s, { type: 'preVoteResponse', from: s.id, to, term: asked, granted });
  else sendDurably(s, { type: 'preVoteResponse', from: s.id, to, term: s.term, granted });
  // The requester has a shorter log, so it cannot win, and it no longer has a leader. It will now grant the pre-vote
  // that it did not answer before.
  if (!isFit && s.role === 'preCandidate' && mayCampaign(s)) preCampaign(s);
  // The requester cannot win, so the group would have no leader until the backoff of this member ends.
  if (!isFit) s.backoffTicks = 0;
  if (granted && s.role === 'preCandidate' && losesTie(s, to, last)) becomeFollower(s, s.term, undefined);
}

/**
 * Whether this pre-candidate withdraws in favour of another one with the same log and a smaller id. Otherwise each would grant the other's
 * request, and they would split the vote. It does not withdraw for a longer log: that member repeats its request for each one of this
 * member, and may be unable to win.
 */
function losesTie({ id, log, options }: State, other: MemberId, { index, term }: LogPosition): boolean {
  return options.rules.breaksTies && index === log.last.index && term === log.last.term && other < id;
}

export function handlePreVoteResponse(s: State, { from, term, granted }: PreVoteResponse): void {
  if (s.role !== 'preCandidate') return;
  if (granted && term !== s.term + 1) return;
  if (count(s, from, granted) === 'won') campaign(s, false);
}

/**
 * Voters answer every candidate, even one outside of their configuration, because its configuration may be newer
 * (dissertation §4.2.2).
 */
export function handleVoteRequest(s: State, { from: to, last }: VoteRequest): void {
  const granted = (s.vote === undefined || s.vote === to) && isUpToDate(s, last);
  if (granted) castVote(s, to);
  sendDurably(s, { type: 'voteResponse', from: s.id, to, term: s.term, granted });
}

export function handleVoteResponse(s: State, { from, granted }: VoteResponse): void {
  if (s.role !== 'candidate') return;
  if (count(s, from, granted) === 'won') becomeLeader(s);
}

/** The leader transfers leadership to this member: it starts an election at once, without pre-votes. */
export function handleTimeoutNow(s: State, _message: TimeoutNow): void {
  if (s.role !== 'leader' && mayCampaign(s) && isVoter(s)) campaign(s, true);
}

/**
 * Whether this member may start an election. Voters may. So may a member whose demotion from voter is in its log but
 * not known to be committed: it may be the only member with that entry, and then no other member could win
 * (dissertation §4.2.2).
 */
function mayCampaign(s: State): boolean {
  if (s.options.preference === 'observer' || isDiskStalled(s)) return false;
  if (isVoter(s)) return true;
  const { previous } = s.configurations;
  return !isConfigurationCommitted(s) && previous?.configuration.voters.includes(s.id) === true;
}

function preCampaign(s: State): void {
  becomePreCandidate(s);
  if (count(s, s.id, true) === 'won') {
    campaign(s, false);
    return;
  }
  const term = (s.term + 1) as Term;
  for (const to of otherVoters(s)) {
    send(s, { type: 'preVoteRequest', from: s.id, to, term, last: positionOf(s.log.last) });
  }
}

/** A candidate's vote for itself also counts only once it is durable. It is a message to itself, held back like all others. */
function campaign(s: State, isTransfer: boolean): void {
  becomeCandidate(s);
  const { id: from, term } = s;
  if (isVoter(s)) sendDurably(s, { type: 'voteResponse', from, to: from, term, granted: true });
  const last = positionOf(s.log.last);
  for (const to of otherVoters(s)) sendDurably(s, { type: 'voteRequest', from, to, term, last, isTransfer });
}

function castVote(s: State, candidate: MemberId): void {
  if (s.vote === undefined) {
    s.vote = candidate;
    s.openElections++;
    s.writes.hardStateChanged();
  }
  if (s.role === 'preCandidate') becomeFollower(s, s.term, undefined);
  awaitElection(s);
}

/** Counts the first vote of each voter. If the election is lost, this member becomes a follower. */
function count(s: State, from: MemberId, granted: boolean): 'won' | 'lost' | 'open' {
  if (!s.votes.has(from)) s.votes.set(from, granted);
  const tally = tallyOf(electorate(s), (member) => s.votes.get(member));
  if (tally === 'lost') becomeFollower(s, s.term, undefined);
  return tally;
}

/**
 * Whether a candidate's log contains every entry that may be committed: the later last term wins, then the longer log
 * (Raft §5.4.1).
 */
function isUpToDate({ log }: State, { index, term }: LogPosition): boolean {
  const { last } = log;
  return term > last.term || (term === last.term && index >= last.index);
}

function otherVoters(s: State): MemberId[] {
  return s.configurations.current.configuration.voters.filter((id) => id !== s.id);
}

function positionOf({ index, term }: LogPosition): LogPosition {
  return { index, term };
}
