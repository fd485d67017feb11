/** A thread that reads stores. It has its own connection to each, so that reading and writing do not block each other. */
import { DatabaseSync } from 'node:sqlite';
import { invariant } from '@mosaik/primitives';
import { type Reply, rollBack, sendReplies, serve, type WorkerRequest } from '@mosaik/sqlite';
import { failureOf, type StoreFailure } from '../failure.ts';
import type { ForStore, WorkerCall } from '../messages.ts';
import { type LogRecord, type StoredPlace, StoreRecords } from '../records.ts';
import { readSnapshot } from '../snapshot-table.ts';
import { LogReader } from './log-reader.ts';
import { type PackedBlocks, packBlocks } from './packed-blocks.ts';

/** Time to wait while the writer restarts the write-ahead log. */
const BUSY_TIMEOUT_MS = 5_000;
/** Size of SQLite's cache. Each write of the other connection empties it, and the operating system caches the file, too. */
const CACHE_KIB = 256;

/** An open database, and the readers of its logs. */
interface OpenStore {
  readonly database: DatabaseSync;
  readonly records: StoreRecords;
  readonly logs: Map<number, LogReader>;
}

type ReaderWork = ForStore<WorkerCall<ReaderMethods>>;

/** A store is opened by its first read, and by the next one if that fails. */
const paths = new Map<number, string>();
const stores = new Map<number, OpenStore>();

serve<ReaderWork>((requests) => {
  for (const request of requests) {
    const answered = answer(request);
    sendReplies([answered], buffersOf(answered));
  }
});

function answer({ id, work }: WorkerRequest<ReaderWork>): Reply<unknown, StoreFailure> {
  try {
    const method = methodsOf(work.store)[work.method] as (...args: readonly unknown[]) => unknown;
    return { id, value: method(...work.args) };
  } catch (thrown) {
    return { id, failure: failureOf(thrown) };
  }
}

/** The requests to this thread. `end` is the end of the log when the request was made. */
export interface ReaderMethods {
  open(path: string): void;
  read(log: number, end: StoredPlace, from: number, maxBytes: number): PackedBlocks;
  offsetAt(log: number, end: StoredPlace, timeMs: number): number;
  offsetWithin(log: number, end: StoredPlace, maxBytes: number): number;
  load(view: string): Uint8Array | undefined;
  close(): void;
}

function methodsOf(store: number): ReaderMethods {
  return {
    open: (path) => void paths.set(store, path),
    read: (log, end, from, maxBytes) =>
      readLog(store, log, (reader, record) => packBlocks(reader.read({ record, end }, from, maxBytes))),
    offsetAt: (log, end, timeMs) =>
      readLog(store, log, (reader, record) => reader.offsetAt({ record, end }, timeMs)),
    offsetWithin: (log, end, maxBytes) =>
      readLog(store, log, (reader, record) => reader.offsetWithin({ record, end }, maxBytes)),
    load: (view) =>
      inTransaction(store, ({ database, records }) => {
        const saved = new Map(records.snapshots.views).get(view);
        return saved === undefined ? undefined : readSnapshot(database, saved);
      }),
    close() {
      const opened = stores.get(store);
      stores.delete(store);
      paths.delete(store);
      opened?.database.close();
    },
  };
}

function open(path: string): OpenStore {
  const database = new DatabaseSync(path, { readOnly: true });
  try {
    database.exec(`PRAGMA busy_timeout = ${BUSY_TIMEOUT_MS}; PRAGMA cache_size = -${CACHE_KIB}`);
    return { database, records: new StoreRecords(database, { isReadOnly: true }), logs: new Map() };
  } catch (error) {
    database.close();
    throw error;
  }
}

/** Reads in a transaction, so that all parts of an answer are consistent. */
function inTransaction<T>(store: number, read: (opened: OpenStore) => T): T {
  const path = paths.get(store);
  invariant(path !== undefined, 'the reader is opened first');
  const opened = stores.get(store) ?? open(path);
  stores.set(store, opened);
  opened.database.exec('BEGIN');
  try {
    return read(opened);
  } finally {
    rollBack(opened.database);
  }
}

function readLog<T>(store: number, log: number, read: (reader: LogReader, record: LogRecord) => T): T {
  return inTransaction(store, ({ database, records, logs }) => {
    const reader = logs.get(log) ?? new LogReader(database, log);
    logs.set(log, reader);
    return read(reader, records.log(log));
  });
}

function buffersOf(reply: Reply<unknown, StoreFailure>): ArrayBuffer[] {
  if (reply.failure !== undefined) return [];
  const { value } = reply;
  if (value instanceof Uint8Array) return [value.buffer as ArrayBuffer];
  if (typeof value !== 'object') return [];
  return [value as PackedBlocks].flat().map(({ bytes }) => bytes.buffer as ArrayBuffer);
}
