import type { FunctionId } from '@mosaik/primitives';

/** Number of calls on a link above which a handler confirms each further one. A handler with default options accepts fewer. */
export const CONFIRMED_ABOVE = 2_048;
/** Limit for the calls of a function. The part above {@link CONFIRMED_ABOVE} is free again after a round trip. */
const UNCONFIRMED_MAX = 2 * CONFIRMED_ABOVE;

/**
 * Counts the calls on a link for which the handler has sent nothing yet. A handler that has failed refuses no call. Without a limit, it would
 * receive a whole backlog, and all of these calls would end with an unknown outcome.
 */
export class UnconfirmedCalls {
  readonly #counts = new Map<FunctionId, number>();

  hasRoom(id: FunctionId): boolean {
    return (this.#counts.get(id) ?? 0) < UNCONFIRMED_MAX;
  }

  count(id: FunctionId, change: 1 | -1): void {
    this.#counts.set(id, (this.#counts.get(id) ?? 0) + change);
  }
}
