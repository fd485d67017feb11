/**
 * Keeps room on the disk for checkpoints. A write-ahead log that does not fit into the database cannot be restarted. Once it has filled the
 * disk, no transaction succeeds, not even one that removes old data.
 */
import { statfsSync } from 'node:fs';
import type { DatabaseSync, StatementSync } from 'node:sqlite';
import { FailureError } from '@mosaik/sqlite';
import { PAGE_BYTES } from './opening.ts';

/** Free space that the database leaves for the write-ahead log: for the pages in the cache of SQLite, and for removing data. */
const RESERVE_BYTES = 2 * 1024 * 1024;
/** With less free space, a checkpoint follows each transaction, because the next one could take the rest. */
const LOW_BYTES = 64 * 1024 * 1024;
/** Share of the other free space that one write-ahead log may take. Its checkpoint needs as much again, and other stores may use the disk. */
const LOG_SHARE = 1 / 16;

export class DiskRoom {
  readonly #path: string;
  readonly #pageCount: StatementSync;
  #freeBytes: number;

  constructor(database: DatabaseSync, path: string) {
    this.#path = path;
    this.#pageCount = database.prepare('PRAGMA page_count');
    this.#freeBytes = freeBytesAt(path);
  }

  /** Size of the write-ahead log at which the disk needs a checkpoint. */
  get checkpointBytes(): number {
    return Math.max(0, this.#freeBytes - LOW_BYTES) * LOG_SHARE;
  }

  /**
   * Runs statements that add data, inside a transaction.
   *
   * @throws {FailureError} when the database would grow by more than the disk can take. The caller must roll back.
   */
  add(write: () => void): void {
    const before = this.#pages();
    write();
    const growthBytes = (this.#pages() - before) * PAGE_BYTES;
    this.#freeBytes = freeBytesAt(this.#path);
    if (growthBytes === 0 || growthBytes + RESERVE_BYTES <= this.#freeBytes) return;
    throw new FailureError({
      kind: 'full',
      detail: 'the disk is full, except for the room that is needed to remove old data',
    });
  }

  #pages(): number {
    return (this.#pageCount.get() as { page_count: number }).page_count;
  }
}

/** Returns infinity if the file system does not report its size. SQLite then reports a full disk. */
function freeBytesAt(path: string): number {
  try {
    const { blocks, bavail, bsize } = statfsSync(path);
    return blocks > 0 ? bavail * bsize : Number.POSITIVE_INFINITY;
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}
