import type { Runtime } from '@mosaik/primitives';

/** Number of unconfirmed polls that are always allowed. */
const WINDOW_MIN = 4;
/** Pause after a refusal, if the handler refuses most polls. In ms. */
const PAUSE_MS = 50;

/**
 * Limits the polls of one function on a link. A poll is an attempt that a waiting call makes only because time has passed. Without a limit, thousands
 * of calls would keep a full handler busy with refusals. And if the handler failed, all of them would end with an unknown outcome.
 *
 * Like the congestion window of TCP, the limit doubles in each round trip while the handler accepts the polls.
 */
export class Polls {
  readonly #runtime: Pick<Runtime, 'now'>;
  #window = WINDOW_MIN;
  #unconfirmed = 0;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(runtime: Pick<Runtime, 'now'>) {
    this.#runtime = runtime;
  }

  get hasRoom(): boolean {
    return this.#unconfirmed < this.#window && this.#runtime.now() >= this.#pausedUntilMs;
  }

  begin(): void {
    this.#unconfirmed++;
  }

  /** Must be called once for each poll. */
  end(wasAccepted: boolean): void {
    this.#unconfirmed--;
    this.#window = Math.max(WINDOW_MIN, this.#window + (wasAccepted ? 1 : -1));
    this.#pausedUntilMs =
      this.#window === WINDOW_MIN ? this.#runtime.now() + PAUSE_MS : Number.NEGATIVE_INFINITY;
  }
}
