/** Writes the table of one log. */
import type { DatabaseSync, StatementSync } from 'node:sqlite';
import { crc32 } from 'node:zlib';
import { invariant } from '@mosaik/primitives';
import {
  BLOCK_TABLE,
  blockTable,
  endOf,
  HEAD_COLUMNS,
  type HeadRow,
  headChecksumOf,
  isHeadSound,
} from '../block-row.ts';
import { damaged, failureOf } from '../failure.ts';
import type { LogRecord } from '../records.ts';

/** A block to append. */
export interface NewBlock {
  readonly first: number;
  readonly next: number;
  readonly timeMs: number;
  readonly position: number;
  readonly bytes: Uint8Array;
}

export class LogTable {
  readonly #log: number;
  readonly #insert: StatementSync;
  readonly #last: StatementSync;
  readonly #headUpTo: StatementSync;
  readonly #headAfter: StatementSync;
  readonly #oldestSizes: StatementSync;
  readonly #sweep: StatementSync;

  constructor(database: DatabaseSync, log: number) {
    const table = blockTable(log);
    this.#log = log;
    this.#insert = database.prepare(
      `INSERT INTO ${table} (${HEAD_COLUMNS}, bytes) VALUES (?, ?, ?, ?, ?, ?, ?, ?)`,
    );
    this.#last = database.prepare(`SELECT ${HEAD_COLUMNS} FROM ${table} ORDER BY first DESC LIMIT 1`);
    this.#headUpTo = database.prepare(
      `SELECT ${HEAD_COLUMNS} FROM ${table} WHERE first <= ? ORDER BY first DESC LIMIT 1`,
    );
    this.#headAfter = database.prepare(
      `SELECT ${HEAD_COLUMNS} FROM ${table} WHERE first > ? ORDER BY first LIMIT 1`,
    );
    // A damaged size must not stop the removal of its row.
    this.#oldestSizes = database.prepare(
      `SELECT max(CAST(size AS REAL), 0) AS size FROM ${table} WHERE first < ? ORDER BY first LIMIT ?`,
    );
    this.#sweep = database.prepare(
      `DELETE FROM ${table} WHERE first IN (SELECT first FROM ${table} WHERE first < ? ORDER BY first LIMIT ?)`,
    );
  }

  static create(database: DatabaseSync, log: number): void {
    database.exec(`CREATE TABLE ${blockTable(log)} ${BLOCK_TABLE}`);
  }

  static drop(database: DatabaseSync, log: number): void {
    database.exec(`DROP TABLE ${blockTable(log)}`);
  }

  /** Appends a block. Returns the updated record of the log. */
  append(record: LogRecord, { first, next, timeMs, position, bytes }: NewBlock): LogRecord {
    const { end } = record;
    invariant(first >= end.offset && next > first, 'a block is appended at the end');
    invariant(position === end.position, 'no block is left out');
    const head = { first, next, timeMs, position, size: bytes.length, dataChecksum: crc32(bytes) };
    const checksum = headChecksumOf(this.#log, head);
    this.#insert.run(first, next, timeMs, position, head.size, head.dataChecksum, checksum, bytes);
    const grown = { ...record, end: { offset: next, position: endOf(head) }, newestMs: timeMs };
    // The first block of an empty log determines where the log begins.
    return record.first === end.offset ? { ...grown, first, kept: { offset: first, position } } : grown;
  }

  /** Returns the record of the log without the data below an offset. The blocks stay in the table until they are swept. */
  trim(record: LogRecord, below: number): LogRecord {
    const { end } = record;
    const first = Math.min(Math.max(below, record.first), end.offset);
    if (first === end.offset) return { ...record, first, kept: end };
    const { first: offset, position } = this.#blockAt(first);
    return { ...record, first, kept: { offset, position } };
  }

  /** Returns the header of the block that contains an offset, or of the next one. */
  #blockAt(offset: number): HeadRow {
    const before = this.#verified(this.#headUpTo.get(offset), offset);
    // A page that was written to the wrong place can have later blocks. All data before them would be removed.
    if (before !== undefined && before.first > offset) throw damaged(`the block at ${offset} is not found`);
    if (before !== undefined && before.next > offset) return before;
    const after = this.#verified(this.#headAfter.get(offset), offset);
    const isNext = before === undefined || after?.position === endOf(before);
    if (after === undefined || !isNext) throw damaged(`the block at ${offset} is missing`);
    return after;
  }

  #verified(found: object | undefined, offset: number): HeadRow | undefined {
    const row = found as HeadRow | undefined;
    if (row !== undefined && !isHeadSound(this.#log, row))
      throw damaged(`the block at ${offset} is not found`);
    return row;
  }

  /**
   * Verifies that the last block is the one that was acknowledged last. Damage to its data only concerns readers, as in any other block.
   *
   * @throws {FailureError} when it is not.
   */
  verifyEnd({ first, end, newestMs }: LogRecord): void {
    if (first === end.offset) return;
    const row = this.#last.get() as HeadRow | undefined;
    const range = { first: row === undefined ? first : Math.max(first, row.first), next: end.offset };
    if (row === undefined || !isHeadSound(this.#log, row)) throw damaged('the last block is missing', range);
    if (row.next !== end.offset || endOf(row) !== end.position || row.timeMs !== newestMs) {
      throw damaged('blocks are missing at the end', { first: row.next, next: end.offset });
    }
  }

  /** Whether the table may contain blocks that are no longer retained. */
  hasLeftovers({ kept }: LogRecord): boolean {
    if (kept.position === 0) return false;
    try {
      return this.#headUpTo.get(kept.offset - 1) !== undefined;
    } catch (thrown) {
      // Damage to the oldest blocks must not prevent reading the others.
      if (failureOf(thrown).kind === 'damaged') return true;
      throw thrown;
    }
  }

  /** Removes up to `count` blocks that begin below an offset, and stops when they have reached `maxBytes`. Returns their sizes in bytes. */
  sweep(below: number, count: number, maxBytes: number): number[] {
    const sizes: number[] = [];
    let bytes = 0;
    for (const { size } of this.#oldestSizes.iterate(below, count)) {
      sizes.push(Number(size));
      bytes += Number(size);
      if (bytes >= maxBytes) break;
    }
    if (sizes.length > 0) this.#sweep.run(below, sizes.length);
    return sizes;
  }
}
