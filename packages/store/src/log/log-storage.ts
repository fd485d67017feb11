import type { PeerId, StreamId } from '@mosaik/primitives';
import type { Block, Epoch, Sequence } from '@mosaik/streams';

/**
 * Identifies a log: the stream, the producer and the producer's epoch. A datum has the same number as offset in the log and as sequence
 * number in the stream.
 */
export interface LogIdentity {
  readonly stream: StreamId;
  readonly producer: PeerId;
  /** Random id that is created with the log. If a log is lost, the next one has another id. */
  readonly log: Epoch;
}

/** What persisted data survives: `fsync` a crash of the machine, `memory` only as long as the process runs. */
export type Durability = 'fsync' | 'memory';

/**
 * A block with the time at which its producer retained it, by that producer's wall clock. The time is an integer in ms and never
 * decreases within a log. The block has a datum for each of its offsets: `count` equals `next - first` and is at least 1.
 */
export interface RetainedBlock extends Omit<Block, 'dataBytes'> {
  readonly timeMs: number;
}

/** Current bounds of a log. */
export interface LogExtent {
  /** The first retained offset. Data below it was removed by retention. */
  readonly first: Sequence;
  /** Offset of the next datum. Equal to `first` when the log is empty. */
  readonly next: Sequence;
  /** Size of the retained blocks, including their headers. */
  readonly bytes: number;
  /** `timeMs` of the newest block that was ever appended. 0 before the first one. */
  readonly newestMs: number;
}

/** Limits of a log. Data is removed when any limit is exceeded. Without limits all data is retained. */
export interface Retention {
  /** Maximum number of datums. Applied exactly. */
  readonly maxItems?: number | undefined;
  /** Maximum size in bytes. Checked every second; whole blocks are removed. */
  readonly maxBytes?: number | undefined;
  /** Maximum age in ms. Checked every second; whole blocks are removed. */
  readonly maxAgeMs?: number | undefined;
}

/** An open log. It has a single owner in a single process, which may write. */
export interface StoreLog extends AsyncDisposable {
  readonly identity: LogIdentity;
  readonly durability: Durability;
  /** The durable part of the log. Pending appends are not included. */
  readonly extent: LogExtent;
  /**
   * Appends a block. Returns undefined if it is durable on return, and otherwise a promise that resolves when it is. Blocks become
   * durable in the order of the calls, and several calls may share one sync. The caller must not modify the bytes of the block
   * afterwards. They may be a view of a larger buffer.
   *
   * The first block of a log, and the first one after everything was trimmed, may begin at `extent.next` or later. Further blocks begin
   * at the end of the previous one. In a mirror they may begin later, if the source has lost the data in between.
   *
   * @throws {LogStorageError} by rejecting. `invalid` for a block that does not continue the log or lacks data for some offsets. After
   * an error, all later blocks are rejected, too; data that was durable before stays readable until `close`.
   */
  append(block: RetainedBlock): Promise<void> | undefined;
  /**
   * Reads durable blocks in order, beginning with the one that contains `from`, or the next one. Returns up to about `maxBytes`, but at least
   * one block if one exists, and none if `from` is `extent.next` or more. The first block may contain data below `from` or
   * `extent.first`, which the caller must skip. The data is verified: bytes that differ from what was appended are never returned.
   *
   * @throws {LogStorageError} when the data is damaged, or the log is closed. If the error reports the `damaged` offsets, the data
   * around them is still readable: read before them with a small `maxBytes`, and after them.
   */
  read(from: Sequence, maxBytes: number): Promise<readonly RetainedBlock[]>;
  /** Returns the first offset of the oldest block that was retained at `timeMs` or later, or `extent.next` if there is none. */
  offsetAt(timeMs: number): Promise<Sequence>;
  /**
   * Returns the offset below which to trim, so that at most `maxBytes` remain: the start of the oldest block that still fits together
   * with all newer ones. Returns `extent.first` if all blocks fit, and `extent.next` if not even the newest one does.
   */
  offsetWithin(maxBytes: number): Promise<Sequence>;
  /**
   * Removes all data below an offset. `extent.first` becomes that offset, but never decreases and never exceeds `extent.next`. This
   * holds after the log was opened again, too. Space may be released for whole blocks only.
   */
  trim(below: Sequence): Promise<void>;
  /** Waits for pending appends and closes the log. May be called repeatedly. */
  close(): Promise<void>;
}

/** A log in a store. */
export interface LogListing extends LogIdentity {
  /** Whether the log was created by {@link LogStore.openOwn} and not by {@link LogStore.openMirror}. */
  readonly isOwn: boolean;
}

/** Storage for logs and snapshots of views. Pass it to `retain` and `view`. */
export interface LogStore {
  readonly durability: Durability;
  /**
   * Opens the log of a stream that this node produces. Creates it if necessary, with an id from `newLog`.
   *
   * @throws {LogStorageError} when the log is damaged, belongs to another stream or producer, has an unknown format, or is in use.
   */
  openOwn(stream: StreamId, producer: PeerId, newLog: () => Epoch): Promise<StoreLog>;
  /**
   * Opens this node's copy of another producer's log, or of an earlier log of its own. Creates it if necessary.
   *
   * @throws {LogStorageError} when the log is damaged, belongs to another stream or producer, has an unknown format, or is in use.
   */
  openMirror(identity: LogIdentity): Promise<StoreLog>;
  /** Lists all logs of a stream, in the order in which they were created. */
  list(stream: StreamId): Promise<readonly LogListing[]>;
  /**
   * Removes a log and its data. Does nothing if the log does not exist.
   *
   * @throws {LogStorageError} when the log is open.
   */
  remove(identity: LogIdentity): Promise<void>;
  /** Returns the stored snapshot of a view. */
  loadSnapshot(view: string): Promise<Uint8Array | undefined>;
  /** Replaces the stored snapshot of a view atomically. It is durable, as defined by `durability`, when the promise resolves. */
  saveSnapshot(view: string, snapshot: Uint8Array): Promise<void>;
  /**
   * Releases files and threads while no log is open. The next call opens them again. A node calls this when it no longer uses the storage.
   * Optional.
   */
  release?(): Promise<void>;
  /** Closes all open logs and releases all resources. May be called repeatedly. */
  close(): Promise<void>;
}
