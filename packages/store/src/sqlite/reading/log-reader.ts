/** Reads the table of one log. Verifies all headers and blocks, and that no block is missing. */
import type { DatabaseSync, StatementSync } from 'node:sqlite';
import type { DamagedRange } from '../../log/errors.ts';
import type { RetainedBlock } from '../../log/log-storage.ts';
import {
  type BlockHead,
  type BlockRow,
  blockTable,
  endOf,
  HEAD_COLUMNS,
  type HeadRow,
  isDataSound,
  isHeadSound,
} from '../block-row.ts';
import { damaged, failureOf } from '../failure.ts';
import type { LogRecord, StoredPlace } from '../records.ts';

/** Maximum number of bytes to read at once, so that other requests do not wait too long. */
const READ_BYTES_MAX = 4 * 1024 * 1024;
/** Maximum number of blocks to read at once. The main thread receives them in one step, which took 46 ms for 21,000 single datums. */
const READ_BLOCKS_MAX = 1_024;

/** The readable part of a log. */
export interface LogBounds {
  readonly record: LogRecord;
  /** End of the log at the time of the request. Later blocks may not be acknowledged yet. */
  readonly end: StoredPlace;
}

export class LogReader {
  readonly #log: number;
  readonly #range: StatementSync;
  readonly #headUpTo: StatementSync;
  readonly #headAfter: StatementSync;

  constructor(database: DatabaseSync, log: number) {
    const table = blockTable(log);
    this.#log = log;
    this.#range = database.prepare(
      `SELECT ${HEAD_COLUMNS}, bytes FROM ${table}
       WHERE first >= coalesce((SELECT max(first) FROM ${table} WHERE first <= ?), 0) AND first < ? ORDER BY first`,
    );
    this.#headUpTo = database.prepare(
      `SELECT ${HEAD_COLUMNS} FROM ${table} WHERE first <= ? ORDER BY first DESC LIMIT 1`,
    );
    this.#headAfter = database.prepare(
      `SELECT ${HEAD_COLUMNS} FROM ${table} WHERE first > ? ORDER BY first LIMIT 1`,
    );
  }

  /**
   * Reads blocks in order, up to the first damaged one.
   *
   * @throws {FailureError} when the first block is damaged.
   */
  read(bounds: LogBounds, from: number, maxBytes: number): readonly RetainedBlock[] {
    const begin = Math.max(from, bounds.record.first);
    const blocks: RetainedBlock[] = [];
    if (begin >= bounds.end.offset) return blocks;
    try {
      for (const block of this.#blocks(bounds, begin, Math.min(maxBytes, READ_BYTES_MAX)))
        if (blocks.push(block) === READ_BLOCKS_MAX) break;
    } catch (thrown) {
      if (blocks.length > 0) return blocks;
      const failure = failureOf(thrown);
      if (failure.kind !== 'damaged' || failure.range !== undefined) throw thrown;
      throw damaged(failure.detail, this.#damagedRange(begin, bounds.end));
    }
    return blocks;
  }

  *#blocks(bounds: LogBounds, begin: number, maxBytes: number): Generator<RetainedBlock, void, void> {
    let bytes = 0;
    let before: BlockHead | undefined;
    for (const found of this.#range.iterate(begin, bounds.end.offset)) {
      const row = found as unknown as BlockRow;
      this.#requireNext({ row, before, begin }, bounds);
      // A block that ends before `begin` is only needed to verify that no block is missing after it.
      if (row.next > begin) {
        bytes += row.size;
        if (bytes > maxBytes && bytes > row.size) return;
        const { first, next, timeMs } = row;
        yield { first, next, count: next - first, timeMs, bytes: row.bytes };
      }
      before = row;
    }
    if (before?.next === bounds.end.offset && endOf(before) === bounds.end.position) return;
    const first = Math.max(before?.next ?? begin, begin);
    throw damaged('blocks are missing', { first, next: bounds.end.offset });
  }

  /** Verifies that a row is unchanged and follows directly on the previous one. */
  #requireNext(
    { row, before, begin }: { row: BlockRow; before: BlockHead | undefined; begin: number },
    { record, end }: LogBounds,
  ): void {
    const isSound = isHeadSound(this.#log, row);
    if (!(isSound && isDataSound(row))) {
      const next = isSound ? row.next : this.#nextFirst(row.first, end);
      throw damaged('it is not what was appended', { first: Math.max(row.first, begin), next });
    }
    if (before === undefined && row.first <= begin) return;
    const expected = before === undefined ? record.kept.position : endOf(before);
    if (row.position === expected) return;
    throw damaged('blocks are missing', { first: Math.max(before?.next ?? begin, begin), next: row.first });
  }

  /** The range of a block that SQLite cannot read. */
  #damagedRange(first: number, end: StoredPlace): DamagedRange {
    return { first, next: this.#nextFirst(first, end) };
  }

  #nextFirst(first: number, { offset }: StoredPlace): number {
    try {
      const row = this.#headAfter.get(first) as HeadRow | undefined;
      if (row !== undefined && isHeadSound(this.#log, row)) return Math.min(row.first, offset);
    } catch {
      // The rest of the table cannot be read either.
    }
    return offset;
  }

  offsetAt(bounds: LogBounds, timeMs: number): number {
    const found = this.#find(bounds, (head) => head.timeMs >= timeMs);
    return found === undefined ? bounds.end.offset : Math.max(found.first, bounds.record.first);
  }

  offsetWithin(bounds: LogBounds, maxBytes: number): number {
    const { record, end } = bounds;
    const found = this.#find(bounds, (head) => end.position - head.position <= maxBytes);
    if (found === undefined) return end.offset;
    return found.position === record.kept.position ? record.first : found.first;
  }

  /** Binary search for the first retained block for which `holds` returns true. It must then be true for all later blocks. */
  #find({ record, end }: LogBounds, holds: (head: BlockHead) => boolean): BlockHead | undefined {
    let found: BlockHead | undefined;
    let low = record.kept.offset;
    let high = end.offset;
    while (low < high) {
      const middle = low + Math.floor((high - low) / 2);
      const head = this.#headUpTo.get(middle) as unknown as HeadRow | undefined;
      if (head === undefined || !isHeadSound(this.#log, head)) {
        throw damaged('it is not found', this.#damagedRange(middle, end));
      }
      if (holds(head)) {
        found = head;
        high = head.first;
      } else low = Math.max(head.next, middle + 1);
    }
    return found;
  }
}
