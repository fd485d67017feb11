import type { PeerId } from '@mosaik/primitives';
import { CHUNK_BYTES, CHUNK_BYTES_MAX, ITEMS_MAX } from './limits.ts';
import type { SentEntry } from './message.ts';
import type { EntryItem, SyncReply } from './reconcile.ts';
import type { SyncSource, Tombstone } from './source.ts';

/** Content of one turn: the result of reconciliation, and replies to what the other side requested or sent. */
export interface Turn extends SyncReply {
  /** Entries that the other side requested, and last entries of peers that have left but that the other side still holds. */
  readonly deliver: readonly EntryItem[];
}

const NOTHING = new Uint8Array(0);

/** Whether a turn is empty. */
export function isQuiet(turn: Turn): boolean {
  const { ranges, push, want, tombstones, deliver } = turn;
  return [ranges, push, want, tombstones, deliver].every((part) => part.length === 0);
}

/**
 * Returns the entries of a turn, at most `count` of them. A requested entry that is no longer held, or exceeds the limit, is returned
 * without bytes.
 */
export function* entriesOf(turn: Turn, source: SyncSource, count: number): Generator<SentEntry, void> {
  let left = count;
  const load = ({ peer, departure }: EntryItem): Uint8Array | undefined => {
    const bytes = left > 0 ? (departure ?? source.signed(peer)) : undefined;
    if (bytes === undefined || bytes.length === 0 || bytes.length > CHUNK_BYTES_MAX) return undefined;
    left--;
    return bytes;
  };
  const sent = ({ peer, version }: EntryItem, bytes: Uint8Array): SentEntry => ({ peer, version, bytes });
  for (const item of turn.deliver) yield sent(item, load(item) ?? NOTHING);
  for (const item of turn.push) {
    const bytes = load(item);
    if (bytes !== undefined) yield sent(item, bytes);
  }
}

/** Divides entries into messages. An entry that exceeds {@link CHUNK_BYTES} gets a message of its own. */
export function* chunksOf(entries: Iterable<SentEntry>): Generator<SentEntry[], void> {
  let chunk: SentEntry[] = [];
  let bytes = 0;
  for (const entry of entries) {
    if (chunk.length > 0 && (bytes + entry.bytes.length > CHUNK_BYTES || chunk.length === ITEMS_MAX)) {
      yield chunk;
      chunk = [];
      bytes = 0;
    }
    chunk.push(entry);
    bytes += entry.bytes.length;
  }
  if (chunk.length > 0) yield chunk;
}

/** Sorts tombstones by peer, keeps one of each, and limits their number to that of a message. */
export function inOrder(tombstones: readonly Tombstone[]): Tombstone[] {
  const byPeer = new Map<PeerId, Tombstone>(tombstones.map((tombstone) => [tombstone.peer, tombstone]));
  return [...byPeer.values()].sort((a, b) => (a.peer < b.peer ? -1 : 1)).slice(0, ITEMS_MAX);
}
