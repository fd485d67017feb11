/**
 * Keeps room on the disk for checkpoints. A write-ahead log that does not fit into the database cannot be restarted. Once it has filled the
 * disk, no transaction succeeds, not even one that removes old data.
 */
import { statSync } from 'node:fs';
import type { DatabaseSync, StatementSync } from 'node:sqlite';
import { systemRuntime } from '@mosaik/primitives';
import { diskSpaceAt, FailureError, numberOf } from '@mosaik/sqlite';

const MIB = 1024 * 1024;
/** Free space that the database leaves for write-ahead logs. It never shrinks, so later transactions have to fit into this space. */
const RESERVE = { minBytes: 2 * MIB, maxBytes: 16 * MIB, shareOfDisk: 1 / 8 } as const;
/** With less free space, a checkpoint follows each transaction that needs new pages, because the next one could take the rest. */
const LOW_BYTES = 64 * MIB;
/** Share of the free space that one write-ahead log may take. Its checkpoint needs as much again, and other stores may use the disk. */
const LOG_SHARE = 1 / 16;
/** Size to which the file of the write-ahead log shrinks after a checkpoint. On a full disk, other stores need its space. */
const KEPT_LOG_BYTES = { usually: 64 * MIB, ifFull: MIB / 2 } as const;
/** Time without early checkpoints after a reader has blocked one, in ms. Each attempt waits for that reader. */
const BLOCKED_MS = 5_000;

export class DiskRoom {
  readonly #database: DatabaseSync;
  readonly #path: string;
  readonly #pageCount: StatementSync;
  readonly #pageBytes: number;
  #freeBytes: number;
  /** Size by which the next checkpoint extends the database. */
  #growthBytes = 0;
  #blockedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(database: DatabaseSync, path: string) {
    this.#database = database;
    this.#path = path;
    this.#pageCount = database.prepare('PRAGMA page_count');
    this.#pageBytes = numberOf(database, 'PRAGMA page_size');
    this.#freeBytes = diskSpaceAt(path).freeBytes;
  }

  /** Whether the disk has no more than the reserve, so that only the smallest transactions may fit. */
  get isNearlyFull(): boolean {
    return diskSpaceAt(this.#path).freeBytes <= RESERVE.maxBytes;
  }

  /** Size of the write-ahead log at which the disk needs an early checkpoint. */
  get checkpointBytes(): number {
    if (systemRuntime.now() < this.#blockedUntilMs) return Number.POSITIVE_INFINITY;
    return (this.#freeBytes - (this.#growthBytes > 0 ? LOW_BYTES : 0)) * LOG_SHARE;
  }

  /**
   * Call this before a transaction that adds data is committed.
   *
   * @throws {FailureError} when the database would grow into the reserve. The caller must roll back.
   */
  requireReserve(): void {
    const { page_count: pages } = this.#pageCount.get() as { page_count: number };
    const { totalBytes, freeBytes } = diskSpaceAt(this.#path);
    this.#freeBytes = freeBytes;
    const bytes = pages * this.#pageBytes;
    // The commit marker reports a deleted file.
    this.#growthBytes = bytes - (statSync(this.#path, { throwIfNoEntry: false })?.size ?? bytes);
    // A transaction is not much larger than its database.
    const wantedBytes = Math.min(RESERVE.maxBytes, totalBytes * RESERVE.shareOfDisk, bytes);
    const reserveBytes = Math.max(RESERVE.minBytes, wantedBytes);
    if (this.#growthBytes <= 0 || this.#growthBytes + reserveBytes <= freeBytes) return;
    throw new FailureError({
      kind: 'full',
      detail: `the disk is full. ${Math.round(reserveBytes / MIB)} MiB must stay free, so that old data can be removed`,
    });
  }

  /** Copies the write-ahead log into the database, so that it can be restarted. */
  checkpoint(isDiskFull: boolean): void {
    this.#database.exec(`PRAGMA journal_size_limit = ${KEPT_LOG_BYTES[isDiskFull ? 'ifFull' : 'usually']}`);
    const { busy } = this.#database.prepare('PRAGMA wal_checkpoint(RESTART)').get() as { busy: number };
    this.#blockedUntilMs = systemRuntime.now() + (busy === 0 ? 0 : BLOCKED_MS);
    if (busy === 0) this.#growthBytes = 0;
  }
}
