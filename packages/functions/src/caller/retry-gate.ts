import type { Runtime } from '@mosaik/primitives';

/** Time for which a refusal is expected to repeat, in ms. */
const REFUSED_MS = 50;

/**
 * Skips the attempts of waiting calls that the handlers would refuse. Otherwise thousands of calls that wait for long-running ones would each
 * ask all handlers every second.
 */
export class RetryGate {
  readonly #runtime: Pick<Runtime, 'now'>;
  #refusedAtMs = Number.NEGATIVE_INFINITY;
  #refusedBytes = 0;

  constructor(runtime: Pick<Runtime, 'now'>) {
    this.#runtime = runtime;
  }

  /** Records that all handlers have refused a request of this size. */
  refused(bytes: number): void {
    this.#refusedAtMs = this.#runtime.now();
    this.#refusedBytes = bytes;
  }

  /** Records that a call has ended at a handler, which may have room again. */
  freed(): void {
    this.#refusedAtMs = Number.NEGATIVE_INFINITY;
  }

  /** Whether to try a request of this size now. Handlers may have room for a much smaller request than the refused one. */
  isOpen(bytes: number): boolean {
    return bytes < this.#refusedBytes / 2 || this.#runtime.now() - this.#refusedAtMs >= REFUSED_MS;
  }
}
