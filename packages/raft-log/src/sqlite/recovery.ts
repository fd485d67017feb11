/** Opens and verifies the database of a log, or creates it. */
import { existsSync, statSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import type { HardState, LogIndex, LogPosition, Term } from '@mosaik/raft';
import {
  CommitMarker,
  type CommitMarkerContent,
  createPrivateFile,
  DURABLE,
  FailureError,
  failureOfValidDatabase,
  isNewDatabase,
  NO_TEMPORARY_FILES,
  numberOf,
  readMarker,
} from '@mosaik/sqlite';
import type { TermRun } from '../log-metadata.ts';
import { decodeSnapshot } from '../snapshot-codec.ts';
import type { ReachFailpoint } from './failpoints.ts';
import { damaged, failureOf, type LogFailure } from './failure.ts';
import {
  APPLICATION_ID,
  checked,
  decodeAddresses,
  decodeEntries,
  decodeHead,
  encodeHead,
  FORMAT_VERSION,
  type LogHead,
} from './layout.ts';
import type { OpenedState, OpenWork } from './messages.ts';
import { claim } from './owner.ts';
import { readAhead } from './read-ahead.ts';
import { chunkRange, createTables, prepareAll, type RunRow, type Statements, snapshotOf } from './schema.ts';
import { shrink } from './shrink.ts';

/** An open and verified database. */
export interface RecoveredDatabase {
  readonly database: DatabaseSync;
  readonly statements: Statements;
  readonly mark: CommitMarker;
  readonly head: LogHead;
  readonly opened: OpenedState;
  /** Closes the database, but not the marker. */
  close(): void;
}

/** The value of `PRAGMA synchronous` that means FULL. */
const SYNCHRONOUS_FULL = 2;

const NEW: { readonly hardState: HardState; readonly base: LogPosition } = {
  hardState: { term: 0 as Term, vote: undefined },
  base: { index: 0 as LogIndex, term: 0 as Term },
};

/**
 * Opens the database of a log and verifies it. Creates it if it does not exist.
 *
 * @throws {FailureError} or an error of SQLite.
 */
export function openDatabase(work: OpenWork, reach: ReachFailpoint): RecoveredDatabase {
  const marked = readMarker(work.path);
  if (marked !== undefined && !existsSync(work.path))
    throw damaged('the database is missing, although its marker exists');
  try {
    return openMarked(work, { marked, reach });
  } catch (thrown) {
    if (marked === undefined || thrown instanceof FailureError) throw thrown;
    throw new FailureError(failureOfValidDatabase(work.path, thrown));
  }
}

interface OpenContext {
  readonly marked: CommitMarkerContent | undefined;
  readonly reach: ReachFailpoint;
}

function openMarked(work: OpenWork, context: OpenContext): RecoveredDatabase {
  const database = connect(work.path, context.marked);
  let closeFile = (): void => {};
  const close = (): void => {
    database.close();
    closeFile();
  };
  try {
    closeFile = readAhead(work.path);
    return { ...verified(database, work, context), close };
  } catch (thrown) {
    close();
    throw thrown;
  }
}

/** Connects to the database and locks it against other processes. */
function connect(path: string, marked: CommitMarkerContent | undefined): DatabaseSync {
  const isThere = existsSync(path) && statSync(path).size > 0;
  createPrivateFile(path);
  const database = new DatabaseSync(path);
  try {
    database.exec('PRAGMA locking_mode = EXCLUSIVE');
    const markedVersion = marked?.format;
    // Check this before anything is written, so that a file of another program stays unchanged.
    if (isThere)
      isNewDatabase(database, {
        what: 'log',
        applicationId: APPLICATION_ID,
        version: FORMAT_VERSION,
        markedVersion,
      });
    database.exec(`${DURABLE}; ${NO_TEMPORARY_FILES}; PRAGMA cell_size_check = ON`);
    database.exec('PRAGMA trusted_schema = OFF; PRAGMA journal_size_limit = 16777216');
    requireDurable(database);
    return database;
  } catch (thrown) {
    database.close();
    const failure = failureOf(thrown);
    // A file without a marker that was never a database belongs to another program. It is not a damaged log.
    if (failure.kind !== 'damaged' || marked !== undefined) throw thrown;
    throw new FailureError({
      kind: 'format',
      detail: `this is not a log of mosaik (${failure.detail}). Use another file`,
    });
  }
}

/**
 * Checks that SQLite has applied the durability settings. It silently uses others if it does not support them.
 *
 * @throws {FailureError} if a commit on this connection would not be one fsync of the write-ahead log.
 */
export function requireDurable(database: DatabaseSync): void {
  const { journal_mode: journal } = database.prepare('PRAGMA journal_mode').get() as { journal_mode: string };
  const synchronous = numberOf(database, 'PRAGMA synchronous');
  const fullFsync = numberOf(database, 'PRAGMA fullfsync');
  if (journal === 'wal' && synchronous === SYNCHRONOUS_FULL && fullFsync === 1) return;
  const detail = `SQLite writes with journal_mode ${journal}, synchronous ${synchronous} and fullfsync ${fullFsync}, although others were set`;
  throw new FailureError({ kind: 'io', detail });
}

function countTables(database: DatabaseSync): number {
  return numberOf(database, 'SELECT count(*) FROM sqlite_schema');
}

function verified(
  database: DatabaseSync,
  work: OpenWork,
  { marked, reach }: OpenContext,
): Omit<RecoveredDatabase, 'close'> {
  const isNew = countTables(database) === 0;
  if (isNew) create(database, work, { marked, reach });
  reach('created');
  requireSound(database);
  const statements = prepareAll(database);
  const head = readHead(statements);
  if (head.group !== work.group) {
    throw new FailureError<LogFailure>({ kind: 'group', expected: work.group, found: head.group });
  }
  requireMarked(head, marked);
  claim(database, work);
  const runs = verifyRuns(statements, head);
  const { snapshot, nextSnapshot } = verifySnapshot(statements, head, reach);
  // A process that was killed may have written data without syncing it. It is recovered and used from now on, so it
  // must become durable first.
  if (!isNew) database.exec('PRAGMA wal_checkpoint(TRUNCATE)');
  reach('checkpointed');
  // Tools open a log without a peer id, and must not rewrite what may be the last copy.
  if (work.peer !== undefined) {
    dropPrunedRuns(database, statements, head);
    shrink(database, work.path);
  }
  const { incarnation, hardState, base, lastIndex, sequence } = head;
  const commit = head.commit;
  const content = { format: FORMAT_VERSION, owner: incarnation, sequence };
  const row = statements.getAddresses.get() as { bytes: Uint8Array } | undefined;
  const addresses = row && readAddresses(row.bytes);
  const log = { incarnation, hardState, base, lastIndex, runs, commit, snapshot, nextSnapshot };
  const opened: OpenedState = { ...log, addresses };
  const mark = new CommitMarker(work.path, content, () => reach('marking'));
  try {
    return { database, statements, mark, head: withMarker({ database, statements, mark, head }), opened };
  } catch (thrown) {
    mark.close();
    throw thrown;
  }
}

/**
 * Records in the main file of a new log that its marker exists. A copy of only that file, or a container that mounts only that file, would otherwise
 * look like a crash during the creation, and open as an empty log.
 */
function withMarker({
  database,
  statements,
  mark,
  head,
}: Omit<RecoveredDatabase, 'opened' | 'close'>): LogHead {
  if (head.sequence > 1) return head;
  const marked = { ...head, sequence: 2 };
  statements.putHead.run(encodeHead(marked));
  database.exec('PRAGMA wal_checkpoint(TRUNCATE)');
  mark.write(marked.sequence);
  return marked;
}

/** Removes the pruned entries that the previous process had no time to remove. */
function dropPrunedRuns(database: DatabaseSync, { dropRunsUpTo }: Statements, { base }: LogHead): void {
  try {
    dropRunsUpTo.run(base.index, base.index);
  } catch {
    // The log also works with them. The failed transaction may have taken the last free space for the write-ahead log.
    database.exec('PRAGMA wal_checkpoint(TRUNCATE)');
  }
}

/** Returns the stored addresses. Damaged ones are ignored, because the log does not depend on them. */
function readAddresses(bytes: Uint8Array): readonly string[] | undefined {
  try {
    return decodeAddresses(bytes);
  } catch {
    return undefined;
  }
}

function create(database: DatabaseSync, work: OpenWork, { marked, reach }: OpenContext): void {
  if (marked !== undefined) throw damaged('the database is empty, although its marker exists');
  const { group, incarnation } = work;
  database.exec('BEGIN EXCLUSIVE');
  createTables(database);
  const head: LogHead = {
    group,
    incarnation,
    sequence: 1,
    ...NEW,
    lastIndex: NEW.base.index,
    commit: NEW.base.index,
    snapshot: 0,
  };
  database.prepare('INSERT INTO head (id, bytes) VALUES (1, ?)').run(encodeHead(head));
  reach('creating');
  database.exec('COMMIT');
}

/** Runs SQLite's own check, which finds pages that are used twice, endless lists and rows out of order. */
function requireSound(database: DatabaseSync): void {
  const [first] = database.prepare('PRAGMA quick_check(1)').all();
  const text = String(Object.values(first ?? {})[0]);
  // The first line is only a heading.
  if (text !== 'ok') throw damaged(text.split('\n').at(-1) as string);
}

function readHead(statements: Statements): LogHead {
  const row = statements.getHead.get() as { bytes: unknown } | undefined;
  if (!(row?.bytes instanceof Uint8Array)) throw damaged('the head is missing');
  return decodeHead(row.bytes);
}

function requireMarked(head: LogHead, marked: CommitMarkerContent | undefined): void {
  if (marked === undefined) {
    // The process crashed right after it created the log and before it wrote the marker.
    if (head.sequence > 1) throw damaged('its marker is missing (the file that ends in -mark)');
    return;
  }
  if (marked.owner !== head.incarnation) throw damaged('its marker belongs to another log');
  if (marked.sequence > head.sequence) {
    const lost = marked.sequence - head.sequence;
    throw damaged(`${lost} acknowledged writes are missing (a copy needs the file that ends in -wal)`);
  }
}

/** Reads and verifies all entries. Returns their terms. */
function verifyRuns(statements: Statements, { base, lastIndex }: LogHead): readonly TermRun[] {
  const terms: TermRun[] = [];
  let last: LogPosition | undefined;
  for (const row of statements.allRuns.iterate()) {
    for (const { index, term } of entriesIn(row as unknown as RunRow)) {
      requireNext({ index, term }, last, base);
      if (index > base.index && terms.at(-1)?.term !== term) terms.push({ first: index, term });
      last = { index, term };
    }
  }
  if ((last?.index ?? base.index) !== lastIndex) throw damaged(`entries up to ${lastIndex} are missing`);
  return terms;
}

function requireNext({ index, term }: LogPosition, last: LogPosition | undefined, base: LogPosition): void {
  const isNext = last === undefined ? index <= base.index + 1 : index === last.index + 1;
  if (!isNext) throw damaged(`entries before ${index} are missing`);
  if (term < (last?.term ?? 0)) throw damaged(`the term falls at entry ${index}`);
  if (index === base.index && term !== base.term)
    throw damaged(`entry ${index} has another term than the snapshot`);
}

/** Reads the entries of a row and verifies that their indices match it. */
function* entriesIn(row: RunRow): Generator<LogPosition, void, void> {
  let next = row.first;
  for (const { index, term } of decodeEntries(row.bytes)) {
    if (index !== next) throw damaged(`entry ${index} is at the position of entry ${next}`);
    next++;
    yield { index, term };
  }
  if (next !== row.last + 1) throw damaged(`entries ${next} to ${row.last} are missing`);
}

/** Reads the record of the current snapshot, and removes the remains of others. */
function verifySnapshot(
  statements: Statements,
  head: LogHead,
  reach: ReachFailpoint,
): Pick<OpenedState, 'snapshot' | 'nextSnapshot'> {
  const number = head.snapshot;
  const { key } = statements.lastChunk.get() as { key: number | null };
  const nextSnapshot = Math.max(number, key === null ? 0 : snapshotOf(key)) + 1;
  statements.begin.run();
  statements.dropChunksBut.run(...chunkRange(number));
  statements.dropSnapshotsBut.run(number);
  reach('cleaning');
  statements.commit.run();
  reach('cleaned');
  if (number === 0) {
    if (head.base.index > 0) throw damaged('the snapshot before the first entry is missing');
    return { snapshot: undefined, nextSnapshot };
  }
  const row = statements.getSnapshot.get(number) as { bytes: Uint8Array } | undefined;
  if (row === undefined) throw damaged('the snapshot is missing');
  const { meta, manifest } = decodeSnapshot(checked(row.bytes));
  if (meta.index < head.base.index) throw damaged('the snapshot is older than the first entry');
  const { count } = statements.countChunks.get(...chunkRange(number)) as { count: number };
  if (count !== manifest.chunkHashes.length) throw damaged('chunks of the snapshot are missing');
  return { snapshot: { number, record: row.bytes }, nextSnapshot };
}
