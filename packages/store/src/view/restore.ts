import { DecodeError, equalBytes, type PeerId, toError } from '@mosaik/primitives';
import type { ViewSnapshot } from '../wire/snapshots.ts';
import { askHeads, type FetchViewOptions, fetchSnapshot, type HeldViewSnapshot, newestOf } from './fetch.ts';
import { coveredBy } from './snapshot.ts';

/** Maximum number of times that a view asks for snapshots and tries them, before it replays the log instead. */
const ROUNDS_MAX = 3;
/** A snapshot counts with at most this size towards the downloads of a node, so that a very large one does not delay all others. */
const WEIGHT_BYTES_MAX = 1024 * 1024;

export interface RestoreOptions extends FetchViewOptions {
  /** Number of datums that the view covers already. */
  readonly offset: number;
  /** Returns the peers to ask. */
  readonly peers: () => readonly PeerId[];
  /** Resolves when a node with the stream or a snapshot is known. */
  readonly untilReplicaKnown: () => Promise<void>;
  readonly restore: (snapshot: ViewSnapshot, from: PeerId) => Promise<void>;
}

/**
 * Restores the newest snapshot of another node, if one is ahead of the view. Starts again if a download was interrupted, because the log may
 * no longer have the data that the snapshot covers.
 */
export async function restoreFromPeers(options: RestoreOptions): Promise<void> {
  const { reach, signal, peers, offset } = options;
  for (let round = 0; round < ROUNDS_MAX; round++) {
    if (round > 0) await options.untilReplicaKnown();
    const held = await askHeads(options, peers());
    const head = newestOf(held)?.head;
    if (head === undefined || coveredBy(head.positions) <= offset) return;
    const hasToWait = reach.downloads.isFull;
    // The nodes may replace their snapshots while this view waits.
    const download = async (): Promise<boolean> =>
      await trySnapshots(options, hasToWait ? [...(await askHeads(options, peers())), ...held] : held);
    if (await reach.downloads.run(Math.min(head.bytes, WEIGHT_BYTES_MAX), download, { signal })) return;
  }
}

/** Tries snapshots from the newest to the oldest. Returns false if none was restored, and another round may succeed. */
async function trySnapshots(options: RestoreOptions, held: readonly HeldViewSnapshot[]): Promise<boolean> {
  const { signal, offset } = options;
  let wasInterrupted = false;
  const onRefused = (peer: PeerId, error: Error): void => {
    wasInterrupted ||= !(error instanceof DecodeError);
    options.onRefused(peer, error);
  };
  for (let rest = held; !signal.aborted; ) {
    const newest = newestOf(rest);
    if (newest === undefined || coveredBy(newest.head.positions) <= offset) return !wasInterrupted;
    const data = await fetchSnapshot({ ...options, onRefused }, newest);
    const from = newest.peers[0] as PeerId;
    try {
      if (data !== undefined) {
        await options.restore({ head: newest.head, data }, from);
        return true;
      }
    } catch (thrown) {
      if (signal.aborted) throw thrown;
      options.onRefused(from, toError(thrown));
    }
    rest = rest.filter(({ head }) => !equalBytes(head.hash, newest.head.hash));
  }
  return true;
}
