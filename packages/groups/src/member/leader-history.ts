import type { MemberId, Term } from '@mosaik/raft';

/** Distinguishes a new leader from one that was only silent for a while, for example behind a large entry on a slow connection. */
export class LeaderHistory {
  /** Number of terms whose leader this member has known. */
  changes = 0;
  /** The current leader, or else the previous one. */
  last: MemberId | undefined;
  #term: Term | undefined;
  #hasCommands = false;

  /** Records the current leader. Returns whether it may lack commands that this member has sent, so that they must be sent again. */
  found(leader: MemberId, term: Term): boolean {
    const isNew = leader !== this.last || term !== this.#term;
    const mayLack = isNew || !this.#hasCommands;
    if (isNew) this.changes++;
    this.last = leader;
    this.#term = term;
    this.#hasCommands = true;
    return mayLack;
  }

  /** Call this when messages to the last leader may have been lost. */
  forgetCommands(): void {
    this.#hasCommands = false;
  }
}
