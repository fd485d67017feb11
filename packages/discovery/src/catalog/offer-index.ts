import { compareIds, type FunctionId, type GroupId, type StoreId, type StreamId } from '@mosaik/primitives';
import { type PeerInfo, peerInfo } from './peer-info.ts';
import type { RecordPage } from './sorted-records.ts';

/** The id of something that a peer can offer. */
export type OfferId = StreamId | GroupId | StoreId | FunctionId;

/** Snapshots share their pages, so a change of one peer only needs a new index of one page. */
const indexes = new WeakMap<RecordPage, OfferIndex>();

/** Returns the index of a page, and builds it at the first call. */
export function offerIndexOf(page: RecordPage): OfferIndex {
  const index = indexes.get(page) ?? new OfferIndex(page);
  indexes.set(page, index);
  return index;
}

/** Returns everything that a peer offers, or undefined if its entry has only prefixes of some ids. */
export function listedOffersOf(peer: PeerInfo): readonly OfferId[] | undefined {
  const { streams, groups, stores, functions, listsAllOffers } = peer;
  return listsAllOffers ? [...streams, ...groups, ...stores, ...functions] : undefined;
}

/** The peers of one page of the catalog, by what they offer. */
export class OfferIndex {
  /** Most offers have only one peer in a page, which then needs no array. */
  readonly #byId = new Map<OfferId, PeerInfo | PeerInfo[]>();
  /** Peers that may offer more than they list. They are asked for each id. */
  readonly #unlisted: PeerInfo[] = [];

  constructor(page: RecordPage) {
    for (const { entry, rttMs } of page) {
      const peer = peerInfo(entry, rttMs);
      const ids = listedOffersOf(peer);
      if (ids === undefined) this.#unlisted.push(peer);
      else for (const id of ids) this.#add(id, peer);
    }
  }

  /** Appends the peers that offer `id` to `peers`, in ascending order of their ids. */
  collect(id: OfferId, peers: PeerInfo[]): void {
    const listed = this.#byId.get(id);
    if (listed === undefined && this.#unlisted.length === 0) return;
    const found = this.#unlisted.filter((peer) => peer.offers(id)).concat(listed ?? []);
    peers.push(...(this.#unlisted.length === 0 ? found : found.sort((a, b) => compareIds(a.peer, b.peer))));
  }

  #add(id: OfferId, peer: PeerInfo): void {
    const known = this.#byId.get(id);
    if (known === undefined) this.#byId.set(id, peer);
    else if (!Array.isArray(known)) this.#byId.set(id, known === peer ? peer : [known, peer]);
    else if (known.at(-1) !== peer) known.push(peer);
  }
}
