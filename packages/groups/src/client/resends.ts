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
  /** By command that is not settled: the highest number whose report that the command is missing is stale. */
  readonly #staleUpTo = new Map<number, number>();

  /** Returns whether the commands must be sent again, and assumes that they are. */
  begin({ expected, sequence, lastSent }: Gap): boolean {
    if (sequence <= (this.#staleUpTo.get(expected) ?? 0)) return false;
    this.#staleUpTo.set(expected, this.#aboveStale(lastSent));
    return true;
  }

  /** Returns the number whose outcome a probe requests. It exceeds the stale ones, so that a second loss is noticed. */
  probe(lastSent: number): number {
    const sequence = this.#aboveStale(lastSent);
    // If nothing is lost, this probe reports the next command as missing, which may be on its way by then.
    if (sequence > lastSent)
      this.#staleUpTo.set(lastSent + 1, Math.max(sequence, this.#staleUpTo.get(lastSent + 1) ?? 0));
    return sequence;
  }

  settled(sequence: number): void {
    if (this.#staleUpTo.size > 0) this.#staleUpTo.delete(sequence);
  }

  clear(): void {
    this.#staleUpTo.clear();
  }

  /** Returns the lowest number from `lastSent` on that is stale for no command that was sent. */
  #aboveStale(lastSent: number): number {
    let sequence = lastSent;
    for (const [missing, upTo] of this.#staleUpTo)
      if (missing <= lastSent) sequence = Math.max(sequence, upTo + 1);
    return sequence;
  }
}
