import type { Host } from '@mosaik/testing';
import type { MulticastMessage } from '../../src/finders/multicast.ts';
import { type Finder, mdns } from '../../src/index.ts';

/** A simulated local network for multicast DNS. */
export class MulticastNetwork {
  readonly sent = { query: 0, answer: 0 };
  readonly #receivers = new Map<Host, (message: MulticastMessage) => void>();

  /** Returns a finder for a node on this host. */
  finderOn(host: Host): Finder {
    return mdns({
      open: async (onMessage) => {
        this.#receivers.set(host, onMessage);
        return {
          query: (service) => this.#send({ kind: 'query', service }),
          answer: (service, _, addresses) => this.#send({ kind: 'answer', service, addresses }),
          close: () => this.#receivers.delete(host),
        };
      },
    });
  }

  #send(message: MulticastMessage): void {
    this.sent[message.kind]++;
    for (const [{ runtime }, receive] of this.#receivers)
      runtime.setTimer(1 + 4 * runtime.random(), () => receive(message));
  }
}
