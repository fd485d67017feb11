/** A gap that the group has reported. */
interface Gap {
  /** Number of the command that the group lacks. */
  readonly expected: number;
  /** Number of the command or probe that has found the gap. */
  readonly sequence: number;
  /** Number of the last command that was sent. */
  readonly lastSent: number;
}

/**
 * Decides which gaps make a session send its commands again. Everything that follows a lost command reports the same gap, but the commands
 * must be sent again only once. A gap therefore counts again only if it is found by a higher number than all that were in flight (like
 * `recover` in TCP NewReno, RFC 6582).
 */
export class Resends {
  /** The missing command that was sent again. 0 if there is none. */
  #expected = 0;
  /** The highest number that was in flight at that time. */
  #staleUpTo = 0;

  /** Returns whether the commands must be sent again, and assumes that they are. */
  begin({ expected, sequence, lastSent }: Gap): boolean {
    if (expected === this.#expected && sequence <= this.#staleUpTo) return false;
    this.#expected = expected;
    this.#staleUpTo = this.probe(lastSent);
    return true;
  }

  /** Returns the number whose outcome a probe requests. It exceeds the stale ones, so that a second loss is noticed. */
  probe(lastSent: number): number {
    return Math.max(lastSent, this.#staleUpTo + 1);
  }

  settled(sequence: number): void {
    if (sequence === this.#expected) this.clear();
  }

  clear(): void {
    this.#expected = 0;
    this.#staleUpTo = 0;
  }
}
