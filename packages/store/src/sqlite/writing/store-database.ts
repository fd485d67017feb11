/** Writes the database of a store. All methods are synchronous, and each is one transaction. */

import type { StatementSync } from 'node:sqlite';
import { killAtFailpoint, rollBack } from '@mosaik/sqlite';
import type { LogListing } from '../../log/log-storage.ts';
import type { StoreFailpoint } from '../failpoints.ts';
import {
  type AppendBlocks,
  HEAD_NUMBERS,
  type OpenedStoreLog,
  type OpenStoreOptions,
  type SaveRequest,
  type Trimmed,
  type TrimRequest,
} from '../messages.ts';
import { firstFreeLog, type LogRecord, type SavedSnapshot, type StoreHead } from '../records.ts';
import { ChunkTable } from '../snapshot-table.ts';
import { DiskRoom } from './disk-room.ts';
import { LogTable } from './log-table.ts';
import { type OpenDatabase, openDatabase } from './opening.ts';
import { Sweeper, type SweptLogs } from './sweeper.ts';

export class StoreDatabase {
  readonly room: DiskRoom;
  readonly #open: OpenDatabase;
  readonly #reach: (point: StoreFailpoint) => void;
  readonly #begin: StatementSync;
  readonly #commit: StatementSync;
  readonly #tables = new Map<number, LogTable>();
  readonly #chunks: ChunkTable;
  readonly #sweeper: Sweeper;
  /** The logs as they are in the database, never ahead of it. */
  readonly #logs: Map<number, LogRecord>;
  #head: StoreHead;
  #changedLogs = 0;

  /** @throws {FailureError} when the store cannot be used, and the errors of SQLite. */
  constructor(work: OpenStoreOptions) {
    this.#reach = killAtFailpoint(work.killAt);
    this.#open = openDatabase(work);
    this.#reach('created');
    const { database, records, head } = this.#open;
    try {
      this.#begin = database.prepare('BEGIN IMMEDIATE');
      this.#commit = database.prepare('COMMIT');
      this.room = new DiskRoom(database, work.path);
      this.#head = head;
      this.#logs = records.logs();
      this.#chunks = new ChunkTable(database);
      this.#sweeper = new Sweeper(this.#chunks);
      const { views } = records.snapshots;
      this.#sweeper.findLeftovers(this.#logs, new Set(views.map(([, { number }]) => number)));
    } catch (thrown) {
      // Otherwise the file would stay locked until the process ends.
      this.#open.close();
      throw thrown;
    }
  }

  /** The logs that were not removed. */
  get logs(): readonly OpenedStoreLog[] {
    const all = Array.from(this.#logs, ([log, record]) => ({ log, record }));
    return all.filter(({ record }) => !record.isRemoved);
  }

  /** Creates several logs in one transaction. */
  begin(listings: readonly LogListing[]): readonly OpenedStoreLog[] {
    const firstLog = firstFreeLog(this.#logs.keys());
    const start = { offset: 0, position: 0 };
    const created = listings.map((listing, index) => ({
      log: firstLog + index,
      record: { ...listing, isRemoved: false, first: 0, kept: start, end: start, newestMs: 0 },
    }));
    this.#changeLogs((changed) => {
      for (const { log, record } of created) {
        LogTable.create(this.#open.database, log);
        changed.set(log, record);
      }
      this.room.requireReserve();
    });
    return created;
  }

  /**
   * Verifies the end of a log before it is opened.
   *
   * @throws {FailureError} when the last block is not the one that was acknowledged last.
   */
  verify(log: number): OpenedStoreLog {
    const record = this.#record(log);
    const table = this.#table(log);
    table.verifyEnd(record);
    if (table.hasLeftovers(record)) this.#sweeper.addLog(log);
    return { log, record };
  }

  /** Appends the blocks of several requests in one transaction. */
  append(works: readonly AppendBlocks[]): void {
    this.#changeLogs((changed) => {
      for (const work of works) this.#insert(work, changed);
      this.room.requireReserve();
    });
    for (const { heads, bytes } of works)
      this.#sweeper.noteAppended(heads.length / HEAD_NUMBERS, bytes.length);
  }

  #insert({ heads, bytes }: AppendBlocks, changed: Map<number, LogRecord>): void {
    let offset = 0;
    for (let at = 0; at < heads.length; at += HEAD_NUMBERS) {
      const [log, first, next, timeMs, position, size] = heads.subarray(at, at + HEAD_NUMBERS) as unknown as [
        number,
        number,
        number,
        number,
        number,
        number,
      ];
      const data = bytes.subarray(offset, offset + size);
      offset += size;
      const record = changed.get(log) ?? this.#record(log);
      const block = { first, next, timeMs, position, bytes: data };
      changed.set(log, this.#table(log).append(record, block));
    }
  }

  /** Trims several logs in one transaction. */
  trim(requests: readonly TrimRequest[]): readonly Trimmed[] {
    this.#changeLogs((changed) => {
      for (const { log, below } of requests)
        changed.set(log, this.#table(log).trim(changed.get(log) ?? this.#record(log), below));
    });
    for (const { log } of requests) this.#sweeper.addLog(log);
    return requests.map(({ log }) => this.#record(log)).map(({ first, kept }) => ({ first, kept }));
  }

  remove(logs: readonly number[]): void {
    this.#changeLogs((changed) => {
      for (const log of logs) {
        const record = this.#record(log);
        changed.set(log, { ...record, isRemoved: true, first: record.end.offset, kept: record.end });
      }
    });
    for (const log of logs) this.#sweeper.addLog(log);
  }

  /** Runs a transaction that also stores the records that `write` has changed. */
  #changeLogs(write: (changed: Map<number, LogRecord>) => void): void {
    const changed = new Map<number, LogRecord>();
    this.#transaction(() => {
      write(changed);
      for (const [log, record] of changed) this.#open.records.putLog(log, record);
    });
    for (const [log, record] of changed) this.#logs.set(log, record);
    this.#changedLogs += changed.size;
  }

  /** Removes some data that is no longer retained. Returns whether more may exist. */
  sweep(): boolean {
    if (this.#sweeper.isIdle) return false;
    const removed: number[] = [];
    const logs: SweptLogs = {
      find: (log) => ({ table: this.#table(log), record: this.#record(log) }),
      drop: (log) => {
        LogTable.drop(this.#open.database, log);
        this.#open.records.deleteLog(log);
        removed.push(log);
      },
    };
    this.#transaction(() => this.#sweeper.step(logs, this.room));
    this.#changedLogs += this.#sweeper.endStep();
    this.#reach('swept');
    for (const log of removed) {
      this.#logs.delete(log);
      this.#tables.delete(log);
    }
    return !this.#sweeper.isIdle;
  }

  /** See {@link Sweeper.undoStep}. */
  undoSweep(skipsCause: boolean): void {
    this.#sweeper.undoStep(skipsCause);
  }

  /** Returns the number of logs that were changed since the last call. */
  takeChangedLogs(): number {
    const count = this.#changedLogs;
    this.#changedLogs = 0;
    return count;
  }

  /** Returns the number for a new snapshot. */
  stage(): number {
    const directory = this.#open.records.snapshots;
    const number = directory.nextNumber;
    this.#transaction(() => this.#open.records.putSnapshots({ ...directory, nextNumber: number + 1 }));
    return number;
  }

  putChunk(snapshot: number, position: number, bytes: Uint8Array): void {
    this.#transaction(() => {
      this.#chunks.put(snapshot, position, bytes);
      this.room.requireReserve();
    });
  }

  /** Discards a staged snapshot. */
  discard(snapshot: number): void {
    this.#sweeper.addSnapshot(snapshot);
  }

  /** Makes snapshots the current ones of their views, in one transaction. */
  save(requests: readonly SaveRequest[]): void {
    const { records } = this.#open;
    let { nextNumber, views } = records.snapshots;
    const current = new Map(views);
    const replaced: SavedSnapshot[] = [];
    const write = (chunk: Uint8Array): SavedSnapshot => {
      const chunks = Math.min(1, chunk.length);
      if (chunks > 0) this.#chunks.put(nextNumber, 0, chunk);
      return { number: nextNumber++, chunks, bytes: chunk.length };
    };
    this.#transaction(() => {
      for (const { view, snapshot } of requests) {
        const before = current.get(view);
        if (before !== undefined) replaced.push(before);
        current.set(view, snapshot instanceof Uint8Array ? write(snapshot) : snapshot);
      }
      this.room.requireReserve();
      records.putSnapshots({ nextNumber, views: [...current] });
    });
    for (const { number, bytes } of replaced) this.#sweeper.addSnapshot(number, bytes);
  }

  /** See {@link DiskRoom.checkpoint}. */
  checkpoint(isDiskFull: boolean): void {
    this.room.checkpoint(isDiskFull);
    this.#reach('checkpointed');
  }

  /** Undoes a failed transaction. */
  rollBack(): void {
    rollBack(this.#open.database);
  }

  close(): void {
    this.#open.close();
  }

  #transaction(write: () => void): void {
    const { records, mark } = this.#open;
    this.#begin.run();
    this.#reach('begun');
    write();
    const head = { ...this.#head, sequence: this.#head.sequence + 1 };
    records.putHead(head);
    this.#reach('written');
    this.#commit.run();
    this.#head = head;
    this.#reach('committed');
    mark.write(head.sequence);
    this.#reach('marked');
  }

  #record(log: number): LogRecord {
    return this.#logs.get(log) ?? this.#open.records.log(log);
  }

  #table(log: number): LogTable {
    let table = this.#tables.get(log);
    if (table === undefined) {
      table = new LogTable(this.#open.database, log);
      this.#tables.set(log, table);
    }
    return table;
  }
}
