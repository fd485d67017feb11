/** Size above which a message waits for earlier large ones. */
export const LARGE_MESSAGE_BYTES: number = 256 * 1024;
/** Maximum number of large messages that are sent at once. More than one, so that a very large message does not delay all others. */
const SENDING_MAX = 4;

/**
 * Decides which calls on a link may send their large message, in the order of their attempts. If all took turns, all messages would be
 * complete at about the same time: on an overloaded link, after every call has timed out.
 */
export class LargeMessages<Call> {
  readonly #sending = new Set<Call>();
  readonly #waiting = new Set<Call>();

  /** Returns whether a call may send now. Otherwise {@link LargeMessages.end} returns it later. */
  begin(call: Call): boolean {
    (this.#sending.size < SENDING_MAX || this.#sending.has(call) ? this.#sending : this.#waiting).add(call);
    return this.#sending.has(call);
  }

  /** Removes a call. Returns the call that may send in its place, if there is one. */
  end(call: Call): Call | undefined {
    this.#waiting.delete(call);
    if (!this.#sending.delete(call)) return undefined;
    const [next] = this.#waiting;
    if (next === undefined) return undefined;
    this.#waiting.delete(next);
    this.#sending.add(next);
    return next;
  }
}
