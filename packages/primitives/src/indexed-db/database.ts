import { systemRuntime } from '../runtime/system.ts';
import { DatabaseError } from './errors.ts';
import {
  begin,
  type DatabaseRequest,
  type LockOptions,
  type PlatformDatabase,
  platform,
} from './platform.ts';
import { RecordWriter } from './record-writer.ts';
import { type KeyedRecord, type KeyRange, RECORDS, type RecordKey } from './records.ts';

const DEFAULT_WAIT_MS = 3_000;
/** Firefox refuses a single response of more than about 250 MiB. */
const RECORDS_PER_READ = 128;

/** Options of storage in a browser. */
export interface IndexedDbOptions {
  /**
   * How long to wait while another tab uses the database, in ms. A page that is loaded again may overlap with its predecessor. Default 3000.
   */
  readonly waitMs?: number | undefined;
}

interface OpenOptions extends IndexedDbOptions {
  /** Version of the format of the records. It must include all earlier formats, because their records are not converted. */
  readonly version: number;
}

/** A database of the browser with records of any type. A single tab uses it at a time. */
export class IndexedDatabase {
  readonly #database: PlatformDatabase;
  readonly #unlock: () => void;

  private constructor(database: PlatformDatabase, unlock: () => void) {
    this.#database = database;
    this.#unlock = unlock;
  }

  /**
   * Opens a database. Creates it if it does not exist.
   *
   * @throws {DatabaseError} when it cannot be opened, has a higher version, or another tab uses it for longer than `waitMs`.
   */
  static async open(name: string, options: OpenOptions): Promise<IndexedDatabase> {
    const { waitMs = DEFAULT_WAIT_MS, version } = options;
    const { indexedDB } = platform;
    if (indexedDB === undefined) throw new DatabaseError('io', 'IndexedDB exists only in browsers');
    const unlock = await lock(name, waitMs);
    try {
      const request = indexedDB.open(name, version);
      request.onupgradeneeded = ({ oldVersion }) =>
        oldVersion === 0 && request.result.createObjectStore(RECORDS);
      return new IndexedDatabase(await resultOf(request), unlock);
    } catch (thrown) {
      unlock();
      throw thrown;
    }
  }

  /** Reads records in the order of their keys. */
  async read(range: KeyRange): Promise<readonly KeyedRecord[]> {
    const records = begin(this.#database, 'readonly').objectStore(RECORDS);
    const keys = await resultOf(records.getAllKeys(platform.IDBKeyRange.bound(...range)));
    const values: unknown[] = [];
    for (let first = 0; first < keys.length; first += RECORDS_PER_READ) {
      const part = keys.slice(first, first + RECORDS_PER_READ);
      const bounds = platform.IDBKeyRange.bound(part[0] as RecordKey, part.at(-1) as RecordKey);
      values.push(...(await resultOf(records.getAll(bounds))));
    }
    return keys.map((key, index) => [key, values[index]]);
  }

  /** Creates a writer. A failed write of one writer does not affect the others. */
  writer(): RecordWriter {
    return new RecordWriter(this.#database);
  }

  /** Closes the database when its transactions have ended. Other tabs can then open it. */
  close(): void {
    this.#database.close();
    this.#unlock();
  }
}

function resultOf<Result>(request: DatabaseRequest<Result>): Promise<Result> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(DatabaseError.of(request.error));
  });
}

/** Locks a name for this tab. The browser also releases the lock when the tab is closed. */
async function lock(name: string, waitMs: number): Promise<() => void> {
  const locks = platform.navigator?.locks;
  if (locks === undefined)
    throw new DatabaseError('io', 'IndexedDB can only be locked on pages from HTTPS or localhost');
  const { promise: released, resolve: unlock } = Promise.withResolvers<void>();
  const isGranted = (options: LockOptions): Promise<boolean> =>
    new Promise((resolve) => {
      const hold = (granted: object | null): Promise<void> | undefined => {
        resolve(granted !== null);
        return granted === null ? undefined : released;
      };
      locks.request(`mosaik ${name}`, options, hold).catch(() => resolve(false));
    });
  if (await isGranted({ ifAvailable: true })) return unlock;
  const waiting = new AbortController();
  const timer = systemRuntime.setTimer(waitMs, () => waiting.abort());
  const isFree = await isGranted({ signal: waiting.signal });
  timer.cancel();
  if (isFree) return unlock;
  throw new DatabaseError('inUse', 'another tab uses the database');
}
