import type { TicketCheck } from '@mosaik/discovery';
import { abortable, type PeerId, type Scope, sample, waitFor } from '@mosaik/primitives';
import type { StreamDefinition } from '@mosaik/streams';
import type { StoreContext } from '../context.ts';
import { request, withLink } from '../fetch/requests.ts';
import { decodeLogs, encodeList, type LogOffer } from '../wire/messages.ts';
import { storeIdOf } from '../wire/protocol.ts';
import type { ViewSnapshot } from '../wire/snapshots.ts';
import { askHeads, type FetchViewOptions, type HeldViewSnapshot } from './fetch.ts';
import type { ViewPositions } from './positions.ts';
import { type RestoreOptions, restoreFromPeers } from './restore.ts';
import { hasShortLead } from './short-lead.ts';

/** Maximum number of nodes to ask for a snapshot when the view starts. `COMPARE_PEERS` applies to comparisons. */
const JOIN_PEERS = 16;
const COMPARE_PEERS = 4;

export interface ViewPeersOptions extends Pick<FetchViewOptions, 'view' | 'onRefused'> {
  readonly definition: Pick<StreamDefinition<never, unknown>, 'id' | 'producersNeed'>;
  readonly scope: Scope;
  readonly context: StoreContext;
  /** Whether this node retains the stream itself. */
  readonly isRetainedHere: () => boolean;
  /** See `CatalogWait.pending`. */
  readonly pendingCatalog: () => Promise<void> | undefined;
  /** Replaces the state of the view. */
  readonly restore: (snapshot: ViewSnapshot, from: PeerId, signal: AbortSignal) => Promise<void>;
}

/** The other nodes that have a view. */
export class ViewPeers {
  readonly #options: ViewPeersOptions;
  /** Checks the tickets of nodes that send snapshots. */
  readonly #tickets: TicketCheck;

  constructor(options: ViewPeersOptions) {
    this.#options = options;
    this.#tickets = options.context.discovery.checkTickets(options.definition.producersNeed, () => {});
    options.scope.onClose(() => this.#tickets[Symbol.dispose]());
  }

  /** Waits until a node that has the stream or a snapshot is known. A node that has just started knows no others. */
  async untilReplicaKnown(signal: AbortSignal): Promise<void> {
    const { context, definition, view, isRetainedHere } = this.#options;
    const pendingCatalog = this.#options.pendingCatalog();
    if (pendingCatalog !== undefined) await abortable(pendingCatalog, 'receiving the catalog', { signal });
    if (isRetainedHere()) return;
    const { discovery, retains } = context;
    const ids = [storeIdOf(definition.id), view];
    const isKnown = (): boolean =>
      isRetainedHere() || ids.some((id) => discovery.catalog.offering(id).length > 0);
    if (isKnown()) return;
    await waitFor<void>('waiting for a replica', signal, (resolve) => {
      const check = (): void => void (isKnown() && resolve());
      const stops = [retains.add(definition.id, check), ...ids.map((id) => discovery.watchPeers(id, check))];
      return () => {
        for (const stop of stops) stop();
      };
    });
  }

  /** Restores the best snapshot of another node for a view that starts, unless the logs have its further data at a lower cost. */
  restoreAtStart(positions: ViewPositions, signal: AbortSignal): Promise<void> {
    const prefersLog: RestoreOptions['prefersLog'] = (head) =>
      hasShortLead(head, positions.forSnapshot(), (producer) => this.#logsOf(producer, signal));
    return this.#restore({ positions, signal, prefersLog, wantsFresh: positions.offset === 0 });
  }

  /** Restores the best snapshot of another node for a view that has met a gap, if one is ahead of the positions. */
  restoreAtGap(positions: RestoreOptions['positions'], signal: AbortSignal): Promise<void> {
    return this.#restore({ positions, signal, prefersLog: async () => false, wantsFresh: true });
  }

  #restore(
    options: Pick<RestoreOptions, 'positions' | 'wantsFresh' | 'prefersLog' | 'signal'>,
  ): Promise<void> {
    const { signal } = options;
    return restoreFromPeers({
      ...this.#fetching(signal),
      ...options,
      restore: (snapshot, from) => this.#options.restore(snapshot, from, signal),
      peers: () => this.#checkedSample(signal),
      isListed: (peer) => this.#options.context.discovery.catalog.get(peer) !== undefined,
      untilReplicaKnown: () => this.untilReplicaKnown(signal),
    });
  }

  /** Returns no logs if the producer does not retain the stream, lacks a ticket, or does not answer. */
  async #logsOf(peer: PeerId, signal: AbortSignal): Promise<readonly LogOffer[]> {
    const { context, definition, isRetainedHere } = this.#options;
    const { reach, discovery } = context;
    const replica = discovery.catalog.offering(storeIdOf(definition.id)).find((info) => info.peer === peer);
    const isUsable = replica !== undefined && this.#tickets.refusalOf(replica) === undefined;
    if (!(peer === reach.self ? isRetainedHere() : isUsable)) return [];
    const encode = (entry: Uint8Array) => encodeList({ stream: definition.id, entry, sinceMs: undefined });
    return await withLink(reach, { peer, signal }, (link) => request(reach, { link, signal }, encode))
      .then(decodeLogs)
      .catch(() => []);
  }

  /** Returns the heads of the newest snapshots of a few nodes. */
  headsToCompare(signal: AbortSignal): Promise<HeldViewSnapshot[]> {
    return askHeads(this.#fetching(signal), this.#sample(COMPARE_PEERS));
  }

  /** Waits for pending checks of tickets, because the view would otherwise continue as if no snapshot existed. */
  async #checkedSample(signal: AbortSignal): Promise<PeerId[]> {
    const { context, view } = this.#options;
    if (this.#tickets.isNeeded) {
      const checks = context.discovery.catalog.offering(view).map(({ peer }) => this.#tickets.settled(peer));
      await abortable(Promise.all(checks), 'checking tickets', { signal });
    }
    return this.#sample(JOIN_PEERS);
  }

  #sample(count: number): PeerId[] {
    const { context, scope, view } = this.#options;
    const replicas = context.discovery.catalog
      .offering(view)
      .filter((peer) => this.#tickets.refusalOf(peer) === undefined);
    return sample(scope.runtime, replicas, count).map(({ peer }) => peer);
  }

  #fetching(signal: AbortSignal): FetchViewOptions {
    const { context, view, onRefused } = this.#options;
    return { reach: context.reach, view, signal, onRefused };
  }
}
