import {
  createWatch,
  equalBytes,
  invariant,
  type PeerId,
  type Watch,
  type WatchSource,
} from '@mosaik/primitives';
import { type IdPrefixes, withPrefixes } from '../entry/id-prefixes.ts';
import {
  compareVersions,
  type EntryVersion,
  haveSameContent,
  type SignedEntry,
} from '../entry/peer-entry.ts';
import { fingerprintOf } from '../sync/fingerprints.ts';
import type { SyncItem, Tombstone } from '../sync/source.ts';
import { type Catalog, catalogOf } from './catalog.ts';
import { type CatalogLimits, CatalogQuota, type Introduction } from './quota.ts';
import { type PeerRecord, signedBytesOf } from './record.ts';
import { SortedRecords } from './sorted-records.ts';

/** Maximum number of tombstones. The oldest one is removed first. */
const MAX_TOMBSTONES = 10_000;
/** Maximum size of a departure entry that is kept. A regular departure is much smaller, as it contains nothing else. */
const MAX_DEPARTURE_BYTES = 512;
/** Maximum total size of the last entries that are kept with tombstones of failed peers. Further tombstones are kept without an entry. */
const MAX_LAST_BYTES = 4 * 1024 * 1024;

const UNBOUNDED: CatalogLimits = {
  maxPeers: Number.POSITIVE_INFINITY,
  maxCatalogBytes: Number.POSITIVE_INFINITY,
};

interface StoredTombstone extends Tombstone {
  readonly addedAtMs: number;
}

/** The state of the catalog: a record for each peer, and tombstones of peers that have left or failed. Only discovery itself changes it. */
export class CatalogState {
  #records = new SortedRecords();
  readonly #tombstones = new Map<PeerId, StoredTombstone>();
  #lastBytes = 0;
  readonly #quota: CatalogQuota;
  readonly #watch: WatchSource<Catalog>;
  #own: PeerRecord | undefined;
  #snapshot: Catalog | undefined;
  #items: readonly SyncItem[] | undefined;
  #isEmitScheduled = false;
  #memberships = 0;

  constructor(limits: Partial<CatalogLimits> = {}) {
    this.#quota = new CatalogQuota({ ...UNBOUNDED, ...limits });
    this.#watch = createWatch(this.snapshot());
  }

  /** Increases whenever a peer is added or removed, but not when the entry of a peer changes. */
  get memberships(): number {
    return this.#memberships;
  }

  get size(): number {
    return this.#records.size;
  }

  /** Emits the newest snapshot after the content of entries has changed. Changes in one turn of the event loop are emitted together. */
  get watch(): Watch<Catalog> {
    return this.#watch;
  }

  /** The current catalog. Costs O(1), as the records are cloned by copy-on-write. */
  snapshot(): Catalog {
    this.#snapshot ??= catalogOf(this.#records.clone());
    return this.#snapshot;
  }

  get(peer: PeerId): PeerRecord | undefined {
    return this.#records.get(peer);
  }

  peers(): PeerId[] {
    return this.#records.values().map(({ entry }) => entry.peer);
  }

  /** The items that reconciliation compares, including this node's own. */
  items(): readonly SyncItem[] {
    this.#items ??= this.#makeItems();
    return this.#items;
  }

  #makeItems(): readonly SyncItem[] {
    const records = this.#records.clone();
    if (this.#own !== undefined) records.set(this.#own);
    return records.values().map(({ item }) => item);
  }

  /** Returns the signed entry of a peer or of this node. For a peer that has left, returns its last entry. */
  signed(peer: PeerId): Uint8Array | undefined {
    return signedBytesOf(this.recordOf(peer)) ?? this.#tombstones.get(peer)?.departure;
  }

  /** Returns the record of a peer or of this node. */
  recordOf(peer: PeerId): PeerRecord | undefined {
    return peer === this.#own?.entry.peer ? this.#own : this.#records.get(peer);
  }

  /** Sets this node's own entry. It is sent to other nodes, but the catalog does not show it. */
  setOwn(signed: SignedEntry): void {
    this.#own = createRecord(signed, signed.entry.peer);
    this.#items = undefined;
  }

  /**
   * Replaces the records by those of another catalog, except for this node's own. The two share memory until one of them changes. Only
   * simulations use this, because the catalogs of thousands of nodes do not fit into the memory of one process.
   */
  share(other: CatalogState): void {
    this.#records = other.#records.clone();
    this.#quota.copy(other.#quota);
    this.#memberships++;
    this.#changed();
    if (this.#own !== undefined) this.remove(this.#own.entry.peer);
  }

  /** Whether the catalog has room for an entry from `introducer`. */
  hasRoom({ entry: { peer }, bytes }: SignedEntry, introducer: PeerId): boolean {
    const held = this.#records.get(peer);
    const added = this.#charge({ peer, bytes: bytes.length, introducer }, held);
    return this.#quota.hasRoom(added, held && introductionOf(held));
  }

  /** Whether the catalog is too large for a further entry of this size, whichever neighbour sends it. */
  isFull(bytes: number): boolean {
    return this.#quota.isFull(bytes);
  }

  /**
   * Chooses the introducer to charge for an entry. A peer that has sent its own entry once stays its own introducer. Otherwise it is the node
   * that sent the first entry of the peer, unless its share is used up. The entries from a large first sync could otherwise never grow.
   */
  #charge(sent: Introduction, held: PeerRecord | undefined): Introduction {
    if (held === undefined || sent.introducer === sent.peer) return sent;
    const kept = { ...sent, introducer: held.introducer };
    return this.#quota.hasRoom(kept, introductionOf(held)) ? kept : sent;
  }

  /** Stores a newer entry, which `introducer` has sent. Its bytes must not change afterwards. Returns the replaced record. */
  put(signed: SignedEntry, introducer: PeerId = signed.entry.peer): PeerRecord | undefined {
    const { entry, bytes } = signed;
    const { peer, version } = entry;
    const held = this.#records.get(peer);
    invariant(
      held === undefined || compareVersions(version, held.entry.version) > 0,
      'an entry is only replaced by a newer one',
    );
    this.forgetTombstone(peer);
    if (held === undefined) this.#memberships++;
    const isUpdates = held === undefined || !haveSameContent(held.entry, entry);
    const charged = this.#charge({ peer, bytes: bytes.length, introducer }, held);
    const record = createRecord(signed, charged.introducer, held?.rttMs);
    if (held !== undefined) this.#quota.remove(introductionOf(held));
    this.#quota.add(introductionOf(record));
    this.#store(record, isUpdates);
    return held;
  }

  /** Adds offers to the entry of a peer instead of those of its last hint. Returns the former record. */
  setHint(peer: PeerId, offers: IdPrefixes): PeerRecord | undefined {
    const held = this.#records.get(peer);
    if (held === undefined) return undefined;
    const { entry, signedOthers = entry.others } = held;
    const others = withPrefixes(signedOthers, offers);
    if (!equalBytes(others, entry.others))
      this.#store({ ...held, signedOthers, entry: { ...entry, others } });
    return held;
  }

  setRtt(peer: PeerId, rttMs: number): void {
    const record = this.#records.get(peer);
    if (record !== undefined) this.#store({ ...record, rttMs });
  }

  /** Removes a peer that has announced its departure, and adds a tombstone with that announcement. */
  depart({ entry: { peer, version }, bytes }: SignedEntry, nowMs: number): PeerRecord | undefined {
    const isKept = bytes.length <= MAX_DEPARTURE_BYTES;
    return this.#addTombstone(
      { peer, version, departure: isKept ? new Uint8Array(bytes) : undefined },
      nowMs,
    );
  }

  /** Removes a peer that does not answer, and adds a tombstone for the given version. */
  addTombstone(peer: PeerId, version: EntryVersion, nowMs: number): PeerRecord | undefined {
    const last = signedBytesOf(this.#records.get(peer));
    const isKept = this.#lastBytes + (last?.length ?? 0) <= MAX_LAST_BYTES;
    return this.#addTombstone({ peer, version, last: isKept ? last : undefined }, nowMs);
  }

  #addTombstone(tombstone: Tombstone, nowMs: number): PeerRecord | undefined {
    const { peer, version } = tombstone;
    const known = this.#tombstones.get(peer);
    if (known === undefined || compareVersions(version, known.version) > 0) {
      this.forgetTombstone(peer);
      this.#tombstones.set(peer, { ...tombstone, addedAtMs: nowMs });
      this.#lastBytes += tombstone.last?.length ?? 0;
      this.#limitTombstones();
    }
    return this.remove(peer);
  }

  /** Removes a peer without adding a tombstone. */
  remove(peer: PeerId): PeerRecord | undefined {
    const record = this.#records.get(peer);
    if (record === undefined) return undefined;
    this.#quota.remove(introductionOf(record));
    this.#records.delete(peer);
    this.#memberships++;
    this.#changed();
    return record;
  }

  tombstone(peer: PeerId): Tombstone | undefined {
    return this.#tombstones.get(peer);
  }

  /** Removes the tombstones that were added before `addedBeforeMs`. */
  removeTombstones(addedBeforeMs: number): void {
    // The map is in the order in which the tombstones were added.
    for (const tombstone of this.#tombstones.values()) {
      if (tombstone.addedAtMs >= addedBeforeMs) break;
      this.forgetTombstone(tombstone.peer);
    }
  }

  /** The peers that have a tombstone because they did not answer. */
  failed(): PeerId[] {
    return [...this.#tombstones.values()].flatMap(({ peer, departure }) => (departure ? [] : peer));
  }

  close(): void {
    this.#watch.close();
  }

  #store(record: PeerRecord, isUpdates = true): void {
    this.#records.set(record);
    this.#changed(isUpdates);
  }

  #limitTombstones(): void {
    if (this.#tombstones.size <= MAX_TOMBSTONES) return;
    const [oldest] = this.#tombstones.keys();
    if (oldest !== undefined) this.forgetTombstone(oldest);
  }

  forgetTombstone(peer: PeerId): void {
    this.#lastBytes -= this.#tombstones.get(peer)?.last?.length ?? 0;
    this.#tombstones.delete(peer);
  }

  /** Schedules an update of the watch, except for an entry that only shows that its peer runs. The next snapshot includes that one too. */
  #changed(isUpdates = true): void {
    this.#snapshot = undefined;
    this.#items = undefined;
    if (this.#isEmitScheduled || !isUpdates) return;
    this.#isEmitScheduled = true;
    queueMicrotask(() => {
      this.#isEmitScheduled = false;
      if (!this.#watch.isClosed) this.#watch.set(this.snapshot());
    });
  }
}

function createRecord({ entry, bytes }: SignedEntry, introducer: PeerId, rttMs?: number): PeerRecord {
  const { peer, version } = entry;
  const { buffer } = bytes.length === bytes.buffer.byteLength ? bytes : new Uint8Array(bytes);
  const item = { peer, version, fingerprint: fingerprintOf(peer, version) };
  return { entry, signed: buffer, item, introducer, rttMs };
}

function introductionOf({ entry, signed, introducer }: PeerRecord): Introduction {
  return { peer: entry.peer, bytes: signed.byteLength, introducer };
}
