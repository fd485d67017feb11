/**
 * Opens the database of a store. Creates it if necessary, and rejects it if it is damaged.
 *
 * The table `records` contains the metadata of the store, its snapshots and each log. `blocks_<number>` contains the blocks of a log,
 * one in each row. `chunks` contains the snapshots of views.
 */
import { existsSync, lstatSync, realpathSync, statSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import {
  CommitMarker,
  type CommitMarkerContent,
  createPrivateFile,
  DURABLE,
  FailureError,
  failureOfValidDatabase,
  isNewDatabase,
  NO_TEMPORARY_FILES,
  numberOf,
  readMarker,
  syncFile,
} from '@mosaik/sqlite';
import { blockTable } from '../block-row.ts';
import { damaged, failureOf } from '../failure.ts';
import type { OpenStoreOptions } from '../messages.ts';
import { type StoreHead, StoreRecords } from '../records.ts';
import { CHUNK_TABLE } from '../snapshot-table.ts';

/** SQLite's `application_id`: "mosS". */
const APPLICATION_ID = 0x6d6f7353;
/** Version of the file format, stored in SQLite's `user_version`. */
const FORMAT_VERSION = 5;
/** Differs only in that its blocks have no definitions with more than 22 keys. Releases with this format would skip such data as invalid. */
const PREVIOUS_VERSION = 4;
/** Time to wait for readers before the write-ahead log is restarted, in ms. A reader releases it after each read. */
const BUSY_TIMEOUT_MS = 200;
/**
 * Size of a database page. A block fills a few pages, and all records share one. Larger pages waste more space with small blocks;
 * smaller ones take longer to copy.
 */
export const PAGE_BYTES: number = 16 * 1024;
/** Size of SQLite's cache. Blocks are written once, so it only needs the inner pages of the tables. By default, a new file would get 8 MiB. */
const CACHE_KIB = 1024;

/** An open and locked database. Everything except its blocks was verified. */
export interface OpenDatabase {
  readonly database: DatabaseSync;
  readonly records: StoreRecords;
  readonly mark: CommitMarker;
  readonly head: StoreHead;
  close(): void;
}

/**
 * Opens and locks the database.
 *
 * @throws {FailureError} when the store cannot be used, and the errors of SQLite.
 */
export function openDatabase(asked: OpenStoreOptions): OpenDatabase {
  // The lock must be the same for all paths to the file, even for a symbolic link to a file that does not exist yet.
  if (lstatSync(asked.path, { throwIfNoEntry: false })?.isSymbolicLink()) createPrivateFile(asked.path);
  const path = existsSync(asked.path) ? realpathSync(asked.path) : asked.path;
  const work = { ...asked, path };
  const lock = acquireLock(work.path);
  const closers = [(): void => lock.close()];
  const close = (): void => {
    for (const closer of closers.splice(0).reverse()) closer();
  };
  try {
    const marked = readMarker(work.path);
    if (marked !== undefined && !existsSync(work.path)) throw lost('missing', work.path);
    const { database, records, head } = connectOurs(work, marked);
    closers.push(() => database.close());
    copyLog(database);
    syncFile(`${work.path}-wal`);
    const { store: owner, sequence } = head;
    const mark = new CommitMarker(work.path, { format: FORMAT_VERSION, owner, sequence });
    closers.push(() => mark.close());
    if (sequence > 1) return { database, records, mark, head, close };
    // The main file must show that the marker exists. A copy of only that file would otherwise open as an empty store.
    records.putHead({ ...head, sequence: 2 });
    copyLog(database);
    mark.write(2);
    return { database, records, mark, head: records.head, close };
  } catch (thrown) {
    close();
    throw thrown;
  }
}

/**
 * Copies the write-ahead log into the database. After a failed fsync, it may exist only in the page cache, and another fsync of it writes nothing.
 * Without room, or with a reader in another process, the store is used without a copy.
 */
function copyLog(database: DatabaseSync): void {
  try {
    database.exec('PRAGMA wal_checkpoint(TRUNCATE)');
  } catch (thrown) {
    if (!['full', 'locked'].includes(failureOf(thrown).kind)) throw thrown;
  }
}

function connectOurs(
  work: OpenStoreOptions,
  marked: CommitMarkerContent | undefined,
): Pick<OpenDatabase, 'database' | 'records' | 'head'> {
  let database: DatabaseSync | undefined;
  try {
    database = connect(work, marked);
    const records = new StoreRecords(database);
    const { head } = records;
    requireMarked(head, marked);
    requireTables(database, records);
    if (isPrevious(database, marked)) database.exec(`PRAGMA user_version = ${FORMAT_VERSION}`);
    return { database, records, head };
  } catch (thrown) {
    database?.close();
    if (marked === undefined || thrown instanceof FailureError) throw thrown;
    throw new FailureError(failureOfValidDatabase(work.path, thrown));
  }
}

/**
 * Locks the store while it is open. The operating system releases the lock if the process is killed. The lock is a database of its own, so
 * that it does not block readers of the store.
 */
function acquireLock(path: string): DatabaseSync {
  createPrivateFile(`${path}-lock`);
  const lock = new DatabaseSync(`${path}-lock`);
  try {
    lock.exec('BEGIN EXCLUSIVE');
    return lock;
  } catch (thrown) {
    lock.close();
    throw thrown;
  }
}

function connect(work: OpenStoreOptions, marked: CommitMarkerContent | undefined): DatabaseSync {
  const isThere = existsSync(work.path) && statSync(work.path).size > 0;
  createPrivateFile(work.path);
  const database = new DatabaseSync(work.path);
  try {
    const isNew = isNewDatabase(database, {
      what: 'store',
      applicationId: APPLICATION_ID,
      version: isPrevious(database, marked) ? PREVIOUS_VERSION : FORMAT_VERSION,
      markedVersion: marked?.format,
    });
    if (isNew && marked !== undefined) throw lost('empty', work.path);
    if (!isThere) database.exec(`PRAGMA page_size = ${PAGE_BYTES}`);
    database.exec(`${DURABLE}; PRAGMA wal_autocheckpoint = 0; PRAGMA cache_size = -${CACHE_KIB}`);
    database.exec(`${NO_TEMPORARY_FILES}; PRAGMA trusted_schema = OFF; PRAGMA cell_size_check = ON`);
    database.exec(`PRAGMA busy_timeout = ${BUSY_TIMEOUT_MS}`);
    if (isNew) create(database, work.store);
    if (work.maxPages !== undefined) database.exec(`PRAGMA max_page_count = ${work.maxPages}`);
    return database;
  } catch (thrown) {
    database.close();
    const failure = failureOf(thrown);
    // A file that never was a store is not damaged. It belongs to another program.
    if (failure.kind !== 'damaged' || marked !== undefined) throw thrown;
    throw new FailureError({
      kind: 'format',
      detail: `this is not a store of mosaik (${failure.detail}). Use another file`,
    });
  }
}

/** Whether a store still has the previous format. An upgrade changes the header first, and then the marker. */
function isPrevious(database: DatabaseSync, marked: CommitMarkerContent | undefined): boolean {
  const version = numberOf(database, 'PRAGMA user_version');
  return version !== FORMAT_VERSION && (marked?.format ?? version) === PREVIOUS_VERSION;
}

function create(database: DatabaseSync, store: string): void {
  database.exec('BEGIN EXCLUSIVE');
  database.exec(CHUNK_TABLE);
  StoreRecords.create(database, { store, sequence: 1 });
  database.exec(`PRAGMA application_id = ${APPLICATION_ID}; PRAGMA user_version = ${FORMAT_VERSION}`);
  database.exec('COMMIT');
}

function requireMarked(head: StoreHead, marked: CommitMarkerContent | undefined): void {
  if (marked === undefined) {
    // The process crashed after it had created the store, and before it had written the mark.
    if (head.sequence > 1) throw damaged('its marker is missing (the file that ends in -mark)');
    return;
  }
  if (marked.owner !== head.store) throw damaged('its marker belongs to another store');
  if (marked.sequence > head.sequence) {
    throw damaged(
      `${marked.sequence - head.sequence} acknowledged writes are missing (a copy needs the file that ends in -wal)`,
    );
  }
}

/** Verifies that each log has a table and each table belongs to a log. */
function requireTables(database: DatabaseSync, records: StoreRecords): void {
  const rows = database.prepare("SELECT name FROM sqlite_schema WHERE name LIKE 'blocks%'").all();
  const found = new Set(rows.map(({ name }) => String(name)));
  const expected = new Set([...records.logs().keys()].map(blockTable));
  if (found.symmetricDifference(expected).size > 0) throw damaged('its tables are not those of its logs');
}

function lost(state: 'missing' | 'empty', path: string): Error {
  return damaged(
    `the database is ${state}, although it contained data. To start with an empty store, delete all files ${path}-*`,
  );
}
