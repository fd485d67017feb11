/** `mosaik/indexed-db`: keeps data in the browser. See {@link indexedDb}. */
import { indexedDb as groupIndexedDb, type IndexedDbOptions } from '@mosaik/groups/indexed-db';
import { indexedDb as storeIndexedDb } from '@mosaik/store/indexed-db';
import { type AnyStorage, combineStorage } from './any-storage.ts';

export type { IndexedDbOptions } from '@mosaik/groups/indexed-db';
export type { AnyStorage } from './any-storage.ts';
export { StoredKeyError, storedSecretKey } from './stored-key.ts';

/**
 * Keeps data in the browser, in the IndexedDB database `name`. Each group, collection and queue needs a name of its own. All retained streams
 * and views of a tab can share one. A single tab can use a database at a time, and the page must come from HTTPS or localhost.
 *
 * Acknowledged writes are on disk. All data is also in memory while it is open. A browser that runs out of disk space may delete the data of a
 * page, unless the page has called `navigator.storage.persist()`.
 */
export function indexedDb(name: string, options: IndexedDbOptions = {}): AnyStorage {
  return combineStorage(groupIndexedDb(name, options), storeIndexedDb(name, options));
}
