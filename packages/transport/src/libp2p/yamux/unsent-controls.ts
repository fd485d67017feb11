/** Maximum number of waiting frames without data. Windows and the limit of streams keep the number far lower, even if a peer has stopped reading. */
export const UNSENT_CONTROLS_MAX = 65_536;

/** Detects a peer that keeps requesting answers, such as those to pings, but does not read them. No window limits these frames. */
export class UnsentControls {
  #writtenBytes = 0;
  /** End of the first counted frame among the written bytes. */
  #firstEnd = 0;
  #count = 0;

  /** Counts a frame that was written to the connection, whose buffer now has `unsentBytes`. Returns whether too many frames without data wait. */
  add(bytes: number, hasData: boolean, unsentBytes: number): boolean {
    this.#writtenBytes += bytes;
    if (hasData) return false;
    if (this.#writtenBytes - unsentBytes >= this.#firstEnd) {
      this.#firstEnd = this.#writtenBytes;
      this.#count = 0;
    }
    return ++this.#count > UNSENT_CONTROLS_MAX;
  }
}
