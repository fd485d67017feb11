/** Determines when a bootstrap address that does not answer is dialled again. */
export interface DialRetry {
  /** Maximum additional delay, in ms. The delay doubles with each failed dial. */
  readonly maxDelayMs: number;
  /** Calls a function whenever the delays should end at once. Returns a function that stops this. */
  watchReturn(onReturn: () => void): () => void;
}

/** Processes dial without an additional delay: a bootstrap node that has just been restarted depends on it, see `RETRY_MS`. */
export const dialRetry: DialRetry = { maxDelayMs: 0, watchReturn: () => () => {} };
