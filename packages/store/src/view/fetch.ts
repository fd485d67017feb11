import {
  DecodeError,
  equalBytes,
  jitter,
  type PeerId,
  runInSlices,
  type Sliced,
  type StoreId,
  shortId,
  sleep,
  type Timer,
  toError,
  withTimeout,
} from '@mosaik/primitives';
import { sha256Of } from '@mosaik/primitives/sha256';
import { type Link, LinkEndedError, PeerUnreachableError } from '@mosaik/transport';
import {
  ANSWER_MS,
  isTooMany,
  type Reach,
  request,
  SLOW_ANSWER_MS,
  unanswered,
  withLink,
} from '../fetch/requests.ts';
import {
  type AskSnapshot,
  CHUNK_BYTES,
  decodeChunk,
  decodeSnapshotHead,
  encodeAskSnapshot,
  type SnapshotHead,
} from '../wire/snapshots.ts';
import { coveredBy, hashOfChunks, lackedIn } from './snapshot.ts';

/** Time in which a chunk must arrive. Generous, because without the snapshot a view replays the whole log over the same slow link. */
const CHUNK_MS = 30_000;
/** Time after a useful answer until which other nodes must be connected. The catalog still lists nodes that have just failed. */
const CONNECT_MS = 1_000;
/** Maximum number of further attempts without a new chunk, after the connection to a node was interrupted. */
const RESUMES_MAX = 2;
/** Average delay before a request that a busy node has refused is repeated, in ms. */
const BUSY_RETRY_MS = 1_000;

/** The newest snapshot of a node. */
export interface HeldViewSnapshot {
  readonly peer: PeerId;
  readonly head: SnapshotHead;
}

export interface FetchViewOptions {
  readonly reach: Reach;
  readonly view: StoreId;
  readonly signal: AbortSignal;
  readonly onRefused: (peer: PeerId, error: Error) => void;
}

/**
 * Asks nodes in parallel for the heads of their newest snapshots. Omits nodes that have none or do not answer.
 *
 * @param fresh Number of nodes that first make a snapshot of their current state.
 */
export async function askHeads(
  options: FetchViewOptions,
  peers: readonly PeerId[],
  fresh = 0,
): Promise<HeldViewSnapshot[]> {
  const { reach, view, onRefused } = options;
  const patience = new AbortController();
  const signal = AbortSignal.any([options.signal, patience.signal]);
  let timer: Timer | undefined;
  const awaited = new Set(peers);
  const waitOnlyIfConnected = (): void => {
    if (!awaited.values().some(reach.isConnected)) patience.abort();
    else timer = reach.runtime.setTimer(ANSWER_MS - CONNECT_MS, () => patience.abort());
  };
  const heads = await Promise.all(
    peers.map(async (peer, index): Promise<HeldViewSnapshot | undefined> => {
      try {
        const head = await withSnapshotLink(reach, { peer, signal }, (link) =>
          askHead(
            { reach, link, signal },
            { view, hash: undefined, from: 0, to: 0, wantsFresh: index < fresh },
          ),
        );
        // A slow node is only worth a long wait while no other one has what was asked for.
        if (head !== undefined && lackedIn(head.positions) === 0 && (fresh === 0 || index < fresh))
          timer ??= reach.runtime.setTimer(CONNECT_MS, waitOnlyIfConnected);
        return head && { peer, head };
      } catch (thrown) {
        if (!signal.aborted) onRefused(peer, toError(thrown));
        return undefined;
      } finally {
        awaited.delete(peer);
      }
    }),
  );
  timer?.cancel();
  // A combined signal with a listener is only collected after an abort.
  patience.abort();
  return heads.filter((held) => held !== undefined);
}

/** Returns the snapshot that contains the most data, and all nodes that have it. */
export function newestOf(
  held: readonly HeldViewSnapshot[],
): { readonly head: SnapshotHead; readonly peers: readonly PeerId[] } | undefined {
  const [first, ...others] = held;
  if (first === undefined) return undefined;
  const best = others.reduce(
    (newest, other) => (datumsIn(other.head) > datumsIn(newest.head) ? other : newest),
    first,
  );
  const same = held.filter(({ head }) => equalBytes(head.hash, best.head.hash));
  return { head: best.head, peers: [...new Set(same.map(({ peer }) => peer))] };
}

function datumsIn({ positions }: SnapshotHead): number {
  return coveredBy(positions) - lackedIn(positions);
}

/** The chunks of a snapshot that have arrived so far. */
export interface Download {
  readonly head: SnapshotHead;
  readonly data: Uint8Array;
  /** Index of the first missing chunk. */
  next: number;
}

/**
 * Fetches the missing chunks of a snapshot, and verifies each. If a node fails, the next one continues, or the same one again. Returns undefined if
 * some chunks could not be fetched.
 */
export async function fetchSnapshot(
  { reach, view, signal, onRefused }: FetchViewOptions,
  download: Download,
  peers: readonly PeerId[],
): Promise<Uint8Array | undefined> {
  const { head, data } = download;
  const to = head.chunks.length;
  const attempts = peers.map((peer) => ({ peer, resumes: RESUMES_MAX }));
  for (const { peer, resumes } of attempts) {
    const from = download.next;
    try {
      await withSnapshotLink(reach, { peer, signal }, async (link) => {
        const asked = { reach, link, signal };
        const answer = await askHead(asked, { view, hash: head.hash, from: download.next, to });
        if (answer === undefined || !equalBytes(answer.hash, head.hash))
          throw new Error('the node has replaced its snapshot');
        for (; download.next < to; download.next++) {
          const chunk = decodeChunk(await nextMessage(asked));
          await runInSlices(reach.runtime, verify(head, download.next, chunk), { signal });
          data.set(chunk, download.next * CHUNK_BYTES);
        }
      });
      return data;
    } catch (thrown) {
      if (signal.aborted) return undefined;
      onRefused(peer, toError(thrown));
      const left = download.next > from ? RESUMES_MAX : resumes;
      if (isInterruption(thrown) && left > 0) attempts.push({ peer, resumes: left - 1 });
    }
  }
  return undefined;
}

/** Like {@link withLink}, but tries again while the peer answers too many other requests. Without a snapshot, the view may stay incomplete. */
const withSnapshotLink: typeof withLink = async (reach, { peer, signal }, use) => {
  const { runtime, isConnected } = reach;
  const untilMs = runtime.now() + SLOW_ANSWER_MS;
  while (true) {
    // A connected peer may be slow, but is not offline, because its connection would then end.
    const timeoutMs = isConnected(peer) ? SLOW_ANSWER_MS : undefined;
    try {
      return await withLink(reach, { peer, signal, timeoutMs }, use);
    } catch (thrown) {
      if (!isTooMany(toError(thrown)) || runtime.now() >= untilMs) throw thrown;
    }
    await sleep(runtime, jitter(runtime, BUSY_RETRY_MS, 0.5), { signal });
  }
};

function isInterruption(thrown: unknown): boolean {
  return thrown instanceof LinkEndedError || thrown instanceof PeerUnreachableError;
}

function* verify({ bytes, chunks }: SnapshotHead, index: number, chunk: Uint8Array): Sliced<void> {
  const length = Math.min(CHUNK_BYTES, bytes - index * CHUNK_BYTES);
  yield;
  if (chunk.length !== length || !equalBytes(sha256Of(chunk), chunks[index] as Uint8Array))
    throw new DecodeError('malformed', `the hash of chunk ${index} is wrong`);
}

interface AskedPeer {
  readonly reach: Reach;
  readonly link: Link<Uint8Array>;
  readonly signal: AbortSignal;
}

async function askHead(
  asked: AskedPeer,
  question: Omit<AskSnapshot, 'entry'>,
): Promise<SnapshotHead | undefined> {
  // On a slow connection, the answer waits behind the data of other views and replays.
  const reach = { ...asked.reach, answerMs: SLOW_ANSWER_MS };
  const answer = await request(reach, asked, (entry) => encodeAskSnapshot({ ...question, entry }));
  const head = decodeSnapshotHead(answer);
  if (head !== undefined && !equalBytes(hashOfChunks(head.chunks), head.hash))
    throw new DecodeError('malformed', 'the hash of a snapshot does not match those of its chunks');
  return head;
}

async function nextMessage({ reach, link, signal }: AskedPeer): Promise<Uint8Array> {
  const limits = { what: `an answer of ${shortId(link.peer)}`, timeoutMs: CHUNK_MS, signal };
  const message = await withTimeout(reach.runtime, limits, (limit) => link.receive({ signal: limit }));
  if (message === undefined) throw unanswered(link);
  return message;
}
