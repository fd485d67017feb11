// How a leader replicates its log, and processes the responses (Raft §5.3).

import { advanceCommit, reachedByQuorum } from './commit.ts';
import type { AppendRejection, AppendResponse, HeartbeatResponse } from './messages.ts';
import type { Progress } from './progress.ts';
import type { OutputOptions } from './raft.ts';
import { assignRound, confirmReads } from './reads.ts';
import { becomeFollower } from './roles.ts';
import { sendAppend } from './send-append.ts';
import { type Lead, progressOf, type State, send } from './state.ts';
import { continueTransfer, tickStall, tickTransfer } from './transfer.ts';
import type { LogIndex, Term } from './types.ts';

/**
 * Size of a probe for each heartbeat interval that it may take. Heartbeats overtake appends, so on a slow link each response would otherwise
 * add another copy of the probe.
 */
const PROBE_BYTES_PER_HEARTBEAT = 64 * 1024;
/** A probe up to this size is repeated without checking whether it was lost. */
const SMALL_PROBE_BYTES = 256;

/** Processes a tick on a leader. */
export function tickLead(s: State, lead: Lead): void {
  for (const follower of lead.followers) {
    // A follower that answers may only wait for its disk. Its clients still need the entries that the others commit.
    follower.mayExceedWindow = follower.silentTicks <= s.options.heartbeatTicks;
    follower.silentTicks++;
    if (follower.transitTicks > 0) follower.transitTicks--;
  }
  if (s.options.rules.checksQuorum && !hasRecentQuorum(s, lead)) {
    becomeFollower(s, s.term, undefined);
    return;
  }
  tickTransfer(s, lead);
  tickStall(s, lead);
  if (++lead.heartbeatTicks < s.options.heartbeatTicks) return;
  lead.heartbeatTicks = 0;
  lead.isHeartbeatDue = true;
}

export function handleAppendResponse(s: State, lead: Lead, message: AppendResponse): void {
  const follower = progressOf(lead, message.from);
  if (!follower) return;
  follower.silentTicks = 0;
  const { match } = follower;
  acknowledge(s, follower, message.match);
  // It may have finished a snapshot, and fetches the following entries only on request. A follower without room fetches a single entry for
  // each request, so an immediate one would form a busy loop.
  follower.isHeartbeatDue ||= follower.state === 'catchingUp' && follower.match > match + 1;
  if (message.rejection) rejected(s, follower, message.rejection);
  else if (follower.state === 'probe' && follower.match + 1 >= follower.next) follower.becomeReplicate();
  advanceCommit(s);
  if (s.lead === lead) continueTransfer(s, lead);
}

export function handleHeartbeatResponse(s: State, lead: Lead, message: HeartbeatResponse): void {
  const follower = progressOf(lead, message.from);
  if (!follower) return;
  follower.silentTicks = 0;
  follower.answeredRound = Math.max(follower.answeredRound, message.round);
  acknowledge(s, follower, message.match);
  if (follower.state === 'probe') {
    // An unanswered probe has taken longer than this heartbeat, or is lost. Allow the next one.
    if (follower.transitTicks === 0) follower.isPaused = false;
    if (follower.match >= s.log.last.index) follower.becomeReplicate();
  }
  advanceCommit(s);
  if (s.lead !== lead) return;
  settleReads(s, lead);
  continueTransfer(s, lead);
}

/** Adds the messages for all followers to the next output, once for all inputs since the previous one. */
export function replicate(
  s: State,
  lead: Lead,
  { withholdsCommit = false, defersLearner }: OutputOptions,
): void {
  assignRound(s, lead);
  for (const follower of lead.followers) {
    const isHeartbeatDue = lead.isHeartbeatDue || follower.isHeartbeatDue;
    if (isHeartbeatDue) sendHeartbeat(s, lead, follower);
    follower.isHeartbeatDue = false;
    const isDeferred =
      defersLearner !== undefined &&
      !isHeartbeatDue &&
      isUpToDateLearner(s, follower) &&
      defersLearner(follower, follower.reportedCommit >= s.commit);
    if (!isDeferred) sendEntries(s, follower, withholdsCommit);
  }
  lead.isHeartbeatDue = false;
  settleReads(s, lead);
}

/** Sends learners the deferred entries up to an index, which are about to be removed. They would otherwise need the snapshot. */
export function sendDeferred(s: State, upTo: LogIndex): void {
  for (const follower of s.lead?.followers ?? [])
    if (follower.next <= upTo && isUpToDateLearner(s, follower)) sendEntries(s, follower, true);
}

/** Whether a follower has no vote, and was sent all entries that it knows to be committed. */
function isUpToDateLearner(s: State, { id, state, next, reportedCommit }: Progress): boolean {
  return (
    state === 'replicate' &&
    next > reportedCommit &&
    !s.configurations.current.configuration.voters.includes(id)
  );
}

function acknowledge(s: State, follower: Progress, match: LogIndex): void {
  // No correct follower has entries of this term that its leader does not have.
  if (match > s.log.last.index) return;
  follower.acknowledged(match);
  if (follower.state === 'catchingUp' && follower.match >= s.log.base.index) follower.becomeReplicate();
}

/** Processes a rejected append: moves back to a position where the logs may match. */
function rejected(s: State, follower: Progress, { index, hint }: AppendRejection): void {
  if (index === follower.probeEnd) follower.forgetProbe();
  const isStale =
    follower.state === 'catchingUp' ||
    index <= follower.match ||
    (follower.state === 'probe' && index !== follower.next - 1) ||
    (follower.state === 'replicate' && index >= follower.next);
  if (isStale) return;
  let match = Math.min(hint.index, index - 1) as LogIndex;
  while (match > s.log.base.index && (s.log.termAt(match) as Term) > hint.term) match--;
  follower.becomeProbe((Math.max(match, follower.match) + 1) as LogIndex);
}

function settleReads(s: State, lead: Lead): void {
  if (lead.waiting.length === 0) return;
  const answered = reachedByQuorum(s, lead, (member) =>
    member === s.id ? lead.round : (progressOf(lead, member)?.answeredRound ?? 0),
  );
  confirmReads(s, lead, s.options.rules.confirmedRound(answered, lead.round));
}

/** Whether messages from a quorum arrived within an election timeout (check-quorum, dissertation §6.2). */
function hasRecentQuorum(s: State, lead: Lead): boolean {
  const reached = reachedByQuorum(s, lead, (member) => {
    const silentTicks = member === s.id ? 0 : (progressOf(lead, member)?.silentTicks ?? 0);
    return silentTicks < s.silenceTicks ? 1 : 0;
  });
  return reached === 1;
}

/**
 * Sends a heartbeat, and repeats what a lost message may have contained: a check of the follower's position, or the
 * request to catch up.
 */
function sendHeartbeat(s: State, lead: Lead, follower: Progress): void {
  const { id: from, term, commit } = s;
  const { id: to } = follower;
  const match = s.options.rules.remindedOf(follower.match);
  send(s, { type: 'heartbeat', from, to, term, commit, match, round: lead.round });
  if (follower.state === 'replicate') {
    follower.reportedCommit = commit;
    // If the entry before `next` is no longer in memory, the follower starts to catch up right after this.
    if (follower.isWaiting && follower.next > s.log.base.index) sendAppend(s, follower, follower.next, 0);
  }
  if (follower.state === 'catchingUp') send(s, { type: 'catchUp', from, to, term, commit });
}

function sendEntries(s: State, follower: Progress, withholdsCommit: boolean): void {
  if (follower.state !== 'catchingUp' && follower.next <= s.log.base.index) {
    const { id: from, term, commit } = s;
    follower.becomeCatchingUp();
    send(s, { type: 'catchUp', from, to: follower.id, term, commit });
  }
  if (follower.state === 'probe') sendProbe(s, follower);
  else if (follower.state === 'replicate') sendWindow(s, follower, withholdsCommit);
}

function sendProbe(s: State, follower: Progress): void {
  if (follower.isPaused || follower.next > s.log.last.index) return;
  follower.isPaused = true;
  if (follower.probeEnd !== undefined) {
    // Appends keep their order, so the follower rejects this empty one only if it has not stored the probe.
    sendAppend(s, follower, (follower.probeEnd + 1) as LogIndex, 0);
    return;
  }
  const { last, bytes } = sendAppend(s, follower, follower.next, s.options.appendBytesMax);
  if (bytes > SMALL_PROBE_BYTES) follower.probeEnd = last;
  follower.transitTicks = Math.floor(bytes / PROBE_BYTES_PER_HEARTBEAT) * s.options.heartbeatTicks;
}

/**
 * Sends entries ahead of the acknowledgements, as far as the window allows. Without new entries, sends the new commit
 * index unless it is withheld.
 */
function sendWindow(s: State, follower: Progress, withholdsCommit: boolean): void {
  const isNew = follower.reportedCommit < s.commit && !withholdsCommit;
  const first = follower.next;
  while (follower.next <= s.log.last.index && follower.hasRoom) {
    const { last, bytes } = sendAppend(s, follower, follower.next, s.options.appendBytesMax);
    follower.sent(last, bytes);
  }
  if (isNew && follower.next === first) sendAppend(s, follower, follower.next, 0);
}
