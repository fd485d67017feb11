import {
  type FunctionId,
  type GroupId,
  type PeerId,
  type StoreId,
  type StreamId,
  type Tag,
  tag,
} from '@mosaik/primitives';
import { type OfferIndex, offerIndexOf } from './offer-index.ts';
import { type PeerInfo, peerInfo } from './peer-info.ts';
import type { SortedRecords } from './sorted-records.ts';

/** An immutable snapshot of the known peers in ascending order of their ids. It does not contain this node. */
export interface Catalog extends Iterable<PeerInfo> {
  /** Number of peers. */
  readonly size: number;
  /** Whether the catalog contains a peer. */
  has(peer: PeerId): boolean;
  /** Returns a peer, or undefined when it is not in the catalog. */
  get(peer: PeerId): PeerInfo | undefined;
  /** Returns the peers for which `predicate` returns true. */
  filter(predicate: (peer: PeerInfo) => boolean): PeerInfo[];
  /** Returns the peers that have a tag. */
  withTag(tag: Tag | string): PeerInfo[];
  /** Returns the peers that produce a stream. */
  producersOf(stream: StreamId): PeerInfo[];
  /** Returns the peers that handle a function. */
  handlersOf(id: FunctionId): PeerInfo[];
  /** Returns the peers that offer a stream, a group, a store or a function. Unlike `filter`, it does not examine each peer. */
  offering(id: StreamId | GroupId | StoreId | FunctionId): PeerInfo[];
}

/** Creates a catalog from records that do not change any more. */
export function catalogOf(records: SortedRecords): Catalog {
  return new RecordCatalog(records);
}

/** Returns the old and the new information about each peer that differs between two results of {@link catalogOf}. */
export function differencesOf(before: Catalog, after: Catalog): PeerInfo[] {
  return RecordCatalog.differencesOf(before as RecordCatalog, after as RecordCatalog);
}

class RecordCatalog implements Catalog {
  readonly #records: SortedRecords;
  #offers: readonly OfferIndex[] | undefined;

  constructor(records: SortedRecords) {
    this.#records = records;
  }

  /** Only examines the pages that the catalogs do not share. */
  static differencesOf(a: RecordCatalog, b: RecordCatalog): PeerInfo[] {
    const records = unshared([...a.#records.pages, ...b.#records.pages]).flat();
    return unshared(records).map(({ entry, rttMs }) => peerInfo(entry, rttMs));
  }

  get size(): number {
    return this.#records.size;
  }

  has(peer: PeerId): boolean {
    return this.#records.has(peer);
  }

  get(peer: PeerId): PeerInfo | undefined {
    const record = this.#records.get(peer);
    return record && peerInfo(record.entry, record.rttMs);
  }

  filter(predicate: (peer: PeerInfo) => boolean): PeerInfo[] {
    return [...this].filter(predicate);
  }

  withTag(wanted: Tag | string): PeerInfo[] {
    const id = tag(wanted);
    return this.filter((peer) => peer.tags.includes(id));
  }

  producersOf(stream: StreamId): PeerInfo[] {
    return this.offering(stream);
  }

  handlersOf(id: FunctionId): PeerInfo[] {
    return this.offering(id);
  }

  offering(id: StreamId | GroupId | StoreId | FunctionId): PeerInfo[] {
    this.#offers ??= this.#records.pages.map(offerIndexOf);
    const peers: PeerInfo[] = [];
    for (const index of this.#offers) index.collect(id, peers);
    return peers;
  }

  *[Symbol.iterator](): Iterator<PeerInfo> {
    for (const record of this.#records.values()) yield peerInfo(record.entry, record.rttMs);
  }
}

/** Returns the items that occur only once in a list, in which no item occurs more than twice. */
function unshared<T>(items: readonly T[]): T[] {
  const single = new Set<T>();
  for (const item of items) if (!single.delete(item)) single.add(item);
  return [...single];
}
