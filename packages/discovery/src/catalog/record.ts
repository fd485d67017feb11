import type { PeerId } from '@mosaik/primitives';
import type { IdPrefixes } from '../entry/id-prefixes.ts';
import type { PeerEntry } from '../entry/peer-entry.ts';
import type { SyncItem } from '../sync/source.ts';

/** The data that a node holds of one peer. Snapshots share records, so a record is replaced as a whole and never changed. */
export interface PeerRecord {
  readonly entry: PeerEntry;
  /** The signed entry, of which the byte fields of `entry` are views. A `Uint8Array` would take 104 bytes more for each peer. */
  readonly signed: ArrayBufferLike;
  /** `entry.others` as the peer has signed it, if a hint has added to it. */
  readonly signedOthers?: IdPrefixes;
  /** A separate object, because a slow sync would otherwise keep replaced entries in memory. */
  readonly item: SyncItem;
  /** The neighbour that sent the entry, or the peer itself, which is then known to have been connected. */
  readonly introducer: PeerId;
  readonly rttMs: number | undefined;
}

/** Returns the signed entry of a record, without copying it. */
export function signedBytesOf(record: PeerRecord): Uint8Array;
export function signedBytesOf(record: PeerRecord | undefined): Uint8Array | undefined;
export function signedBytesOf(record: PeerRecord | undefined): Uint8Array | undefined {
  return record && new Uint8Array(record.signed);
}
