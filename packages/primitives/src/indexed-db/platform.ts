// The types of browsers are not part of the compilation, because all packages also run in Node.

import { DatabaseError } from './errors.ts';
import { type KeyRange, RECORDS, type RecordKey } from './records.ts';

/** A request of IndexedDB, or a transaction. */
interface Eventful {
  onsuccess?: () => void;
  oncomplete?: () => void;
  onerror?: () => void;
  onabort?: () => void;
  onupgradeneeded?: (event: { readonly oldVersion: number }) => void;
  readonly error: Error | null;
}

export interface DatabaseRequest<Result> extends Eventful {
  readonly result: Result;
}

export interface ObjectStore {
  put(value: unknown, key: RecordKey): unknown;
  delete(range: object): unknown;
  getAll(range: object): DatabaseRequest<readonly unknown[]>;
  getAllKeys(range: object): DatabaseRequest<readonly RecordKey[]>;
}

export interface DatabaseTransaction extends Eventful {
  objectStore(name: string): ObjectStore;
  commit(): void;
  abort(): void;
}

export interface PlatformDatabase {
  createObjectStore(name: string): unknown;
  transaction(
    store: string,
    mode: 'readonly' | 'readwrite',
    options?: { readonly durability: 'strict' },
  ): DatabaseTransaction;
  addEventListener(type: 'close', listener: () => void): void;
  removeEventListener(type: 'close', listener: () => void): void;
  close(): void;
}

export type LockOptions = { readonly ifAvailable: true } | { readonly signal: AbortSignal };

interface LockManager {
  /** Holds the lock until the promise of `hold` resolves. Passes null if it is not available. */
  request(
    name: string,
    options: LockOptions,
    hold: (granted: object | null) => Promise<void> | undefined,
  ): Promise<unknown>;
}

/** The parts of a browser that a database needs. All of them are undefined in Node, except for locks. */
export const platform = globalThis as unknown as {
  readonly indexedDB?: { open(name: string, version: number): DatabaseRequest<PlatformDatabase> };
  readonly IDBKeyRange: { bound(...range: KeyRange): object };
  readonly navigator?: { readonly locks?: LockManager };
};

/** Starts a transaction. Its writes are durable when it completes. */
export function begin(database: PlatformDatabase, mode: 'readonly' | 'readwrite'): DatabaseTransaction {
  try {
    return database.transaction(RECORDS, mode, { durability: 'strict' });
  } catch (thrown) {
    // The browser has closed the database, such as when the user has deleted the data of the page.
    throw DatabaseError.of(thrown as Error);
  }
}
