import type { Runtime } from '@mosaik/primitives';

/** Time after which a follower counts as behind if it has not applied a committed entry, in ms. */
const LAG_MS = 5_000;

/** Detects that a follower applies entries long after its leader has announced their commit, as with a slow connection. */
export class FollowerLag {
  readonly #runtime: Runtime;
  readonly #replica: { readonly applied: number };
  /** The highest commit index that a leader has announced. */
  #commit = 0;
  /** The commit index whose delay is being measured, and the monotonic time at which that began. */
  #timedIndex = 0;
  #timedSinceMs = 0;
  #behindSinceMs: number | undefined;

  constructor(runtime: Runtime, replica: { readonly applied: number }) {
    this.#runtime = runtime;
    this.#replica = replica;
  }

  get commit(): number {
    return this.#commit;
  }

  /** Monotonic time since which this member has been behind. Undefined if it is not. */
  get sinceMs(): number | undefined {
    return this.#replica.applied < this.#commit ? this.#behindSinceMs : undefined;
  }

  /** Records the commit index in a message of a leader. */
  announced(commit: number): void {
    const { applied } = this.#replica;
    const nowMs = this.#runtime.now();
    const isLate = nowMs - this.#timedSinceMs > LAG_MS;
    const isApplied = applied >= this.#timedIndex;
    if (applied >= this.#commit || (isApplied && !isLate)) this.#behindSinceMs = undefined;
    else if (isLate && !isApplied) this.#behindSinceMs ??= this.#timedSinceMs;
    this.#commit = Math.max(this.#commit, commit);
    if (!isApplied) return;
    this.#timedIndex = this.#commit;
    this.#timedSinceMs = nowMs;
  }
}
