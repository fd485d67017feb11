import type { Discovery, PeerInfo, TicketCheck, TicketRules } from '@mosaik/discovery';
import type { PeerId, Scope } from '@mosaik/primitives';
import { isSame } from '../../conditions/peer-condition.ts';
import { safeCall } from '../../safe-callback.ts';

interface AccessOptions<Consumer> {
  readonly scope: Scope;
  readonly discovery: Discovery;
  /** Catalog information about a peer, this node included. */
  readonly lookUp: (peer: PeerId) => PeerInfo | undefined;
  readonly ticketRules: readonly TicketRules[];
  readonly acceptIf: (peer: PeerInfo) => boolean;
  /** Returns the subscribed consumers, or none if the producer is closed. */
  readonly consumers: () => readonly Consumer[];
  readonly disconnect: (consumer: Consumer, reason: string) => void;
  /** Called when the catalog information of a consumer has changed. */
  readonly onChange: () => void;
}

/** Decides which peers may subscribe to a producer, and disconnects the consumers that lose their access. */
export class Access<Consumer extends { info: PeerInfo }> {
  readonly tickets: TicketCheck;
  readonly #options: AccessOptions<Consumer>;

  constructor(options: AccessOptions<Consumer>) {
    this.#options = options;
    this.tickets = options.discovery.checkTickets(options.ticketRules, () => this.#reviewTickets());
    options.scope.onClose(() => this.tickets[Symbol.dispose]());
  }

  /** Returns why a peer may not subscribe, or undefined if it may. */
  refusalOf(info: PeerInfo): string | undefined {
    const { scope, acceptIf } = this.#options;
    const isAccepted = (): boolean =>
      safeCall(scope, 'acceptIf', { call: () => acceptIf(info), otherwise: false });
    return this.tickets.refusalOf(info) ?? (isAccepted() ? undefined : 'not allowed by acceptIf');
  }

  /** Updates the catalog information of the consumers, and checks those whose information has changed. */
  readonly reviewChanged = (): void => {
    const { consumers, disconnect, onChange } = this.#options;
    let isChanged = false;
    for (const consumer of consumers()) {
      const before = consumer.info;
      consumer.info = this.#infoOf(consumer);
      if (isSame(before, consumer.info)) continue;
      isChanged = true;
      const reason = this.refusalOf(consumer.info);
      if (reason !== undefined) disconnect(consumer, reason);
    }
    if (isChanged) onChange();
  };

  #reviewTickets(): void {
    const { consumers, disconnect } = this.#options;
    void this.tickets.inSlices(consumers(), (consumer) => {
      const reason = this.tickets.refusalOf(this.#infoOf(consumer));
      if (reason !== undefined) disconnect(consumer, reason);
    });
  }

  /** A consumer may be missing from the catalog for a while. Its tickets expire nevertheless. */
  #infoOf({ info }: Consumer): PeerInfo {
    return this.#options.lookUp(info.peer) ?? info;
  }
}
