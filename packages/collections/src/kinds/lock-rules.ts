/** Rules that tests replace to verify that they detect violations. */
export const lockRules = {
  /** Fraction of a lease after which its holder treats it as lost. Below 1, because clocks run at slightly different rates. */
  safeShare: 0.9,
  /** Whether a process that has waited for long renews its lease before it uses the lock. */
  renewsAtTurn: true,
  /** Whether the result of a task counts although its leader has lost the leadership. */
  acceptsLateResults: false,
};
