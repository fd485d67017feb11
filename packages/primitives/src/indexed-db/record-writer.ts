import { DatabaseError } from './errors.ts';
import { begin, type PlatformDatabase, platform } from './platform.ts';
import { RECORDS, type RecordChanges } from './records.ts';

/** Writes records in the order of the calls. Changes that wait for the disk become durable together. */
export class RecordWriter {
  readonly #database: PlatformDatabase;
  #waiting: RecordChanges[] = [];
  /** The next transaction, which takes all waiting changes. */
  #next: Promise<void> | undefined;
  #last: Promise<void> = Promise.resolve();

  constructor(database: PlatformDatabase) {
    this.#database = database;
  }

  /**
   * Writes changes atomically, and resolves when they are durable.
   *
   * @throws {DatabaseError} when this write or an earlier one has failed.
   */
  write(changes: RecordChanges): Promise<void> {
    this.#waiting.push(changes);
    this.#next ??= this.#last = this.#last.then(() => {
      const waiting = this.#waiting;
      this.#waiting = [];
      this.#next = undefined;
      return commit(this.#database, waiting);
    });
    return this.#next;
  }

  /** Waits for all writes. Does not throw, as their callers receive the errors. */
  async settled(): Promise<void> {
    await this.#last.catch(() => {});
  }
}

async function commit(database: PlatformDatabase, changes: readonly RecordChanges[]): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const transaction = begin(database, 'readwrite');
  const fail = (): void => reject(DatabaseError.of(transaction.error));
  transaction.oncomplete = () => resolve();
  transaction.onabort = fail;
  const records = transaction.objectStore(RECORDS);
  try {
    for (const { remove = [], put = [] } of changes) {
      for (const range of remove) records.delete(platform.IDBKeyRange.bound(...range));
      for (const [key, value] of put) records.put(value, key);
    }
    transaction.commit();
  } catch (thrown) {
    // A request throws if its value is too large, for example. Without an abort, the browser would commit the earlier requests.
    reject(DatabaseError.of(thrown as Error));
    transaction.abort();
  }
  // Chromium may never end a committed transaction if the user deletes the data of the page.
  database.addEventListener('close', fail);
  await promise.finally(() => database.removeEventListener('close', fail));
}

/** Returns the same bytes without the rest of their buffer. IndexedDB would store the whole buffer of a view. */
export function trimBuffer(bytes: Uint8Array): Uint8Array {
  return bytes.byteLength === bytes.buffer.byteLength ? bytes : bytes.slice();
}
