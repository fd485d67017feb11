/**
 * Interval between dials of a bootstrap address that does not answer. It must not grow in a network with groups: a restarted bootstrap node knows
 * nothing, and waits only `settleMs` for other nodes to contact it before it decides which node may found a group.
 */
export const RETRY_MS = 250;
/** Network size above which each node dials less often, because one node that reaches the address is enough. */
const PLAIN_RETRY_NODES = 100;
/** Longest interval after a long outage. Four failed dials a second take three times the CPU time of an idle node. */
const OUTAGE_RETRY_MS = 2_500;
/** Share of an outage by which the interval may extend it. */
const OUTAGE_SHARE = 1 / 20;

/** Returns the shortest interval between dials of an address for a node with this number of peers, in ms. */
export function retryMsAmong(peers: number): number {
  return RETRY_MS * Math.max(1, peers / PLAIN_RETRY_NODES);
}

/** Returns the interval between dials of an address that has not answered for `outageMs`, in ms. It applies only to networks without groups. */
export function backoffMsAfter(outageMs: number): number {
  const backoffMs = Math.min(OUTAGE_RETRY_MS, outageMs * OUTAGE_SHARE);
  return backoffMs > RETRY_MS ? backoffMs : 0;
}
