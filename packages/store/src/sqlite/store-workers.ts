/** The requests of a store to its two worker threads, which it shares with other stores. */

import type { Runtime } from '@mosaik/primitives';
import { createLog } from '@mosaik/primitives';
import { programBeside, WorkerPool } from '@mosaik/sqlite';
import { bytesToHex } from '@noble/hashes/utils.js';
import type { LogStorageError } from '../log/errors.ts';
import type { LogListing } from '../log/log-storage.ts';
import { Appender, type AppendOrigin, type PlacedBlock } from './appender.ts';
import { BatchQueue } from './batch-queue.ts';
import { errorOf, REPLACE_FILE, type StoreFailure } from './failure.ts';
import type {
  AppendBlocks,
  ArgumentsOf,
  ForStore,
  OpenedStoreLog,
  ResultOf,
  StoreTestOptions,
  Trimmed,
  TrimRequest,
  WorkerCall,
} from './messages.ts';
import type { ReaderMethods } from './reading/worker.ts';
import type { WriterMethods } from './writing/store-writer.ts';

const log = createLog('store:sqlite');

const STORE_ID_BYTES = 16;
/** After these requests, data may exist that is no longer retained. */
const LEAVES_DATA: ReadonlySet<keyof WriterMethods> = new Set([
  'open',
  'verify',
  'trim',
  'remove',
  'discard',
  'save',
]);

const writers = new WorkerPool<ForStore<AppendBlocks | WorkerCall<WriterMethods>>, unknown, StoreFailure>(
  programBeside(import.meta.url, './writing/worker'),
  'mosaik-store-writer',
);
const readers = new WorkerPool<ForStore<WorkerCall<ReaderMethods>>, unknown, StoreFailure>(
  programBeside(import.meta.url, './reading/worker'),
  'mosaik-store-reader',
);

export interface SqliteStoreOptions extends StoreTestOptions {
  readonly path: string;
  readonly runtime: Pick<Runtime, 'randomBytes'>;
  readonly maxThreads?: number | undefined;
}

export class StoreWorkers {
  readonly where: string;
  readonly newLogs: BatchQueue<LogListing, OpenedStoreLog> = new BatchQueue((logs) =>
    this.write('begin', logs),
  );
  readonly trims: BatchQueue<TrimRequest, Trimmed> = new BatchQueue((trims) => this.write('trim', trims));
  readonly removals: BatchQueue<number, void> = new BatchQueue((logs) =>
    this.write('remove', logs).then(() => []),
  );
  readonly #path: string;
  readonly #writer: ReturnType<typeof writers.acquire>;
  readonly #appender: Appender;
  #reader: ReturnType<typeof readers.acquire> | undefined;
  #isSweeping = false;
  #hasReportedDamage = false;
  #isClosing = false;

  private constructor(path: string, maxThreads: number | undefined) {
    this.#writer = writers.acquire(maxThreads);
    this.where = `SQLite at ${path}`;
    this.#path = path;
    this.#appender = new Appender((work) => {
      const transfer = [work.heads.buffer, work.bytes.buffer];
      return this.#writer.client.send(
        { ...work, store: this.#writer.number },
        { toError: this.#toError, transfer },
      );
    });
  }

  /**
   * Opens the database.
   *
   * @throws {LogStorageError} when the store cannot be used.
   */
  static async open({ path, runtime, maxThreads, ...test }: SqliteStoreOptions): Promise<{
    readonly workers: StoreWorkers;
    readonly logs: readonly OpenedStoreLog[];
  }> {
    const workers = new StoreWorkers(path, maxThreads);
    const store = bytesToHex(runtime.randomBytes(STORE_ID_BYTES));
    try {
      return { workers, logs: await workers.write('open', { path, store, ...test }) };
    } catch (error) {
      await workers.close();
      throw error;
    }
  }

  append(origin: AppendOrigin, placed: PlacedBlock): Promise<void> {
    return this.#appender.append(origin, placed);
  }

  /** Calls a method of the thread that writes. */
  async write<Name extends keyof WriterMethods>(
    method: Name,
    ...args: ArgumentsOf<WriterMethods, Name>
  ): Promise<ResultOf<WriterMethods, Name>> {
    const transfer = args.flatMap((arg) => (arg instanceof Uint8Array ? [arg.buffer as ArrayBuffer] : []));
    const result = await this.#writer.client.send(
      { kind: 'call', method, args, store: this.#writer.number },
      { toError: this.#toError, transfer },
    );
    if (LEAVES_DATA.has(method)) this.#sweep();
    return result as ResultOf<WriterMethods, Name>;
  }

  /** Calls a method of the thread that reads. */
  async read<Name extends keyof ReaderMethods>(
    method: Name,
    ...args: ArgumentsOf<ReaderMethods, Name>
  ): Promise<ResultOf<ReaderMethods, Name>> {
    const { client, number: store } = this.#startReader();
    const call = { kind: 'call', method, args, store } as const;
    return (await client.send(call, { toError: this.#toError })) as ResultOf<ReaderMethods, Name>;
  }

  /**
   * Removes data that is no longer retained, in the background. It works in small steps, so that appended blocks do not wait long.
   * Unfinished work is continued the next time.
   */
  #sweep(): void {
    if (this.#isSweeping || this.#isClosing) return;
    this.#isSweeping = true;
    this.write('sweep').then(
      (hasMore) => {
        this.#isSweeping = false;
        if (hasMore) this.#sweep();
      },
      // Retained data does not depend on this. The next write reports other errors than damage.
      (error: LogStorageError) => {
        this.#isSweeping = false;
        if (error.code !== 'ERR_LOG_DAMAGED' || this.#hasReportedDamage) return;
        this.#hasReportedDamage = true;
        log.alert(
          '%s. Old data cannot be removed, so the file grows. Remedy: %s',
          error.message,
          REPLACE_FILE,
        );
      },
    );
  }

  async close(): Promise<void> {
    this.#isClosing = true;
    await Promise.all([this.newLogs.drained, this.removals.drained]);
    const reader = this.#reader;
    // The writer is closed last, because the last connection to a database cleans it up. Earlier errors were already reported to their
    // callers.
    if (reader !== undefined && !reader.client.hasFailed) await this.read('close').catch(() => {});
    reader?.release();
    await this.write('close').catch(() => {});
    this.#writer.release();
  }

  /** Opens the database for reading on the first request, and again if the thread has died. */
  #startReader(): ReturnType<typeof readers.acquire> {
    if (this.#reader !== undefined && !this.#reader.client.hasFailed) return this.#reader;
    this.#reader = readers.acquire();
    // If the thread dies or could not start, the following requests fail, too.
    if (!this.#reader.client.hasFailed) this.read('open', this.#path).catch(() => {});
    return this.#reader;
  }

  readonly #toError = (failure: StoreFailure): Error => errorOf(this.where, failure);
}
