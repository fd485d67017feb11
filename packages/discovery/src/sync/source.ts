import type { PeerId } from '@mosaik/primitives';
import type { EntryVersion } from '../entry/peer-entry.ts';

/** The part of a peer's record that reconciliation compares. */
export interface SyncItem {
  readonly peer: PeerId;
  readonly version: EntryVersion;
  /** The first 128 bits of BLAKE3 over peer and version, as four unsigned 32-bit words. Computed once per version. */
  readonly fingerprint: readonly [number, number, number, number];
}

/** Records that a peer had left or failed at a version. It replaces the peer's entry. */
export interface Tombstone {
  readonly peer: PeerId;
  readonly version: EntryVersion;
  /** The entry with which the peer left. Without it, the tombstone is the finding of one node, which other nodes take as a hint only. */
  readonly departure?: Uint8Array | undefined;
  /**
   * The last entry of a peer that did not answer. It is sent only to the peer itself, which has to raise its version above it after a
   * restart with a clock that is behind.
   */
  readonly last?: Uint8Array | undefined;
}

/** The interface through which reconciliation uses the catalog. */
export interface SyncSource {
  /** Returns an immutable snapshot of the held items, ascending by peer id. Tombstones are not part of it. */
  items(): readonly SyncItem[];
  /** Returns the signed entry of a peer. For a peer that has left, returns its last entry. */
  signed(peer: PeerId): Uint8Array | undefined;
  /** Returns the tombstone of a peer, if any. */
  tombstone(peer: PeerId): Tombstone | undefined;
  /**
   * Checks received signed entries and adds the valid ones to the catalog. Refused entries are counted by the catalog.
   *
   * @returns the entries that changed the catalog.
   */
  apply(entries: readonly Uint8Array[], from: PeerId): Promise<readonly Uint8Array[]>;
  /** Handles another node's claim that peers have left or failed, as a hint to probe them. */
  suspect(tombstones: readonly Tombstone[], from: PeerId): void;
}
