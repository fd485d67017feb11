// How a member processes messages from a leader (Raft §5.3), and committed entries from other members.

import { commitUpTo } from './commit.ts';
import { invariant } from './invariant.ts';
import { sizeOf } from './log.ts';
import type { AppendRequest, CatchUpRequest, HeartbeatRequest } from './messages.ts';
import type { CommittedRange } from './raft.ts';
import { becomeFollower } from './roles.ts';
import { acknowledgeable, type State, sendDurably } from './state.ts';
import type { Entry, LogIndex, LogPosition, SnapshotMeta, Term } from './types.ts';

export function handleAppend(s: State, message: AppendRequest): void {
  // The leader also has all entries that are committed here, so the comparison starts after them.
  const known = Math.max(0, s.commit - message.previous.index);
  if (known > message.entries.length) {
    s.isAckDue = true;
    return;
  }
  const previous = known > 0 ? positionAt(s, s.commit) : message.previous;
  if (s.log.termAt(previous.index) !== previous.term) {
    reject(s, message);
    return;
  }
  const fresh = known > 0 ? message.entries.slice(known) : message.entries;
  const taken = take(s, fresh);
  s.matched = Math.max(s.matched, previous.index + taken) as LogIndex;
  // Without room for all entries, send no answer. Otherwise the leader would immediately send them again.
  if (taken === fresh.length && message.entries.length > 0) s.isAckDue = true;
  learnCommit(s, message.commit);
}

export function handleHeartbeat(s: State, { from: to, commit, round, ...heartbeat }: HeartbeatRequest): void {
  // The leader's log contains what this member acknowledged in this term, even if the member has restarted since.
  s.matched = Math.max(s.matched, heartbeat.match) as LogIndex;
  learnCommit(s, commit);
  const match = acknowledgeable(s);
  sendDurably(s, { type: 'heartbeatResponse', from: s.id, to, term: s.term, round, match });
}

/**
 * A fetch requests megabytes ahead, which a member without room would discard with each heartbeat, for example while it restores a snapshot.
 * It still requests one entry, because the other members only keep entries that were requested recently.
 */
export function handleCatchUp(s: State, { from: leader, commit }: CatchUpRequest): void {
  const from = (s.commit + 1) as LogIndex;
  if (commit < from) s.isAckDue = true;
  else if (hasRoom(s, s.options.unappliedBytesMax / 2)) s.outbox.catchUp = { from, to: commit, leader };
  else s.outbox.catchUp = { from, to: from, leader, lacksRoom: true };
}

/**
 * Accepts committed entries that other members served while in a term not above `term`. Every leader of `term` or later
 * has these entries. A leader of a lower term might not have them, so this member stops following it.
 */
export function takeCommitted(s: State, { entries, term }: CommittedRange): boolean {
  if (term > s.term) becomeFollower(s, term, undefined);
  if (s.lead) return false;
  const fresh = entries.filter((entry) => entry.index > s.commit);
  if (fresh.length === 0) return true;
  if (fresh[0]?.index !== s.commit + 1) return false;
  const taken = take(s, fresh);
  const last = (s.commit + taken) as LogIndex;
  s.matched = Math.max(s.matched, last) as LogIndex;
  commitUpTo(s, last);
  s.isAckDue = true;
  return true;
}

/** Replaces the log up to the position of a staged snapshot. Later entries stay if the log contains that position. */
export function takeSnapshot(s: State, meta: SnapshotMeta, term: Term): boolean {
  if (term > s.term) becomeFollower(s, term, undefined);
  if (s.lead || meta.index <= s.commit) return false;
  const keepsRest = s.log.termAt(meta.index) === meta.term;
  invariant(keepsRest || s.matched < meta.index, `what matches the leader's log contradicts a snapshot`);
  s.writes.snapshotInstalled(meta, keepsRest ? s.log.last.index : s.commit);
  s.log.restart(meta);
  s.configurations.restart(meta, keepsRest);
  s.applyingBytes = 0;
  s.matched = Math.max(s.matched, meta.index) as LogIndex;
  s.commit = meta.index;
  s.isAckDue = true;
  s.outbox.hasConfigurationChanged = true;
  return true;
}

/**
 * The leader's commit index applies only to the part of the log that is known to match the leader's (Raft figure 2,
 * step 5).
 */
function learnCommit(s: State, commit: LogIndex): void {
  commitUpTo(s, Math.min(commit, s.matched) as LogIndex);
}

/** Stores entries, of which the first must follow a matching one. Returns how many were stored or already present. */
function take(s: State, entries: readonly Entry[]): number {
  let taken = 0;
  for (const entry of entries) {
    const own = s.log.termAt(entry.index);
    const isNew = own === undefined || s.options.rules.isConflict(own, entry.term);
    if (isNew && !hasRoom(s, sizeOf(entry))) break;
    if (isNew && own !== undefined) truncateFrom(s, entry.index);
    if (isNew) {
      s.log.append(entry);
      if (s.configurations.appended(entry)) s.outbox.hasConfigurationChanged = true;
    }
    taken++;
  }
  return taken;
}

/**
 * A member whose state machine lags behind stops accepting entries at its limit, and the leader retries with its
 * heartbeats. If the state machine has applied everything that is committed, entries are always accepted: the stored
 * ones may need them to be committed, which is what frees memory.
 */
function hasRoom({ log, options, applied, commit }: State, bytes: number): boolean {
  return applied >= commit || log.unappliedBytes + bytes <= options.unappliedBytesMax;
}

function truncateFrom(s: State, index: LogIndex): void {
  const { rules } = s.options;
  invariant(rules.mayTruncate(index, s.commit), `entry ${index} is committed and cannot be removed`);
  invariant(
    rules.mayTruncate(index, s.matched),
    `entry ${index} comes from the leader and cannot be removed`,
  );
  s.log.truncateFrom(index);
  s.writes.truncatedFrom(index);
  if (s.configurations.truncatedFrom(index)) s.outbox.hasConfigurationChanged = true;
}

/**
 * Rejects an append and suggests where to try next: the last position, at or before the requested one, whose term is
 * not above the requested term. The leader cannot have the entries after it at the same index. This is the conflict
 * hint of §5.3, which needs one round trip per term.
 */
function reject(s: State, { from: to, previous }: AppendRequest): void {
  let index = Math.min(previous.index, s.log.last.index) as LogIndex;
  while (index > s.commit && (s.log.termAt(index) as Term) > previous.term) index--;
  const rejection = { index: previous.index, hint: positionAt(s, index) };
  const match = acknowledgeable(s);
  sendDurably(s, { type: 'appendResponse', from: s.id, to, term: s.term, match, rejection });
}

function positionAt(s: State, index: LogIndex): LogPosition {
  return { index, term: s.log.termAt(index) as Term };
}
