// Leadership transfer (dissertation §3.10).

import type { TransferResult } from './raft.ts';
import { isDiskStalled, type Lead, progressOf, type State, send } from './state.ts';
import type { MemberId } from './types.ts';

/** Maximum number of election timeouts for which a successor must be ahead. It matters if both disks have stalled for a long time. */
const AHEAD_TIMEOUTS_MAX = 8;

export function transferLeadership(s: State, to: MemberId): TransferResult {
  const { lead, leader } = s;
  if (!lead) return { ok: false, reason: 'notLeader', leader };
  const { voters } = s.configurations.current.configuration;
  if (to === s.id || !voters.includes(to)) return { ok: false, reason: 'notVoter', leader };
  if (lead.transfer) {
    return lead.transfer.to === to ? { ok: true } : { ok: false, reason: 'transferring', leader };
  }
  lead.transfer = { to, ticks: 0, isAsked: false };
  continueTransfer(s, lead);
  return { ok: true };
}

/** Once the target has the complete log, it is asked to start an election. With that log it can win every vote. */
export function continueTransfer(s: State, lead: Lead): void {
  const { transfer } = lead;
  if (!transfer || transfer.isAsked) return;
  if (progressOf(lead, transfer.to)?.match !== s.log.last.index) return;
  transfer.isAsked = true;
  send(s, { type: 'timeoutNow', from: s.id, to: transfer.to, term: s.term });
}

export function cancelTransfer({ lead }: State): void {
  if (lead) lead.transfer = undefined;
}

/** Cancels a transfer that did not complete within an election timeout. The leader continues to lead. */
export function tickTransfer(s: State, lead: Lead): void {
  if (lead.transfer && ++lead.transfer.ticks >= s.silenceTicks) lead.transfer = undefined;
}

/**
 * Transfers leadership when the leader's disk does not respond. The target is the reachable voter with the most durable entries. It must have
 * stored an entry that was appended during the stall, within the first half of it. Otherwise its disk is no faster, and an election would gain nothing.
 */
export function tickStall(s: State, lead: Lead): void {
  if (s.stalledTicks <= 1) lead.aheadTicks = 0;
  if (s.stalledTicks === 0) return;
  const { voters } = s.configurations.current.configuration;
  const isCandidate = (id: MemberId): boolean => id !== s.id && voters.includes(id);
  const successor = lead.followers
    .filter(({ id, silentTicks }) => isCandidate(id) && silentTicks < s.silenceTicks)
    .sort((a, b) => b.match - a.match)[0];
  if (successor === undefined || successor.match <= s.lastIndexAtSync) return;
  const neededTicks = Math.min(s.stalledTicks / 2, AHEAD_TIMEOUTS_MAX * s.options.electionTicks);
  const isFaster = ++lead.aheadTicks >= neededTicks;
  if (isFaster && isDiskStalled(s) && !lead.transfer) transferLeadership(s, successor.id);
}
