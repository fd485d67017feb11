/**
 * `@mosaik/store/sqlite`: stores logs and snapshots in a file, with Node's built-in SQLite. Acknowledged data survives a loss of power.
 * Files that are damaged, in use or of an unknown format are rejected with a specific error. See {@link sqlite}.
 */
import { type Runtime, requireInteger, requireKnownOptions, systemRuntime } from '@mosaik/primitives';
import { absolutePath } from '@mosaik/sqlite';
import type { LogStore } from '../log/log-storage.ts';
import type { StoreTestOptions } from './messages.ts';
import { SqliteLogStore } from './sqlite-store.ts';

export type { StoreFailpoint } from './failpoints.ts';
export type { StoreTestOptions } from './messages.ts';

/** Options of {@link sqlite}. */
export interface SqliteOptions extends StoreTestOptions {
  /** Source of randomness. Default: the system's. */
  readonly runtime?: Pick<Runtime, 'randomBytes'> | undefined;
  /**
   * Number of writing threads up to which this file gets a thread of its own. Further files share the threads, and wait for each other's syncs.
   * Raise it if a process writes to many files at once on a slow disk. Each thread takes about 12 MiB. Default 4.
   */
  readonly maxThreads?: number | undefined;
}

/**
 * Stores logs and snapshots of views in the file at `path`, which is created if necessary. Its folder must exist. The files
 * `<path>-wal`, `-shm`, `-mark` and `-lock` are created beside it. To copy or move the store, include `-wal` and `-mark`.
 *
 * SQLite runs in WAL mode with `synchronous=FULL`. One thread writes, with one fsync for all pending blocks, and another one reads;
 * neither waits for the other. The stores of a process share up to `maxThreads` threads that write, and four that read.
 * The file is opened on first use.
 *
 * Reading a damaged block throws a {@link LogStorageError} with the reason `damaged` and its offsets. The data before and after it stays
 * readable. When the disk is full, pending blocks are rejected with `io`; acknowledged data is not lost. The log can be written again
 * after it was closed and opened.
 *
 * @throws {InvalidArgumentError} when `path` is empty, `:memory:` or a URL.
 */
export function sqlite(path: string, options: SqliteOptions = {}): LogStore {
  const { runtime = systemRuntime, maxThreads, ...test } = options;
  requireKnownOptions(options, { runtime, maxThreads, killAt: true, maxPages: true, checkpointBytes: true });
  if (maxThreads !== undefined) requireInteger('maxThreads', 1, maxThreads);
  return new SqliteLogStore({ path: absolutePath(path), runtime, maxThreads, ...test });
}
