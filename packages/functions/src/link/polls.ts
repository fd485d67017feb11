import type { Runtime } from '@mosaik/primitives';

/** Smallest limit for the number of unconfirmed polls. */
const WINDOW_MIN = 4;
/** Factor by which the window may exceed the polls that use it. */
const UNUSED_FACTOR = 16;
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

  /** Whether no poll is unconfirmed and no pause is running. Only the size of the window is lost without this object. */
  get isIdle(): boolean {
    return this.#unconfirmed === 0 && this.hasRoom;
  }

  begin(): void {
    this.#unconfirmed++;
  }

  /** Must be called once for each poll. */
  end(wasAccepted: boolean): void {
    if (wasAccepted) this.widen();
    else if (this.#window > WINDOW_MIN) this.#window--;
    else this.#pausedUntilMs = this.#runtime.now() + PAUSE_MS;
    this.#unconfirmed--;
  }

  /** Allows a further poll, because the handler has room. A window that is hardly used does not grow. */
  widen(): void {
    if (this.#window < UNUSED_FACTOR * (this.#unconfirmed + 1)) this.#window++;
    this.#pausedUntilMs = Number.NEGATIVE_INFINITY;
  }
}
