import type { TicketCheck } from '@mosaik/discovery';
import { abortable, type PeerId, type Scope, sample, waitFor } from '@mosaik/primitives';
import type { StreamDefinition } from '@mosaik/streams';
import type { StoreContext } from '../context.ts';
import { storeIdOf } from '../wire/protocol.ts';
import type { ViewSnapshot } from '../wire/snapshots.ts';
import { askHeads, type FetchViewOptions, type HeldViewSnapshot } from './fetch.ts';
import { type RestoreOptions, type RestoreRequest, restoreFromPeers } from './restore.ts';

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

  /** Restores the best snapshot of another node, if one is ahead of the positions. */
  restore(options: RestoreRequest & Pick<RestoreOptions, 'wantsFresh'>): Promise<void> {
    return restoreFromPeers({
      ...this.#fetching(options.signal),
      ...options,
      restore: (snapshot, from) => this.#options.restore(snapshot, from, options.signal),
      peers: () => this.#checkedSample(options.signal),
      isListed: (peer) => this.#options.context.discovery.catalog.get(peer) !== undefined,
      untilReplicaKnown: () => this.untilReplicaKnown(options.signal),
    });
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
