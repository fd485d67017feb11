import { Closable, type PeerId, type StreamId } from '@mosaik/primitives';
import type { Epoch } from '@mosaik/streams';
import { LogStorageError } from '../log/errors.ts';
import type { LogIdentity, LogListing, LogStore, StoreLog } from '../log/log-storage.ts';
import type { OpenedStoreLog } from './messages.ts';
import { SnapshotSaver } from './snapshot-saver.ts';
import { SqliteStoreLog } from './sqlite-log.ts';
import { type SqliteStoreOptions, StoreWorkers } from './store-workers.ts';

/** An open log, or `busy` while it is being opened or removed. */
type InUse = SqliteStoreLog | 'busy';

/** The logs in a database, and which of them are open. */
export class SqliteLogStore extends Closable implements LogStore {
  readonly durability = 'fsync';
  readonly #options: SqliteStoreOptions;
  #opening: Promise<StoreWorkers> | undefined;
  /** The logs by number, in the order in which they were created. */
  readonly #listings = new Map<number, LogListing>();
  readonly #inUse = new Map<string, InUse>();
  #saver: SnapshotSaver | undefined;
  #releasing: Promise<void> | undefined;

  constructor(options: SqliteStoreOptions) {
    super();
    this.#options = options;
  }

  async openOwn(stream: StreamId, producer: PeerId, newLog: () => Epoch): Promise<StoreLog> {
    const workers = await this.#open();
    // A stream has only one own log, regardless of its id.
    return await this.#exclusively(ownKey(stream), async () => {
      const known = this.#find((listing) => listing.isOwn && listing.stream === stream);
      if (known === undefined) return await this.#begin(workers, { stream, producer, log: newLog() }, true);
      if (known.listing.producer !== producer) {
        throw new LogStorageError(
          'other',
          `${workers.where}: the log of this stream belongs to node ${known.listing.producer}. Start this node with the secretKey of that one, or use another file`,
        );
      }
      return await this.#reopen(workers, known.log);
    });
  }

  async openMirror({ stream, producer, log }: LogIdentity): Promise<StoreLog> {
    const workers = await this.#open();
    const identity = { stream, producer, log };
    const known = this.#find((listing) => isSame(listing, identity));
    return await this.#exclusively(keyOf(known?.listing ?? { ...identity, isOwn: false }), () =>
      known === undefined ? this.#begin(workers, identity, false) : this.#reopen(workers, known.log),
    );
  }

  async #begin(workers: StoreWorkers, identity: LogIdentity, isOwn: boolean): Promise<SqliteStoreLog> {
    const { stream, producer, log } = identity;
    const opened = await workers.newLogs.add({ stream, producer, log, isOwn });
    this.#listings.set(opened.log, listingOf(opened));
    return this.#opened(workers, opened);
  }

  async #reopen(workers: StoreWorkers, log: number): Promise<SqliteStoreLog> {
    return this.#opened(workers, await workers.write('verify', log));
  }

  #opened(workers: StoreWorkers, opened: OpenedStoreLog): SqliteStoreLog {
    return new SqliteStoreLog(workers, opened, () => {
      const listing = this.#listings.get(opened.log);
      if (listing !== undefined) this.#inUse.delete(keyOf(listing));
    });
  }

  async list(stream: StreamId): Promise<readonly LogListing[]> {
    await this.#open();
    return [...this.#listings.values()].filter((listing) => listing.stream === stream);
  }

  async remove(identity: LogIdentity): Promise<void> {
    const workers = await this.#open();
    const known = this.#find((listing) => isSame(listing, identity));
    if (known === undefined) return;
    const key = keyOf(known.listing);
    this.#reserve(key);
    try {
      await workers.removals.add(known.log);
      this.#listings.delete(known.log);
    } finally {
      this.#inUse.delete(key);
    }
  }

  async loadSnapshot(view: string): Promise<Uint8Array | undefined> {
    const workers = await this.#open();
    return await workers.read('load', view);
  }

  async saveSnapshot(view: string, snapshot: Uint8Array): Promise<void> {
    const workers = await this.#open();
    this.#saver ??= new SnapshotSaver(workers);
    await this.#saver.save(view, snapshot);
  }

  async release(): Promise<void> {
    if (this.#inUse.size > 0 || this.isClosing) return;
    this.#releasing ??= this.#release().finally(() => {
      this.#releasing = undefined;
    });
    await this.#releasing;
  }

  protected override async onClose(): Promise<void> {
    await this.#releasing;
    await Promise.all([...this.#inUse.values()].map((log) => (log === 'busy' ? undefined : log.close())));
    await this.#release();
  }

  async #release(): Promise<void> {
    const [opening, saver] = [this.#opening, this.#saver];
    this.#opening = undefined;
    this.#saver = undefined;
    const workers = await opening?.catch(() => undefined);
    await saver?.close();
    await workers?.close();
  }

  /** Opens the database on first use. */
  async #open(): Promise<StoreWorkers> {
    await this.#releasing;
    this.#requireOpen();
    this.#opening ??= this.#start();
    const workers = await this.#opening;
    this.#requireOpen();
    return workers;
  }

  async #start(): Promise<StoreWorkers> {
    try {
      const { workers, logs } = await StoreWorkers.open(this.#options);
      this.#listings.clear();
      for (const opened of logs) this.#listings.set(opened.log, listingOf(opened));
      return workers;
    } catch (error) {
      // Another process may release the database. The next call tries again.
      this.#opening = undefined;
      throw error;
    }
  }

  async #exclusively(key: string, open: () => Promise<SqliteStoreLog>): Promise<SqliteStoreLog> {
    this.#reserve(key);
    try {
      const log = await open();
      this.#inUse.set(key, log);
      if (!this.isClosing) return log;
      await log.close();
      throw new LogStorageError('closed', 'the store of logs is closed');
    } catch (error) {
      this.#inUse.delete(key);
      throw error;
    }
  }

  #reserve(key: string): void {
    if (this.#inUse.has(key)) throw new LogStorageError('inUse', 'the log is open already');
    this.#inUse.set(key, 'busy');
  }

  #find(
    matches: (listing: LogListing) => boolean,
  ): { readonly log: number; readonly listing: LogListing } | undefined {
    for (const [log, listing] of this.#listings) if (matches(listing)) return { log, listing };
    return undefined;
  }

  #requireOpen(): void {
    if (this.isClosing) throw new LogStorageError('closed', 'the store of logs is closed');
  }
}

function listingOf({ record }: OpenedStoreLog): LogListing {
  const { stream, producer, log, isOwn } = record;
  return { stream, producer, log, isOwn };
}

function isSame(listing: LogIdentity, { stream, producer, log }: LogIdentity): boolean {
  return listing.stream === stream && listing.producer === producer && listing.log === log;
}

function ownKey(stream: StreamId): string {
  return `own ${stream}`;
}

function keyOf({ stream, producer, log, isOwn }: LogListing): string {
  return isOwn ? ownKey(stream) : `${stream} ${producer} ${log}`;
}
