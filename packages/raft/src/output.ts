// Collects the output of the core.

import { replicate } from './leader.ts';
import { sizeOf } from './log.ts';
import type { ConfigurationInForce, Leadership, Output, OutputOptions } from './raft.ts';
import { acknowledgeable, isConfigurationCommitted, type State, send } from './state.ts';
import type { Entry, LogIndex } from './types.ts';

/** Maximum number of committed entries in one output. After a restart, `applyingBytesMax` alone admits 100,000 small ones. */
const COMMITTED_MAX = 4_096;

/** The last reported state, to report only changes. */
export interface Reported {
  leadership: Leadership | undefined;
}

export function takeOutput(s: State, reported: Reported, options: OutputOptions = {}): Output {
  if (s.lead) replicate(s, s.lead, options);
  acknowledgeToLeader(s);
  const { outbox } = s;
  const output: Output = {
    messages: outbox.messages,
    persist: s.writes.take(s.log, { term: s.term, vote: s.options.rules.storedVote(s.vote) }),
    restore: outbox.restore,
    committed: takeCommitted(s),
    reads: outbox.reads,
    refusedReads: outbox.refusedReads,
    leadership: changedLeadership(s, reported),
    configuration: outbox.hasConfigurationChanged ? configurationOf(s) : undefined,
    catchUp: outbox.catchUp,
    isCommitWithheld: options.withholdsCommit === true && isCommitUnreported(s),
  };
  clear(s);
  return output;
}

export function configurationOf(s: State): ConfigurationInForce {
  return { ...s.configurations.current, isCommitted: isConfigurationCommitted(s) };
}

/** Sends one cumulative acknowledgement for all appends. It covers durable entries only. */
function acknowledgeToLeader(s: State): void {
  const { leader: to, id: from, term } = s;
  if (s.role !== 'follower' || to === undefined || !s.writes.isHardStateDurable) return;
  const match = acknowledgeable(s);
  if (match <= s.acknowledged && !(s.isAckDue && match >= s.matched)) return;
  s.isAckDue = false;
  s.acknowledged = match;
  send(s, { type: 'appendResponse', from, to, term, match });
}

/**
 * Returns committed entries, up to `applyingBytesMax` and {@link COMMITTED_MAX}. Returns none while a snapshot is being installed.
 *
 * A quorum has stored them, so they need not be durable on this member as well. Otherwise each delay of its disk would delay its clients. If
 * the disk lags behind by more than `unwrittenBytesMax`, this member waits for it, which limits the memory for pending writes.
 */
function takeCommitted(s: State): Entry[] {
  const { durable, bytesUnderWay } = s.writes;
  const isBehind = bytesUnderWay > s.options.unwrittenBytesMax;
  const to = isBehind ? (Math.min(s.commit, durable) as LogIndex) : s.commit;
  const room = s.options.applyingBytesMax - s.applyingBytes;
  const isRestoring = s.delivered < s.log.base.index;
  if (to <= s.delivered || isRestoring || room <= 0) return [];
  const last = Math.min(to, s.delivered + COMMITTED_MAX) as LogIndex;
  const entries = s.log.slice((s.delivered + 1) as LogIndex, last, room);
  for (const entry of entries) s.applyingBytes += sizeOf(entry);
  s.delivered = (s.delivered + entries.length) as LogIndex;
  return entries;
}

function isCommitUnreported({ lead, commit }: State): boolean {
  return (
    lead?.followers.some(({ state, reportedCommit }) => state === 'replicate' && reportedCommit < commit) ??
    false
  );
}

function changedLeadership(s: State, reported: Reported): Leadership | undefined {
  const { term, role, leader } = s;
  const last = reported.leadership;
  if (last?.term === term && last.role === role && last.leader === leader) return undefined;
  reported.leadership = { term, role, leader };
  return reported.leadership;
}

function clear({ outbox }: State): void {
  outbox.messages = [];
  outbox.reads = [];
  outbox.refusedReads = [];
  outbox.restore = undefined;
  outbox.catchUp = undefined;
  outbox.hasConfigurationChanged = false;
}
