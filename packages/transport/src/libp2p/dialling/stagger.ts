import { abortable, type PeerId, type Runtime, type Timer } from '@mosaik/primitives';
import { STAGGER_MS } from '../../adapter/staggered-race.ts';

/**
 * Begins simultaneous dials of one peer one after the other. A program often passes all addresses of a peer for bootstrapping, and would
 * otherwise make a connection to each of them.
 */
export class Stagger {
  readonly #runtime: Runtime;
  /** For each peer, resolves when its last dial has ended or had its head start. */
  readonly #turns = new Map<PeerId, Promise<void>>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  async run<T>(
    peer: PeerId | undefined,
    signal: AbortSignal | undefined,
    dial: () => Promise<T>,
  ): Promise<T> {
    if (peer === undefined) return await dial();
    const earlier = this.#turns.get(peer);
    const { promise: turn, resolve } = Promise.withResolvers<void>();
    this.#turns.set(peer, turn);
    void turn.then(() => this.#turns.get(peer) === turn && this.#turns.delete(peer));
    let timer: Timer | undefined;
    try {
      if (earlier !== undefined) await abortable(earlier, 'waiting for another dial', { signal });
      timer = this.#runtime.setTimer(STAGGER_MS, resolve);
      return await dial();
    } finally {
      timer?.cancel();
      resolve();
    }
  }
}
