import type { PeerId } from '@mosaik/primitives';
import type { IdPrefixes } from '../entry/id-prefixes.ts';
import type { PeerEntry } from '../entry/peer-entry.ts';
import type { SyncItem } from '../sync/source.ts';

/** The data that a node holds of one peer. Snapshots share records, so a record is replaced as a whole and never changed. */
export interface PeerRecord {
  readonly entry: PeerEntry;
  readonly signed: Uint8Array;
  /** `entry.others` as the peer has signed it, if a hint has added to it. */
  readonly signedOthers?: IdPrefixes;
  readonly item: SyncItem;
  /** The neighbour that sent the entry, or the peer itself, which is then known to have been connected. */
  readonly introducer: PeerId;
  readonly rttMs: number | undefined;
}
