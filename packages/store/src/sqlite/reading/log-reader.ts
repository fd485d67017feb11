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
/** Size of a step in the search beyond damage, as a part of the distance so far. A million offsets take about 700 steps. */
const PROBE_GROWTH = 1 / 64;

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
  readonly #headFrom: StatementSync;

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
    this.#headFrom = database.prepare(
      `SELECT ${HEAD_COLUMNS} FROM ${table} WHERE first >= ? ORDER BY first LIMIT 1`,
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
    for (const found of this.#rows(begin, bounds.end.offset)) {
      const row = found as BlockRow;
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
    // The query also stops at a row whose damaged offset lies beyond the end, so sound blocks may follow.
    throw damaged(
      'blocks are missing',
      this.#damagedRange(Math.max(before?.next ?? begin, begin), bounds.end),
    );
  }

  *#rows(begin: number, end: number): Generator<unknown, void, void> {
    const rows = this.#range.iterate(begin, end);
    try {
      yield* rows;
    } finally {
      // Resets the statement after an error. Otherwise its next use would report that error again.
      rows.return?.();
    }
  }

  /** Verifies that a row is unchanged and follows directly on the previous one. */
  #requireNext(
    { row, before, begin }: { row: BlockRow; before: BlockHead | undefined; begin: number },
    { record, end }: LogBounds,
  ): void {
    const isSound = isHeadSound(this.#log, row);
    if (!(isSound && isDataSound(row))) {
      // The offsets of a damaged header mean nothing.
      const first = Math.max(isSound ? row.first : (before?.next ?? begin), begin);
      const next = isSound && row.next > first ? row.next : this.#nextFirst(first, end);
      throw damaged('it is not what was appended', { first, next });
    }
    if (before === undefined && row.first <= begin) return;
    const expected = before === undefined ? record.kept.position : endOf(before);
    if (row.position === expected) return;
    const first = Math.max(before?.next ?? begin, begin);
    // The row may be on a page that was written to the wrong place, so its offset says nothing about the end of the damage.
    throw damaged('blocks are missing', this.#damagedRange(first, end));
  }

  /** The range of a block that SQLite cannot read. */
  #damagedRange(first: number, end: StoredPlace): DamagedRange {
    return { first, next: this.#nextFirst(first, end) };
  }

  /** Returns the offset of the next block after `first` that can be found, or the end of the log. */
  #nextFirst(first: number, { offset }: StoredPlace): number {
    return Math.min(this.#headBeyond(first, offset)?.first ?? offset, offset);
  }

  /** Searches beyond damage at `first`, because one damaged page hides several blocks, and the search for each of them fails. */
  #headBeyond(first: number, end: number): BlockHead | undefined {
    let failed = first;
    let probe = first + 1;
    let head = this.#tryHeadFrom(probe);
    while (head === undefined && probe < end - 1) {
      failed = probe;
      probe = Math.min(probe + Math.ceil((probe - first) * PROBE_GROWTH), end - 1);
      head = this.#tryHeadFrom(probe);
    }
    // After a large hole in the offsets, one step can skip the whole rest of the log.
    const last = head === undefined ? this.#headAt(end - 1) : undefined;
    if (last !== undefined && last.first > first) [failed, probe, head] = [first, last.first, last];
    // The last step may have skipped sound blocks.
    while (head !== undefined && probe - failed > 1) {
      const middle = Math.floor((failed + probe) / 2);
      const earlier = this.#tryHeadFrom(middle);
      if (earlier === undefined) failed = middle;
      else [probe, head] = [middle, earlier];
    }
    return head;
  }

  /** Returns the first block that begins at an offset or later. Undefined if there is none, or if it cannot be read. */
  #tryHeadFrom(offset: number): BlockHead | undefined {
    try {
      const row = this.#headFrom.get(offset) as HeadRow | undefined;
      if (row === undefined || row.first < offset || !isHeadSound(this.#log, row)) return undefined;
      // A page that was written to the wrong place has sound blocks from further on.
      const before = row.first > offset ? this.#headAt(row.first - 1) : undefined;
      return before !== undefined && before.first >= offset ? undefined : row;
    } catch {
      return undefined;
    }
  }

  offsetAt(bounds: LogBounds, timeMs: number): number {
    return Math.max(
      this.#find(bounds, (head) => head.timeMs >= timeMs),
      bounds.record.first,
    );
  }

  offsetWithin(bounds: LogBounds, maxBytes: number): number {
    const { record, end } = bounds;
    const found = this.#find(bounds, (head) => end.position - head.position <= maxBytes);
    return Math.max(found, record.first);
  }

  /**
   * Binary search for the offset of the first retained block for which `holds` returns true. It must then be true for all later blocks. Damaged
   * blocks directly before that one are included, so that a reader reports them as a gap.
   */
  #find({ record, end }: LogBounds, holds: (head: BlockHead) => boolean): number {
    let found = end.offset;
    let low = record.kept.offset;
    let high = end.offset;
    while (low < high) {
      const middle = low + Math.floor((high - low) / 2);
      const own = this.#headAt(middle);
      const head = own ?? this.#headBeyond(middle, high);
      if (head === undefined || head.first >= high || holds(head)) {
        high = own?.first ?? middle;
        found = high;
      } else low = Math.max(head.next, middle + 1);
    }
    // The search for an offset within the last block before a damaged page also fails.
    return Math.max(found, low);
  }

  /** Returns the last block that begins at an offset or earlier. Undefined if it is damaged or missing. */
  #headAt(offset: number): BlockHead | undefined {
    try {
      const row = this.#headUpTo.get(offset) as HeadRow | undefined;
      if (row === undefined || row.first > offset || !isHeadSound(this.#log, row)) return undefined;
      if (row.next > offset) return row;
      // Either the log has no data at this offset, or the row is on a page that was written to the wrong place.
      const after = this.#headFrom.get(offset) as HeadRow | undefined;
      return after?.position === endOf(row) ? row : undefined;
    } catch (thrown) {
      if (failureOf(thrown).kind === 'damaged') return undefined;
      throw thrown;
    }
  }
}
