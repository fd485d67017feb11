import type { DatabaseSync } from 'node:sqlite';
import { diskSpaceAt, NO_TEMPORARY_FILES, numberOf } from '@mosaik/sqlite';

/** Less free space is not worth a copy of the log, which would soon need the space again. */
const FREE_BYTES_MIN = 16 * 1024 ** 2;
/** Minimum ratio of free to used pages. Half of a file is normally free after a snapshot has replaced the previous one. */
const FREE_RATIO_MIN = 3;
/** A larger copy would delay the other logs of the worker, and could fill a temporary folder in memory. */
const USED_BYTES_MAX = 64 * 1024 ** 2;
/** SQLite writes the used pages to a temporary file, the write-ahead log and the database. A copy-on-write file system needs room for all three. */
const COPIES = 3;

/**
 * Returns the free pages of a database to the file system, if they are most of its file. `VACUUM` is one transaction, so a crash or a failure
 * leaves the content unchanged.
 */
export function shrink(database: DatabaseSync, path: string): void {
  const pageBytes = numberOf(database, 'PRAGMA page_size');
  const freeBytes = pageBytes * numberOf(database, 'PRAGMA freelist_count');
  const usedBytes = pageBytes * numberOf(database, 'PRAGMA page_count') - freeBytes;
  if (usedBytes > USED_BYTES_MAX || freeBytes < Math.max(FREE_BYTES_MIN, FREE_RATIO_MIN * usedBytes)) return;
  if (diskSpaceAt(path).freeBytes < COPIES * usedBytes) return;
  try {
    // The copy may not fit into the memory of a small container.
    database.exec('PRAGMA temp_store = FILE; VACUUM');
  } catch {
    // The log also works in the large file, for example if there is no room for the temporary one.
  }
  database.exec(NO_TEMPORARY_FILES);
  // This also frees the write-ahead log after a failure.
  database.exec('PRAGMA wal_checkpoint(TRUNCATE)');
}
