import { type Runtime, type Timer, toError, waitFor } from '@mosaik/primitives';

/**
 * Delay between the starts of two attempts, in ms. RFC 8305 §5 recommends 250 and allows 100. With 150, a peer with ten unresponsive
 * addresses before the right one is still reached within the 3 s that discovery allows.
 */
export const STAGGER_MS = 150;

interface RaceOptions<Candidate, Result> {
  readonly runtime: Runtime;
  /** Candidates in the order in which they are tried. */
  readonly candidates: readonly Candidate[];
  readonly attempt: (candidate: Candidate, signal: AbortSignal) => Promise<Result>;
  /** Releases the result of an attempt that succeeded after the race was decided. */
  readonly discard: (late: Result) => void;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Tries candidates with staggered starts, as RFC 8305 does with addresses. The next attempt starts {@link STAGGER_MS} after the last
 * one, or at once when one fails. The first success aborts the other attempts.
 *
 * @throws {AggregateError} when all attempts have failed, with their errors in the order of the candidates.
 */
export async function staggeredRace<Candidate, Result>(
  options: RaceOptions<Candidate, Result>,
): Promise<Result> {
  const { runtime, candidates, attempt, discard, signal } = options;
  const attempts = candidates.map((candidate) => ({ candidate, ending: new AbortController() }));
  const errors: Error[] = [];
  let started = 0;
  let failed = 0;
  let isOver = false;
  let winner: { readonly index: number; readonly result: Result } | undefined;
  let timer: Timer | undefined;
  try {
    return await waitFor<Result>('connecting', signal, (resolve, reject) => {
      const startNext = (): void => {
        timer?.cancel();
        const index = started++;
        const next = attempts[index];
        if (next === undefined) return;
        if (started < attempts.length) timer = runtime.setTimer(STAGGER_MS, startNext);
        attempt(next.candidate, next.ending.signal).then(
          (result) => {
            // Attempts through several relays can end with the same direct connection.
            if (isOver) return result === winner?.result ? undefined : discard(result);
            isOver = true;
            winner = { index, result };
            resolve(result);
          },
          (thrown) => {
            if (isOver) return;
            errors[index] = toError(thrown);
            if (++failed === candidates.length) reject(new AggregateError(errors, messagesOf(errors)));
            else startNext();
          },
        );
      };
      if (candidates.length === 0) reject(new AggregateError([], 'there is nothing to try'));
      else startNext();
      return () => timer?.cancel();
    });
  } finally {
    isOver = true;
    for (const [index, { ending }] of attempts.entries()) if (index !== winner?.index) ending.abort();
  }
}

/** Joins the distinct messages: addresses of one machine usually fail for the same reason. */
function messagesOf(errors: readonly Error[]): string {
  return [...new Set(errors.map(({ message }) => message))].join('; ');
}
