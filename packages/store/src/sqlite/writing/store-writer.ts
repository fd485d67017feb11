import { invariant } from '@mosaik/primitives';
import type { Reply, WorkerRequest } from '@mosaik/sqlite';
import type { LogListing } from '../../log/log-storage.ts';
import { failureOf, REPLACE_FILE, type StoreFailure } from '../failure.ts';
import {
  type AppendBlocks,
  CHECKPOINT_BYTES,
  HEAD_NUMBERS,
  type OpenedStoreLog,
  type OpenStoreOptions,
  type SaveRequest,
  type Trimmed,
  type TrimRequest,
  type WorkerCall,
} from '../messages.ts';
import { PAGE_BYTES } from './opening.ts';
import { StoreDatabase } from './store-database.ts';

/** Maximum size of the blocks in one transaction. */
const TRANSACTION_BYTES_MAX = 8 * 1024 * 1024;

type Method = keyof WriterMethods;
export type WriterRequest = WorkerRequest<AppendBlocks | WorkerCall<WriterMethods>>;
type WriterReply = Reply<unknown, StoreFailure>;

/**
 * Size of the smallest transaction in the write-ahead log: the page with the block, and that with the record of the log. A stream of small
 * data, each in a transaction of its own, would otherwise fill the disk with pages before the first checkpoint.
 */
const TRANSACTION_BYTES_MIN = 2 * PAGE_BYTES;

/** The requests to the thread that writes, except for appended blocks. */
export interface WriterMethods {
  open(options: OpenStoreOptions): readonly OpenedStoreLog[];
  begin(logs: readonly LogListing[]): readonly OpenedStoreLog[];
  verify(log: number): OpenedStoreLog;
  trim(requests: readonly TrimRequest[]): readonly Trimmed[];
  remove(logs: readonly number[]): void;
  /** Removes a part of the data that is no longer retained. Returns whether more may exist. */
  sweep(): boolean;
  /** Returns the number for a new snapshot. */
  stage(): number;
  chunk(snapshot: number, position: number, bytes: Uint8Array): void;
  discard(snapshot: number): void;
  save(requests: readonly SaveRequest[]): void;
  close(): void;
}

/** Writes one store. Blocks that arrive while the disk is busy are written in one transaction, with one fsync. */
export class StoreWriter {
  #opened: StoreDatabase | undefined;
  /** Set after an error that leaves the content of the disk unknown. Nothing is written afterwards. */
  #broken: StoreFailure | undefined;
  /** Logs that have lost a block. Nothing is appended to them until they are opened again. */
  readonly #failedLogs = new Map<number, StoreFailure>();
  #checkpointBytes = CHECKPOINT_BYTES;
  #bytesToCheckpoint = 0;
  /** Whether a write has found the disk full since the last checkpoint. */
  #isDiskFull = false;

  readonly #methods: WriterMethods = {
    open: (options) => {
      this.#opened = new StoreDatabase(options);
      this.#checkpointBytes = options.checkpointBytes ?? CHECKPOINT_BYTES;
      return this.#opened.logs;
    },
    begin: (logs) => this.#database().begin(logs),
    verify: (log) => {
      this.#failedLogs.delete(log);
      return this.#database().verify(log);
    },
    trim: (requests) => this.#database().trim(requests),
    remove: (logs) => this.#database().remove(logs),
    sweep: () => this.#sweep(),
    stage: () => this.#database().stage(),
    chunk: (snapshot, position, bytes) => {
      this.#bytesToCheckpoint += bytes.length;
      this.#database().putChunk(snapshot, position, bytes);
    },
    discard: (snapshot) => this.#database().discard(snapshot),
    save: (requests) => {
      for (const { snapshot } of requests)
        if (snapshot instanceof Uint8Array) this.#bytesToCheckpoint += snapshot.length;
      this.#database().save(requests);
    },
    close: () => {
      const opened = this.#opened;
      this.#opened = undefined;
      opened?.close();
    },
  };

  get isOpen(): boolean {
    return this.#opened !== undefined;
  }

  /** Executes requests in order. */
  run(requests: readonly WriterRequest[], reply: (replies: readonly WriterReply[]) => void): void {
    for (const group of groupsOf(requests)) {
      reply(this.#answer(group));
      // Each log has pages of its own.
      const pages = 1 + (this.#opened?.takeChangedLogs() ?? 0);
      this.#bytesToCheckpoint += Math.max(TRANSACTION_BYTES_MIN, pages * PAGE_BYTES);
      this.#checkpointIfDue();
    }
  }

  #answer(group: readonly WriterRequest[]): readonly WriterReply[] {
    const [{ id, work }] = group as readonly [WriterRequest];
    if (work.kind === 'append') return this.#appendAll(group as readonly WorkerRequest<AppendBlocks>[]);
    try {
      if (this.#broken !== undefined && work.method !== 'close') return [{ id, failure: this.#broken }];
      const method = this.#methods[work.method] as (...args: readonly unknown[]) => unknown;
      return [{ id, value: method(...work.args) }];
    } catch (thrown) {
      return [{ id, failure: this.#undo(thrown, work.method) }];
    }
  }

  #appendAll(requests: readonly WorkerRequest<AppendBlocks>[]): readonly WriterReply[] {
    const failures = requests.map(({ work }) => this.#broken ?? this.#failureBefore(work));
    const works = requests.map(({ work }) => work).filter((_, index) => failures[index] === undefined);
    let failure: StoreFailure | undefined;
    try {
      if (works.length > 0) this.#database().append(works);
      for (const { bytes } of works) this.#bytesToCheckpoint += bytes.length;
    } catch (thrown) {
      failure = this.#undo(thrown, 'append');
      for (const work of works) for (const log of logsOf(work)) this.#failedLogs.set(log, failure);
    }
    return requests.map(({ id }, index) => {
      const own = failures[index] ?? failure;
      return own === undefined ? { id, value: undefined } : { id, failure: own };
    });
  }

  #failureBefore(work: AppendBlocks): StoreFailure | undefined {
    const before = logsOf(work).map((log) => this.#failedLogs.get(log));
    const failure = before.find((candidate) => candidate !== undefined);
    // All logs of a failed transaction fail: a log that has lost a block must not get the next one.
    if (failure !== undefined) for (const log of logsOf(work)) this.#failedLogs.set(log, failure);
    return failure;
  }

  #undo(thrown: unknown, method: Method | 'append'): StoreFailure {
    const failure = failureOf(thrown);
    if (method === 'open') return failure;
    // A checkpoint may allow the write-ahead log to be restarted, and free pages of the database.
    if (failure.kind === 'full') this.#isDiskFull = true;
    if (failure.kind === 'io' || (method === 'append' && failure.kind !== 'full')) this.#break(failure);
    try {
      this.#opened?.rollBack();
    } catch (second) {
      this.#break(failureOf(second));
    }
    return this.#broken ?? failure;
  }

  #break(failure: StoreFailure): void {
    const remedy =
      failure.kind === 'damaged'
        ? REPLACE_FILE
        : 'Check the disk and its free space, and restart the process';
    this.#broken = {
      ...failure,
      detail: `${failure.detail}. Nothing more is written to this file. ${remedy}`,
    };
  }

  #sweep(): boolean {
    try {
      return this.#database().sweep();
    } catch (thrown) {
      // No caller waits for this, and retained data is not affected. On a full disk, the next sweep has to free the space.
      this.#database().undoSweep(failureOf(thrown).kind !== 'full');
      throw thrown;
    }
  }

  #checkpointIfDue(): void {
    if (this.#opened === undefined || this.#broken !== undefined) return;
    const dueBytes = Math.min(this.#checkpointBytes, this.#opened.room.checkpointBytes);
    if (this.#bytesToCheckpoint < dueBytes && !this.#isDiskFull) return;
    this.#bytesToCheckpoint = 0;
    try {
      this.#opened.checkpoint(this.#isDiskFull);
      this.#isDiskFull = false;
    } catch (thrown) {
      const failure = failureOf(thrown);
      // The write-ahead log contains all data. It grows until the disk has room or the readers release it.
      if (failure.kind === 'full') this.#isDiskFull = true;
      else if (failure.kind !== 'locked') this.#break(failure);
    }
  }

  #database(): StoreDatabase {
    invariant(this.#opened !== undefined, 'the store is opened first, and not used after it was closed');
    return this.#opened;
  }
}

/** Groups consecutive appends into one transaction. All other requests are executed separately. */
function* groupsOf(requests: readonly WriterRequest[]): Generator<readonly WriterRequest[], void, void> {
  let appends: WriterRequest[] = [];
  let bytes = 0;
  for (const request of requests) {
    const isAppend = request.work.kind === 'append';
    if (appends.length > 0 && (!isAppend || bytes > TRANSACTION_BYTES_MAX)) {
      yield appends;
      appends = [];
      bytes = 0;
    }
    if (request.work.kind === 'append') {
      appends.push(request);
      bytes += request.work.bytes.length;
    } else yield [request];
  }
  if (appends.length > 0) yield appends;
}

function logsOf({ heads }: AppendBlocks): number[] {
  return Array.from({ length: heads.length / HEAD_NUMBERS }, (_, block) => heads[block * HEAD_NUMBERS] ?? 0);
}
