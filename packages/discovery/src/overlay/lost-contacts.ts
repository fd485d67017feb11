import type { PeerId, Runtime } from '@mosaik/primitives';
import type { Address } from '@mosaik/transport';

/** Maximum number of remembered peers. The one that was lost first is removed first. */
const MAX_CONTACTS = 1_024;
const REMEMBERED_MS = 24 * 3_600_000;

interface Contact {
  readonly addresses: readonly Address[];
  readonly lostAtMs: number;
}

/** Stores the addresses of peers that disconnected without announcing it, so that the network can reunite after a partition. */
export class LostContacts {
  readonly #runtime: Runtime;
  readonly #isAlone: () => boolean;
  readonly #onForgotten: (peer: PeerId) => void;
  readonly #contacts = new Map<PeerId, Contact>();

  constructor(runtime: Runtime, isAlone: () => boolean, onForgotten: (peer: PeerId) => void) {
    this.#onForgotten = onForgotten;
    this.#runtime = runtime;
    this.#isAlone = isAlone;
  }

  add(peer: PeerId, addresses: readonly Address[]): void {
    if (addresses.length === 0) return;
    this.#contacts.delete(peer);
    this.#contacts.set(peer, { addresses, lostAtMs: this.#runtime.now() });
    if (this.#contacts.size > MAX_CONTACTS) this.#forget(this.#contacts.keys().next().value as PeerId);
  }

  delete(peer: PeerId): void {
    this.#contacts.delete(peer);
  }

  addressesOf(peer: PeerId): readonly Address[] {
    return this.#contacts.get(peer)?.addresses ?? [];
  }

  /** Returns the peers that may still come back, in the order in which they were lost. A node that is alone forgets none. */
  peers(): PeerId[] {
    const beforeMs = this.#runtime.now() - REMEMBERED_MS;
    for (const [peer, { lostAtMs }] of this.#contacts) {
      if (lostAtMs >= beforeMs || this.#isAlone()) break;
      this.#forget(peer);
    }
    return [...this.#contacts.keys()];
  }

  #forget(peer: PeerId): void {
    this.#contacts.delete(peer);
    this.#onForgotten(peer);
  }
}
