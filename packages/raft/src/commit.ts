// Commitment of entries, and its consequences.

import { membersOf } from './configuration.ts';
import { invariant } from './invariant.ts';
import { reachedBy } from './quorum.ts';
import { admitPostponedReads } from './reads.ts';
import { becomeFollower } from './roles.ts';
import { sendAppend } from './send-append.ts';
import {
  isConfigurationCommitted,
  isEstablished,
  isVoter,
  type Lead,
  progressOf,
  type State,
  send,
  storedIndex,
} from './state.ts';
import type { LogIndex, MemberId, Term } from './types.ts';

/** Raises the commit index. Used by leaders and followers. */
export function commitUpTo(s: State, index: LogIndex): void {
  if (index <= s.commit) return;
  invariant(index <= s.log.last.index, `index ${index} is committed, but not in the log`);
  const wasCommitted = isConfigurationCommitted(s);
  s.commit = index;
  if (!wasCommitted && isConfigurationCommitted(s)) s.outbox.hasConfigurationChanged = true;
}

/**
 * Commits the entries that a quorum has stored, if the last of them is of the leader's own term. Earlier entries are
 * committed with it (Raft §5.4.2, figure 8). The leader itself counts with its durable entries only.
 */
export function advanceCommit(s: State): void {
  const { lead } = s;
  if (!lead) return;
  const index = reachedByQuorum(s, lead, (member) =>
    member === s.id ? storedIndex(s) : (progressOf(lead, member)?.match ?? 0),
  ) as LogIndex;
  if (index <= s.commit) return;
  const term = s.log.termAt(index) as Term;
  if (!s.options.rules.isCommittedByCounting(term, s.term)) return;
  const wasEstablished = isEstablished(s);
  const wasConfigurationCommitted = isConfigurationCommitted(s);
  commitUpTo(s, index);
  if (!wasEstablished && isEstablished(s)) admitPostponedReads(s, lead);
  if (!wasConfigurationCommitted && isConfigurationCommitted(s)) configurationCommitted(s, lead);
}

/** The highest number that a quorum of the current configuration has reached. */
export function reachedByQuorum(s: State, lead: Lead, numberOf: (member: MemberId) => number): number {
  const isReachable = (member: MemberId): boolean =>
    member === s.id || (progressOf(lead, member)?.silentTicks ?? 0) < s.silenceTicks;
  return reachedBy(s.options.rules.quorum(s.configurations.current.configuration, isReachable), numberOf);
}

/**
 * Informs removed members that their removal is committed, as far as they are reachable. A removed leader steps down
 * (dissertation §4.2.2).
 */
function configurationCommitted(s: State, lead: Lead): void {
  const { configuration } = s.configurations.current;
  const members = membersOf(configuration);
  for (const follower of lead.followers) {
    const { id: to, match } = follower;
    if (isVoter(s) && members.includes(to)) continue;
    const { round } = lead;
    send(s, { type: 'heartbeat', from: s.id, to, term: s.term, commit: s.commit, match, round });
    // A heartbeat commits only what the member has acknowledged. If the leader is the only voter left, it commits the removal before that.
    const isInLog = follower.state === 'replicate' && follower.next > s.log.base.index;
    if (match < s.commit && isInLog && s.options.rules.sendsRemoval)
      sendAppend(s, follower, follower.next, s.options.appendBytesMax);
  }
  lead.followers = lead.followers.filter(({ id }) => members.includes(id));
  if (!isVoter(s)) stepDownRemoved(s, lead);
}

/** Asks the voter with the longest log to start an election, so that the group need not wait for an election timeout. */
function stepDownRemoved(s: State, lead: Lead): void {
  const { voters } = s.configurations.current.configuration;
  const successor = lead.followers
    .filter(({ id }) => voters.includes(id))
    .sort((a, b) => b.match - a.match)[0];
  if (successor) send(s, { type: 'timeoutNow', from: s.id, to: successor.id, term: s.term });
  becomeFollower(s, s.term, undefined);
}
