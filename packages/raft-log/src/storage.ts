import type { GroupId, PeerId, Runtime } from '@mosaik/primitives';
import type { Entry, HardState, LogIndex, LogPosition, SnapshotMeta, Term } from '@mosaik/raft';
import type { SnapshotManifest } from './manifest.ts';

/**
 * What an acknowledged write survives.
 * - `fsync`: a loss of power, provided that the disk stores what it has acknowledged.
 * - `memory`: nothing. After a restart the node is a new member.
 */
export type Durability = 'fsync' | 'memory';

/**
 * Identifies one log: 16 random bytes as 32 lowercase hexadecimal characters, drawn when the log is created and stored
 * in it. For a log in memory, the last 4 bytes are 0.
 *
 * A member is identified by its peer id and this incarnation. A node that has lost its log is therefore a new member,
 * and cannot vote a second time in the same term.
 */
export type Incarnation = string & { readonly __brand: 'Incarnation' };

/** Options of {@link Storage.open}. */
export interface OpenOptions {
  /** The group that the log belongs to. */
  readonly group: GroupId;
  /** Peer id of the node that opens the log. A persistent storage uses it to detect copied files. */
  readonly peer?: PeerId | undefined;
  /** Source of randomness for the incarnation of a new log. */
  readonly runtime: Pick<Runtime, 'randomBytes'>;
}

/** Where a group keeps its log, such as `memory()` or `sqlite(path)`. Passed to `groups.join({ storage })`. */
export interface Storage {
  /** What acknowledged writes survive. */
  readonly durability: Durability;
  /** Human-readable type and location, for logs and error messages. */
  readonly description: string;
  /**
   * Opens the log. If none exists, creates an empty log with a new incarnation. Verifies everything except the chunks
   * of the snapshot before it resolves.
   *
   * @throws {StorageLockedError} if the log is already open, in this process or in another one.
   * @throws {StorageGroupError} if the log belongs to another group.
   * @throws {StorageCopiedError} if the log was copied from another node.
   * @throws {StorageFormatError} if the log has an unknown format version, or the file is not a log.
   * @throws {StorageDamagedError} if the log is corrupted. Its member must not vote or lead any more. Call {@link
   *   Storage.quarantine} to start with a new log.
   * @throws {StorageFailedError} if the disk is full or fails.
   */
  open(options: OpenOptions): Promise<LogStorage>;
  /**
   * Quarantines the log, whatever its state, so that the next {@link Storage.open} creates a new log with a new
   * incarnation. Used for corrupted logs (`damaged`) and for logs whose lineage was discarded in favour of another one
   * (`reverted`). A log that was created only to find out whether one exists is `empty`.
   *
   * The log must be closed. Persistent storages keep at least the newest quarantined copy. Does nothing if no log
   * exists.
   *
   * @returns a human-readable location of the quarantined log, or undefined if no log existed.
   * @throws {StorageLockedError} if the log is open.
   */
  quarantine(reason: 'damaged' | 'reverted' | 'empty'): Promise<string | undefined>;
}

/** The state of a log when it was opened. All of it is durable. */
export interface RecoveredLog {
  /** Term 0 without a vote in a new log. */
  readonly hardState: HardState;
  /**
   * The position before the first entry; index 0 and term 0 in a new log. Earlier entries exist only as part of the
   * snapshot.
   */
  readonly base: LogPosition;
  /** The position of the last entry, or `base` if the log has no entries. */
  readonly last: LogPosition;
  /** The newest snapshot, at `base` or later. Always set if `base.index` is not 0. */
  readonly snapshot: SnapshotMeta | undefined;
  /**
   * All entries up to this index are known to be committed. It is the highest {@link LogBatch.commit} that reached the
   * disk, or the index of the snapshot if that is higher. The true commit index may be higher.
   */
  readonly commit: LogIndex;
  /** The last {@link LogBatch.addresses}. Undefined if there are none. */
  readonly addresses?: readonly string[] | undefined;
}

/**
 * Changes that are written atomically. After a crash, an unacknowledged batch is either completely present or
 * completely absent.
 */
export interface LogBatch {
  /** The new term and vote. */
  readonly hardState?: HardState | undefined;
  /**
   * Removes the entries from this index on, before `entries` are appended. Must be above `base`, and at most one above
   * the last index.
   */
  readonly truncateFrom?: LogIndex | undefined;
  /**
   * Entries to append. They must follow the last entry without gaps, with terms that never decrease. Do not modify them
   * afterwards.
   */
  readonly entries?: readonly Entry[] | undefined;
  /**
   * A hint, see {@link RecoveredLog.commit}. It does not cause a write by itself, and may be lost in a crash. Lower values than before are
   * ignored: a restarted member counts from its snapshot again.
   */
  readonly commit?: LogIndex | undefined;
  /** Addresses at which other members may be found after a restart. They replace the previous ones. */
  readonly addresses?: readonly string[] | undefined;
}

/** A range of entries to read, including both ends. */
export interface ReadRange {
  /** Index of the first entry to read. */
  readonly from: LogIndex;
  /** Index of the last entry to read. */
  readonly to: LogIndex;
  /** Maximum number of bytes of entry data. The first entry is returned even if it is larger. Default 1 MiB. */
  readonly maxBytes?: number | undefined;
}

/**
 * An open log. Calls take effect in the order in which they are made, and reads see earlier writes. Several writes may
 * be in progress. Writes that wait while the disk is busy become durable together. The caller limits how much data is
 * in progress.
 *
 * When a write fails, all later writes fail as well, because after a failed fsync the content of the disk is unknown
 * (Rebello et al., "Can Applications Recover from fsync Failures?", ATC 2020). Close the log, open it again and
 * continue with the recovered state.
 */
export interface LogStorage extends AsyncDisposable {
  /** What acknowledged writes survive. */
  readonly durability: Durability;
  /** Identifies this log. Drawn when the log was created. */
  readonly incarnation: Incarnation;
  /** The state of the log when it was opened. */
  readonly recovered: RecoveredLog;
  /** Bytes of entries that were passed to {@link LogStorage.append} and are not durable yet. */
  readonly pendingBytes: number;
  /** How long writes have been waiting for room on a full disk, in ms. Undefined while none waits, and if the storage fails instead. */
  readonly fullForMs?: number | undefined;
  /**
   * The term of the entry at `index`, or of `base`. Undefined if the log has no such entry. Includes entries that are
   * not durable yet.
   */
  termAt(index: LogIndex): Term | undefined;
  /**
   * Writes a batch, and resolves when all of it is durable. A batch that contains nothing, or only the `commit` hint,
   * resolves without a write. It then gives no information about earlier writes.
   *
   * @throws {InvariantError} immediately, if the entries do not follow the last one, or for a truncation at or below
   *   `base`.
   * @throws {StorageFailedError} if the disk is full or fails.
   * @throws {ClosedError} after {@link LogStorage.close}.
   */
  append(batch: LogBatch): Promise<void>;
  /**
   * Reads and verifies entries. Includes entries that are not durable yet. Returns fewer entries if the log ends before
   * `to`.
   *
   * @throws {LogPrunedError} if `from` is at or below `base`.
   * @throws {StorageDamagedError} if an entry is corrupted.
   */
  read(range: ReadRange): Promise<readonly Entry[]>;
  /** Frees the memory of the entries of one `read` that are no longer used, like {@link SnapshotReader.free}. */
  free?(entries: readonly Entry[]): void;
  /**
   * Starts to write a snapshot. Only one can be written at a time. It becomes visible when it is committed. A crash
   * discards an uncommitted snapshot.
   *
   * @throws {InvariantError} if another snapshot is being written, or one at `meta.index` or later exists.
   */
  stageSnapshot(meta: SnapshotMeta, options?: StageOptions): Promise<SnapshotStage>;
  /**
   * Opens the newest snapshot for reading. Undefined if none exists. It stays readable until it is closed, even when a
   * newer one replaces it.
   */
  openSnapshot(): Promise<SnapshotReader | undefined>;
  /**
   * Removes the entries up to and including `upTo`. A snapshot must cover them. Does nothing below `base`.
   *
   * @throws {InvariantError} if there is no committed snapshot at `upTo` or later.
   */
  prune(upTo: LogIndex): Promise<void>;
  /** Waits for operations in progress, then releases the log. Idempotent. */
  close(): Promise<void>;
}

/** Options of {@link LogStorage.stageSnapshot}. */
export interface StageOptions {
  /**
   * The expected manifest, for a snapshot that is fetched from other members. Each chunk is verified against it, and
   * chunks may be written in any order. Without it, chunks are written in order and the manifest is computed from them.
   */
  readonly manifest?: SnapshotManifest | undefined;
}

/** A snapshot that is being written. Disposing it without a commit discards it. */
export interface SnapshotStage extends AsyncDisposable {
  /** Position and configuration of the snapshot. */
  readonly meta: SnapshotMeta;
  /**
   * Writes the next chunk, or with a manifest the chunk at `position` (from 0). A chunk that was already written is
   * ignored. The storage may keep the chunk. If it fills its whole buffer, that may be transferred to another thread, so do not use it afterwards.
   *
   * @throws {SnapshotMismatchError} if the chunk does not match the manifest, in the same turn of the event loop. Nothing is written,
   *   and the correct chunk can still be written.
   * @throws {StorageFailedError} if the disk is full or fails.
   */
  write(chunk: Uint8Array, position?: number): Promise<void>;
  /**
   * Makes this the current snapshot. The change of the log that follows from it is part of the same atomic, durable
   * write (Raft §7). If the log contains the entry at `meta`, all entries stay, and those up to `meta` can be pruned
   * later. Otherwise all entries are removed and `base` becomes `meta`.
   *
   * @throws {SnapshotMismatchError} if chunks of the manifest are missing.
   */
  commit(): Promise<SnapshotManifest>;
  /** Discards the snapshot. Does nothing after a commit. */
  discard(): Promise<void>;
}

/** A snapshot that is open for reading. */
export interface SnapshotReader extends AsyncDisposable {
  /** Position and configuration of the snapshot. */
  readonly meta: SnapshotMeta;
  /** Size and hashes of the chunks. */
  readonly manifest: SnapshotManifest;
  /**
   * Reads and verifies the chunk at `position` (from 0).
   *
   * @throws {StorageDamagedError} if the chunk is corrupted.
   */
  read(position: number): Promise<Uint8Array>;
  /**
   * Frees the memory of a chunk that was read and is no longer used. Only a storage that returns new memory for each read has this method.
   * Without it, reading a large snapshot causes several full garbage collections per second.
   */
  free?(chunk: Uint8Array): void;
  /** Reads all chunks in order. */
  chunks(): AsyncIterable<Uint8Array>;
  /** Releases the snapshot. Idempotent. */
  close(): Promise<void>;
}
