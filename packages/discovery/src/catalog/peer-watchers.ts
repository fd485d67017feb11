import { type Runtime, safeListener, TurnBudget, type UniqueId, type Watch } from '@mosaik/primitives';
import { differentPrefixes, hasPrefix } from '../entry/id-prefixes.ts';
import type { PeerEntry } from '../entry/peer-entry.ts';
import { type Catalog, differencesOf } from './catalog.ts';
import { listedOffersOf, type OfferId } from './offer-index.ts';
import { type PeerInfo, peerInfo } from './peer-info.ts';

/** Maximum number of changed entries that are searched for each watched id. With more, notifying all listeners is faster. */
const SEARCHED_MAX = 8;

interface Watcher {
  readonly call: () => void;
  /** Number of times that the listener is registered for the id. */
  count: number;
  isDue: boolean;
}

/** Notifies the listeners that a change of the catalog concerns. A node can have thousands, and most changes concern none of them. */
export class PeerWatchers {
  /** By id and listener. */
  readonly #byId = new Map<UniqueId, Map<() => void, Watcher>>();
  readonly #budget: TurnBudget;

  constructor(runtime: Runtime, catalogs: Watch<Catalog>, ownEntries: Watch<PeerEntry>) {
    this.#budget = new TurnBudget(runtime);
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
      if (this.#byId.size > 0) this.#notify(this.#idsOf(changed(before, after)));
    });
  }

  /** Returns the ids of the peers and of their offers, at least those that are watched. */
  #idsOf(peers: readonly PeerInfo[]): Iterable<UniqueId> {
    if (isHint(peers)) {
      // A program that opens streams one after the other sends a hint for each. The next entry notifies all other listeners.
      const hinted = differentPrefixes(peers[0].others, peers[1].others);
      return this.#byId.keys().filter((id) => hasPrefix(hinted, id));
    }
    const unlisted = peers.filter((peer) => listedOffersOf(peer) === undefined);
    if (unlisted.length > SEARCHED_MAX) return this.#byId.keys();
    const ids = peers.flatMap((peer) => [peer.peer, ...(listedOffersOf(peer) ?? [])]);
    const isOffered = (id: UniqueId): boolean => unlisted.some((peer) => peer.offers(id as OfferId));
    return new Set(unlisted.length === 0 ? ids : [...ids, ...this.#byId.keys().filter(isOffered)]);
  }

  #notify(ids: Iterable<UniqueId>): void {
    const watchers = [...ids]
      .flatMap((id) => [...(this.#byId.get(id)?.values() ?? [])])
      .filter(({ isDue }) => !isDue);
    for (const watcher of watchers) watcher.isDue = true;
    void this.#budget.forEach(watchers, (watcher) => {
      watcher.isDue = false;
      if (watcher.count > 0) watcher.call();
    });
  }
}

/** Whether these are the states of one peer before and after a hint, which only changes its offers. */
function isHint(peers: readonly PeerInfo[]): peers is readonly [PeerInfo, PeerInfo] {
  const [before, after] = peers;
  if (peers.length !== 2 || before === undefined || after === undefined) return false;
  return before.peer === after.peer && before.version === after.version && before.rttMs === after.rttMs;
}
