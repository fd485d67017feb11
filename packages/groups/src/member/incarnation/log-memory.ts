import { budgetPerRuntime, IndexedQueue, type MemoryAccount, type Runtime } from '@mosaik/primitives';

/** Memory that an entry takes in addition to its data. */
export const ENTRY_BYTES = 176;
/** Maximum size that one log reports to the budget. A busy group with a small state keeps about this much. */
const COUNTED_BYTES_MAX = 32 * 1024 ** 2;
/** Limits the entries in all logs in memory of a process. Three busy groups stay below it. */
const budgetOf = budgetPerRuntime(3 * COUNTED_BYTES_MAX);
/** Share of its size that a log keeps when it shrinks. Members that lag slightly would otherwise have to fetch the snapshot. */
const KEPT_SHARE = 1 / 4;
/** Minimum size of the entries between two marks. It grows with the log, which therefore has few marks. */
const MARK_BYTES = 16 * 1024;
const MARK_SHARE = 1 / 64;

/** An index, with the total size of the entries that were applied up to it. */
export interface LogMark {
  readonly index: number;
  readonly appliedBytes: number;
}

/** Tracks the size of an in-memory log, and reports it to the memory budget of the process. */
export class LogMemory {
  readonly #account: MemoryAccount;
  readonly #onShrunk: () => void;
  /** Ascending marks after `#base`. */
  readonly #marks = new IndexedQueue<LogMark>();
  #base: LogMark = { index: 0, appliedBytes: 0 };
  #last: LogMark = this.#base;
  #stateBytes = 0;
  #unneeded = 0;

  /** @param onShrunk is called when {@link LogMemory.unneeded} has increased. */
  constructor(runtime: Runtime, onShrunk: () => void) {
    this.#onShrunk = onShrunk;
    this.#account = budgetOf(runtime).open(() => this.#shrink());
  }

  /** Index up to which the entries must be removed to stay within the budget. */
  get unneeded(): number {
    return this.#unneeded;
  }

  /** Records the newest applied entry, and the size of the newest snapshot in bytes. */
  applied(last: LogMark, stateBytes: number): void {
    this.#last = last;
    this.#stateBytes = stateBytes;
    const { appliedBytes } = this.#marks.at(this.#marks.length - 1) ?? this.#base;
    if (last.appliedBytes - appliedBytes >= Math.max(MARK_BYTES, MARK_SHARE * this.#bytes))
      this.#marks.push(last);
    this.#report();
  }

  /** Records that the entries up to an index were removed. */
  pruned(upTo: number): void {
    while (this.#marks.length > 0 && (this.#marks.at(0) as LogMark).index <= upTo) this.#advance();
    this.#report();
  }

  close(): void {
    this.#account.set(0);
  }

  get #bytes(): number {
    return this.#last.appliedBytes - this.#base.appliedBytes;
  }

  /** Entries up to twice the size of the state do not count, because a snapshot would cost more than it saves. */
  #report(): void {
    this.#account.set(Math.max(0, Math.min(this.#bytes, COUNTED_BYTES_MAX) - 2 * this.#stateBytes));
  }

  #advance(): void {
    this.#base = this.#marks.shift() ?? this.#last;
  }

  #shrink(): void {
    const keptBytes = KEPT_SHARE * Math.min(this.#bytes, COUNTED_BYTES_MAX);
    while (this.#bytes > keptBytes) this.#advance();
    this.#unneeded = this.#base.index;
    this.#report();
    this.#onShrunk();
  }
}
