/** `mosaik/sqlite`: keeps data in files, with Node's built-in SQLite. See {@link sqlite}. */
import { sqlite as groupSqlite, type SqliteOptions } from '@mosaik/groups/sqlite';
import { sqlite as storeSqlite } from '@mosaik/store/sqlite';
import { type AnyStorage, combineStorage } from './any-storage.ts';

export type { SqliteOptions } from '@mosaik/groups/sqlite';
export type { AnyStorage } from './any-storage.ts';

/**
 * Keeps data in a SQLite file at `path`. Acknowledged writes survive a loss of power. The file is created on first use; its folder must exist.
 *
 * Each group, collection and queue needs a file of its own. All retained streams and views of a node can share one. The files `<path>-wal` and
 * `<path>-mark` belong to the data: always copy or delete all three together.
 */
export function sqlite(path: string, options: SqliteOptions = {}): AnyStorage {
  return combineStorage(groupSqlite(path, options), storeSqlite(path, { maxThreads: options.maxThreads }));
}
