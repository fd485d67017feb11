import { Closable } from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import { LogStorageError } from '../log/errors.ts';
import type { Durability, LogExtent, LogIdentity, RetainedBlock, StoreLog } from '../log/log-storage.ts';
import { checkAppend } from '../log/rules.ts';

/** Removed blocks are released immediately. Their places in the list are only removed when this many are at its head. */
const HEAD_MAX = 1_024;

/** The content of a log. It outlives the {@link MemoryLog} that has it open. */
export class MemoryLogState {
  readonly identity: LogIdentity;
  readonly isOwn: boolean;
  /** The blocks in order. Those before `head` were removed. */
  readonly #blocks: (RetainedBlock | undefined)[] = [];
  #head = 0;
  #first: Sequence = 0;
  #next: Sequence = 0;
  #bytes = 0;
  #newestMs = 0;
  isOpen = false;

  /** @param end the end of an empty log that is restored. */
  constructor(identity: LogIdentity, isOwn: boolean, end?: Pick<LogExtent, 'next' | 'newestMs'>) {
    this.identity = identity;
    this.isOwn = isOwn;
    if (end === undefined) return;
    this.#first = end.next;
    this.#next = end.next;
    this.#newestMs = end.newestMs;
  }

  get extent(): LogExtent {
    return { first: this.#first, next: this.#next, bytes: this.#bytes, newestMs: this.#newestMs };
  }

  append(block: RetainedBlock): void {
    checkAppend(block, { next: this.#next, newestMs: this.#newestMs });
    if (this.#first === this.#next) this.#first = block.first;
    this.#blocks.push(block);
    this.#next = block.next;
    this.#bytes += block.bytes.length;
    this.#newestMs = block.timeMs;
  }

  read(from: Sequence, maxBytes: number): RetainedBlock[] {
    const blocks: RetainedBlock[] = [];
    let bytes = 0;
    for (let index = this.#indexOf((block) => block.next > from); index < this.#blocks.length; index++) {
      const block = this.#blocks[index] as RetainedBlock;
      bytes += block.bytes.length;
      if (blocks.length > 0 && bytes > maxBytes) break;
      blocks.push(block);
    }
    return blocks;
  }

  offsetAt(timeMs: number): Sequence {
    const block = this.#blocks[this.#indexOf((candidate) => candidate.timeMs >= timeMs)];
    return block === undefined ? this.#next : Math.max(block.first, this.#first);
  }

  offsetWithin(maxBytes: number): Sequence {
    let bytes = this.#bytes;
    let index = this.#head;
    for (; bytes > maxBytes && index < this.#blocks.length; index++) {
      bytes -= (this.#blocks[index] as RetainedBlock).bytes.length;
    }
    return index === this.#head ? this.#first : (this.#blocks[index]?.first ?? this.#next);
  }

  trim(below: Sequence): void {
    this.#first = Math.min(Math.max(below, this.#first), this.#next);
    for (let block = this.#blocks[this.#head]; block !== undefined && block.next <= this.#first;) {
      this.#bytes -= block.bytes.length;
      this.#blocks[this.#head++] = undefined;
      block = this.#blocks[this.#head];
    }
    if (this.#head < HEAD_MAX) return;
    this.#blocks.splice(0, this.#head);
    this.#head = 0;
  }

  /** Binary search for the first block for which `holds` returns true. It must then be true for all later blocks. */
  #indexOf(holds: (block: RetainedBlock) => boolean): number {
    let low = this.#head;
    let high = this.#blocks.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (holds(this.#blocks[middle] as RetainedBlock)) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}

/** Persists a log whose content is in memory. */
export interface MemoryLogJournal {
  /** Writes a block. Resolves when it is durable. */
  append(block: RetainedBlock): Promise<void>;
  /** Removes the data that the log has removed. */
  trimmed(): Promise<void>;
  /** Waits for all writes. */
  settled(): Promise<void>;
}

/** An open log in memory. A journal may persist it. */
export class MemoryLog extends Closable implements StoreLog {
  readonly #state: MemoryLogState;
  readonly #journal: MemoryLogJournal | undefined;
  readonly #onClosed: () => void;
  /** End of the last block that was appended, durable or not. */
  #taken: Pick<LogExtent, 'next' | 'newestMs'>;

  /** @throws {LogStorageError} `inUse` when the log is already open. */
  constructor(
    state: MemoryLogState,
    { journal, onClosed }: { readonly journal: MemoryLogJournal | undefined; readonly onClosed: () => void },
  ) {
    super();
    if (state.isOpen) throw new LogStorageError('inUse', 'the log is open already');
    state.isOpen = true;
    this.#state = state;
    this.#journal = journal;
    this.#onClosed = onClosed;
    this.#taken = state.extent;
  }

  get durability(): Durability {
    return this.#journal === undefined ? 'memory' : 'fsync';
  }

  get identity(): LogIdentity {
    return this.#state.identity;
  }

  get extent(): LogExtent {
    return this.#state.extent;
  }

  append(block: RetainedBlock): Promise<void> | undefined {
    try {
      this.#requireOpen();
      if (this.#journal !== undefined) return this.#persist(block, this.#journal);
      this.#state.append(block);
      return undefined;
    } catch (error) {
      return Promise.reject(error as Error);
    }
  }

  async #persist(block: RetainedBlock, journal: MemoryLogJournal): Promise<void> {
    checkAppend(block, this.#taken);
    this.#taken = { next: block.next, newestMs: block.timeMs };
    await journal.append(block);
    this.#state.append(block);
  }

  async read(from: Sequence, maxBytes: number): Promise<readonly RetainedBlock[]> {
    this.#requireOpen();
    return this.#state.read(from, maxBytes);
  }

  async offsetAt(timeMs: number): Promise<Sequence> {
    this.#requireOpen();
    return this.#state.offsetAt(timeMs);
  }

  async offsetWithin(maxBytes: number): Promise<Sequence> {
    this.#requireOpen();
    return this.#state.offsetWithin(maxBytes);
  }

  async trim(below: Sequence): Promise<void> {
    this.#requireOpen();
    const { first } = this.#state.extent;
    this.#state.trim(below);
    if (this.#state.extent.first > first) await this.#journal?.trimmed();
  }

  protected override async onClose(): Promise<void> {
    await this.#journal?.settled();
    this.#state.isOpen = false;
    this.#onClosed();
  }

  #requireOpen(): void {
    if (this.isClosing) throw new LogStorageError('closed', 'the log is closed');
  }
}
