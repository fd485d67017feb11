import {
  durationText,
  invariant,
  type PeerId,
  type Runtime,
  shortId,
  toError,
  type WaitOptions,
  waitFor,
} from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import { OLD_COPY } from '../errors.ts';
import { LogStorageError } from '../log/errors.ts';
import type { LogExtent, LogIdentity, RetainedBlock, Retention, StoreLog } from '../log/log-storage.ts';
import { FailedReads } from './failed-reads.ts';
import type { Replication } from './replication.ts';
import { Tail, type TailBudget } from './tail.ts';

/** Memory of a pending block apart from its data: mostly promises. */
const BLOCK_OVERHEAD_BYTES = 2048;
/** Time without a finished write after which the disk counts as stalled, in ms. */
const STALLED_AFTER_MS = 5_000;
/** Time for which a contradiction is reported, in ms. Mirrors repeat theirs. */
const CONTRADICTED_FOR_MS = 60_000;

interface ServedLogOptions {
  readonly runtime: Pick<Runtime, 'now'>;
  /** Whether this node currently produces the log. */
  readonly isOwn: boolean;
  /** Monotonic time at which this node began to produce the log. */
  readonly openedAtMs?: number;
  readonly retention: Retention;
  readonly tails: TailBudget;
  /** Which mirrors have the data of this log, if its producer waits for them. */
  readonly replication?: Replication | undefined;
  /** Called when a block could not be persisted or replicated. The log must then be resumed. */
  readonly onFailed?: () => void;
}

/**
 * A log that this node retains and serves: its storage, its newest blocks in memory, and the readers that wait for more.
 *
 * Invariant: readers only see durable data. Each reads at its own rate, so that no reader delays another one or the writer.
 */
export class ServedLog {
  #storage: StoreLog;
  /** Whether this node currently produces the log. */
  readonly isOwn: boolean;
  readonly replication: Replication | undefined;
  readonly failedReads: FailedReads;
  readonly #runtime: ServedLogOptions['runtime'];
  readonly #retention: Retention;
  readonly #onFailed: () => void;
  readonly #tail: Tail;
  readonly #opened: { readonly atMs: number; readonly next: Sequence };
  readonly #waiting = new Set<() => void>();
  /** Size of the blocks that were given to the storage and are not durable yet. */
  #pendingBytes = 0;
  /** Monotonic time since which the storage has pending blocks and has finished none. */
  #pendingSinceMs = 0;
  #takenNext: Sequence;
  #shownNext: Sequence;
  #failure: Error | undefined;
  #isClosed = false;
  #contradiction = { text: '', untilMs: Number.NEGATIVE_INFINITY };

  constructor(storage: StoreLog, options: ServedLogOptions) {
    const { isOwn, retention, tails, replication, onFailed = () => {} } = options;
    this.#tail = new Tail(tails);
    this.#runtime = options.runtime;
    this.failedReads = new FailedReads(options.runtime);
    this.#storage = storage;
    this.isOwn = isOwn;
    this.#opened = { atMs: options.openedAtMs ?? Number.NEGATIVE_INFINITY, next: storage.extent.next };
    this.replication = replication;
    this.#retention = retention;
    this.#onFailed = onFailed;
    this.#takenNext = storage.extent.next;
    this.#shownNext = storage.extent.next;
  }

  get storage(): StoreLog {
    return this.#storage;
  }

  get identity(): LogIdentity {
    return this.storage.identity;
  }

  /** The part of the log that can be read. `maxItems` is applied exactly, even before the storage is trimmed. */
  get extent(): LogExtent {
    const { first, bytes, newestMs } = this.storage.extent;
    const next = this.#shownNext;
    const { maxItems = Number.POSITIVE_INFINITY } = this.#retention;
    return { first: Math.min(Math.max(first, next - maxItems), next), next, bytes, newestMs };
  }

  /** End of the blocks that were given to the storage, durable or not. */
  get takenNext(): Sequence {
    return this.#takenNext;
  }

  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  /** The error with which a block could not be persisted. */
  get failure(): Error | undefined {
    return this.#failure;
  }

  /** Explains that the disk does not finish writes. Undefined if it does. */
  get stall(): string | undefined {
    const waitMs = this.#runtime.now() - this.#pendingSinceMs;
    if (this.#pendingBytes === 0 || waitMs < STALLED_AFTER_MS) return undefined;
    return `waits for its disk, which has finished no write for ${durationText(waitMs)}`;
  }

  /** Explains that a reader has recently had data of this log that the log lacks. */
  get contradiction(): string | undefined {
    const { text, untilMs } = this.#contradiction;
    return this.#runtime.now() < untilMs ? text : undefined;
  }

  /** Records that a reader has such data, and returns the explanation. */
  contradictedBy(reader: PeerId): string {
    const text = `lacks data that ${shortId(reader)} has read from it. ${OLD_COPY}`;
    this.#contradiction = { text, untilMs: this.#runtime.now() + CONTRADICTED_FOR_MS };
    return text;
  }

  /** Returns the offset at which this node began to produce the log, if that was after a monotonic time. */
  startIfAfter(atMs: number): Sequence | undefined {
    return this.#opened.atMs > atMs ? this.#opened.next : undefined;
  }

  /** Persists a block and makes it readable when it is durable. Returns undefined if it is durable on return. */
  append(block: RetainedBlock): Promise<void> | undefined {
    invariant(block.first >= this.#takenNext, 'a log goes back');
    const pending = this.storage.append(block);
    this.#takenNext = block.next;
    if (pending === undefined) {
      this.#show(block);
      return undefined;
    }
    if (this.#pendingBytes === 0) this.#pendingSinceMs = this.#runtime.now();
    const bytes = block.bytes.length + BLOCK_OVERHEAD_BYTES;
    this.#pendingBytes += bytes;
    return pending.then(
      () => {
        this.#pendingBytes -= bytes;
        if (this.#pendingBytes > 0) this.#pendingSinceMs = this.#runtime.now();
        this.#show(block);
      },
      (thrown) => {
        this.#pendingBytes -= bytes;
        this.fail(toError(thrown));
        throw thrown;
      },
    );
  }

  /** Records and reports the first failure since the log was opened or resumed. */
  fail(error: Error): void {
    if (this.#failure !== undefined) return;
    this.#failure = error;
    this.#onFailed();
  }

  /** Continues after a failure with the same log, which was opened again. Blocks that it does not contain were rejected. */
  resume(storage: StoreLog): void {
    invariant(storage.identity.log === this.identity.log, 'a log continues as itself');
    this.#storage = storage;
    this.#failure = undefined;
    this.#tail.clear();
    this.#takenNext = storage.extent.next;
    this.#shownNext = storage.extent.next;
    this.#wake();
  }

  /** Closes the storage, and frees the blocks in memory. Readers that wait for more data fail, and can then ask for a copy that was opened again. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#wake();
    await this.storage.close();
    this.#tail.clear();
  }

  /** Reads blocks, beginning with the one that contains `from` or the next one. Returns none at the end of the log. */
  read(from: Sequence, maxBytes: number): readonly RetainedBlock[] | Promise<readonly RetainedBlock[]> {
    // The tail and the storage may still have blocks that retention has removed. A reader would receive none of them, and read them again forever.
    const first = Math.max(from, this.extent.first);
    return this.#tail.read(first, maxBytes) ?? this.storage.read(first, maxBytes);
  }

  /** Resolves when the log has data at or after `position`. @throws {LogStorageError} when the log is closed. */
  reaches(position: Sequence, options: WaitOptions): Promise<void> {
    return waitFor<void>('waiting for a log to grow', options.signal, (resolve, reject) =>
      this.#watch(() => {
        if (this.#isClosed) reject(new LogStorageError('closed', 'the log is closed'));
        else if (this.#shownNext > position) resolve();
      }),
    );
  }

  /** Calls `listener` when the log has data at or after `position`, and with all later data. Returns a function that ends this. */
  onReached(position: Sequence, listener: () => void): () => void {
    return this.#watch(() => {
      if (this.#shownNext > position) listener();
    });
  }

  #watch(wake: () => void): () => void {
    wake();
    this.#waiting.add(wake);
    return () => void this.#waiting.delete(wake);
  }

  #show(block: RetainedBlock): void {
    invariant(this.storage.extent.next >= block.next, 'a block is shown before it is durable');
    this.#shownNext = block.next;
    this.#tail.push(block);
    this.#wake();
  }

  #wake(): void {
    for (const wake of [...this.#waiting]) wake();
  }
}
