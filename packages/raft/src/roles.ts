// All changes of a member's role.

import { encodeConfiguration } from './configuration.ts';
import { invariant } from './invariant.ts';
import { Progress } from './progress.ts';
import { type Lead, othersInForce, type State, send } from './state.ts';
import type { Entry, EntryKind, LogIndex, MemberId, Term } from './types.ts';

/** Maximum factor by which elections without a result extend the next one. */
const ELECTION_BACKOFF_MAX = 16;

/** Becomes a follower in `term`, with or without a known leader. */
export function becomeFollower(s: State, term: Term, leader: MemberId | undefined): void {
  invariant(term >= s.term, `the term would fall from ${s.term} to ${term}`);
  invariant(leader !== s.id, 'a member cannot follow itself');
  if (s.lead) refuseReads(s, s.lead);
  if (term > s.term) enterTerm(s, term, undefined);
  else {
    invariant(
      leader === undefined || s.leader === undefined || s.leader === leader,
      `two leaders of term ${term}: ${s.leader} and ${leader}`,
    );
  }
  s.role = 'follower';
  s.lead = undefined;
  s.leader = leader;
  if (leader !== undefined) s.openElections = 0;
  s.votes.clear();
  restartElectionTimer(s);
}

/** Checks whether an election could be won, without disturbing the other members (dissertation §9.6). */
export function becomePreCandidate(s: State): void {
  invariant(s.role !== 'leader', 'a leader must not start an election');
  s.role = 'preCandidate';
  s.leader = undefined;
  s.votes.clear();
  restartElectionTimer(s);
}

export function becomeCandidate(s: State): void {
  invariant(s.role !== 'leader', 'a leader must not start an election');
  enterTerm(s, Math.max(s.term + 1, s.options.minTerm(s.term)) as Term, s.id);
  s.role = 'candidate';
  s.leader = undefined;
  s.votes.clear();
  s.openElections++;
  awaitElection(s);
}

/** Starts to lead, and appends an entry of the new term at once, so that earlier entries can be committed (Raft §8). */
export function becomeLeader(s: State): void {
  invariant(s.role === 'candidate', 'only a candidate can become leader');
  invariant(s.writes.isHardStateDurable, 'a member cannot lead before its term is durable');
  s.role = 'leader';
  s.leader = s.id;
  s.openElections = 0;
  s.votes.clear();
  const next = (s.log.last.index + 1) as LogIndex;
  s.lead = {
    followers: othersInForce(s).map((id) => newProgress(s, id, next)),
    firstOwn: next,
    heartbeatTicks: 0,
    isHeartbeatDue: false,
    round: 0,
    postponed: [],
    fresh: [],
    waiting: [],
    readsOf: new Map(),
    transfer: undefined,
    aheadTicks: 0,
  };
  appendFirst(s);
}

/** The first entry of a term: empty, or the initial configuration if the other members do not know it yet. */
function appendFirst(s: State): void {
  const { index, configuration } = s.configurations.current;
  if (s.options.recordsFirstVoters && index === 0)
    appendOwn(s, 'configuration', encodeConfiguration(configuration));
  else appendOwn(s, 'noop', new Uint8Array(0));
}

/** Appends an entry in the current term. */
export function appendOwn(s: State, kind: EntryKind, data: Uint8Array): void {
  const fields = { index: (s.log.last.index + 1) as LogIndex, term: s.term, kind, data };
  // After a burst, V8 would create all objects of this literal in the old generation, where they keep their data until a full collection.
  const entry: Entry = Object.assign({}, fields);
  s.log.append(entry);
  if (kind === 'configuration') s.outbox.hasConfigurationChanged = s.configurations.appended(entry);
}

export function newProgress(s: State, id: MemberId, next: LogIndex): Progress {
  const { inflightMessagesMax, inflightBytesMax } = s.options;
  return new Progress(id, next, { messagesMax: inflightMessagesMax, bytesMax: inflightBytesMax });
}

/** Draws a new random election timeout, so that members rarely start elections at the same time (Raft §5.2). */
export function restartElectionTimer(s: State): void {
  const { electionTicks, random } = s.options;
  s.electionTicks = 0;
  s.backoffTicks = 0;
  s.electionTimeout = Math.floor((electionTicks + Math.floor(random() * electionTicks)) * timeoutFactor(s));
}

/**
 * Restarts the election timer after a vote. From the third election without a leader on, each gets twice the time of the previous one.
 * Otherwise a voter with a slow disk would store each vote only after the next election has begun.
 */
export function awaitElection(s: State): void {
  restartElectionTimer(s);
  const factor = Math.min(ELECTION_BACKOFF_MAX, 2 ** Math.max(0, s.openElections - 2));
  s.backoffTicks = (factor - 1) * s.electionTimeout;
}

/** The factor by which this member waits longer than others before it starts an election. */
export function timeoutFactor({ options }: State): number {
  return options.preference === 'reluctant' ? options.reluctantFactor : 1;
}

/** The leader of the new term has all committed entries (leader completeness), so `matched` starts at the commit index. */
function enterTerm(s: State, term: Term, vote: MemberId | undefined): void {
  s.term = term;
  s.vote = vote;
  s.writes.hardStateChanged();
  s.matched = s.commit;
  s.acknowledged = s.commit;
  s.isAckDue = false;
}

function refuseReads(s: State, { postponed, fresh, waiting }: Lead): void {
  for (const { context, requester } of [...postponed, ...fresh, ...waiting]) {
    if (requester === undefined) s.outbox.refusedReads.push(context);
    else {
      const { id: to, epoch } = requester;
      send(s, { type: 'readResponse', from: s.id, to, term: s.term, context, epoch });
    }
  }
}
