import {
  ClosedError,
  createLog,
  type GroupId,
  PACED,
  type PeerId,
  type Runtime,
  yieldNow,
} from '@mosaik/primitives';
import {
  type Configuration,
  decodeConfiguration,
  type Entry,
  type HardState,
  type LogIndex,
  type MemberId,
  membersOf,
  type SnapshotMeta,
  type StoredState,
  type Term,
} from '@mosaik/raft';
import { type LogStorage, type SnapshotReader, type Storage, StorageDamagedError } from '@mosaik/raft-log';
import type { Applier } from '@mosaik/state-machine/applier';
import { decodeLineage, encodeLineage, type Lineage } from '../../wire/lineage.ts';
import { incarnationOf, memberId } from '../../wire/member.ts';
import type { SnapshotPacer } from './snapshot-pacer.ts';

const log = createLog('groups:log');

/** Number of bytes to read at once when a log is opened. */
const READ_BYTES = 4 * 1024 * 1024;
/** The same for entries. That many bytes can be 150,000 of them, which would block the event loop and exceed the limit for arguments. */
const READ_ENTRIES = 4_096;
/** Number of chunks that are read at once for a restore. Each read may wait for a transaction, because new entries are written meanwhile. */
const CHUNKS_AHEAD = 4;

/**
 * Maximum number of chunks that are written in one transaction. With one, a log can grow faster than the snapshot is written. With many,
 * other writes wait for them.
 */
const CHUNKS_TOGETHER = 8;

/** An open log, and what it contains about the member. */
export interface OpenedLog {
  readonly log: LogStorage;
  readonly member: MemberId;
  /** Undefined if the log is new. */
  readonly lineage: Lineage | undefined;
  /** Whether at least one entry is known to be committed. */
  readonly isEstablished: boolean;
}

interface LogRecoveryOptions {
  readonly storage: Storage;
  readonly group: GroupId;
  readonly peer: PeerId;
  readonly runtime: Runtime;
  /** Whether the node has only the read key. The others then accept no id from an earlier key of this node. Default false. */
  readonly isReader?: boolean;
}

/**
 * Opens a log and reads the state with which the Raft core starts. Do not keep this state: it contains all entries. {@link restoreFrom}
 * restores the state machine.
 *
 * @throws {StorageError} when the log cannot be opened or read. It is closed then. A `StorageDamagedError` means that it must be
 * quarantined.
 */
export async function openLog({
  storage,
  group,
  peer,
  runtime,
  isReader = false,
}: LogRecoveryOptions): Promise<{ readonly opened: OpenedLog; readonly stored: StoredState }> {
  const opened = await storage.open({ group, peer, runtime });
  try {
    requireComplete(opened, storage.description);
    const { snapshot, commit, hardState } = opened.recovered;
    const lineage = await readLineage(opened);
    const entries = await readEntries(opened, snapshot?.index ?? 0);
    const isFounded = snapshot !== undefined && snapshot.configuration.voters.length > 0;
    const stored: StoredState = { hardState, entries, commit, ...(isFounded ? { snapshot } : {}) };
    const configurations = [snapshot?.configuration, ...configurationsIn(entries)];
    const member = isReader
      ? memberId(peer, opened.incarnation)
      : (memberIn(configurations, memberId(peer, opened.incarnation)) ?? (await firstId(opened, peer)));
    return { opened: { log: opened, member, lineage, isEstablished: commit > 0 }, stored };
  } catch (thrown) {
    await opened.close();
    throw thrown;
  }
}

/**
 * Marks a log that is still being copied for a recovery, see `recoverGroup`. No member votes in term 0. Without the mark, a member could start
 * with a part of the entries after the copying was interrupted.
 */
export const INCOMPLETE: HardState = { term: 0 as Term, vote: 'none' as MemberId };

/** Whether a recovery was interrupted while it wrote this log. */
export function isIncomplete({ recovered }: LogStorage): boolean {
  const { term, vote } = recovered.hardState;
  return term === INCOMPLETE.term && vote === INCOMPLETE.vote;
}

/** @throws {StorageDamagedError} if a recovery was interrupted while it wrote this log. */
export function requireComplete(log: LogStorage, where: string): void {
  if (isIncomplete(log))
    throw new StorageDamagedError(where, 'its recovery was interrupted. Recover the original log again');
}

/**
 * Returns the id under which the configurations in this log list its member. The member keeps this id when its node gets another key.
 * Otherwise the group would lose its vote, and a group whose nodes all got new keys would have no voters left.
 *
 * A former reader may be listed under several ids. The id of a voter has priority, followed by `current`, which contains the node's current key.
 */
function memberIn(
  configurations: readonly (Configuration | undefined)[],
  current: MemberId,
): MemberId | undefined {
  const isOwn = (id: MemberId): boolean => incarnationOf(id) === incarnationOf(current);
  const last = configurations.findLast((each) => each !== undefined && membersOf(each).some(isOwn));
  if (last === undefined) return undefined;
  return last.voters.find(isOwn) ?? (last.learners.includes(current) ? current : last.learners.find(isOwn));
}

/**
 * Returns the id of a member that no configuration lists. A new log stores it as its vote in term 0, which has no election. Another member
 * may make it one of the first voters as soon as it knows this id, so the id must survive a restart with another key.
 */
async function firstId(opened: LogStorage, peer: PeerId): Promise<MemberId> {
  const { term, vote } = opened.recovered.hardState;
  const member = memberId(peer, opened.incarnation);
  if (term > 0) return member;
  if (vote === undefined) await opened.append({ hardState: { term, vote: member } });
  return vote ?? member;
}

function configurationsIn(entries: readonly Entry[]): readonly (Configuration | undefined)[] {
  return entries.filter(({ kind }) => kind === 'configuration').map(({ data }) => decodeConfiguration(data));
}

/** Quarantines a damaged log, which must be closed. The next log belongs to a new member. Returns the new location of the damaged log. */
export async function quarantine(storage: Storage, { message }: StorageDamagedError): Promise<string> {
  log.alert(
    '%s; this node is another member from now on, and copies the state from the others. Check its disk',
    message,
  );
  return (await storage.quarantine('damaged')) ?? storage.description;
}

async function readLineage(opened: LogStorage): Promise<Lineage | undefined> {
  const reader = await opened.openSnapshot();
  if (reader === undefined) return undefined;
  await using snapshot = reader;
  return decodeLineage(await snapshot.read(0));
}

async function readEntries(opened: LogStorage, after: number): Promise<Entry[]> {
  const last = opened.recovered.last.index;
  const entries: Entry[] = [];
  for (let from = after + 1; from <= last; from = after + entries.length + 1) {
    const to = Math.min(last, from + READ_ENTRIES - 1) as LogIndex;
    const read = await opened.read({ from: from as LogIndex, to, maxBytes: READ_BYTES });
    if (read.length === 0) break;
    entries.push(...read);
  }
  return entries;
}

/**
 * Writes the lineage into a new log before any of its entries is received or sent. A bootstrap member also writes the first voters. A
 * member that joins an existing lineage does not know the voters yet. It writes only its own id, which it keeps if its node restarts with
 * another key before the first entry has arrived.
 */
export async function beginLineage(
  { log: opened, member }: Pick<OpenedLog, 'log' | 'member'>,
  lineage: Lineage,
  voters: readonly MemberId[],
): Promise<StoredState> {
  const configuration = { voters, learners: voters.length > 0 ? [] : [member] };
  const snapshot: SnapshotMeta = { index: 0 as LogIndex, term: 0 as Term, configuration };
  await using stage = await opened.stageSnapshot(snapshot);
  await stage.write(encodeLineage(lineage));
  await stage.commit();
  return voters.length > 0 ? { snapshot } : {};
}

/**
 * Replaces the state of the state machine by the snapshot in the log. Returns the size of the snapshot in bytes.
 *
 * @throws {StorageDamagedError} when a chunk is damaged. Chunks are verified here, not when the log is opened.
 */
export async function restoreFrom(
  opened: LogStorage,
  applier: Applier<unknown, unknown, unknown>,
  runtime: Runtime,
): Promise<number> {
  const reader = await opened.openSnapshot();
  if (reader === undefined) return 0;
  await using snapshot = reader;
  if (snapshot.meta.index > 0) await applier.restore(snapshot.meta, inSlices(stateChunks(snapshot), runtime));
  return snapshot.manifest.bytes;
}

/** Reads the chunks after the first one, which contains the lineage. Each is valid until the next one is requested. */
async function* stateChunks(snapshot: SnapshotReader): AsyncGenerator<Uint8Array, void, void> {
  const { length } = snapshot.manifest.chunkHashes;
  const reads: Promise<Uint8Array>[] = [];
  for (let position = 1; position < length; position++) {
    while (reads.length < Math.min(CHUNKS_AHEAD, length - position)) {
      const read = snapshot.read(position + reads.length);
      // Its error is thrown below, unless the restore has ended before.
      read.catch(() => {});
      reads.push(read);
    }
    const chunk = await (reads.shift() as Promise<Uint8Array>);
    yield chunk;
    snapshot.free?.(chunk);
  }
}

/** Lets other events run after each chunk, because reading a state or a storage in memory only awaits microtasks. */
export async function* inSlices(
  chunks: AsyncIterable<Uint8Array>,
  runtime: Runtime,
): AsyncGenerator<Uint8Array, void, void> {
  for await (const chunk of chunks) {
    yield chunk;
    await yieldNow(runtime, PACED);
  }
}

/** A state of the state machine that is written as a snapshot. */
export interface Capture {
  readonly meta: SnapshotMeta;
  readonly chunks: AsyncIterable<Uint8Array>;
  readonly runtime: Runtime;
  /** Default: the snapshot is written as fast as possible. */
  readonly pacer?: SnapshotPacer;
  /** Returns whether the rest of a large snapshot is no longer needed. */
  readonly isAbandoned?: () => boolean;
}

/**
 * Writes a snapshot of the state machine and makes it the current one. Entries remain until they are pruned. Returns its size in bytes.
 *
 * @throws {ClosedError} when the snapshot was abandoned. The previous one then stays.
 */
export async function writeSnapshot(opened: LogStorage, lineage: Lineage, capture: Capture): Promise<number> {
  await using stage = await opened.stageSnapshot(capture.meta);
  await stage.write(encodeLineage(lineage));
  let chunks: Uint8Array[] = [];
  const write = async (): Promise<void> => {
    const together = chunks;
    chunks = [];
    await Promise.all(together.map((chunk) => stage.write(chunk)));
  };
  let bytes = 0;
  for await (const chunk of inSlices(capture.chunks, capture.runtime)) {
    bytes += chunk.length;
    const isAhead = capture.pacer?.isAhead(bytes) === true;
    if (chunks.push(chunk) < CHUNKS_TOGETHER && !isAhead) continue;
    if (capture.isAbandoned?.() === true) throw new ClosedError('the snapshot is no longer needed');
    await write();
    if (isAhead) await capture.pacer?.rest();
  }
  await write();
  return (await stage.commit()).bytes;
}
