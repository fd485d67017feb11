import { toError } from '@mosaik/primitives';
import type { Block } from '../wire/block.ts';
import type { Journal } from './journal.ts';

/** Maximum number of bytes that the journal may have pending before `send` waits. */
const PENDING_BYTES_MAX = 8 * 1024 * 1024;
/** Memory of a pending block apart from its data: mostly promises. Without it, blocks of one small datum could take gigabytes. */
const BLOCK_OVERHEAD_BYTES = 2048;

interface JournalWriterOptions {
  readonly journal: Journal;
  /** Called for each persisted block, in order. */
  readonly onPersisted: (block: Block) => void;
  readonly onFailed: (error: Error) => void;
  /** Called when `isFull` may have changed. */
  readonly onLevel: () => void;
}

/** Writes blocks to the journal, passes them on when they are persisted, and notifies the senders. */
export class JournalWriter {
  readonly #options: JournalWriterOptions;
  /** Pending until the current block is persisted. */
  #open: PromiseWithResolvers<void> | undefined;
  /** The blocks that the journal is writing. */
  readonly #writing = new Set<PromiseWithResolvers<void>>();
  #pendingBytes = 0;
  #last: Promise<void> = Promise.resolve();
  #hasFailed = false;

  constructor(options: JournalWriterOptions) {
    this.#options = options;
  }

  get isFull(): boolean {
    return this.#pendingBytes >= PENDING_BYTES_MAX;
  }

  /** Whether the journal has failed. No further blocks are passed on then, because data would be missing in between. */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  /** Resolves when the current block is persisted. */
  get current(): Promise<void> {
    return this.#current.promise;
  }

  get #current(): PromiseWithResolvers<void> {
    if (this.#open === undefined) {
      this.#open = Promise.withResolvers<void>();
      // Callers of `trySend` do not see this rejection. Their next call throws.
      this.#open.promise.catch(() => {});
    }
    return this.#open;
  }

  /** Resolves when all blocks so far are persisted. Rejects if the last one has failed or was abandoned. */
  settled(): Promise<void> {
    return this.#last;
  }

  /** Writes a block to the journal. `copiedBytes` is the size of its future copies for consumers with criteria, which count as pending. */
  write(block: Block, copiedBytes: number): void {
    const open = this.#current;
    this.#open = undefined;
    const pending = this.#options.journal.append(block);
    if (pending === undefined) {
      this.#onPersisted(block, open);
      return;
    }
    this.#writing.add(open);
    const bytes = block.bytes.length + copiedBytes + BLOCK_OVERHEAD_BYTES;
    this.#add(bytes);
    this.#last = open.promise;
    void pending.then(
      () => {
        this.#add(-bytes);
        this.#onPersisted(block, open);
      },
      (thrown) => this.#onFailed(toError(thrown), open),
    );
  }

  /** Rejects the senders of the data that is not persisted yet. None of it is passed on any more. */
  abandon(error: Error): void {
    if (this.#writing.size > 0) this.#hasFailed = true;
    for (const open of this.#writing) open.reject(error);
    this.#writing.clear();
  }

  #onPersisted(block: Block, open: PromiseWithResolvers<void>): void {
    this.#writing.delete(open);
    if (!this.#hasFailed) this.#options.onPersisted(block);
    open.resolve();
  }

  #onFailed(error: Error, open: PromiseWithResolvers<void>): void {
    this.#writing.delete(open);
    this.#hasFailed = true;
    this.#options.onFailed(error);
    open.reject(error);
  }

  #add(bytes: number): void {
    this.#pendingBytes += bytes;
    this.#options.onLevel();
  }
}
