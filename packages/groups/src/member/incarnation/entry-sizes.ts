import type { LogMark } from './log-memory.ts';

/** Minimum number of entries between two marks. */
const MARK_ENTRIES = 512;

/** Records the approximate size of the applied entries that a log still has. */
export class EntrySizes {
  /** Ascending. */
  #marks: LogMark[] = [];

  applied(mark: LogMark): void {
    const last = this.#marks.at(-1);
    if (last === undefined || mark.index - last.index >= MARK_ENTRIES) this.#marks.push(mark);
  }

  pruned(upTo: number): void {
    this.#marks = this.#marks.filter(({ index }) => index >= upTo);
  }

  /** Returns the index after which the entries up to `last` take about `bytes`, or less if the size of earlier ones is unknown. */
  indexBefore(last: number, bytes: number): number {
    const end = this.#marks.findLast(({ index }) => index <= last);
    if (end === undefined) return last;
    return (this.#marks.find(({ appliedBytes }) => end.appliedBytes - appliedBytes <= bytes) ?? end).index;
  }
}
