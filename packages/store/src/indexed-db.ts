/**
 * `@mosaik/store/indexed-db`: stores logs and snapshots in a browser, so that they survive when the tab is closed or loaded again.
 * See {@link indexedDb}.
 */
import { requireKnownOptions } from '@mosaik/primitives';
import {
  DatabaseError,
  IndexedDatabase,
  type IndexedDbOptions,
  type KeyRange,
  type RecordChanges,
  type RecordKey,
  trimBuffer,
} from '@mosaik/primitives/indexed-db';
import type { Sequence } from '@mosaik/streams';
import { LogStorageError } from './log/errors.ts';
import type { LogListing, LogStore, RetainedBlock } from './log/log-storage.ts';
import { MemoryLogStore, type StoreContent } from './memory/memory.ts';
import { type MemoryLogJournal, MemoryLogState } from './memory/memory-log.ts';

/** Releases with version 1 would skip blocks whose definitions have more than 22 keys. */
const FORMAT_VERSION = 2;

const LOG = 'log';
const BLOCK = 'block';
const SNAPSHOT = 'snapshot';

export type { IndexedDbOptions };

/** The record of a log, besides its blocks. */
interface StoredLogRecord extends LogListing {
  readonly first: Sequence;
  readonly next: Sequence;
  readonly newestMs: number;
}

/**
 * Stores logs and snapshots of views in the browser, in the IndexedDB database `name`. A single tab can use it at a time. The page must come from
 * HTTPS or localhost.
 *
 * Acknowledged data is on disk. All logs are also in memory while the database is open, so limit them with `retention`. A browser that runs out
 * of disk space may delete the data of a page, unless the page has called `navigator.storage.persist()`.
 */
export function indexedDb(name: string, options: IndexedDbOptions = {}): LogStore {
  const { waitMs } = options;
  requireKnownOptions(options, { waitMs });
  return new MemoryLogStore('fsync', () => load(name, waitMs));
}

async function load(name: string, waitMs: number | undefined): Promise<StoreContent> {
  const fail = failAt(`IndexedDB "${name}"`);
  const database = await IndexedDatabase.open(`mosaik-store ${name}`, {
    waitMs,
    version: FORMAT_VERSION,
  }).catch(fail);
  try {
    return new DatabaseContent(database, await readLogs(database), fail);
  } catch (thrown) {
    database.close();
    return fail(thrown);
  }
}

/** Returns a function that throws an error of the database as one of this storage. */
function failAt(where: string): (thrown: unknown) => never {
  return (thrown) => {
    if (!(thrown instanceof DatabaseError)) throw thrown;
    const { reason, message } = thrown;
    const text = `${where}: ${message}`;
    if (reason === 'inUse')
      throw new LogStorageError('inUse', `${text}. Close that tab, or use another name`, { cause: thrown });
    throw new LogStorageError('io', text, { cause: thrown });
  };
}

/** The content of an open database. */
class DatabaseContent implements StoreContent {
  readonly #database: IndexedDatabase;
  /** The numbers of the logs, which are part of the keys of their records. */
  readonly #numbers: Map<MemoryLogState, number>;
  readonly #fail: (thrown: unknown) => never;
  #lastNumber: number;

  constructor(
    database: IndexedDatabase,
    numbers: Map<MemoryLogState, number>,
    fail: (thrown: unknown) => never,
  ) {
    this.#database = database;
    this.#numbers = numbers;
    this.#fail = fail;
    this.#lastNumber = Math.max(0, ...numbers.values());
  }

  get logs(): Iterable<MemoryLogState> {
    return this.#numbers.keys();
  }

  async add(log: MemoryLogState): Promise<void> {
    const number = ++this.#lastNumber;
    this.#numbers.set(log, number);
    try {
      await this.#write({ put: [recordOf(number, log)] });
    } catch (thrown) {
      this.#numbers.delete(log);
      throw thrown;
    }
  }

  async remove(log: MemoryLogState): Promise<void> {
    const number = this.#numbers.get(log) as number;
    this.#numbers.delete(log);
    try {
      await this.#write({ remove: [only([LOG, number]), blocksOf(number)] });
    } catch (thrown) {
      // The log would otherwise be added a second time.
      this.#numbers.set(log, number);
      throw thrown;
    }
  }

  journalOf(log: MemoryLogState): MemoryLogJournal {
    const number = this.#numbers.get(log) as number;
    const writer = this.#database.writer();
    const write = (changes: RecordChanges): Promise<void> => writer.write(changes).catch(this.#fail);
    return {
      append: ({ bytes, first, next, count, timeMs }) => {
        const block = { bytes: trimBuffer(bytes), first, next, count, timeMs } satisfies RetainedBlock;
        return write({ put: [[[BLOCK, number, first], block]] });
      },
      trimmed: () => {
        const [oldest] = log.read(log.extent.first, 0);
        const end = (oldest?.first ?? log.extent.next) - 1;
        const changes: RecordChanges = {
          remove: [
            [
              [BLOCK, number],
              [BLOCK, number, end],
            ],
          ],
          put: [recordOf(number, log)],
        };
        // A writer refuses everything after a failure. If the quota was the cause, only trimming can make room.
        return writer.write(changes).catch(async () => {
          // Above the quota, Chromium permits only deletions. Without a block, only the record shows where the log ends.
          if (oldest !== undefined) await this.#write({ remove: changes.remove ?? [] });
          await this.#write(changes);
        });
      },
      settled: () => writer.settled(),
    };
  }

  async loadSnapshot(view: string): Promise<Uint8Array | undefined> {
    const [record] = await this.#database.read(only([SNAPSHOT, view])).catch(this.#fail);
    return record?.[1] as Uint8Array | undefined;
  }

  async saveSnapshot(view: string, snapshot: Uint8Array): Promise<void> {
    await this.#write({ put: [[[SNAPSHOT, view], snapshot.slice()]] });
  }

  close(): void {
    this.#database.close();
  }

  async #write(changes: RecordChanges): Promise<void> {
    await this.#database.writer().write(changes).catch(this.#fail);
  }
}

async function readLogs(database: IndexedDatabase): Promise<Map<MemoryLogState, number>> {
  const logs = new Map<MemoryLogState, number>();
  for (const [[, number], record] of await database.read(numbered(LOG))) {
    const blocks = await database.read(blocksOf(number as number));
    const values = blocks.map(([, block]) => block as RetainedBlock);
    logs.set(restore(record as StoredLogRecord, values), number as number);
  }
  return logs;
}

function restore(record: StoredLogRecord, blocks: readonly RetainedBlock[]): MemoryLogState {
  const { stream, producer, log, isOwn, first, next, newestMs } = record;
  const end = blocks.length === 0 ? { next, newestMs } : undefined;
  const state = new MemoryLogState({ stream, producer, log }, isOwn, end);
  for (const block of blocks) state.append(block);
  state.trim(first);
  return state;
}

function recordOf(number: number, { identity, isOwn, extent }: MemoryLogState): [RecordKey, StoredLogRecord] {
  const { first, next, newestMs } = extent;
  return [[LOG, number], { ...identity, isOwn, first, next, newestMs }];
}

function only(key: RecordKey): KeyRange {
  return [key, key];
}

function numbered(...start: RecordKey): KeyRange {
  return [start, [...start, Number.POSITIVE_INFINITY]];
}

function blocksOf(log: number): KeyRange {
  return numbered(BLOCK, log);
}
