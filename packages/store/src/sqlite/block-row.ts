/**
 * Format of a block in the database. Its header is in the first columns, so that a search reads no data. Header and data have a checksum
 * each.
 */
import { crc32 } from 'node:zlib';

/** All columns of a block except its bytes. */
export interface BlockHead {
  readonly first: number;
  readonly next: number;
  readonly timeMs: number;
  /** Total size of all blocks that were appended to the log before this one. Reveals missing blocks. */
  readonly position: number;
  readonly size: number;
  readonly dataChecksum: number;
}

export interface HeadRow extends BlockHead {
  readonly headChecksum: number;
}

export interface BlockRow extends HeadRow {
  readonly bytes: Uint8Array<ArrayBuffer>;
}

export const HEAD_COLUMNS = 'first, next, timeMs, position, size, dataChecksum, headChecksum';

/** The columns of a log's table. */
export const BLOCK_TABLE = `(first INTEGER PRIMARY KEY, next INTEGER NOT NULL, timeMs INTEGER NOT NULL,
  position INTEGER NOT NULL, size INTEGER NOT NULL, dataChecksum INTEGER NOT NULL, headChecksum INTEGER NOT NULL,
  bytes BLOB NOT NULL)`;

export function blockTable(log: number): string {
  return `blocks_${log}`;
}

/** Reused, because allocating it takes longer than the checksum. */
const headNumbers = new Float64Array(7);
const headBytes = new Uint8Array(headNumbers.buffer);

export function headChecksumOf(log: number, head: BlockHead): number {
  const { first, next, timeMs, position, size, dataChecksum } = head;
  headNumbers.set([log, first, next, timeMs, position, size, dataChecksum]);
  return crc32(headBytes);
}

export function isHeadSound(log: number, row: HeadRow): boolean {
  const numbers = [row.next, row.timeMs, row.position, row.size, row.dataChecksum, row.headChecksum];
  return numbers.every((value) => typeof value === 'number') && headChecksumOf(log, row) === row.headChecksum;
}

/** Whether the data matches its checksum. Only call it for a row with a valid header. */
export function isDataSound({ bytes, size, dataChecksum }: BlockRow): boolean {
  return bytes instanceof Uint8Array && bytes.length === size && crc32(bytes) === dataChecksum;
}

/** Position of the end of the block, in bytes. */
export function endOf({ position, size }: BlockHead): number {
  return position + size;
}
