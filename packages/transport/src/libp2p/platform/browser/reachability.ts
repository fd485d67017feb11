import type { PeerId } from '@mosaik/primitives';
import { Reservations } from '../../../relay/reservations.ts';
import type { Address, Reachability } from '../../../transport.ts';
import { relayedAddress } from '../../relay/address.ts';
import type * as Node from '../node/reachability.ts';

/** A tab cannot listen, so it needs relays wherever it is, unless the program announces other addresses. */
export class OwnReachability implements Pick<Node.OwnReachability, keyof Node.OwnReachability> {
  readonly #options: Node.OwnReachabilityOptions;
  #relays: readonly PeerId[] | undefined;

  constructor(options: Node.OwnReachabilityOptions) {
    this.#options = options;
  }

  get current(): Reachability {
    return { relays: this.#relays, natAddress: undefined, isBlocked: false, forwarding: undefined };
  }

  get addresses(): readonly Address[] {
    const { node, transport } = this.#options;
    const atRelays = this.#relays?.map((relay) => relayedAddress(relay, transport.local.peerId));
    return atRelays ?? node.services.addresses.own();
  }

  start(): void {
    const { scope, transport, onChange } = this.#options;
    if (this.addresses.length > 0 || scope.isClosing) return;
    this.#relays = [];
    new Reservations({
      scope: scope.child('relays'),
      transport,
      onChange: (relays) => {
        this.#relays = relays;
        onChange();
      },
    });
  }

  onGreeting(): void {}

  onSeen(): void {}
}
