import { type PeerId, Semaphore, type WaitOptions } from '@mosaik/primitives';

/** A quarter of the requests that a replica answers at once. Lists and reads need the others. */
const SLOTS = 128;

/** Limits the concurrent requests for snapshots to each peer. The peer would refuse further ones, and their views would stay incomplete. */
export class RequestSlots {
  readonly #peers = new Map<PeerId, { readonly slots: Semaphore; requests: number }>();
  readonly #isConnected: (peer: PeerId) => boolean;

  constructor(isConnected: (peer: PeerId) => boolean) {
    this.#isConnected = isConnected;
  }

  /**
   * Makes a request when it is its turn.
   *
   * @throws {AbortedError} when `signal` is aborted first.
   */
  async run<T>(peer: PeerId, request: () => Promise<T>, options: WaitOptions): Promise<T> {
    const known = this.#peers.get(peer) ?? { slots: new Semaphore(SLOTS), requests: 0 };
    this.#peers.set(peer, known);
    known.requests++;
    try {
      const hasToWait = known.slots.isFull;
      const release = await known.slots.acquire(1, options);
      if (!hasToWait || this.#isConnected(peer)) return await request().finally(release);
      // The peer seems to have failed, so the remaining requests wait for one dial together.
      release();
      return await request();
    } finally {
      if (--known.requests === 0) this.#peers.delete(peer);
    }
  }
}
