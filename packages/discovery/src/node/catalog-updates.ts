import type { EventSource, PeerId, Runtime } from '@mosaik/primitives';
import type { Transport } from '@mosaik/transport';
import type { CatalogState } from '../catalog/catalog-state.ts';
import { peerInfo } from '../catalog/peer-info.ts';
import type { PeerRecord } from '../catalog/record.ts';
import type { IdPrefixes } from '../entry/id-prefixes.ts';
import {
  compareVersions,
  type EntryVersion,
  haveSameContent,
  type PeerEntry,
  type SignedEntry,
} from '../entry/peer-entry.ts';
import type { DepartureReason, DiscoveryEvent } from '../events.ts';

/** Relative change of a round trip above which it is published, provided that it changed by more than 1 ms. */
const RTT_STEP = 0.2;

/** Minimum interval for reading the round trips to connected peers, and for removing old tombstones. */
const TIDY_EVERY_MS = 1_500;

interface UpdatesOptions {
  readonly state: CatalogState;
  readonly events: EventSource<DiscoveryEvent>;
  readonly transport: Pick<Transport, 'connections' | 'rtt' | 'setAddresses'>;
  readonly runtime: Runtime;
  /** Called with each newer entry of a peer. `hasChanged` is false if only its version is new. */
  readonly onEntry: (entry: PeerEntry, hasChanged: boolean) => void;
  /** Called with the last entry of a peer that is no longer in the catalog. */
  readonly onGone: (last: PeerEntry, reason: DepartureReason) => void;
}

/** Applies changes to the catalog, and reports each of them once: as an event, to the transport, and to the other parts of discovery. */
export class CatalogUpdates {
  readonly #options: UpdatesOptions;
  #tidiedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: UpdatesOptions) {
    this.#options = options;
  }

  /** Publishes round trips, and removes tombstones that are older than `tombstoneMs`. Call it regularly: a timer would wake an idle node. */
  tidy(tombstoneMs: number): void {
    const nowMs = this.#options.runtime.now();
    if (nowMs - this.#tidiedAtMs < TIDY_EVERY_MS) return;
    this.#tidiedAtMs = nowMs;
    this.readRtts();
    this.#options.state.removeTombstones(nowMs - tombstoneMs);
  }

  /** Applies an entry that has passed all checks. */
  accept(signed: SignedEntry, result: 'insert' | 'update' | 'depart', introducer: PeerId): void {
    const { state, runtime, onEntry } = this.#options;
    const { peer } = signed.entry;
    if (result === 'depart') {
      this.#gone(peer, 'left', () => state.depart(signed, runtime.now()));
      return;
    }
    const hasChanged = this.#changed(peer, () => state.put(signed, introducer));
    onEntry(signed.entry, hasChanged);
  }

  /** Adds offers to the entry of a peer until its next hint or entry arrives. */
  setHint(peer: PeerId, offers: IdPrefixes): void {
    this.#changed(peer, () => this.#options.state.setHint(peer, offers));
  }

  /** Removes a peer that did not answer, unless the catalog has a newer entry of it. */
  addTombstone(peer: PeerId, version: EntryVersion): void {
    const { state, runtime } = this.#options;
    const record = state.get(peer);
    if (record === undefined || compareVersions(record.entry.version, version) > 0) return;
    this.#gone(peer, 'dead', () => state.addTombstone(peer, version, runtime.now()));
  }

  /** Removes a peer whose membership pass has ended. It gets no tombstone, so its next entry with a valid pass adds it again. */
  expel(peer: PeerId): void {
    this.#gone(peer, 'expelled', () => this.#options.state.remove(peer));
  }

  /** Publishes the round trips to connected peers that have changed much. */
  readRtts(): void {
    const { state, transport } = this.#options;
    for (const peer of transport.connections.value.keys()) {
      const rttMs = transport.rtt(peer);
      const record = state.get(peer);
      if (record !== undefined && rttMs !== undefined && hasMoved(record.rttMs, rttMs))
        state.setRtt(peer, rttMs);
    }
  }

  /** Applies a change. Returns whether the peer is new, or its entry differs in more than its version. */
  #changed(peer: PeerId, change: () => PeerRecord | undefined): boolean {
    const { state, events, transport } = this.#options;
    const previous = change();
    const record = state.get(peer);
    if (record === undefined || record === previous) return false;
    transport.setAddresses(peer, record.entry.addresses);
    const info = peerInfo(record.entry, record.rttMs);
    if (previous !== undefined) {
      if (haveSameContent(previous.entry, record.entry)) return false;
      events.emit({ type: 'updated', peer: info, previous: peerInfo(previous.entry, previous.rttMs) });
    } else {
      events.emit({ type: 'discovered', peer: info });
    }
    return true;
  }

  #gone(peer: PeerId, reason: DepartureReason, remove: () => PeerRecord | undefined): void {
    const { events, transport, onGone } = this.#options;
    const record = remove();
    if (record === undefined) return;
    transport.setAddresses(peer, []);
    onGone(record.entry, reason);
    events.emit({ type: 'departed', peer: peerInfo(record.entry, record.rttMs), reason });
  }
}

function hasMoved(knownMs: number | undefined, nowMs: number): boolean {
  if (knownMs === undefined) return true;
  return Math.abs(nowMs - knownMs) > Math.max(1, knownMs * RTT_STEP);
}
