/** The database of a log, as the worker uses it: synchronous, with one transaction for all pending operations. */
import type { StatementSync } from 'node:sqlite';
import { freeMemory, systemRuntime } from '@mosaik/primitives';
import type { LogIndex, LogPosition } from '@mosaik/raft';
import { diskSpaceAt, FailureError, killAtFailpoint, pauseAtFailpoint, rollBack } from '@mosaik/sqlite';
import { CheckpointSize } from './checkpoint-size.ts';
import type { LogFailpoint, ReachFailpoint, WriteOperation } from './failpoints.ts';
import { damaged, failureOf, type LogFailure } from './failure.ts';
import { decodeEntries, encodeAddresses, encodeHead, type LogHead } from './layout.ts';
import {
  type AppendWork,
  type CommitWork,
  isRead,
  type LogWork,
  type OpenedState,
  type OpenWork,
  operationOf,
  type ReadEntriesWork,
  type ReadWork,
  type Value,
  type WriteWork,
} from './messages.ts';
import { openDatabase, type RecoveredDatabase } from './recovery.ts';
import { chunkKey, chunkRange, type RunRow, type SizeRow } from './schema.ts';

/** Result of an operation. */
export type Result = { readonly value: Value } | { readonly failure: LogFailure };

type ReadStep = Result | { readonly rest: ReadWork };

/** Maximum size of a row of entries. Entries that are written together share a row, and rows are read as a whole. */
const ROW_BYTES_MAX = 1024 * 1024;
/** Maximum number of rows that are removed at once. */
const REMOVED_ROWS_MAX = 32;
/** Size of the removed rows at which a step ends if nothing is added. SQLite reads each page of a row to free it, which took 6 ms for 1 MiB on a cold disk. */
const REMOVED_BYTES = 256 * 1024;
/** Maximum number of rows that are read at once. Each may need its own access to the disk. */
const READ_ROWS_MAX = 16;
/** Size of the rows at which a step of a read ends if nothing is added. Reading 1 MiB from a cold disk delayed each command by 20 ms. */
const READ_BYTES = 64 * 1024;
/** Factor by which a read advances faster than the log grows, so that a member catches up under any load. */
const READ_LEAD = 16;
/** Maximum size of an entry in a row, without its data. */
const ENTRY_HEAD_BYTES_MAX = 32;

const DONE: Result = { value: undefined };

export class LogDatabase {
  readonly opened: OpenedState;
  readonly path: string;
  readonly #fullSince: OpenWork['fullSince'];
  readonly #open: RecoveredDatabase;
  readonly #checkpointSize: CheckpointSize;
  readonly #killer: ReachFailpoint;
  readonly #holder: ReachFailpoint;
  readonly #killedOperation: WriteOperation | undefined;
  #isAtKilledOperation = true;
  #head: LogHead;
  /** Entries that were appended and are not in a row yet. */
  #pending: RunRow[] = [];
  #pendingBytes = 0;
  /** Size of the data that the latest transaction adds. */
  #addedBytes = 0;
  /** Size of the removed rows at which a step of the current transaction ends. */
  #removableBytes = REMOVED_BYTES;
  /** Whether the current transaction is in the database. */
  #isCommitted = false;
  #failure: LogFailure | undefined;

  /**
   * Opens the log, or creates it.
   *
   * @throws {FailureError} or an error of SQLite.
   */
  constructor(work: OpenWork) {
    this.path = work.path;
    this.#fullSince = work.fullSince;
    this.#killer = killAtFailpoint(work.killAt);
    this.#holder = pauseAtFailpoint<LogFailpoint>(work.pauseAt);
    this.#killedOperation = work.killAt?.operation;
    this.#open = openDatabase(work, this.#killer);
    this.#head = this.#open.head;
    this.opened = this.#open.opened;
    this.#checkpointSize = new CheckpointSize(this.#head.incarnation, {
      freeBytes: () => diskSpaceAt(work.path).freeBytes,
      setPages: (pages) => this.#open.database.exec(`PRAGMA wal_autocheckpoint = ${pages}`),
    });
  }

  /** Whether the last write has found the disk full. The main thread sees each change at once. */
  get isFull(): boolean {
    return Atomics.load(this.#fullSince, 0) !== 0n;
  }

  set isFull(isFull: boolean) {
    if (isFull !== this.isFull)
      Atomics.store(this.#fullSince, 0, isFull ? BigInt(Math.round(systemRuntime.wallNow())) : 0n);
  }

  /**
   * Runs operations in order, with all writes in one transaction. Returns undefined if the disk is full: nothing has changed then, and the
   * same operations can run again. After any other error, and if the log is being closed, all later operations fail. The memory of written
   * entries and chunks is freed.
   */
  run(works: readonly LogWork[]): readonly Result[] | undefined {
    if (this.#failure !== undefined) return works.map(() => ({ failure: this.#failure as LogFailure }));
    const head = this.#head;
    this.#isCommitted = false;
    const hasWrites = works.some(isWrite);
    if (this.#killedOperation !== undefined)
      this.#isAtKilledOperation = works.some((work) => operationOf(work) === this.#killedOperation);
    try {
      if (hasWrites) this.#begin(works);
      const results = works.map((work) => {
        const result = this.#do(work);
        // SQLite may roll back the whole transaction when a read fails. Later writes would then commit without the earlier ones.
        if (hasWrites && 'failure' in result) throw new FailureError<LogFailure>(result.failure);
        return result;
      });
      if (hasWrites) this.#commit();
      for (const work of works) freeData(work);
      return results;
    } catch (thrown) {
      const failure = failureOf(thrown);
      const isClosing = works.some(({ kind }) => kind === 'close');
      if (failure.kind !== 'full' || this.#isCommitted || isClosing) return this.#fail(works, failure);
      rollBack(this.#open.database);
      this.#head = head;
      this.#pending = [];
      this.#pendingBytes = 0;
      return undefined;
    }
  }

  #reach(point: LogFailpoint): void {
    this.#holder(point);
    if (this.#isAtKilledOperation) this.#killer(point);
  }

  /** Makes all later operations fail, because it is unknown what the failed transaction left on the disk. */
  #fail(works: readonly LogWork[], failure: LogFailure): readonly Result[] {
    this.#failure = failure;
    rollBack(this.#open.database);
    return works.map(() => ({ failure }));
  }

  #begin(works: readonly LogWork[]): void {
    const addedBytes = works.reduce((sum, work) => sum + (dataOf(work)?.length ?? 0), 0);
    // A removal must keep up with the writes, and takes part in every second transaction or more.
    this.#removableBytes = REMOVED_BYTES + this.#addedBytes + addedBytes;
    this.#addedBytes = addedBytes;
    this.#open.statements.begin.run();
    this.#reach('begun');
  }

  #commit(): void {
    const { statements, mark } = this.#open;
    this.#writePending();
    this.#head = { ...this.#head, sequence: this.#head.sequence + 1 };
    statements.putHead.run(encodeHead(this.#head));
    this.#reach('written');
    const beganAtMs = systemRuntime.now();
    statements.commit.run();
    this.#isCommitted = true;
    this.#checkpointSize.committed(systemRuntime.now() - beganAtMs, this.#addedBytes);
    this.#reach('committed');
    mark.write(this.#head.sequence);
    this.#reach('marked');
  }

  #do(work: LogWork): Result {
    if (isRead(work)) {
      this.#writePending();
      let step = this.readSome(work);
      while ('rest' in step) step = this.readSome(step.rest);
      return step;
    }
    if (work.kind === 'close') this.#head = { ...this.#head, commit: work.commit };
    else return this.#write(work);
    return DONE;
  }

  #write(work: WriteWork): Result {
    if (work.kind !== 'append' || work.truncateFrom !== undefined) this.#writePending();
    const { statements } = this.#open;
    switch (work.kind) {
      case 'append':
        this.#append(work);
        return DONE;
      case 'commit':
        this.#adopt(work);
        return DONE;
      case 'chunk':
        statements.addChunk.run(chunkKey(work.snapshot, work.position), work.bytes);
        return DONE;
      case 'drop':
        return { value: this.#dropSome(work.snapshot) };
      case 'prune':
        return { value: this.#pruneSome(work.base) };
    }
  }

  #append({ hardState, truncateFrom, run, commit, addresses }: AppendWork): void {
    if (addresses !== undefined) this.#open.statements.putAddresses.run(encodeAddresses(addresses));
    if (truncateFrom !== undefined) this.#truncate(truncateFrom);
    const lastIndex = run?.last ?? (truncateFrom === undefined ? this.#head.lastIndex : truncateFrom - 1);
    this.#head = {
      ...this.#head,
      hardState: hardState ?? this.#head.hardState,
      lastIndex: lastIndex as LogHead['lastIndex'],
      commit,
    };
    if (run === undefined) return;
    if (this.#pendingBytes + run.bytes.length > ROW_BYTES_MAX) this.#writePending();
    this.#pending.push(run);
    this.#pendingBytes += run.bytes.length;
  }

  /** Writes the appended entries as one row. */
  #writePending(): void {
    const [head] = this.#pending;
    const tail = this.#pending.at(-1);
    if (head === undefined || tail === undefined) return;
    const bytes =
      this.#pending.length === 1 ? head.bytes : Buffer.concat(this.#pending.map((run) => run.bytes));
    this.#pending = [];
    this.#pendingBytes = 0;
    this.#open.statements.addRun.run(head.first, tail.last, bytes);
  }

  #truncate(from: number): void {
    const { statements } = this.#open;
    statements.dropRunsFrom.run(from);
    const row = statements.runAt.get(from) as unknown as RunRow | undefined;
    if (row === undefined || row.last < from) return;
    for (const { index, offset } of decodeEntries(row.bytes)) {
      if (index !== from) continue;
      statements.cutRun.run(from - 1, row.bytes.subarray(0, offset), row.first);
      return;
    }
    throw damaged(`entry ${from} is missing`);
  }

  #adopt({ snapshot, record, position, holdsLog }: CommitWork): void {
    const { statements } = this.#open;
    statements.addSnapshot.run(snapshot, record);
    const commit = Math.max(this.#head.commit, position.index) as LogHead['commit'];
    this.#head = { ...this.#head, snapshot, commit };
    if (holdsLog) return;
    statements.dropAllRuns.run();
    this.#head = { ...this.#head, base: position, lastIndex: position.index };
  }

  /**
   * Removes some entries up to a base, the oldest first. Returns `more` if others may be left, so that other operations can run in between.
   * A snapshot may have set a later base in the meantime.
   */
  #pruneSome(base: LogPosition): Value {
    if (base.index > this.#head.base.index) this.#head = { ...this.#head, base };
    const { sizesOfRuns, dropRun } = this.#open.statements;
    return removeFirst(
      sizesOfRuns.all(base.index, base.index, REMOVED_ROWS_MAX),
      dropRun,
      this.#removableBytes,
    );
  }

  /** Removes some chunks of a snapshot. Returns `more` if others are left, so that other operations can run in between. */
  #dropSome(snapshot: number): Value {
    const { sizesOfChunks, dropChunk, dropSnapshot } = this.#open.statements;
    const sizes = sizesOfChunks.all(...chunkRange(snapshot), REMOVED_ROWS_MAX);
    const more = removeFirst(sizes, dropChunk, this.#removableBytes);
    if (more === undefined) dropSnapshot.run(snapshot);
    return more;
  }

  /** Runs one step of a read. Returns its result, or the rest of it, so that other operations can run in between. */
  readSome(work: ReadWork): ReadStep {
    if (this.#failure !== undefined) return { failure: this.#failure };
    try {
      return work.kind === 'read' ? this.#readRuns(work) : { value: this.#readChunk(work) };
    } catch (thrown) {
      return { failure: failureOf(thrown) };
    }
  }

  #readRuns({ from, to, maxBytes, rows: earlier = [] }: ReadEntriesWork): ReadStep {
    // The same step runs again if its transaction finds the disk full.
    const rows = [...earlier];
    let leftBytes = maxBytes;
    let stepBytes = READ_BYTES + READ_LEAD * this.#addedBytes;
    for (const row of this.#open.statements.runsFrom.iterate(from, to)) {
      const { first, last, bytes } = row as unknown as RunRow;
      if (last < from) continue;
      rows.push(bytes);
      // The first row may begin long before `from`, so it does not count.
      if (rows.length > 1) leftBytes -= bytes.length - (last - first + 1) * ENTRY_HEAD_BYTES_MAX;
      if (leftBytes < 0 || last >= to) break;
      stepBytes -= bytes.length;
      if (stepBytes <= 0 || rows.length - earlier.length === READ_ROWS_MAX)
        return { rest: { kind: 'read', from: (last + 1) as LogIndex, to, maxBytes: leftBytes, rows } };
    }
    return { value: rows };
  }

  #readChunk({ snapshot, position }: Extract<ReadWork, { kind: 'readChunk' }>): readonly Uint8Array[] {
    const row = this.#open.statements.getChunk.get(chunkKey(snapshot, position)) as
      | { bytes: Uint8Array }
      | undefined;
    if (row === undefined) throw damaged(`chunk ${position} of the snapshot is missing`);
    return [row.bytes];
  }

  close(): void {
    this.#open.mark.close();
    this.#open.close();
  }
}

/** Removes the first of some rows, as many as fit into one step. Returns `more` if the step is full. */
function removeFirst(sizes: readonly object[], dropRow: StatementSync, maxBytes: number): 'more' | undefined {
  const rows = sizes as readonly SizeRow[];
  let bytes = 0;
  for (const { key, size } of rows) {
    dropRow.run(key);
    bytes += size;
    if (bytes >= maxBytes) return 'more';
  }
  return rows.length === REMOVED_ROWS_MAX ? 'more' : undefined;
}

function dataOf(work: LogWork): Uint8Array | undefined {
  if (work.kind === 'chunk') return work.bytes;
  return work.kind === 'append' ? work.run?.bytes : undefined;
}

/** Otherwise written data causes full garbage collections of this thread, and each of them delays the writes. */
function freeData(work: LogWork): void {
  const data = dataOf(work);
  if (data !== undefined) freeMemory(data);
}

function isWrite(work: LogWork): boolean {
  return !isRead(work);
}
