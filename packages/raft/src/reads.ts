// Strong reads that need no log entry: ReadIndex (dissertation §6.4).

import type { ReadRequest, ReadResponse } from './messages.ts';
import type { ReadResult } from './raft.ts';
import { isEstablished, type Lead, type State, send, type WaitingRead } from './state.ts';

export function requestRead(s: State, context: number): ReadResult {
  if (s.lead) {
    const isTaken = enqueue(s, s.lead, { context, requester: undefined });
    return isTaken ? { ok: true } : { ok: false, reason: 'tooMany', leader: s.leader };
  }
  if (s.leader === undefined) return { ok: false, reason: 'noLeader', leader: undefined };
  send(s, { type: 'readRequest', from: s.id, to: s.leader, term: s.term, context, epoch: s.epoch });
  return { ok: true };
}

export function handleReadRequest(s: State, { from, context, epoch }: ReadRequest): void {
  if (s.lead && enqueue(s, s.lead, { context, requester: { id: from, epoch } })) return;
  send(s, { type: 'readResponse', from: s.id, to: from, term: s.term, context, epoch });
}

export function handleReadResponse(s: State, { context, epoch, index }: ReadResponse): void {
  if (epoch !== s.epoch) return;
  if (index === undefined) s.outbox.refusedReads.push(context);
  else s.outbox.reads.push({ context, index });
}

/**
 * Called when an entry of the leader's own term is committed. From then on its commit index is up to date (dissertation
 * §6.4, step 1).
 */
export function admitPostponedReads(s: State, lead: Lead): void {
  for (const read of lead.postponed) lead.fresh.push({ ...read, index: s.commit });
  lead.postponed = [];
}

/**
 * Assigns new reads to the next heartbeat round, which is sent with this output and whose responses confirm them. It goes only to the voters,
 * and to the requesters, which need the commit index.
 */
export function assignRound(s: State, lead: Lead): void {
  if (lead.fresh.length === 0) return;
  lead.round++;
  const receivers = new Set(s.configurations.current.configuration.voters);
  for (const { requester } of lead.fresh) if (requester !== undefined) receivers.add(requester.id);
  for (const follower of lead.followers) follower.isHeartbeatDue ||= receivers.has(follower.id);
  for (const read of lead.fresh) lead.waiting.push({ ...read, round: lead.round });
  lead.fresh = [];
}

/** Answers the reads of a heartbeat round that a quorum has answered. No other leader existed when these reads arrived. */
export function confirmReads(s: State, lead: Lead, round: number): void {
  let count = 0;
  for (const read of lead.waiting) {
    if (read.round > round) break;
    answer(s, lead, read);
    count++;
  }
  if (count > 0) lead.waiting.splice(0, count);
}

function answer(s: State, lead: Lead, { context, requester, index }: WaitingRead): void {
  const id = requester?.id ?? s.id;
  lead.readsOf.set(id, (lead.readsOf.get(id) ?? 1) - 1);
  if (requester === undefined) {
    s.outbox.reads.push({ context, index });
    return;
  }
  const { epoch } = requester;
  send(s, { type: 'readResponse', from: s.id, to: id, term: s.term, context, epoch, index });
}

/** Each member has an equal share of `readsMax`, so that no member can keep the others from reading. */
function enqueue(s: State, lead: Lead, read: Omit<WaitingRead, 'index' | 'round'>): boolean {
  const id = read.requester?.id ?? s.id;
  // Removes the counts of former members. Deleting each count when it reaches zero would create garbage for each read.
  if (lead.readsOf.size > lead.followers.length + 1)
    for (const [other, pending] of lead.readsOf) if (pending === 0) lead.readsOf.delete(other);
  const count = lead.readsOf.get(id) ?? 0;
  if (count >= Math.max(1, Math.floor(s.options.readsMax / (lead.followers.length + 1)))) return false;
  lead.readsOf.set(id, count + 1);
  if (isEstablished(s)) lead.fresh.push({ ...read, index: s.commit });
  else lead.postponed.push(read);
  return true;
}
