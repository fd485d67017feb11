/** `now` does not go back when the clock of a new leader is behind by up to this time, in ms. */
const CLOCK_SKEW_MS = 10_000;

/** The time that machines see, from the one before and the leader's clock. It goes back only after a clock that was wrong is right again. */
export function nextTime(beforeMs: number, leaderMs: number): number {
  return leaderMs < beforeMs - CLOCK_SKEW_MS ? leaderMs : Math.max(beforeMs, leaderMs);
}
