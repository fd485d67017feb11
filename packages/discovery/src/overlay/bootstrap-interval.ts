import { NotAdmittedError, WrongPeerError } from '@mosaik/transport';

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
/** Maximum interval between dials that end in a handshake with the wrong node. Each costs both nodes several ms of CPU time. */
const REFUSED_RETRY_MS = 5_000;

/** Returns the shortest interval between dials of an address for a node with this number of peers, in ms. */
export function retryMsAmong(peers: number): number {
  return RETRY_MS * Math.max(1, peers / PLAIN_RETRY_NODES);
}

/** Returns the interval between dials of an address that has not answered for `outageMs`, in ms. It applies only to networks without groups. */
export function backoffMsAfter(outageMs: number): number {
  const backoffMs = Math.min(OUTAGE_RETRY_MS, outageMs * OUTAGE_SHARE);
  return backoffMs > RETRY_MS ? backoffMs : 0;
}

/** Returns the time to which the interval between dials grows while they fail with this error, in ms. 0 if it does not grow. */
export function maxDelayMsAfter(thrown: unknown): number {
  return thrown instanceof NotAdmittedError || thrown instanceof WrongPeerError ? REFUSED_RETRY_MS : 0;
}
