/** Tables of a log, and the prepared statements for them. */
import type { DatabaseSync, StatementSync } from 'node:sqlite';
import { APPLICATION_ID, FORMAT_VERSION } from './layout.ts';

/** Maximum number of chunks of a snapshot. Each snapshot has its own range of keys of this size. */
const CHUNKS_MAX = 2 ** 24;

/*
 * Tables:
 * - head: row 1, see `Head`; row 2, the addresses of other members, if any are known
 * - runs: consecutive entries that were written together, see `encodeEntries`
 * - snapshots: committed snapshots, see `encodeSnapshot`
 * - chunks: chunks of committed and uncommitted snapshots, verified by the hashes in the snapshot's record
 */
const TABLES = `
  CREATE TABLE head (id INTEGER PRIMARY KEY, bytes BLOB NOT NULL);
  CREATE TABLE runs (first INTEGER PRIMARY KEY, last INTEGER NOT NULL, bytes BLOB NOT NULL);
  CREATE TABLE snapshots (id INTEGER PRIMARY KEY, bytes BLOB NOT NULL);
  CREATE TABLE chunks (key INTEGER PRIMARY KEY, bytes BLOB NOT NULL);
  PRAGMA application_id = ${APPLICATION_ID};
  PRAGMA user_version = ${FORMAT_VERSION};
`;

export function createTables(database: DatabaseSync): void {
  database.exec(TABLES);
}

/** The key of a chunk, unique among all snapshots. */
export function chunkKey(snapshot: number, position: number): number {
  return snapshot * CHUNKS_MAX + position;
}

/** The range of keys of a snapshot's chunks: from the first key (inclusive) to the second (exclusive). */
export function chunkRange(snapshot: number): [from: number, until: number] {
  return [chunkKey(snapshot, 0), chunkKey(snapshot + 1, 0)];
}

/** The number of the snapshot that a chunk belongs to. */
export function snapshotOf(key: number): number {
  return Math.floor(key / CHUNKS_MAX);
}

/** A row of the table `runs`. */
export interface RunRow {
  readonly first: number;
  readonly last: number;
  readonly bytes: Uint8Array;
}

/** The key and size of a run or a chunk. SQLite knows the size without reading the bytes. */
export interface SizeRow {
  readonly key: number;
  readonly size: number;
}

/** The prepared statements of a connection. */
export type Statements = ReturnType<typeof prepareAll>;

export function prepareAll(database: DatabaseSync): Readonly<Record<StatementName, StatementSync>> {
  const prepared = Object.entries(STATEMENTS).map(([name, sql]) => [name, database.prepare(sql)]);
  return Object.fromEntries(prepared) as Record<StatementName, StatementSync>;
}

type StatementName = keyof typeof STATEMENTS;

const STATEMENTS = {
  begin: 'BEGIN IMMEDIATE',
  commit: 'COMMIT',
  getHead: 'SELECT bytes FROM head WHERE id = 1',
  putHead: 'INSERT INTO head (id, bytes) VALUES (1, ?) ON CONFLICT (id) DO UPDATE SET bytes = excluded.bytes',
  getAddresses: 'SELECT bytes FROM head WHERE id = 2',
  putAddresses: 'INSERT OR REPLACE INTO head (id, bytes) VALUES (2, ?)',
  allRuns: 'SELECT first, last, bytes FROM runs ORDER BY first',
  runsFrom: `SELECT first, last, bytes FROM runs
    WHERE first >= coalesce((SELECT max(first) FROM runs WHERE first <= ?), 0) AND first <= ? ORDER BY first`,
  addRun: 'INSERT INTO runs (first, last, bytes) VALUES (?, ?, ?)',
  runAt: 'SELECT first, last, bytes FROM runs WHERE first < ? ORDER BY first DESC LIMIT 1',
  cutRun: 'UPDATE runs SET last = ?, bytes = ? WHERE first = ?',
  dropRunsFrom: 'DELETE FROM runs WHERE first >= ?',
  sizesOfRuns: `SELECT first AS key, length(bytes) AS size FROM runs
    WHERE first <= ? AND last <= ? ORDER BY first LIMIT ?`,
  dropRun: 'DELETE FROM runs WHERE first = ?',
  dropRunsUpTo: 'DELETE FROM runs WHERE first <= ? AND last <= ?',
  dropAllRuns: 'DELETE FROM runs',
  getSnapshot: 'SELECT bytes FROM snapshots WHERE id = ?',
  addSnapshot: 'INSERT INTO snapshots (id, bytes) VALUES (?, ?)',
  dropSnapshotsBut: 'DELETE FROM snapshots WHERE id <> ?',
  dropSnapshot: 'DELETE FROM snapshots WHERE id = ?',
  getChunk: 'SELECT bytes FROM chunks WHERE key = ?',
  addChunk: 'INSERT INTO chunks (key, bytes) VALUES (?, ?)',
  countChunks: 'SELECT count(*) AS count FROM chunks WHERE key >= ? AND key < ?',
  lastChunk: 'SELECT max(key) AS key FROM chunks',
  sizesOfChunks:
    'SELECT key, length(bytes) AS size FROM chunks WHERE key >= ? AND key < ? ORDER BY key LIMIT ?',
  dropChunk: 'DELETE FROM chunks WHERE key = ?',
  dropChunksBut: 'DELETE FROM chunks WHERE key < ? OR key >= ?',
} as const;
