import type { DatabaseSync } from 'node:sqlite';
import { FailureError, resultCodeOf, SQLITE_ERROR } from './failure.ts';

/**
 * Makes each commit one fsync of the write-ahead log. On macOS, an ordinary fsync leaves the data in the cache of the disk, so SQLite must use
 * the full one. Other systems ignore that setting.
 */
export const DURABLE =
  'PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA fullfsync = ON; PRAGMA checkpoint_fullfsync = ON';

/** Keeps the journals of single statements in memory. SQLite otherwise writes them to a temporary folder, which many containers do not have. */
export const NO_TEMPORARY_FILES = 'PRAGMA temp_store = MEMORY';

/** How to recognise a database of mosaik. */
export interface FormatOptions {
  /** The kind of content, for error messages, such as `log`. */
  readonly what: string;
  /** SQLite's `application_id`. */
  readonly applicationId: number;
  /** SQLite's `user_version`. */
  readonly version: number;
  /** Format version according to the marker. Undefined if there is no marker. */
  readonly markedVersion: number | undefined;
}

/**
 * Returns whether a database is still empty. Call this before writing, so that a file of another program stays
 * unchanged.
 *
 * @throws {FailureError} if the database belongs to another program, has another format version, or is damaged.
 */
export function isNewDatabase(database: DatabaseSync, options: FormatOptions): boolean {
  const { what, applicationId, version, markedVersion } = options;
  const found = {
    application: numberOf(database, 'PRAGMA application_id'),
    version: numberOf(database, 'PRAGMA user_version'),
    tables: numberOf(database, 'SELECT count(*) FROM sqlite_schema'),
  };
  if (found.application === applicationId && found.version === version) return found.tables === 0;
  const isBlank = found.application === 0 && found.version === 0 && found.tables === 0;
  if (isBlank && markedVersion === undefined) return true;
  if (markedVersion === version) {
    throw failed('damaged', 'the header of the database is not the one that was written');
  }
  if (found.application !== applicationId) throw failed('format', `not a ${what}, but another database`);
  throw failed('format', `a ${what} of format ${found.version}; this release reads format ${version}`);
}

/** Rolls back the current transaction, unless SQLite has already done so. */
export function rollBack(database: DatabaseSync): void {
  // `isTransaction` is undefined in Deno 2.5. There, a rollback without a transaction fails without any
  // other effect.
  if (database.isTransaction === false) return;
  try {
    database.exec('ROLLBACK');
  } catch (thrown) {
    if (resultCodeOf(thrown) !== SQLITE_ERROR) throw thrown;
  }
}

/** Runs a statement and returns its first value as a number. */
export function numberOf(database: DatabaseSync, sql: string): number {
  const row = database.prepare(sql).get() as Record<string, unknown> | undefined;
  return Number(Object.values(row ?? {})[0]);
}

function failed(kind: 'damaged' | 'format', detail: string): FailureError {
  return new FailureError({ kind, detail });
}
