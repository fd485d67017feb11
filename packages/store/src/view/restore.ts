import { DecodeError, equalBytes, type PeerId, toError } from '@mosaik/primitives';
import type { SnapshotHead, ViewSnapshot } from '../wire/snapshots.ts';
import {
  askHeads,
  type Download,
  type FetchViewOptions,
  fetchSnapshot,
  type HeldViewSnapshot,
  newestOf,
} from './fetch.ts';
import type { ViewPositions } from './positions.ts';
import { lackedIn } from './snapshot.ts';

/** Number of attempts after which a view replays the log instead. Those that advance an interrupted download do not count. */
const FAILURES_MAX = 3;
/**
 * Number of nodes that make a snapshot for a new view, because the data since their last one may no longer be retained. A view with a state of
 * its own only asks for one at a gap. Otherwise each restart would download the whole state.
 */
const FRESH_PEERS = 2;
/** A snapshot counts with at most this size towards the downloads of a node, so that a very large one does not delay all others. */
const WEIGHT_BYTES_MAX = 1024 * 1024;
/** A snapshot up to this size does not wait for other downloads. */
const SMALL_BYTES_MAX = 64 * 1024;

export interface RestoreOptions extends FetchViewOptions {
  /** What the view covers already. */
  readonly positions: Pick<ViewPositions, 'isBehind'>;
  /** Whether the view needs the current state of another node, because it is new or has met a gap. */
  readonly wantsFresh: boolean;
  /** Called before the first download. The view may replay the further data of the snapshot instead. */
  readonly replayLead?: ((head: SnapshotHead) => Promise<void>) | undefined;
  /** Called when the download of a snapshot begins or continues. */
  readonly onDownload?: ((download: Download) => void) | undefined;
  /** Returns the peers to ask. */
  readonly peers: () => Promise<readonly PeerId[]>;
  /** Whether a peer is in the catalog. */
  readonly isListed: (peer: PeerId) => boolean;
  /** Resolves when a node with the stream or a snapshot is known. */
  readonly untilReplicaKnown: () => Promise<void>;
  readonly restore: (snapshot: ViewSnapshot, from: PeerId) => Promise<void>;
}

/** The options that depend on the reason for a restore. */
export type RestoreRequest = Pick<RestoreOptions, 'positions' | 'signal' | 'replayLead' | 'onDownload'>;

interface Restore extends RestoreOptions {
  /** The latest download, which a further attempt can continue. */
  download: Download | undefined;
}

/**
 * Restores the newest snapshot of another node, if one is ahead of the view. Continues an interrupted download, because the log may
 * no longer have the data that the snapshot covers.
 */
export async function restoreFromPeers(options: RestoreOptions): Promise<void> {
  const restore: Restore = { ...options, download: undefined };
  for (let failures = 0; ; await options.untilReplicaKnown()) {
    const held = await askForBest(restore);
    const head = await neededOf(restore, held);
    if (head === undefined) return;
    const { download } = restore;
    const from = download?.next ?? 0;
    const isSmall = head.bytes <= SMALL_BYTES_MAX;
    if (await (isSmall ? trySnapshots(restore, held) : tryInTurn(restore, held, head.bytes))) return;
    const hasAdvanced = download !== undefined && download === restore.download && download.next > from;
    if (!hasAdvanced && ++failures === FAILURES_MAX) return;
  }
}

/** Returns the newest snapshot that is still ahead of the view after it has tried to replay the lead of that one. */
async function neededOf(
  restore: Restore,
  held: readonly HeldViewSnapshot[],
): Promise<SnapshotHead | undefined> {
  const head = newestOf(usefulOf(restore, held))?.head;
  if (head === undefined || restore.replayLead === undefined || restore.download !== undefined) return head;
  await restore.replayLead(head);
  return newestOf(usefulOf(restore, held))?.head;
}

function usefulOf({ positions }: RestoreOptions, held: readonly HeldViewSnapshot[]): HeldViewSnapshot[] {
  return held.filter(({ head }) => positions.isBehind(head.positions));
}

/** Asks for the heads of snapshots. If fresh ones are wanted, and none arrives or some lack data, asks all nodes for a fresh one. */
async function askForBest(options: Restore): Promise<HeldViewSnapshot[]> {
  const peers = await options.peers();
  const isFirst = options.wantsFresh && options.download === undefined;
  const held = await askHeads(options, peers, isFirst ? FRESH_PEERS : 0);
  const lacksData = held.some(({ head }) => lackedIn(head.positions) > 0);
  const hasFresh = held.some(({ peer }) => peers.indexOf(peer) < FRESH_PEERS);
  return isFirst && (lacksData || !hasFresh) && peers.length > FRESH_PEERS
    ? await askHeads(options, peers, peers.length)
    : held;
}

/** Like {@link trySnapshots}, but waits for other downloads of the node. */
async function tryInTurn(
  options: Restore,
  held: readonly HeldViewSnapshot[],
  bytes: number,
): Promise<boolean> {
  const { reach, signal, isListed } = options;
  const hasToWait = reach.downloads.isFull;
  const release = await reach.downloads.acquire(Math.min(bytes, WEIGHT_BYTES_MAX), { signal });
  try {
    if (!hasToWait) return await trySnapshots(options, held);
    // In the meantime, the nodes may have ended or replaced their snapshots.
    const remaining = held.filter(({ peer }) => isListed(peer));
    const latest = await askHeads(
      options,
      remaining.map(({ peer }) => peer),
    );
    return remaining.length > 0 && (await trySnapshots(options, [...latest, ...remaining]));
  } finally {
    release();
  }
}

/** Tries snapshots from the newest to the oldest. Returns false if none was restored, and another round may succeed. */
async function trySnapshots(options: Restore, held: readonly HeldViewSnapshot[]): Promise<boolean> {
  const { signal } = options;
  let wasInterrupted = false;
  const onRefused = (peer: PeerId, error: Error): void => {
    wasInterrupted ||= !(error instanceof DecodeError);
    options.onRefused(peer, error);
  };
  for (let rest = usefulOf(options, held); !signal.aborted;) {
    const newest = newestOf(rest);
    if (newest === undefined) return !wasInterrupted;
    const { head: wanted, peers } = newest;
    if (options.download === undefined || !equalBytes(options.download.head.hash, wanted.hash))
      options.download = { head: wanted, data: new Uint8Array(wanted.bytes), next: 0 };
    options.onDownload?.(options.download);
    const data = await fetchSnapshot({ ...options, onRefused }, options.download, peers);
    const from = peers[0] as PeerId;
    try {
      if (data !== undefined) {
        await options.restore({ head: wanted, data }, from);
        return true;
      }
    } catch (thrown) {
      if (signal.aborted) throw thrown;
      options.onRefused(from, toError(thrown));
    }
    rest = rest.filter(({ head }) => !equalBytes(head.hash, wanted.hash));
  }
  return true;
}
