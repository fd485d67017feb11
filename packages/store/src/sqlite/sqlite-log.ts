import { Closable, InFlightSet } from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import { LogStorageError } from '../log/errors.ts';
import type { LogExtent, LogIdentity, RetainedBlock, StoreLog } from '../log/log-storage.ts';
import { checkAppend } from '../log/rules.ts';
import type { AppendOrigin } from './appender.ts';
import type { OpenedStoreLog } from './messages.ts';
import { unpackBlocks } from './reading/packed-blocks.ts';
import type { StoredPlace } from './records.ts';
import type { StoreWorkers } from './store-workers.ts';

/** An open log in the main thread. It knows the bounds of the log and sends all requests to the worker threads. */
export class SqliteStoreLog extends Closable implements StoreLog, AppendOrigin {
  readonly durability = 'fsync';
  readonly identity: LogIdentity;
  readonly log: number;
  readonly #workers: StoreWorkers;
  readonly #onClosed: () => void;
  #first: Sequence;
  /** Start of the first retained block. */
  #kept: StoredPlace;
  /** End of the last durable block. */
  #end: StoredPlace;
  #newestMs: number;
  /** End of the last block that was appended, durable or not. */
  #taken: { readonly next: Sequence; readonly newestMs: number; readonly position: number };
  #failure: Error | undefined;
  /** Pending requests. Closing waits for them. */
  readonly #underWay = new InFlightSet<Promise<unknown>>();
  #lastAppend: Promise<void> | undefined;

  constructor(workers: StoreWorkers, { log, record }: OpenedStoreLog, onClosed: () => void) {
    super();
    const { stream, producer, first, kept, end, newestMs } = record;
    this.#workers = workers;
    this.#onClosed = onClosed;
    this.log = log;
    this.identity = { stream, producer, log: record.log };
    this.#first = first;
    this.#kept = kept;
    this.#end = end;
    this.#newestMs = newestMs;
    this.#taken = { next: end.offset, newestMs, position: end.position };
  }

  get extent(): LogExtent {
    const bytes = this.#end.position - this.#kept.position;
    return { first: this.#first, next: this.#end.offset, bytes, newestMs: this.#newestMs };
  }

  get failure(): Error | undefined {
    return this.#failure;
  }

  append(block: RetainedBlock): Promise<void> {
    try {
      this.#requireOpen();
      if (this.#failure !== undefined) throw this.#failure;
      checkAppend(block, this.#taken);
    } catch (error) {
      return Promise.reject(error as Error);
    }
    const { position } = this.#taken;
    this.#taken = {
      next: block.next,
      newestMs: block.timeMs,
      position: position + block.bytes.length,
    };
    const appended = this.#workers.append(this, { block, position });
    this.#lastAppend = appended;
    return appended;
  }

  settle({ first, next, timeMs, bytes }: RetainedBlock): void {
    if (this.#first === this.#end.offset) {
      this.#first = first;
      this.#kept = { offset: first, position: this.#end.position };
    }
    this.#end = { offset: next, position: this.#end.position + bytes.length };
    this.#newestMs = timeMs;
  }

  fail(error: Error): void {
    this.#failure ??= error;
  }

  async read(from: Sequence, maxBytes: number): Promise<readonly RetainedBlock[]> {
    this.#requireOpen();
    if (from >= this.#end.offset || this.#first === this.#end.offset) return [];
    return unpackBlocks(await this.#during(this.#workers.read('read', this.log, this.#end, from, maxBytes)));
  }

  async offsetAt(timeMs: number): Promise<Sequence> {
    this.#requireOpen();
    // The thread that reads takes about 30 MB, and 0.1 s to start.
    if (timeMs > this.#newestMs || this.#first === this.#end.offset) return this.#end.offset;
    return await this.#during(this.#workers.read('offsetAt', this.log, this.#end, timeMs));
  }

  async offsetWithin(maxBytes: number): Promise<Sequence> {
    this.#requireOpen();
    return await this.#during(this.#workers.read('offsetWithin', this.log, this.#end, maxBytes));
  }

  async trim(below: Sequence): Promise<void> {
    this.#requireOpen();
    // Only durable blocks are trimmed. The call does not apply to pending ones.
    const first = Math.min(below, this.#end.offset);
    if (first <= this.#first) return;
    await this.#during(this.#trim(first));
  }

  async #trim(below: Sequence): Promise<void> {
    const { first, kept } = await this.#workers.trims.add({ log: this.log, below });
    this.#first = first;
    this.#kept = kept;
  }

  protected override async onClose(): Promise<void> {
    // Errors were already reported to the callers.
    await Promise.allSettled([...this.#underWay, this.#lastAppend]);
    this.#onClosed();
  }

  async #during<T>(work: Promise<T>): Promise<T> {
    this.#underWay.add(work);
    try {
      return await work;
    } finally {
      this.#underWay.delete(work);
    }
  }

  #requireOpen(): void {
    if (this.isClosing) throw new LogStorageError('closed', 'the log is closed');
  }
}
