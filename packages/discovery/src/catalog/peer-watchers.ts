import {
  ITEMS_PER_TURN,
  type PeerId,
  type Scope,
  safeListener,
  TurnBudget,
  type UniqueId,
  type Watch,
} from '@mosaik/primitives';
import { differentPrefixes, hasPrefix } from '../entry/id-prefixes.ts';
import { differAtMostInOffers, type PeerEntry } from '../entry/peer-entry.ts';
import { type Catalog, differencesOf } from './catalog.ts';
import { listedOffersOf, type OfferId } from './offer-index.ts';
import { type PeerInfo, peerInfo } from './peer-info.ts';

/** Maximum number of changed entries that are searched for each watched id. With more, notifying all listeners is faster. */
const SEARCHED_MAX = 8;
/** Time after calling many listeners of a peer in which its minor changes are collected, in ms for each listener. A call takes about a twentieth of it. */
const REST_MS_PER_LISTENER = 0.25;

interface Watcher {
  readonly call: () => void;
  /** Number of times that the listener is registered for the id. */
  count: number;
  isDue: boolean;
}

/**
 * Notifies the listeners that a change of the catalog concerns. A node can have thousands, and most changes concern none of them.
 *
 * A peer that opens streams one after the other changes for each of them. Such a change is minor for the listeners of its other offers, so these
 * are called only after a rest. Otherwise the loop would take quadratic time.
 */
export class PeerWatchers {
  /** By id and listener. */
  readonly #byId = new Map<UniqueId, Map<() => void, Watcher>>();
  readonly #scope: Scope;
  readonly #budget: TurnBudget;
  /** Peers whose listeners rest, with their state after the last minor change since then. */
  readonly #resting = new Map<PeerId, PeerInfo | undefined>();

  constructor(scope: Scope, catalogs: Watch<Catalog>, ownEntries: Watch<PeerEntry>) {
    this.#scope = scope;
    this.#budget = new TurnBudget(scope.runtime);
    this.#follow(catalogs, differencesOf);
    this.#follow(ownEntries, (...entries) => entries.map((entry) => peerInfo(entry, undefined)));
  }

  /** See `Discovery.watchPeers`. */
  watch(id: UniqueId, listener: () => void): () => void {
    const watchers = this.#byId.get(id) ?? new Map<() => void, Watcher>();
    const watcher = watchers.get(listener) ?? { call: safeListener(listener), count: 0, isDue: false };
    this.#byId.set(id, watchers.set(listener, watcher));
    watcher.count++;
    let isActive = true;
    return () => {
      if (isActive && --watcher.count === 0) {
        watchers.delete(listener);
        if (watchers.size === 0) this.#byId.delete(id);
      }
      isActive = false;
    };
  }

  #follow<T>(watch: Watch<T>, changed: (before: T, after: T) => readonly PeerInfo[]): void {
    let last = watch.value;
    watch.subscribe((after) => {
      const before = last;
      last = after;
      if (this.#byId.size > 0) this.#onChange(changed(before, after));
    });
  }

  /** @param peers the changed peers, first as they were and then as they are. */
  #onChange(peers: readonly PeerInfo[]): void {
    if (isMinorChange(peers) && this.#resting.has(peers[1].peer)) {
      this.#resting.set(peers[1].peer, peers[1]);
      this.#notify(this.#changedOffers(...peers));
    } else this.#notifyAll(peers);
  }

  #notifyAll(peers: readonly PeerInfo[]): void {
    const count = this.#notify(this.#idsOf(peers));
    const peer = peers.at(-1)?.peer;
    if (count <= ITEMS_PER_TURN || peer === undefined || this.#resting.has(peer)) return;
    this.#resting.set(peer, undefined);
    this.#scope.after(count * REST_MS_PER_LISTENER, () => {
      const changed = this.#resting.get(peer);
      this.#resting.delete(peer);
      if (changed !== undefined) this.#notifyAll([changed]);
    });
  }

  /** Returns the offers that a peer has added or withdrawn, at least those that are watched. */
  #changedOffers(before: PeerInfo, after: PeerInfo): Iterable<UniqueId> {
    const listed = ({ streams, groups, stores, functions }: PeerInfo): Set<UniqueId> =>
      new Set([...streams, ...groups, ...stores, ...functions]);
    const ids = listed(before).symmetricDifference(listed(after));
    for (const field of ['others', 'heldInMemory', 'heldOnDisk'] as const) {
      const prefixes = differentPrefixes(before[field], after[field]);
      if (prefixes.length > 0) for (const id of this.#byId.keys()) if (hasPrefix(prefixes, id)) ids.add(id);
    }
    return ids;
  }

  /** Returns the ids of the peers and of their offers, at least those that are watched. */
  #idsOf(peers: readonly PeerInfo[]): Iterable<UniqueId> {
    const unlisted = peers.filter((peer) => listedOffersOf(peer) === undefined);
    if (unlisted.length > SEARCHED_MAX) return this.#byId.keys();
    const ids = peers.flatMap((peer) => [peer.peer, ...(listedOffersOf(peer) ?? [])]);
    const isOffered = (id: UniqueId): boolean => unlisted.some((peer) => peer.offers(id as OfferId));
    return new Set(unlisted.length === 0 ? ids : [...ids, ...this.#byId.keys().filter(isOffered)]);
  }

  /** Returns the number of listeners that were not due already. */
  #notify(ids: Iterable<UniqueId>): number {
    const watchers = [...ids]
      .flatMap((id) => [...(this.#byId.get(id)?.values() ?? [])])
      .filter(({ isDue }) => !isDue);
    for (const watcher of watchers) watcher.isDue = true;
    void this.#budget.forEach(watchers, (watcher) => {
      watcher.isDue = false;
      if (watcher.count > 0) watcher.call();
    });
    return watchers.length;
  }
}

/** Whether these are two states of one peer that differ at most in its offers and its round trip. */
function isMinorChange(peers: readonly PeerInfo[]): peers is readonly [PeerInfo, PeerInfo] {
  const [before, after] = peers;
  if (peers.length !== 2 || before === undefined || after === undefined) return false;
  return before.peer === after.peer && differAtMostInOffers(before, after);
}
