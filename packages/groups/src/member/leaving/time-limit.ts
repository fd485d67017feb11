import type { Runtime } from '@mosaik/primitives';

interface TimeLimit {
  readonly signal: AbortSignal;
  /** Fires the signal now. Must be called in any case, because a combined signal with a listener is never collected. */
  readonly end: () => void;
}

/** Starts a limit that ends after a time, or with `hurry`. Unlike `withTimeout`, it lets the caller wait for the work to finish. */
export function startTimeLimit(runtime: Runtime, limitMs: number, hurry: AbortSignal): TimeLimit {
  const limit = new AbortController();
  const end = (): void => {
    timer.cancel();
    limit.abort();
  };
  const timer = runtime.setTimer(limitMs, end);
  return { signal: AbortSignal.any([limit.signal, hurry]), end };
}
