/** Size of the responses of a call that may be in transit or unread. A single response may exceed it. */
export const WINDOW_BYTES: number = 256 * 1024;

/** Smallest credit that a reader sends. Up to this much of the window stays unused in each round trip, which lowers the rate of a distant call. */
export const CREDIT_BYTES_MIN: number = WINDOW_BYTES / 8;

/** Interval at which a slow reader sends a smaller credit to a sender that waits, in ms. The source of the sender may otherwise take it for stalled. */
export const SLOW_CREDIT_MS = 1_000;

/** Counts for each response in addition to its length, because a waiting one takes about this much of the heap. */
export const MESSAGE_COST_BYTES = 128;

/** Maximum total size of the requests on one link whose calls have not ended. Further calls are refused. */
export const REQUEST_BYTES_MAX: number = 64 * 1024 * 1024;
