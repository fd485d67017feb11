import { LEASES_AT_ONCE } from '../../state/lease.ts';

/** Number of leases that may end for each new one. With more than one, a backlog shrinks while the writes continue. */
const ENDINGS_PER_GRANT = 2;
const CREDIT_MAX = 16 * LEASES_AT_ONCE;

/**
 * Limits the pending commands that end leases. Usually there is one, because several would fill a slow connection and delay the renewals of
 * locks. Leases that are granted during a backlog allow further ones. The connections have just carried their keys, and the state would
 * otherwise grow without a limit.
 */
export class EndingWindow {
  #pending = 0;
  /** Number of leases that further commands may end. */
  #credit = 0;

  get hasRoom(): boolean {
    return this.#pending === 0 || this.#credit >= LEASES_AT_ONCE;
  }

  noteGranted(count: number, hasBacklog: boolean): void {
    this.#credit = hasBacklog ? Math.min(CREDIT_MAX, this.#credit + ENDINGS_PER_GRANT * count) : 0;
  }

  /** Counts a command until it has settled. */
  async during(command: Promise<unknown>): Promise<void> {
    if (this.#pending++ > 0) this.#credit -= LEASES_AT_ONCE;
    await command.finally(() => this.#pending--);
  }
}
