import type { StreamId } from '@mosaik/primitives';

/** Reports that this node begins or ends to retain a stream. A node can have thousands of replays and views of other streams. */
export class RetainListeners {
  readonly #byStream = new Map<StreamId, Set<() => void>>();

  /** Returns a function that removes the listener. */
  add(id: StreamId, listener: () => void): () => void {
    const listeners = this.#byStream.get(id) ?? new Set();
    this.#byStream.set(id, listeners.add(listener));
    return () => {
      if (listeners.delete(listener) && listeners.size === 0) this.#byStream.delete(id);
    };
  }

  notify(id: StreamId): void {
    for (const listener of this.#byStream.get(id) ?? []) listener();
  }
}
