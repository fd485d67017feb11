/** Removes data that is no longer retained, in small steps, so that other requests do not wait long. */

import type { LogRecord } from '../records.ts';
import type { ChunkTable } from '../snapshot-table.ts';
import type { DiskRoom } from './disk-room.ts';
import type { LogTable } from './log-table.ts';

/** Minimum number of blocks to remove in one step. */
const STEP_BLOCKS_MIN = 32;
/** Minimum size of the blocks to remove in one step. Each step is a transaction, which writes several pages. */
const STEP_BYTES_MIN = 64 * 1024;
/** A step ends after removing this many bytes, or twice the appended ones if that is more. SQLite reads all pages of a block to free them. */
const STEP_BYTES_MAX = 8 * 1024 * 1024;
/** Approximate size of a row without its block. */
const ROW_BYTES = 48;
/** Maximum number of logs in one step. Each changes at least one page. */
const STEP_LOGS_MAX = 16;
/** Size of the snapshots after which a step begins no further one. */
const STEP_SNAPSHOT_BYTES = 2 * 1024 * 1024;
/** Maximum number of snapshots in one step. */
const STEP_SNAPSHOTS_MAX = 256;

/** The logs of a database, by their numbers. */
export interface SweptLogs {
  find(log: number): { readonly table: LogTable; readonly record: LogRecord };
  /** Deletes a log that was removed and has no more blocks. */
  drop(log: number): void;
}

export class Sweeper {
  readonly #chunks: ChunkTable;
  /** Logs that may have blocks that are no longer retained. */
  readonly #logs = new Set<number>();
  /** Snapshots that are not current, with their sizes. */
  readonly #snapshots = new Map<number, number>();
  #appendedSinceStep = { blocks: 0, bytes: 0 };
  #wasSnapshotsTurn = false;
  #lastLogs: number[] = [];
  /** The snapshots of which the last step has left nothing. */
  #sweptSnapshots: number[] = [];

  constructor(chunks: ChunkTable) {
    this.#chunks = chunks;
  }

  get isIdle(): boolean {
    return this.#logs.size + this.#snapshots.size === 0;
  }

  /** Finds data that an earlier process has not removed yet. */
  findLeftovers(logs: ReadonlyMap<number, LogRecord>, currentSnapshots: ReadonlySet<number>): void {
    for (const [log, { isRemoved }] of logs) {
      if (isRemoved) this.#logs.add(log);
    }
    for (const number of this.#chunks.numbers()) {
      if (!currentSnapshots.has(number)) this.addSnapshot(number);
    }
  }

  /** Counts appended blocks. The next step removes twice as many, up to its limit in bytes, so that removal keeps up with writing. */
  noteAppended(blocks: number, bytes: number): void {
    // The blocks of a time without retention would otherwise allow a single step of any size.
    if (this.#logs.size === 0) return;
    this.#appendedSinceStep.blocks += blocks;
    this.#appendedSinceStep.bytes += bytes + blocks * ROW_BYTES;
  }

  addLog(log: number): void {
    this.#logs.add(log);
  }

  addSnapshot(number: number, bytes: number = Number.POSITIVE_INFINITY): void {
    this.#snapshots.set(number, bytes);
  }

  /** Records that the last step was committed. Returns the number of its logs. */
  endStep(): number {
    for (const number of this.#sweptSnapshots) this.#snapshots.delete(number);
    return this.#lastLogs.splice(0).length;
  }

  /** Records that the last step was rolled back. If `skipsCause` is set, the data at which it has failed stays in the database. */
  undoStep(skipsCause: boolean): void {
    for (const log of this.#lastLogs) this.#logs.add(log);
    if (!skipsCause) return;
    const cause = this.#lastLogs.at(-1);
    if (cause === undefined) this.#snapshots.clear();
    else this.#logs.delete(cause);
  }

  /**
   * Executes one step. On a nearly full disk, it has no minimum size in bytes, because it must fit into the write-ahead log. It has no
   * maximum either, because appends fail until it has made room.
   */
  step(logs: SweptLogs, room?: Pick<DiskRoom, 'isNearlyFull'>): void {
    this.#lastLogs = [];
    this.#sweptSnapshots = [];
    // Logs and snapshots take turns. Busy logs always have something to remove, so the snapshots would otherwise fill the file.
    this.#wasSnapshotsTurn = this.#logs.size === 0 || (this.#snapshots.size > 0 && !this.#wasSnapshotsTurn);
    if (this.#wasSnapshotsTurn) this.#sweepSnapshots();
    else this.#sweepLogs(logs, room?.isNearlyFull === true);
  }

  #sweepLogs({ find, drop }: SweptLogs, isNearlyFull: boolean): void {
    const appended = this.#appendedSinceStep;
    this.#appendedSinceStep = { blocks: 0, bytes: 0 };
    const blocks = Math.max(STEP_BLOCKS_MIN, 2 * appended.blocks);
    const left = isNearlyFull
      ? { blocks, bytes: 0, maxBytes: Number.POSITIVE_INFINITY }
      : { blocks, bytes: STEP_BYTES_MIN, maxBytes: Math.max(STEP_BYTES_MAX, 2 * appended.bytes) };
    for (const log of this.#logs.values().take(STEP_LOGS_MAX)) {
      this.#lastLogs.push(log);
      const { table, record } = find(log);
      if (!sweepLog(table, record.isRemoved ? Number.MAX_SAFE_INTEGER : record.kept.offset, left)) return;
      this.#logs.delete(log);
      if (record.isRemoved) drop(log);
    }
  }

  #sweepSnapshots(): void {
    let leftBytes = STEP_SNAPSHOT_BYTES;
    for (const [number, bytes] of this.#snapshots.entries().take(STEP_SNAPSHOTS_MAX)) {
      if (!this.#chunks.sweep(number)) this.#sweptSnapshots.push(number);
      leftBytes -= bytes;
      if (leftBytes <= 0) return;
    }
  }
}

/** Remaining budget of a step. The step ends when `blocks` and `bytes` are both used up, or when `maxBytes` is. */
interface StepRest {
  blocks: number;
  bytes: number;
  maxBytes: number;
}

/** Removes blocks below an offset until the step ends. Returns whether the log has no more such blocks. */
function sweepLog(table: LogTable, below: number, left: StepRest): boolean {
  while (left.blocks > 0 || left.bytes > 0) {
    const count = left.blocks > 0 ? left.blocks : STEP_BLOCKS_MIN;
    const sizes = table.sweep(below, count, left.maxBytes);
    left.blocks -= sizes.length;
    const bytes = sizes.reduce((sum, size) => sum + size, 0);
    left.bytes -= bytes + sizes.length * ROW_BYTES;
    left.maxBytes -= bytes;
    if (left.maxBytes <= 0) return false;
    if (sizes.length < count) return true;
  }
  return false;
}
