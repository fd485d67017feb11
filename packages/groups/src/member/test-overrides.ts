/** Rules on which liveness depends. Tests replace them one by one to prove that they detect a missing rule. */
export interface QuiescenceRules {
  /**
   * Interval at which the resting leader of a small group checks the other members, in ms, jittered by a third. It is a fallback in case an
   * event was missed.
   */
  readonly restMs: number;
  /** Whether a member wakes when a peer with which it rests is suspected to have failed. */
  readonly wakesOnSuspicion: boolean;
  /** Whether a member that wakes notifies the members with which it rests. */
  readonly saysAwake: boolean;
}

export const safeQuiescenceRules: QuiescenceRules = {
  restMs: 60_000,
  wakesOnSuspicion: true,
  saysAwake: true,
};
